//! The example of `protoward.toml` in the documentation. Other settings are tested in `scenarios/settings/`.

use crate::support::scratch::Scratch;

#[test]
fn the_example_in_the_documentation_is_valid() {
    let page = include_str!("../docs/settings.md");
    let text = page.split("```toml\n").nth(1).and_then(|rest| rest.split("```").next()).expect("a file");
    let scratch = Scratch::new();
    scratch.write("protoward.toml", text);
    // The import directories that the example names.
    for directory in ["proto", "third_party"] {
        scratch.write(&format!("{directory}/README.md"), "");
    }
    scratch.write("a.proto", "syntax = \"proto3\"; message A {}");
    scratch.check(".", &["a.proto", "--against", "a.proto"]).is(0, &[]);
}
