//! Generates the README screenshot from real output.

use textwrap::{Options, WordSplitter};

use crate::support::scratch::Scratch;
use crate::support::snapshot::snapshot;

const ORDER: &str = "syntax = \"proto3\";\n\npackage shop;\n\nmessage Order {\n  string id = 1;\n  int32 cents = 2;\n}\n";

/// Wide enough for the summary, and narrow enough for a page on GitHub.
const COLUMNS: usize = 104;

#[test]
fn the_picture_shows_a_real_finding() {
    let scratch = Scratch::with_repository();
    scratch.commit(&[("order.proto", ORDER)]);
    scratch.write("repo/order.proto", &ORDER.replace("int32", "int64"));
    let output = scratch.check("repo", &["--against", "git:main", "--color", "always"]);
    output.exits_with(1, &["misread"]);

    // The program only wraps lines on a terminal.
    let mut screen = String::from("$ protoward check --against git:main\n");
    for line in output.text.lines() {
        let indent = if line.starts_with(' ') {
            "          "
        } else {
            ""
        };
        let options = Options::new(COLUMNS).subsequent_indent(indent);
        screen.extend([
            &textwrap::fill(line, options.word_splitter(WordSplitter::NoHyphenation)),
            "\n",
        ]);
    }
    // The bright colors are easier to read on black.
    let mut palette = anstyle_svg::WIN10_CONSOLE;
    palette.0.copy_within(9..15, 1);
    let terminal = anstyle_svg::Term::new().palette(palette);
    snapshot("docs/finding.svg", &terminal.render_svg(screen.trim_end()));
}
