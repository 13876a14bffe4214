#!/usr/bin/env python3
"""Renders the manual as HTML; the build runs it (frontend/CMakeLists.txt).

    scripts/render_manual.py CMARK_GFM FOLDER

All pages go to one folder, so that an address does not depend on the page's folder in docs/.
"""

import html
import re
import shutil
import subprocess
import sys
from pathlib import Path
from urllib.parse import urlsplit
from xml.etree import ElementTree

ROOT = Path(__file__).resolve().parent.parent
DOCS = ROOT / "docs"
HEADINGS = ("h1", "h2", "h3", "h4", "h5", "h6")


def served_names() -> dict[Path, str]:
    """The address of each page and picture, by its source."""
    names = {page: f"{page.stem}.html" for page in DOCS.rglob("*.md")}
    names[DOCS / "README.md"] = "index.html"
    names[ROOT / "CHANGELOG.md"] = "changelog.html"
    names |= {picture: f"pictures/{picture.name}" for picture in DOCS.glob("pictures/*")
              if picture.name != "dashboard.png"}  # only the README shows it
    if len(set(names.values())) < len(names):
        sys.exit("Two pages in docs/ have the same file name.")
    return names


def redirect(element: ElementTree.Element, source: Path, names: dict[Path, str]) -> None:
    """Points a link or a picture to the served file."""
    attribute = "href" if element.tag == "a" else "src"
    url = urlsplit(element.attrib[attribute])
    if url.scheme or not url.path:
        return
    if name := names.get((source.parent / url.path).resolve()):
        element.set(attribute, url._replace(path=name).geturl())
    else:  # the source files are not in the executable, so their names become plain text
        element.tag = "span"
        element.attrib.clear()


def render(cmark_gfm: str, source: Path, names: dict[Path, str]) -> str:
    # cmark-gfm omits raw HTML, so its output is also well-formed XML.
    body = subprocess.check_output([cmark_gfm, "--extension", "table", source], encoding="utf-8")
    page = ElementTree.fromstring(f"<main>\n{body}</main>")
    for element in page.iter():
        if element.tag in ("a", "img"):
            redirect(element, source, names)
        elif element.tag in ("table", "pre"):  # what can scroll must be reachable with the keyboard
            element.set("tabindex", "0")
        elif element.tag in HEADINGS:
            words = "".join(element.itertext()).lower()
            element.set("id", re.sub("[^a-z0-9 _-]", "", words).replace(" ", "-"))
    title = html.escape("".join(page.findall("h1")[0].itertext()))
    template = (ROOT / "frontend/manual/page.html").read_text("utf-8")
    return template.format(title=title, main=ElementTree.tostring(page, "unicode", method="html"))


def main(cmark_gfm: str, folder: Path) -> None:
    names = served_names()
    (folder / "pictures").mkdir(parents=True)
    shutil.copy(ROOT / "frontend/manual/manual.css", folder)
    for source, name in names.items():
        if source.suffix == ".md":
            (folder / name).write_text(render(cmark_gfm, source, names), "utf-8")
        else:
            shutil.copyfile(source, folder / name)


if __name__ == "__main__":
    main(sys.argv[1], Path(sys.argv[2]))
