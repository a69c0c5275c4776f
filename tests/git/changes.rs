//! How changes in a repository are described.

use super::{Scratch, rec};

#[test]
fn a_renamed_message_is_recognized_by_its_fields() {
    let s = Scratch::with_repository();
    s.commit(&[("rec.proto", &rec("int32"))]);
    s.write("repo/rec.proto", &rec("int32").replace("Rec", "Record"));
    s.check("repo", &[])
        .is(0, &["`ci.Rec` was removed, but `ci.Record` has the same fields", "rec.proto:3:"]);
}

#[test]
fn accepting_a_list_does_not_accept_a_new_type() {
    let s = Scratch::with_repository();
    let allow =
        "[[allow]]\nrule = 'CARDINALITY_CHANGED'\nelement = 'ci.Rec.a'\nto = 'repeated'\nreason = 'unused'";
    s.commit(&[("rec.proto", &rec("int32")), ("protoward.toml", allow)]);
    s.write("repo/rec.proto", &rec("repeated int32"));
    s.check("repo", &[]).is(0, &[]);
    s.write("repo/rec.proto", &rec("repeated string"));
    s.check("repo", &[]).is(1, &["from singular int32 to repeated string"]);
}

#[test]
fn a_type_that_was_missing_before_is_no_error() {
    let s = Scratch::with_repository();
    let user = "import 'elsewhere.proto'; message User { optional ci.Rec rec = 1; }";
    s.commit(&[("rec.proto", &rec("int32")), ("user.proto", user)]);
    s.check("repo", &[]).is(0, &["nothing has changed"]);
    s.write("repo/new.proto", &user.replace("User", "New"));
    s.check("repo", &[]).is(2, &["cannot find `ci.Rec`", "new.proto:1:"]);
}
