//! Paths of schemas and their imports in a commit.

use super::{Scratch, rec};

#[test]
fn explicit_paths() {
    let s = Scratch::with_repository();
    let (text, number) = (rec("string"), rec("int32"));
    s.commit(&[("old name/a b.proto", &number), ("history/v1.proto", &text), ("history/v2.proto", &number)]);
    s.write("repo/sub/new.proto", &number);
    let against = |arg: &str| s.check("repo/sub", &["new.proto", "--against", arg, "-v"]);
    against("git:HEAD:old name/a b.proto").is(0, &["git:HEAD:old name/a b.proto"]);
    against("git:HEAD:../old name/a b.proto").is(0, &["git:HEAD:old name/a b.proto"]);
    let absolute = s.0.join("repo/old name/a b.proto");
    against(&format!("git:HEAD:{}", absolute.display())).is(0, &["git:HEAD:old name/a b.proto"]);
    against("git:HEAD:old name/a_b.proto").is(
        2,
        &["`old name/a_b.proto` does not exist in `git:HEAD`", "did you mean `git:HEAD:old name/a b.proto`?"],
    );
    against("git:HEAD:nowhere/a.proto").is(2, &["does not exist"]).lacks("did you mean");
    against("git:HEAD:history/../../b.proto").is(2, &["does not exist"]);
    // A directory of versions is one there as on disk.
    against("git:HEAD:history").is(0, &["git:HEAD:history/v2.proto"]);
    s.check("repo/sub", &["new.proto", "--against", "git:HEAD:history", "--strategy", "FULL_TRANSITIVE"])
        .is(1, &["HEAD:history/v1.proto:4:3"]);
}

#[test]
fn a_path_from_a_subdirectory() {
    let s = Scratch::with_repository();
    s.commit(&[("sub/rec.proto", &rec("int32"))]);
    s.check("repo/sub", &["rec.proto", "--against", "git:HEAD", "-v"]).is(0, &["git:HEAD:sub/rec.proto"]);
    s.check("repo/sub", &["rec.proto", "--against", "git:HEAD:./rec.proto"]).is(0, &[]);
    s.check("repo/sub", &["rec.proto", "--against", "git:HEAD:rec.proto"])
        .is(2, &["did you mean `git:HEAD:sub/rec.proto`?"]);
    // From outside, the repository is that of the proposed schema.
    s.check(".", &["repo/sub/rec.proto", "--against", "git:HEAD", "-v"]).is(0, &["git:HEAD:sub/rec.proto"]);
    s.check(".", &["repo/sub/rec.proto", "--against", "git:", "-v"]).is(0, &["git::sub/rec.proto"]);
}

#[test]
fn imports_come_from_the_same_commit() {
    let s = Scratch::with_repository();
    let order = "syntax = \"proto3\"; import \"common/money.proto\"; message Order { Money price = 1; }";
    let money = |field: &str| format!("syntax = \"proto3\"; message Money {{ {field} amount = 1; }}");
    s.commit(&[("proto/shop/order.proto", order), ("proto/common/money.proto", &money("int64"))]);
    s.write("repo/proto/common/money.proto", &money("string"));
    let place = "HEAD:proto/common/money.proto:1:";
    for (directory, file, paths) in [
        ("repo", "proto/shop/order.proto", &[][..]),
        ("repo", "proto/shop/order.proto", &["-I", "proto"]),
        ("repo/proto", "shop/order.proto", &[]),
        ("repo/proto", "shop/order.proto", &["-I", "."]),
        ("repo/proto/shop", "order.proto", &[]),
        (".", "repo/proto/shop/order.proto", &["-I", "repo/proto"]),
    ] {
        let output = s.check(directory, &[&[file, "--against", "git:HEAD"], paths].concat());
        output.is(1, &["TYPE_CHANGED", place]);
    }
    // Import directories outside the repository are read from disk.
    s.write("vendor/common/money.proto", &money("int64"));
    s.git("repo", &["rm", "-q", "-r", "-f", "proto/common"]);
    s.git("repo", &["commit", "-q", "-m", "vendored"]);
    s.check("repo", &["proto/shop/order.proto", "--against", "git:HEAD", "-I", "proto", "-I", "../vendor"])
        .is(0, &["compatible"]);
    s.check("repo", &["proto/shop/order.proto", "--against", "git:HEAD~1", "-I", "proto"])
        .is(2, &["cannot find `Money`, which exists in HEAD~1"]);
    // If an existing version lacks a file, only the names of its types are compared.
    s.write("repo/proto/common/money.proto", &money("int64"));
    s.check("repo", &["proto/shop/order.proto", "--against", "git:HEAD", "-I", "proto"])
        .is(0, &["cannot find `Money` in an old version, so only its name is compared"]);
}

