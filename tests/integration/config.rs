//! Tests the `protoward.toml` examples in the documentation. Scenarios cover the other settings.

use crate::docs::Page;
use crate::support::scratch::Scratch;

#[test]
fn the_examples_in_the_documentation_are_valid() {
    let mut examples = Page::read("docs/reference/settings.md").blocks();
    examples.retain(|block| block.language == "toml");
    assert!(examples.len() > 3);
    for example in examples {
        let scratch = Scratch::new();
        scratch.write("protoward.toml", &example.text);
        // Create the import directories used in the examples.
        for directory in ["proto", "third_party"] {
            scratch.write(&format!("{directory}/README.md"), "");
        }
        scratch.write("buf.yaml", "version: v2\nmodules:\n  - path: proto/api\n");
        scratch.write("proto/api/b.proto", "message B {}");
        scratch.write("a.proto", "syntax = \"proto3\"; message A {}");
        scratch
            .check(".", &["a.proto", "--against", "a.proto"])
            .exits_with(0, &[]);
    }
}
