"""What mkdocs does beside its own work when it builds the manual; see .github/CONTRIBUTING.md#the-manual.

A warning fails the build, because mkdocs.yml says strict.
"""
import json
import logging
import os
import pathlib
import re
import shutil
import urllib.parse

from mkdocs.structure.files import File

TREE = pathlib.Path(__file__).resolve().parents[2]
# Pages whose sources are outside docs, where the repository's readers expect them.
BORROWED = {
    "CHANGELOG.md": "reference/changelog.md",
    ".github/SECURITY.md": "reference/reporting.md",
}
# Its words would hide the other pages among the results.
UNSEARCHED = "reference/changelog"
# The text of a link may contain one level of brackets, as in [`panal events [STACK]`](events.md).
CODE_OR_LINK = re.compile(r"^```.*?^```|`[^`\n]*`|\[((?:[^\[\]]|\[[^\[\]]*\])*)\]\(([^)\s]+)\)", re.M | re.S)
SEARCH = pathlib.Path(__file__).with_name("search.js")
log = logging.getLogger("mkdocs.panal")


def on_config(config):
    """Names anchors as GitHub does, so that a link works in both places."""
    config["mdx_configs"]["toc"]["slugify"] = lambda heading, _: re.sub(r"[^\w -]", "", heading.strip().lower()).replace(" ", "-")


def on_files(files, config):
    for source, page in BORROWED.items():
        file = File(page, config["docs_dir"], config["site_dir"], config["use_directory_urls"])
        file.abs_src_path = str(TREE / source)
        files.append(file)


def on_page_markdown(markdown, page, **_):
    """Links follow the borrowed pages. The site has no other files of the source tree, so their links become their paths."""
    def relink(found):
        text, link = found.groups()
        if not link or re.match(r"[a-z]+:|#", link):
            return found[0]
        path, mark, anchor = link.partition("#")
        target = os.path.relpath(pathlib.Path(page.file.abs_src_path).parent / path, TREE)
        if not (TREE / target).exists():
            log.warning("%s links to %s, which does not exist", page.file.src_path, link)
        if (TREE / target / "README.md").exists():
            target += "/README.md"
        if target not in BORROWED and not target.startswith("docs/"):
            return f"`{target}`" if target.endswith(text) else f"{text} (`{target}`)"
        place = BORROWED.get(target, target.removeprefix("docs/"))
        return f"[{text}]({os.path.relpath(place, os.path.dirname(page.file.src_path))}{mark}{anchor})"

    return CODE_OR_LINK.sub(relink, markdown)


def on_post_build(config):
    site = pathlib.Path(config["site_dir"])
    check_anchors(site)
    search_without_server(site)
    shutil.rmtree(site / "assets/javascripts/lunr")
    for unused in [*site.rglob("*.map"), *site.glob("sitemap.*"), site / "404.html"]:
        unused.unlink()


def check_anchors(site):
    pages = {path: path.read_text() for path in site.rglob("*.html")}
    for path, text in pages.items():
        for file, anchor in set(re.findall(r'href="([^":#]*)#([^"]+)"', text)):
            target = (path.parent / (file or path.name)).resolve()
            if f'id="{urllib.parse.unquote(anchor)}"' not in pages.get(target, ""):
                log.warning("%s links to %s#%s, which does not exist", path.relative_to(site), file, anchor)


def search_without_server(site):
    """Writes the index and the worker's code into a script: a page from the disk may neither fetch a file nor start a worker from one.

    The theme's own plugin for this needs version 9, and fetches a script from the internet; Debian 12 has version 8.2.
    """
    file = site / "search/search_index.json"
    index = json.loads(file.read_text())
    index["docs"] = [entry for entry in index["docs"] if not entry["location"].startswith(UNSEARCHED)]
    text = json.dumps(index, separators=(",", ":"), ensure_ascii=False)
    file.write_text(text)
    [worker] = site.glob("assets/javascripts/workers/search.*.js")
    file.with_suffix(".js").write_text(f"var __index = {text}, __worker = {json.dumps(worker.read_text())};\n{SEARCH.read_text()}")