#[cfg(unix)]
#[test]
fn symbolic_links_are_followed_inside_the_commit() {
    let s = Scratch::with_repository();
    s.commit(&[("real/rec.proto", &rec("int32"))]);
    for (target, link) in [
        ("real", "repo/link"),
        ("../link/rec.proto", "repo/real/again.proto"),
        ("circle.proto", "repo/circle.proto"),
        ("/etc/hostname", "repo/out.proto"),
        ("../../outside.proto", "repo/up.proto"),
    ] {
        std::os::unix::fs::symlink(target, s.0.join(link)).expect("a link");
    }
    s.commit(&[]);
    s.write("repo/real/rec.proto", &rec("string"));
    for path in ["link/rec.proto", "real/again.proto", "link/again.proto"] {
        s.check("repo", &["real/rec.proto", "--against", &format!("git:HEAD:{path}")])
            .is(1, &["TYPE_CHANGED"]);
    }
    for path in ["circle.proto", "out.proto", "up.proto"] {
        s.check("repo", &["real/rec.proto", "--against", &format!("git:HEAD:{path}")])
            .is(2, &["does not exist"])
            .lacks("did you mean");
    }
}

#[test]
fn a_new_schema_passes_with_a_note() {
    let s = Scratch::with_repository();
    s.write("repo/rec.proto", &rec("int32"));
    s.check("repo", &["rec.proto", "--against", "git:HEAD"]).is(0, &["no commit yet"]);
    s.git("repo", &["commit", "-q", "--allow-empty", "-m", "nothing"]);
    s.check("repo", &["rec.proto", "--against", "git:HEAD"]).is(
        0,
        &[
            "`rec.proto` is new",
            "in `git:HEAD`",
            "if it was moved, name its old path: `--against git:HEAD:OLD-PATH`",
        ],
    );
    s.check("repo", &["rec.proto", "--against", "git:HEAD:rec.proto"])
        .is(2, &["`rec.proto` does not exist in `git:HEAD`"]);
    s.check("repo", &["none.proto", "--against", "git:HEAD"]).is(2, &["no such file"]);
}

#[test]
fn each_proposed_schema_has_its_own_history() {
    let s = Scratch::with_repository();
    s.commit(&[("a.proto", &rec("int32")), ("b.proto", &rec("string"))]);
    s.write("repo/new.proto", &rec("bytes"));
    s.check("repo", &["a.proto", "b.proto", "new.proto", "--against", "git:HEAD", "-v"])
        .is(0, &["existing: git:HEAD:a.proto", "existing: git:HEAD:b.proto", "`new.proto` is new"]);
    s.write("repo/b.proto", &rec("bool"));
    s.check("repo", &["a.proto", "b.proto", "--against", "git:HEAD"]).is(1, &["HEAD:b.proto:4:3"]);
}

#[test]
fn a_directory_of_sources_in_a_commit() {
    let s = Scratch::with_repository();
    let user =
        "syntax = \"proto3\"; package shop; import \"shop/item.proto\"; message Order { Item item = 1; }";
    let item = |field: &str| format!("syntax = \"proto3\"; package shop; message Item {{ {field} id = 1; }}");
    s.commit(&[("proto/shop/order.proto", user), ("proto/shop/item.proto", &item("int32"))]);
    s.write("repo/proto/shop/item.proto", &item("string"));
    s.write("repo/proto/new.proto", "syntax = \"proto3\"; message New {}");
    for (proposed, arg) in [
        ("proto", "git:HEAD"),
        ("tree:proto", "git:HEAD"),
        ("proto", "tree:git:HEAD"),
        ("proto", "tree:git:HEAD:proto"),
    ] {
        s.check("repo", &[proposed, "--against", arg])
            .is(1, &["shop.Item.id", "HEAD:proto/shop/item.proto:1:"]);
    }
    s.check("repo", &["proto", "--against", "git:HEAD:proto"]).is(2, &["tree:"]);
    s.check("repo", &["proto", "--against", "tree:git:HEAD:proto/shop/item.proto"])
        .is(2, &["is not a directory"]);
}

