"""The faults of surroundings.py on a director. Its kernel's table shows whether it still steers."""

from balancer import TABLE, Balancer, parse_table
from engines.virtual_servers import WHERE, Directors
from farm import PORTS
from surroundings import CHILDREN, CLOCK_STEPS, FOLDER_FAULTS, HANGING, VRRP_CHILDREN, Site
from world import STUCK, Engine, Failure, need, step


class DirectorSite(Site):
    """The real server of the episode is one that is checked and in use."""

    in_guest = True

    def __init__(self, own: Balancer) -> None:
        self.own, self.node, self.world = own, own.node, own.node.world
        self.name = own.node.name
        self.state, self.log = own.node.machine.state_folder, own.node.machine.agent_log
        checked = [(server, real) for server in PORTS if own.is_checked(server)
                   for real in own.in_use(server)]
        need(checked and own.node.may_share)
        self.server, self.real = checked[0]

    def note(self, text: str) -> None:
        self.node.note(text)

    def run(self, script: str) -> str:
        answer = self.node.machine.run("sh", "-ec", script)
        if not answer.ok:
            raise RuntimeError(f"{script}: {answer.text}")
        return answer.text

    def find(self, program: str) -> list[str]:
        return self.node.machine.run("pgrep", "-x", program).text.split()

    def commit(self, *lines: str) -> None:
        self.world.wait_for_group()
        if not (answer := self.node.configure(*lines, "commit")).ok:
            raise Failure(STUCK, "answer", f"{self.name} refuses a valid commit: {answer.text}")

    def kill_agent(self) -> None:
        self.world.kill_agent(self.node)

    def start_agent(self) -> None:
        self.world.start_agent(self.node)

    def reasons(self) -> set[str]:
        return self.own.read_verdict().kinds()

    def set_real_server(self, alive: bool) -> None:
        self.own.farm.reals[self.real].become("up" if alive else "dead")

    def uses_real_server(self) -> bool:
        self.own.table = parse_table(
            self.node.machine.ask("look", [TABLE], {}, False)["texts"][TABLE])
        held = self.own.destination(self.server, self.real)
        return bool(held and held.weight)


class MachineFaults(Engine):
    """Each step mends its fault at its end."""

    name = "machine"
    scenes = ("directors",)

    def site(self, where: str) -> Site:
        [directors] = (one for one in self.world.engines if isinstance(one, Directors))
        return DirectorSite(directors.choose(where)[0])

    @step(2.5, where=WHERE[:-1], what=HANGING)
    def hang(self, where: str, what: str) -> None:
        self.site(where).hang(what)

    @step(2, where=WHERE[:-1], how=FOLDER_FAULTS, restart=("no", "yes"))
    def break_state_folder(self, where: str, how: str, restart: str) -> None:
        self.site(where).break_state_folder(how, restart == "yes")

    @step(1.5, where=WHERE[:-1], seconds=CLOCK_STEPS)
    def step_clock(self, where: str, seconds: str) -> None:
        self.site(where).step_clock(int(seconds))

    @step(4, where=WHERE[:-1], child=CHILDREN + VRRP_CHILDREN)
    def stop_child(self, where: str, child: str) -> None:
        self.site(where).stop_child(child)
