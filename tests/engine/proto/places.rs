//! The positions of declarations and their parts.

use crate::protobuf::syntax::{Outline, spans};

#[test]
fn positions_of_all_parts() {
    let text = r#"syntax = "proto2";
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
    let (spans, outline) = (spans(text.as_bytes()), Outline::new(text.as_bytes()));
    let at = |path: &[i32]| {
        let found = spans.get(path);
        if found.is_some() {
            assert_eq!(outline.nearest(text.as_bytes(), path), found, "{path:?}");
        }
        found.map(|span| &text[span.range()])
    };
    assert_eq!(at(&[12]), Some("syntax = \"proto2\";"));
    assert_eq!(at(&[2]), Some("shop"));
    assert_eq!(at(&[3, 0]), Some("\"a.proto\""));
    assert_eq!(at(&[4, 0, 1]), Some("Order"));
    assert_eq!(
        at(&[4, 0, 2, 0]),
        Some("optional int32 id = 1 [default = 7, packed = false];")
    );
    assert_eq!(at(&[4, 0, 2, 0, 1]), Some("id"));
    assert_eq!(at(&[4, 0, 2, 0, 3]), Some("1"));
    assert_eq!(at(&[4, 0, 2, 0, 4]), Some("optional"));
    assert_eq!(at(&[4, 0, 2, 0, 5]), Some("int32"));
    assert_eq!(at(&[4, 0, 2, 0, 7]), Some("7"));
    assert_eq!(at(&[4, 0, 2, 1, 6]), Some("map<string, Item>"));
    // The map entry, its key, and the type of its value.
    assert_eq!(at(&[4, 0, 3, 0]), Some("map<string, Item> items = 2;"));
    assert_eq!(at(&[4, 0, 3, 0, 2, 0]), Some("string"));
    assert_eq!(at(&[4, 0, 3, 0, 2, 1, 6]), Some("Item"));
    assert_eq!(at(&[4, 0, 8, 0]), Some("oneof pay { string card = 3; }"));
    assert_eq!(at(&[4, 0, 2, 2]), Some("string card = 3;"));
    // A group is a field and a message.
    assert_eq!(at(&[4, 0, 2, 3, 5]), None);
    assert_eq!(at(&[4, 0, 2, 3, 1]), Some("Line"));
    assert_eq!(at(&[4, 0, 3, 1, 2, 0, 6]), Some(".shop.Item"));
    assert_eq!(at(&[4, 0, 4, 0, 2, 1]), Some("CLOSED = -1;"));
    assert_eq!(at(&[4, 0, 4, 0, 2, 1, 2]), Some("-1"));
    assert_eq!(at(&[4, 0, 5, 0]), Some("100 to 199"));
    assert_eq!(at(&[4, 0, 5, 1]), Some("300"));
    assert_eq!(at(&[4, 0, 9, 0]), Some("8 to 9"));
    assert_eq!(at(&[4, 0, 10, 0]), Some("\"old\""));
    assert_eq!(at(&[4, 0, 6, 0, 2]), Some("Item"));
    assert_eq!(at(&[4, 1, 2, 0, 1]), Some("text"));
    assert_eq!(at(&[4, 2, 1]), Some("Item"));
    assert_eq!(at(&[4, 2, 5, 0]), Some("100"));
    assert_eq!(at(&[6, 0, 2, 0, 3]), Some("Order"));
    assert_eq!(
        spans
            .nearest(&[4, 0, 2, 0, 99])
            .map(|span| &text[span.range()]),
        at(&[4, 0, 2, 0])
    );
}
