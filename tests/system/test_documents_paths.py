"""The pages link to files and headings that exist. Those for developers name only such files."""

import fnmatch
import functools
import os
import pathlib
import re

from daemon import SOURCE


def list_tree():
    """Each file and folder as "/path", a folder with a slash at its end. A copy may have no git."""
    for folder, folders, files in os.walk(SOURCE):
        folders[:] = [name for name in folders if name not in ("build", ".git", "__pycache__")]
        start = folder.removeprefix(str(SOURCE))
        yield from (f"{start}/{name}" for name in [*files, ""])


TREE = list(list_tree())
PAGES = [SOURCE / path[1:] for path in TREE if path.endswith(".md")]
FOR_DEVELOPERS = [page for page in PAGES if page.name in ("developing.md", "CONTRIBUTING.md") or
                  page.name == "README.md" and page.parent != SOURCE and
                  page.relative_to(SOURCE).parts[0] not in ("docs", "integrations")]
# A source file or a folder, or any path that begins at the top of the tree.
PATH = re.compile(r"`([\w*][\w*./-]*(?:\.(?:c|h|py|md|cmake|yang)|/)|"
                  r"(?:agent|backends|base|cli|importer|privilege|tests|tools)/[\w*./-]+)`")


def is_in_tree(path):
    """The end of a path is enough, and NAME or DATE stands for any."""
    pattern = "*/" + re.sub("NAME|DATE", "*", path)
    return bool(fnmatch.filter(TREE, pattern) or fnmatch.filter(TREE, pattern + "/"))


def test_documents_for_developers_name_files_of_the_tree():
    named = [(str(page.relative_to(SOURCE)), path) for page in FOR_DEVELOPERS
             for path in set(PATH.findall(page.read_text()))]
    assert ("backends/README.md", "agent/core/backend.h") in named
    assert [(page, path) for page, path in named if not is_in_tree(path)] == []


def test_documents_link_to_files_of_the_tree():
    links = [(page, pathlib.Path(target)) for page in PAGES
             for target in re.findall(r"\]\(([\w./-]+)(?:#[\w-]*)?\)", page.read_text())]
    assert (SOURCE / "README.md", pathlib.Path("docs/how-to.md")) in links
    assert [(page, target) for page, target in links if not (page.parent / target).exists()] == []


@functools.cache
def list_anchors(page):
    return [re.sub(r"[^\w -]", "", heading).replace(" ", "-")
            for heading in re.findall(r"^#+ (.*)", page.read_text().lower(), re.M)]


def test_documents_link_to_headings_that_exist():
    links = [(page, name, anchor) for page in PAGES
             for name, anchor in re.findall(r"\]\(([\w./-]*)#([^)]*)\)", page.read_text())]
    assert (SOURCE / "README.md", "docs/operating.md", "users") in links
    assert [(str(page.relative_to(SOURCE)), name, anchor) for page, name, anchor in links
            if anchor not in list_anchors(page.parent / name if name else page)] == []


def test_each_page_of_the_manual_is_linked_from_another():
    pages = [page for page in PAGES if page.parent == SOURCE / "docs" and page.name != "README.md"]
    linked = {name for page in [*pages, SOURCE / "docs" / "README.md"]
              for name in re.findall(r"\]\(([\w-]+\.md)", page.read_text()) if name != page.name}
    assert [page.name for page in pages if page.name not in linked] == []


def test_the_map_of_the_system_tests_has_each_file():
    folder = SOURCE / "tests" / "system"
    words = re.findall(r"`(\w+)`", (folder / "README.md").read_text().partition("## Markers")[0])
    assert [file.name for file in folder.glob("test_*.py")
            if not re.match(rf"test_({'|'.join(words)})[_.]", file.name)] == []


def test_the_example_of_a_system_test_is_the_one_that_runs():
    folder = SOURCE / "tests" / "system"
    shown = re.findall(r"```python\n(.*?)```", (folder / "README.md").read_text(), re.S)
    assert shown == [(folder / "test_kit_example.py").read_text()]
