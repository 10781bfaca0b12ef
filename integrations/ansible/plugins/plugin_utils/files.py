"""Configurations as files on the controller."""

from __future__ import annotations

import os
import pathlib
import re
import tempfile

from .session import BASE, Failure, Session


def write_privately(path: pathlib.Path, text: str) -> None:
    """Replace a file at once by one that only its owner can read. Raises OSError."""
    descriptor, name = tempfile.mkstemp(dir=path.parent, prefix=f".{path.name}.")
    try:
        with open(descriptor, "w", encoding="utf-8") as file:
            file.write(text)
            file.flush()
            os.fsync(descriptor)
        os.replace(name, path)
    except OSError:
        os.unlink(name)
        raise


def as_config(text: str) -> str:
    """The element 'config' with what a file or a reply has in 'config' or 'data'."""
    text = re.sub(r"^(?:\ufeff|\s|<\?.*?\?>|<!--.*?-->)*", "", text, flags=re.S)
    text = re.sub(r"^<rpc-reply\b[^>]*>\s*|\s*</rpc-reply>\s*$", "", text).strip()
    text = re.sub(r"^<((?:[\w-]+:)?)data\b", r"<\1config", text)
    text = re.sub(r"</((?:[\w-]+:)?)data>$", r"</\1config>", text)
    return re.sub(r"^<config(?![^>]*xmlns=)", f'<config xmlns="{BASE}"', text)


def is_complete(session: Session) -> bool:
    """Whether the user reads the access rules, which are hidden like secrets."""
    return bool(len(session.get('<nacm xmlns="urn:ietf:params:xml:ns:yang:ietf-netconf-acm">'
                                "<denied-operations/></nacm>")))


def save(session: Session, name: str, keep: bool = True, check: bool = False) -> bool:
    """Write running into a file; 'keep' a former file that differs. Returns whether it differs."""
    path, text = pathlib.Path(name), as_config(session.configuration("running", None)) + "\n"
    try:
        former = path.read_bytes().decode() if path.exists() else None
        if former != text and not check:
            path.parent.mkdir(0o700, parents=True, exist_ok=True)
            if former is not None and keep:
                write_privately(path.with_name(f"{path.name}.{path.stat().st_mtime_ns}~"), former)
            write_privately(path, text)
    except (OSError, UnicodeError) as error:
        raise Failure(f"Cannot write {path}: {error}") from None
    return former != text
