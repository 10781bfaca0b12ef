"""Run the command noria, and expect its success or its refusal."""

from cli import noria


def do(daemon, line, *more, **options):
    done = noria(daemon, *line.split(), *more, **options)
    assert done.status == 0, done.err
    return done.out


def refused(daemon, line, *more, **options):
    done = noria(daemon, *line.split(), *more, **options)
    assert done.status == 1, done.out
    return done.err


def commit(daemon, *lines):
    done = noria(daemon, "configure", text="\n".join([*lines, "commit", ""]))
    assert done.status == 0, done.err
