"""The modules that a node serves, fetched once for each version of them."""

from __future__ import annotations

import contextlib
import hashlib
import json
import os
import pathlib

from . import yang
from .files import write_privately
from .session import Failure, Session, leaves

LIBRARY = "urn:ietf:params:xml:ns:yang:ietf-yang-library"
MONITORING = "urn:ietf:params:xml:ns:yang:ietf-netconf-monitoring"


def load(session: Session) -> yang.Node:
    """The root of the node's schema."""
    library = session.get(f'<modules-state xmlns="{LIBRARY}"/>')
    modules = [[module.findtext(leaf, "") for leaf in ("name", "revision", "conformance-type")]
               for module in library.iterfind("modules-state/module")]
    if not modules:
        raise Failure("The agent does not say which YANG modules it has: access control may hide "
                      "ietf-yang-library from this user.")
    key = repr((library.findtext("modules-state/module-set-id"), modules)).encode()
    key += pathlib.Path(yang.__file__).read_bytes()
    folder = pathlib.Path(os.environ.get("XDG_CACHE_HOME") or os.path.expanduser("~/.cache"))
    cache = folder / "noria" / "ansible" / f"{hashlib.sha256(key).hexdigest()}.json"
    root: yang.Node
    with contextlib.suppress(OSError, ValueError):
        root = json.loads(cache.read_text(encoding="utf-8"))
        return root
    texts = [session.call(f'<get-schema xmlns="{MONITORING}">' + leaves(
        {"identifier": name, "version": revision or None}) + "</get-schema>").findtext("data", "")
        for name, revision, _ in modules]
    root = yang.Compiler(texts).tree([name for name, _, use in modules
                                      if use == "implement" and name != "yuma-ncx"])
    with contextlib.suppress(OSError):
        cache.parent.mkdir(parents=True, exist_ok=True)
        write_privately(cache, json.dumps(root))
    return root
