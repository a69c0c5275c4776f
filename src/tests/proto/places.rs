//! The positions of declarations and their parts.

use crate::compiler::{Outline, spans};

const SOURCE: &str = r#"syntax = "proto2";
package shop;
import "a.proto";
message Order {
  optional int32 id = 1 [default = 7, packed = false];
  map<string, Item> items = 2;
  oneof pay { string card = 3; }
  repeated group Line = 4 { optional .shop.Item item = 5; }
  enum State { OPEN = 0; CLOSED = -1; }
  extensions 100 to 199, 300;
  reserved 8 to 9;
  reserved "old";
  extend Item { optional int32 more = 100; }
}
extend Order { optional group Note = 100 { optional string text = 1; } }
message Item { extensions 100; }
service Desk { rpc Sell(Order) returns (stream Order); }
"#;

/// A descriptor path in [`SOURCE`], and the expected text of its span, if any.
type Part = (&'static [i32], Option<&'static str>);

const PARTS: [Part; 30] = [
    (&[12], Some("syntax = \"proto2\";")),
    (&[2], Some("shop")),
    (&[3, 0], Some("\"a.proto\"")),
    (&[4, 0, 1], Some("Order")),
    (
        &[4, 0, 2, 0],
        Some("optional int32 id = 1 [default = 7, packed = false];"),
    ),
    (&[4, 0, 2, 0, 1], Some("id")),
    (&[4, 0, 2, 0, 3], Some("1")),
    (&[4, 0, 2, 0, 4], Some("optional")),
    (&[4, 0, 2, 0, 5], Some("int32")),
    (&[4, 0, 2, 0, 7], Some("7")),
    (&[4, 0, 2, 1, 6], Some("map<string, Item>")),
    // The map entry, its key, and the type of its value.
    (&[4, 0, 3, 0], Some("map<string, Item> items = 2;")),
    (&[4, 0, 3, 0, 2, 0], Some("string")),
    (&[4, 0, 3, 0, 2, 1, 6], Some("Item")),
    (&[4, 0, 8, 0], Some("oneof pay { string card = 3; }")),
    (&[4, 0, 2, 2], Some("string card = 3;")),
    // A group is a field and a message.
    (&[4, 0, 2, 3, 5], None),
    (&[4, 0, 2, 3, 1], Some("Line")),
    (&[4, 0, 3, 1, 2, 0, 6], Some(".shop.Item")),
    (&[4, 0, 4, 0, 2, 1], Some("CLOSED = -1;")),
    (&[4, 0, 4, 0, 2, 1, 2], Some("-1")),
    (&[4, 0, 5, 0], Some("100 to 199")),
    (&[4, 0, 5, 1], Some("300")),
    (&[4, 0, 9, 0], Some("8 to 9")),
    (&[4, 0, 10, 0], Some("\"old\"")),
    (&[4, 0, 6, 0, 2], Some("Item")),
    (&[4, 1, 2, 0, 1], Some("text")),
    (&[4, 2, 1], Some("Item")),
    (&[4, 2, 5, 0], Some("100")),
    (&[6, 0, 2, 0, 3], Some("Order")),
];

#[test]
fn positions_of_all_parts() {
    let spans = spans(SOURCE.as_bytes());
    let outline = Outline::new(SOURCE.as_bytes());
    for (path, text) in PARTS {
        let span = spans.get(path);
        if span.is_some() {
            assert_eq!(outline.nearest(SOURCE.as_bytes(), path), span, "{path:?}");
        }
        assert_eq!(span.map(|span| &SOURCE[span.range()]), text, "{path:?}");
    }

    assert_eq!(spans.nearest(&[4, 0, 2, 0, 99]), spans.get(&[4, 0, 2, 0]));
}
