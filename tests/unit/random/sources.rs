//! Our parser and `protoc` read the same facts from random sources.

use super::{repeat, sample};
use crate::tests::proto::differential::{disagreement, protoc};
use crate::tests::proto::generate;

#[test]
fn random_sources() {
    let folder = generate::scratch("random");
    let mut accepted = 0;
    repeat(sample(40), |random| {
        for name in generate::schema(random.next(), &folder) {
            accepted += usize::from(protoc(&folder, &name).is_ok());
            let difference = disagreement(&folder, &name);
            assert!(
                difference.is_none(),
                "{}/{name}: {difference:?}",
                folder.display()
            );
        }
    });
    assert!(
        accepted > sample(80),
        "only {accepted} of the generated files are valid"
    );
}
