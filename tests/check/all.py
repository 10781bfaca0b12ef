"""
Run the parts that a release still needs, or the named parts, and record each pass.

A pass counts until the version changes. Only the two parts of CI need a pass on the present commit.
"""

import argparse
import contextlib
import datetime
import os
import pathlib
import signal
import subprocess
import sys
import time
import typing

PARTS, PASSES = pathlib.Path("tests/check/parts"), pathlib.Path("tests/check/passes")
REFUSED = 2  # the exit status of a part that cannot begin, as without root
OF_CI = ("smoke", "long")
BESIDE_PASSES = [".", f":!{PASSES}"]
PRODUCT = [".", ":!tests", ":!tools", ":!.ci", ":!docs", ":!*.md"]


class Pass(typing.NamedTuple):
    version: str
    commit: str
    date: str
    minutes: str
    failed: str = ""  # not empty if a later run has failed


def git(*arguments):
    """The output, or None after a failure."""
    done = subprocess.run(["git", *arguments], capture_output=True, text=True, check=False)
    return None if done.returncode else done.stdout.strip()


def read_rows(path):
    """The rest of each line, by its first word."""
    return dict(line.split(maxsplit=1) for line in path.read_text().splitlines() if line[0] != "#")


def read_passes():
    return {part: Pass(*rest.split()) for part, rest in read_rows(PASSES).items()}


def store(part, one):
    passes = read_passes() | {part: one}
    heading = [line for line in PASSES.read_text().splitlines() if line[0] == "#"]
    rows = [f"{name:16}{' '.join(passes[name])}".rstrip() for name in read_rows(PARTS)
            if name in passes]
    PASSES.write_text("".join(f"{line}\n" for line in heading + rows))


def read_version():
    return pathlib.Path("debian/changelog").read_text().split()[1].strip("()")


def is_tree_of(commit):
    """Whether the files are those of a commit, except for the passes."""
    return (git("diff", "--quiet", commit, "--", *BESIDE_PASSES) is not None
            and not git("ls-files", "--others", "--exclude-standard"))


def find_need(part, last):
    """Why a part has to run, or ''."""
    if not last:
        return "no pass"
    if last.failed:
        return "has failed since"
    if last.version != read_version():
        return f"passed for {last.version}"
    return "files have changed" if part in OF_CI and not is_tree_of(last.commit) else ""


def list_remaining():
    passes = read_passes()
    return [part for part in read_rows(PARTS) if find_need(part, passes.get(part))]


def print_status():
    line, passes = "{:16}{:10}{:12}{:>7}{:>9}  {}".format, read_passes()
    print(line("part", "last pass", "", "minutes", "commits", "has to run"))
    for part in read_rows(PARTS):
        figures = ["-", "", "", ""]
        if last := passes.get(part):
            commits = git("rev-list", "--count", f"{last.commit}..HEAD", "--", *PRODUCT)
            figures = [last.commit, last.date, last.minutes, commits or "unknown"]
        print(line(part, *figures, find_need(part, last)).rstrip())
    print("'commits' counts the commits that have changed the product since the pass.")


def run(part, command):
    """The command's exit status. An interruption ends it with all that it has started."""
    environment = {name: value for name, value in os.environ.items()
                   if name not in ("CI", "ONLY", "SIZE", "NORIA_BUILD")}  # these change a part
    with subprocess.Popen(["bash", "-c", command], stdin=subprocess.DEVNULL, process_group=0,
                          env={**environment, "NORIA_PART": part}) as process:
        try:
            return process.wait()
        except KeyboardInterrupt:
            os.killpg(process.pid, signal.SIGTERM)
            process.wait()
            raise


def run_parts(parts, passed):
    """Add each part that passes to the list `passed`. A failed part holds no other part up."""
    commit, commands = git("rev-parse", "--short=8", "HEAD"), read_rows(PARTS)
    for part in parts:
        print(f"\n== the part {part}: {commands[part]}", flush=True)
        began = time.monotonic()
        status = run(part, commands[part])
        if status == REFUSED:
            return
        if not is_tree_of(commit):
            print(f"A file has changed during the part {part}, so it does not count.")
            return
        if status == 0:
            minutes = f"{(time.monotonic() - began) / 60:.0f}"
            store(part, Pass(read_version(), commit, str(datetime.date.today()), minutes))
            passed.append(part)
        elif last := read_passes().get(part):
            store(part, last._replace(failed="failed"))


def parse_arguments():
    parser = argparse.ArgumentParser("tools/check all", description=__doc__)
    parser.add_argument("--status", action="store_true", help="only print each part's last pass")
    parser.add_argument("parts", nargs="*", metavar="PART", help=", ".join(read_rows(PARTS)))
    arguments = parser.parse_args()
    if unknown := [part for part in arguments.parts if part not in read_rows(PARTS)]:
        parser.error(f"no part is named {', '.join(unknown)}; see --status")
    if not arguments.status and not is_tree_of("HEAD"):
        parser.error("a pass is recorded with its commit, so commit your changes first")
    return arguments


def main():
    arguments = parse_arguments()
    if arguments.status:
        signal.signal(signal.SIGPIPE, signal.SIG_DFL)
        print_status()
        return 0
    parts, passed = arguments.parts or list_remaining(), []
    for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, signal.default_int_handler)
    with contextlib.suppress(KeyboardInterrupt):
        run_parts(parts, passed)
    print(f"\n== all parts; commit {PASSES} to keep their passes")
    print_status()
    print(f"{len(passed)} passed, {len(parts) - len(passed)} failed")
    return int(len(passed) < len(parts))


if __name__ == "__main__":
    sys.exit(main())
