"""Writes back what was read, to show that a default in use acts as if it were set."""

from kit.datastores import mode


def copy(session, text):
    """Replace the running configuration."""
    session.rpc("<copy-config><target><running/></target>"
                f"<source><config>{text}</config></source></copy-config>")


def write_back(session, defaults):
    """Read the running configuration in a mode of with-defaults, and write it back."""
    copy(session, session.data("running", mode(defaults)))


def holds_with_defaults(session, observe):
    """Assert that observe() gives the same after a write-back with all defaults, and with none."""
    stated, before = session.data("running"), observe()
    for name in ("report-all", "trim"):
        write_back(session, name)
        after = observe()
        copy(session, stated)
        assert after == before, name
