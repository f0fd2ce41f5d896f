"""Gives the site the repository's layout, so that the same relative links work in both.

The site holds README.md, the pages in docs, and everything that they link to. A linked source file or directory
becomes a page. A link to a missing file stays as it is, and MkDocs reports it.
"""

import os
import re
from pathlib import Path

from mkdocs.structure.files import File, Files, InclusionLevel
from mkdocs.utils import get_relative_url

ROOT = Path(__file__).resolve().parent.parent
DOCS = ROOT / "docs"
IMAGES = {".png", ".svg", ".jpg"}
MERMAID = "assets/mermaid.min.js"
STYLE = ".md-grid { max-width: 76rem } .md-typeset td code { word-break: normal }"  # keeps names in tables whole
NOT_SEARCHED = "---\nsearch:\n  exclude: true\n---\n"
# Code is matched first, so that nothing inside it counts as a link.
LINK = re.compile(r"(?s:```.*?```)|`[^`\n]*`|(?P<start>\]\(|^\[[^\]\n]+\]: )(?P<path>[^)\s#]+)", re.M)


def on_config(config):
    """Each heading of the index is a section, and each table row that starts with a link is a page."""
    config.nav = [{"Overview": "README.md"}, {"All pages": "docs/README.md"}]
    for section in (DOCS / "README.md").read_text("utf-8").split("\n## ")[1:]:
        rows = re.findall(r"^\| \[(.+?)\]\((.+?\.md)\)", section, re.M)
        config.nav.append({section.splitlines()[0]: [{title: name((DOCS / link).resolve())} for title, link in rows]})


def on_files(files, config):
    site = Files(file for file in files if Path(file.src_dir).resolve() != DOCS)  # keeps the theme's files
    site.append(File.generated(config, MERMAID, abs_src_path=str(ROOT / "target/manual-tools/mermaid.min.js")))
    site.append(File.generated(config, "assets/manual.css", content=STYLE))
    indexed = {ROOT / "README.md", *DOCS.rglob("*.md")}
    pending, done = sorted(indexed), set()
    while pending:
        path = pending.pop()
        if path not in done:
            done.add(path)
            inclusion = InclusionLevel.INCLUDED if path in indexed else InclusionLevel.NOT_IN_NAV
            site.append(File.generated(config, uri(path), content=content(path, pending), inclusion=inclusion))
    return site


def on_page_content(html, **_):
    """GitHub needs a backslash before a bar in a table, even in code, where MkDocs would print it."""
    return re.sub(r"<td.*</td>", lambda cell: cell[0].replace("\\|", "|"), html)


def on_post_page(html, page, config):
    """Mermaid is large, so only pages with a diagram load it."""
    if '<pre class="mermaid">' not in html:
        return html
    return html.replace("</head>", f'<script src="{get_relative_url(MERMAID, page.url)}"></script></head>', 1)


def name(path):
    return path.relative_to(ROOT).as_posix()


def uri(path):
    return name(path) if path.suffix in IMAGES | {".md"} else name(path) + ".source.md"


def content(path, linked):
    """Returns what the site shows for a path, and adds the targets of its links to `linked`."""
    if path.suffix in IMAGES:
        return path.read_bytes()
    if path.suffix == ".md":
        return LINK.sub(lambda link: rewrite(link, path.parent, linked), path.read_text("utf-8"))
    if path.is_dir():
        text = "\n".join(sorted(child.name for child in path.iterdir() if child.name != "target"))
    else:
        text = path.read_text("utf-8")
    return f"{NOT_SEARCHED}# {path.name}\n\n`{name(path)}`\n\n``````{path.suffix[1:]}\n{text}\n``````\n"


def rewrite(link, directory, linked):
    if not link["path"] or link["path"].startswith("/"):
        return link[0]
    target = (directory / link["path"]).resolve()
    if not target.is_relative_to(ROOT) or not target.exists():
        return link[0]
    if (target / "README.md").exists():
        target /= "README.md"
    linked.append(target)
    return link["start"] + os.path.relpath(ROOT / uri(target), directory)
