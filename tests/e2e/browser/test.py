"""Opens the HTML report of `audit` in headless Chromium. `.ci/test-reports` runs this."""
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

from playwright.sync_api import expect, sync_playwright

ROOT = Path(__file__).resolve().parents[3]


class Report(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        chromium = shutil.which("chromium") or shutil.which("google-chrome")
        cls.browser = cls.enterClassContext(sync_playwright()).chromium.launch(executable_path=chromium)

    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.page = self.enterContext(self.browser.new_page())
        self.panel = self.page.locator(".panel")
        self.problems = []
        self.page.on("pageerror", lambda error: self.problems.append(error))
        self.page.on("console", lambda message: self.problems.append(message.text))
        self.page.on("request", lambda request: request.is_navigation_request() or self.problems.append(request.url))

    def tearDown(self):
        self.assertEqual(self.problems, [])

    def open(self, history):
        """Audits a directory, or versions of a message with these fields."""
        if isinstance(history, list):
            for number, fields in enumerate(history, 1):
                (self.folder / f"v{number}.proto").write_text(f'syntax = "proto2"; message Order {{ {fields} }}')
            history = self.folder
        report = self.folder / "report.html"
        run = subprocess.run([ROOT / "target/debug/protoward", "audit", history, "--format", "html", "--output", report])
        self.assertIn(run.returncode, (0, 1))
        self.page.goto(report.as_uri())

    def cell(self, writer, reader):
        return self.page.locator("[role=grid] tbody tr").nth(writer - 1).locator("td").nth(reader - 1)

    def test_the_page_names_the_history_and_opens_on_the_latest_break(self):
        self.open([f"optional {type} id = 1;" for type in ["int32", "string", "string", "double", "double"]])
        expect(self.page.locator("h1")).to_contain_text(self.folder.name)
        expect(self.page.get_by_text("compatible since v4.proto")).to_be_in_viewport()
        expect(self.panel).to_contain_text("Writer v3.proto, reader v4.proto: loses or misreads a value")
        expect(self.page.locator(".timeline > li > [open] .name")).to_have_text(["v4.proto"])

    def test_a_cell_shows_its_findings(self):
        self.open(ROOT / "examples/histories")
        self.cell(1, 4).click()
        expect(self.panel).to_contain_text("Writer v1.proto, reader v4.proto: loses or misreads a value")
        expect(self.panel.get_by_text("v3.proto: oneof shop.Parcel.contact")).to_be_visible()
        expect(self.panel.get_by_text('reads as {"email": "abc"}')).to_be_visible()
        self.cell(4, 1).click()
        expect(self.panel).to_have_text("Writer v4.proto, reader v1.proto: compatible")

    def test_a_cell_has_its_own_reasons_and_not_those_of_the_versions_in_between(self):
        a, b = "optional {} a = 1;".format, "optional {} b = 2;".format
        self.open([a("int32") + b("int32"), a("string"), a("int32") + b("string")])
        self.cell(1, 3).click()
        expect(self.panel.locator("li")).to_have_count(1)
        expect(self.panel).to_contain_text("TYPE_CHANGED Order.b")

    def test_a_hundred_versions_with_the_keyboard(self):
        self.open([f"optional {'int32' if number < 60 else 'string'} id = 1;" for number in range(1, 101)])
        self.page.keyboard.press("Tab")
        expect(self.cell(59, 60)).to_be_focused()
        expect(self.panel).to_contain_text("Writer v59.proto, reader v60.proto: loses or misreads a value")
        for key in ["End", "PageDown", "ArrowLeft", "ArrowUp"]:
            self.page.keyboard.press(key)
        expect(self.panel).to_have_text("Writer v68.proto, reader v99.proto: compatible")
        expect(self.cell(68, 99)).to_be_focused()
        expect(self.cell(68, 99)).to_be_in_viewport()
        # The grid is one stop.
        self.page.keyboard.press("Tab")
        expect(self.page.locator("td:focus")).to_have_count(0)

    def test_cells_differ_without_colors_and_in_both_modes(self):
        self.open(["optional int32 id = 1;", "optional int64 id = 1;"])
        self.assertEqual(self.page.locator("[role=grid] td").all_text_contents(), ["·", "~", "L", "·"])
        backgrounds = set()
        for scheme in ["light", "dark"]:
            self.page.emulate_media(color_scheme=scheme)
            backgrounds.add(self.page.evaluate("getComputedStyle(document.body).backgroundColor"))
        self.assertEqual(len(backgrounds), 2)

    def test_markup_in_a_schema_is_text(self):
        markup = "</script><img src=x onerror=console.log(1)>"
        self.open(['optional string a = 1 [default = "a"];', f'optional string a = 1 [default = "{markup}"];'])
        self.cell(1, 2).click()
        expect(self.panel).to_contain_text(markup)
        expect(self.page.locator("img")).to_have_count(0)


if __name__ == "__main__":
    unittest.main()
