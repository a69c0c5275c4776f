//! Our parser and `protoc` produce equivalent descriptors for random sources.

use super::{is_small_sample, repeat, sample};
use crate::tests::proto::differential::{disagreement, protoc};
use crate::tests::proto::generate;

#[test]
fn random_sources() {
    let directory = generate::scratch("random");
    let mut accepted = 0;
    repeat(sample(40), |random| {
        for name in generate::schema(random.next(), &directory) {
            accepted += usize::from(protoc(&directory, &name).is_ok());
            let difference = disagreement(&directory, &name);
            assert!(
                difference.is_none(),
                "{}/{name}: {difference:?}",
                directory.display()
            );
        }
    });
    assert!(
        is_small_sample() || accepted > sample(80),
        "only {accepted} of the generated files are valid"
    );
}
