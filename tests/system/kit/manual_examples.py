"""Send the manual's examples of NETCONF to an agent."""

from daemon import SOURCE

EXAMPLES = SOURCE / "examples" / "netconf"
VALIDATE = "<validate><source><candidate/></source></validate>"


def send_example(session, name):
    before = session.data("candidate")
    payload = (EXAMPLES / name).read_text().replace("YOUR-KEY", "A" * 172)
    session.rpc(f"<edit-config><target><candidate/></target>{payload}</edit-config>")
    assert session.data("candidate") != before
