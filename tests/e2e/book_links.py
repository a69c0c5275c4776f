"""Checks that the links and pictures in a built book lead to its files and anchors. `.ci/test-book` runs this."""
import sys
from html.parser import HTMLParser
from pathlib import Path
from urllib.parse import unquote, urlsplit


class Page(HTMLParser):
    def __init__(self, path):
        super().__init__()
        self.anchors, self.links = {""}, []
        self.feed(path.read_text(encoding="utf-8"))

    def handle_starttag(self, tag, attributes):
        attributes = dict(attributes)
        self.anchors.add(attributes.get("id"))
        if tag != "base":
            self.links += [attributes[name] for name in ("href", "src") if name in attributes]


def broken_links(book):
    pages = {path: Page(path) for path in book.rglob("*.html")}
    assert book / "index.html" in pages, f"no book in {book}"
    for path, page in pages.items():
        for link in map(urlsplit, page.links):
            if link.scheme:
                continue
            target = (path.parent / unquote(link.path)).resolve() if link.path else path
            exists = target.is_file() and book in target.parents
            if not exists or (target in pages and unquote(link.fragment) not in pages[target].anchors):
                yield f"{path.relative_to(book)}: {link.geturl()}"


if __name__ == "__main__":
    sys.exit("\n".join(broken_links(Path(sys.argv[1]).resolve())) or None)