#[test]
fn a_subdirectory_can_import_files_outside_of_it() {
    let s = Scratch::with_repository();
    // Both files in `orders` have two names: one from `proto`, and one from the directory that is checked.
    let order = "syntax = \"proto3\"; package acme; import \"acme/orders/item.proto\"; message Order { Item item = 1; }";
    let item = "syntax = \"proto3\"; package acme; import \"acme/common/money.proto\"; message Item { Money price = 1; }";
    let money = "syntax = \"proto3\"; package acme; message Money { int64 cents = 1; }";
    s.commit(&[
        ("proto/acme/orders/order.proto", order),
        ("proto/acme/orders/item.proto", item),
        ("proto/acme/common/money.proto", money),
    ]);
    let places =
        [("repo", "proto/acme/orders"), ("repo/proto/acme", "orders"), ("repo/proto/acme/orders", ".")];
    let check = |(directory, path): (&str, &str)| s.check(directory, &[path, "--against", "git:HEAD"]);
    for place in places {
        check(place).is(0, &["compatible: 2 files, 2 messages"]).lacks("note: ");
    }
    s.write("repo/proto/acme/common/money.proto", &money.replace("int64", "string"));
    for place in places {
        check(place).is(1, &["`acme.Money.cents` changed", "1 breaking change"]);
    }
}

#[test]
fn submodules() {
    let s = Scratch::with_repository();
    s.git(".", &["init", "-q", "-b", "main", "inner"]);
    s.write("inner/rec.proto", &rec("int32"));
    s.git("inner", &["add", "."]);
    s.git("inner", &["commit", "-q", "-m", "one"]);
    let user = "syntax = \"proto3\"; import \"sub/rec.proto\"; message Order { ci.Rec rec = 1; }";
    s.commit(&[("proto/order.proto", user), ("proto/alone.proto", &rec("int32"))]);
    s.git("repo", &["-c", "protocol.file.allow=always", "submodule", "add", "-q", "../inner", "proto/sub"]);
    s.git("repo", &["commit", "-q", "-m", "with a submodule"]);
    let against = |proposed: &str, arg: &str| s.check("repo", &[proposed, "--against", arg]);
    // Other files are not affected.
    against("proto/alone.proto", "git:HEAD").is(0, &["compatible"]);
    let is_one = "`proto/sub` is a submodule, which is another repository";
    for (arg, path) in [
        ("git:HEAD:proto/sub/rec.proto", "proto/sub/rec.proto"),
        ("git::proto/sub/rec.proto", "proto/sub/rec.proto"),
        ("git:HEAD:proto/sub/deep/none.proto", "proto/sub/deep/none.proto"),
        ("git:HEAD:proto/sub", "proto/sub"),
        ("tree:git:HEAD:proto/sub", "proto/sub"),
    ] {
        let help = format!("and the path on disk: `git:REF:./{path}`");
        against("proto/alone.proto", arg).is(2, &[is_one, &help]).lacks("no directory").lacks("git add");
    }
    against("git:HEAD:proto/sub/rec.proto", "git:HEAD").is(2, &[is_one]);
    s.check("repo/proto", &["alone.proto", "--against", "git:HEAD:proto/sub/rec.proto"])
        .is(2, &["`git:REF:./sub/rec.proto`"]);
    // The suggested argument works.
    s.write("repo/proto/sub/rec.proto", &rec("string"));
    for arg in ["git:HEAD", "git:HEAD:./proto/sub/rec.proto"] {
        against("proto/sub/rec.proto", arg).is(1, &["HEAD:rec.proto:4:3"]);
    }
    // Types from a submodule cannot be read in a commit.
    let note = "cannot find `ci.Rec` in an old version, so only its name is compared";
    s.check("repo", &["proto/order.proto", "--against", "git:HEAD"]).is(0, &[note]);
    s.check("repo", &["tree:proto", "--against", "tree:git:HEAD"]).is(0, &[note]);
}
