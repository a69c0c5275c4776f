//! Accepted breaks cover the change that they name, and no other.

use super::{Scratch, rec, releases};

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
fn an_entry_that_covers_only_some_versions_names_the_rest() {
    let s = releases(&[("v1", "string"), ("v2", "bool")]);
    s.write("repo/rec.proto", &rec("double"));
    s.write(
        "repo/protoward.toml",
        "allow = [{ rule = 'TYPE_CHANGED', element = 'ci.Rec.a', from = 'bool', reason = 'x' }]
         subject = [{ name = 'all', against = 'git:v*', strategy = 'FULL_TRANSITIVE' }]",
    );
    s.check("repo", &[]).is(1, &["only part of the change", "from `string` to `double`"]);
}

#[test]
fn an_entry_accepts_only_the_exact_default() {
    let with = |default: &str| format!("message M {{ optional string a = 1 [default = '{default}']; }}");
    let entry = |from: &str, to: &str| {
        format!(
            "allow = [{{ rule = 'DEFAULT_CHANGED', element = 'M.a', from = '\"{from}\"', to = '\"{to}\"', reason = 'x' }}]"
        )
    };
    let s = Scratch::with_repository();
    s.commit(&[("m.proto", &with("EUR")), ("protoward.toml", &entry("eur", "usd"))]);
    s.write("repo/m.proto", &with("USD"));
    s.check("repo", &[]).is(1, &[]);
    s.write("repo/protoward.toml", &entry("EUR", "USD"));
    s.check("repo", &[]).is(0, &[]);
}

#[test]
fn an_old_entry_is_not_a_typo_for_another_field() {
    let with = |kind: &str| format!("package acme.orders.v1; message Order {{ optional {kind} note = 1; }}");
    let entry = |name: &str| {
        format!(
            "allow = [{{ rule = 'TYPE_CHANGED', element = 'acme.orders.v1.Order.{name}', reason = 'x' }}]"
        )
    };
    let s = Scratch::with_repository();
    s.commit(&[("m.proto", &with("string")), ("protoward.toml", &entry("count"))]);
    s.write("repo/m.proto", &with("int32"));
    s.check("repo", &[]).is(1, &["could hide a later break"]).lacks("did you mean");
    s.write("repo/protoward.toml", &entry("notes"));
    s.check("repo", &[]).is(1, &["did you mean `acme.orders.v1.Order.note`?"]);
}

#[test]
fn an_entry_for_one_subject_is_suggested_only_if_it_is_enough() {
    let s = releases(&[("v1", "int32")]);
    s.write("repo/rec.proto", &rec("int64"));
    for (strategy, hints) in [("FULL", 0), ("BACKWARD", 1)] {
        let subjects = format!("subject = [{{ name = 'a' }}, {{ name = 'b', strategy = '{strategy}' }}]");
        s.write("repo/protoward.toml", &format!("contract = 'wire'\n{subjects}"));
        assert_eq!(s.check("repo", &["-v"]).is(1, &["[[allow]]"]).text.matches("Or only for").count(), hints);
    }
}
