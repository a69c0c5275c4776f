//! Runs the cases in `cases.txt`. `tests/e2e/validation/` checks random cases against protovalidate
//! itself.

use itertools::Itertools;

use super::{Strictness, Validator};
use crate::compiler;
use crate::compiler::schema::{Aspect, ElementId, MessageId, Pool};
use crate::compiler::{Declarations, link};
use crate::model::{OldNew, to_u32};

/// The well-known types that the cases use. Only their names matter.
const WELL_KNOWN: &str = "syntax = 'proto3'; package google.protobuf; \
                          message Timestamp {} message FieldMask {} message Int32Value {}";

/// Links the message `M` with this body.
fn pool_with(body: &str) -> Pool {
    let body = body.replace("[rules", "[(buf.validate.field)");
    let source = format!("syntax = 'proto3'; import 'known.proto'; message M {{ {body} }}");
    let files = [("known.proto", WELL_KNOWN), ("m.proto", &source)].map(|(name, text)| {
        Declarations::from_descriptor(&compiler::parse(name, text.as_bytes()).file)
    });
    link(files.into(), None).0
}

fn message_in(pool: &Pool) -> MessageId {
    let mut ids = pool.message_ids();
    ids.find(|id| &*pool[*id].name == "M").expect("a message")
}

fn field_id(message: MessageId, index: usize) -> ElementId {
    ElementId::Field(message, to_u32(index), Aspect::Whole)
}

/// Compares two bodies of a message, with all their fields and oneofs.
fn compare(bodies: OldNew<&str>) -> Strictness {
    let pools = bodies.map(pool_with);
    let messages = pools.as_ref().map(message_in);
    let mut validator = Validator::new(pools.as_ref());

    let mut strictness = validator.message(messages);
    let message = &pools.new[messages.new];
    for (index, field) in message.fields.iter().enumerate() {
        let new = field_id(messages.new, index);
        strictness.add(match pools.old[messages.old].position(field.number) {
            Some(former) => validator.field(OldNew {
                old: field_id(messages.old, former),
                new,
            }),
            None => validator.added_field(messages.old, new),
        });
    }
    for oneof in 0..to_u32(message.oneofs.len()) {
        strictness.add(validator.oneof(messages, oneof));
    }
    strictness
}

fn in_words(strictness: Strictness) -> String {
    match strictness {
        Strictness::NotTighter => "not tighter".to_owned(),
        Strictness::Undecided => "undecided".to_owned(),
        Strictness::Tighter(proof) => proof.example,
    }
}

#[test]
fn cases_have_their_results() {
    let lines = include_str!("cases.txt").lines();
    let lines = lines.filter(|line| !line.is_empty() && !line.starts_with('#'));
    for (old, new, expected) in lines.tuples() {
        let found = in_words(compare(OldNew { old, new }));
        assert_eq!(found, expected, "from {old} to {new}");

        for body in [old, new] {
            let unchanged = compare([body, body].into());
            assert_eq!(unchanged, Strictness::NotTighter, "{body}");
        }
    }
}

#[test]
fn old_servers_may_demand_a_removed_field() {
    let cases = [
        (
            "string f = 1 [rules.required = true];",
            "a message without `f`",
        ),
        (
            "string f = 1 [rules.string.min_len = 1];",
            "a message without `f`",
        ),
        (
            "optional string f = 1 [rules.string.min_len = 1];",
            "not tighter",
        ),
        (
            "string f = 1 [rules.cel_expression = 'this > 1'];",
            "undecided",
        ),
    ];
    for (body, expected) in cases {
        let pools = OldNew { old: body, new: "" }.map(pool_with);
        let field = field_id(message_in(&pools.old), 0);
        let found = Validator::new(pools.as_ref()).removed_field(field);
        assert_eq!(in_words(found), expected, "{body}");
    }
}
