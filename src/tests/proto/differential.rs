//! `protoc` 36.2 and our parser accept the same sources and produce equivalent descriptors.

use std::collections::BTreeMap;
use std::path::Path;
use std::process::Command;

use super::{Sources, generate, micro_directory};
use crate::compiler::descriptor::decode::decode_set;
use crate::compiler::descriptor::numbers::feature_set;
use crate::compiler::descriptor::{
    EncodedFeatures, FieldDescriptor, FileDescriptor, FileFormat, MessageDescriptor,
};
use crate::compiler::schema::{Pool, Visibility};
use crate::compiler::{ParsedProto, bundled};
use crate::tests::encode::take_options;
use crate::tests::schemas::link_root;

/// The descriptor set that `protoc` creates from a file and its imports, or its error messages.
pub(crate) fn protoc(directory: &Path, name: &str) -> Result<Vec<u8>, String> {
    let protoc = protoc_bin_vendored::protoc_bin_path().expect("protoc");
    let include = protoc_bin_vendored::include_path().expect("includes");
    let temporary = crate::tests::temporary_directory();
    // Write next to the source if it is in a scratch directory.
    let out = if directory.starts_with(&temporary) {
        directory.join(format!("{name}.binpb"))
    } else {
        let thread = std::thread::current().id();
        temporary.join(format!("{thread:?}.binpb"))
    };
    let result = Command::new(protoc)
        .args(
            [
                "-I",
                &*directory.to_string_lossy(),
                "-I",
                &include.to_string_lossy(),
                "--include_imports",
                "-o",
            ]
            .map(AsRef::<std::ffi::OsStr>::as_ref),
        )
        .args([out.as_os_str(), name.as_ref()])
        .output()
        .expect("protoc runs");
    if result.status.success() {
        Ok(std::fs::read(out).expect("a descriptor set"))
    } else {
        Err(String::from_utf8_lossy(&result.stderr).into_owned())
    }
}

/// The first difference between our descriptors and `protoc`'s.
fn difference(ours: &[ParsedProto<'_>], theirs: &[u8], root: &str) -> Option<String> {
    let mut theirs = decode_set(theirs).expect("a descriptor set");
    let mut files: Vec<FileDescriptor<'_>> =
        ours.iter().map(|parsed| parsed.file.clone()).collect();
    let mut our_options = known_options(&mut files);
    for (name, wanted) in known_options(&mut theirs) {
        let options = our_options.remove(&name).unwrap_or_default();
        // Our bundled copies omit most options.
        if options != wanted && bundled(&name).is_none() {
            return Some(format!(
                "{name}: our options {options:?}, theirs {wanted:?}"
            ));
        }
    }
    for wanted in &theirs {
        let Some(file) = files.iter_mut().find(|file| file.name == wanted.name) else {
            return Some(format!("no file {}", wanted.name));
        };
        let mut file = file.clone();
        normalize(&mut file, wanted);
        let mut wanted = wanted.clone();
        sort_features(&mut wanted);
        if file != wanted {
            let first = first_different_line(&format!("{file:#?}"), &format!("{wanted:#?}"));
            return Some(format!("{}: {}", wanted.name, first.unwrap_or_default()));
        }
    }
    // Linking resolves names.
    match (link_root(&files, root), link_root(&theirs, root)) {
        (Some(ours), Some(theirs)) => (without_visibility(ours) != without_visibility(theirs))
            .then(|| "linked differently".into()),
        (ours, theirs) => {
            let is_linked = [ours.is_some(), theirs.is_some()];
            (is_linked != [false; 2]).then(|| format!("linked: ours and theirs {is_linked:?}"))
        }
    }
}

/// Strips the options and format from all files. Returns the values of the known options that
/// `protoc` retains, per file and declaration.
fn known_options(files: &mut [FileDescriptor<'_>]) -> BTreeMap<String, Vec<Vec<String>>> {
    let mut by_file = BTreeMap::new();
    for file in files {
        file.format = FileFormat::Descriptor;

        let mut declarations = Vec::new();
        for options in take_options(file) {
            let options = options.read();
            let kept = options.fields().filter(|(name, _)| {
                !name.starts_with("features.") || name.starts_with("features.(pb.")
            });
            declarations.push(
                kept.map(|(name, value)| format!("{name}: {value}"))
                    .collect(),
            );
        }
        by_file.insert(file.name.to_string(), declarations);
    }
    by_file
}

/// Resets the visibility of all types, because `protoc` omits the default from descriptors.
fn without_visibility(mut pool: Pool) -> Pool {
    for message in &mut pool.messages {
        std::sync::Arc::make_mut(message).visibility = Visibility::Exported;
    }
    for enumeration in &mut pool.enums {
        enumeration.visibility = Visibility::Exported;
    }
    pool
}

/// Describes the first differing line, ignoring extra trailing lines.
fn first_different_line(ours: &str, theirs: &str) -> Option<String> {
    for (index, (ours, theirs)) in ours.lines().zip(theirs.lines()).enumerate() {
        if ours != theirs {
            return Some(format!("line {index}: ours {ours}, theirs {theirs}"));
        }
    }
    None
}

/// Removes the expected differences between unlinked and linked descriptors.
fn normalize(file: &mut FileDescriptor<'_>, wanted: &FileDescriptor<'_>) {
    for (ours, theirs) in file.messages.iter_mut().zip(&wanted.messages) {
        normalize_message(ours, theirs);
    }
    for (ours, theirs) in file.extensions.iter_mut().zip(&wanted.extensions) {
        normalize_field(ours, theirs);
    }
    for (ours, theirs) in file.services.iter_mut().zip(&wanted.services) {
        for (ours, theirs) in ours.methods.iter_mut().zip(&theirs.methods) {
            absolute(&mut ours.input, &theirs.input);
            absolute(&mut ours.output, &theirs.output);
        }
    }
    sort_features(file);
}

fn normalize_message(ours: &mut MessageDescriptor<'_>, theirs: &MessageDescriptor<'_>) {
    for (ours, theirs) in ours
        .fields
        .iter_mut()
        .zip(&theirs.fields)
        .chain(ours.extensions.iter_mut().zip(&theirs.extensions))
    {
        normalize_field(ours, theirs);
    }
    for (ours, theirs) in ours.messages.iter_mut().zip(&theirs.messages) {
        normalize_message(ours, theirs);
    }
}

fn normalize_field(ours: &mut FieldDescriptor<'_>, theirs: &FieldDescriptor<'_>) {
    if let (Some(name), Some(wanted)) = (&mut ours.type_name, &theirs.type_name) {
        absolute(name, wanted);
        ours.kind = ours.kind.or(theirs.kind);
    }
    if let (Some(name), Some(wanted)) = (&mut ours.extendee, &theirs.extendee) {
        absolute(name, wanted);
    }
    // Defaults can be spelled differently. Their values are compared after linking.
    if let (Some(text), Some(wanted)) = (&mut ours.default, &theirs.default) {
        **text = wanted.to_string().into();
    }
}

/// Replaces a relative name by the absolute one if they match.
fn absolute(name: &mut std::borrow::Cow<'_, str>, wanted: &str) {
    if !name.starts_with('.') && wanted.ends_with(&format!(".{name}")) {
        *name = wanted.to_owned().into();
    }
}

/// Sorts and merges the parts of feature sets, as decoders do.
fn sort_features(file: &mut FileDescriptor<'_>) {
    merge(&mut file.features);
    file.messages.iter_mut().for_each(sort_message);
    file.extensions
        .iter_mut()
        .for_each(|field| merge(&mut field.features));
    for declared in &mut file.enums {
        merge(&mut declared.features);
        declared
            .values
            .iter_mut()
            .for_each(|value| merge(&mut value.features));
    }
}

fn sort_message(message: &mut MessageDescriptor<'_>) {
    merge(&mut message.features);
    message
        .fields
        .iter_mut()
        .chain(&mut message.extensions)
        .for_each(|field| merge(&mut field.features));
    message
        .oneofs
        .iter_mut()
        .for_each(|oneof| merge(&mut oneof.features));
    for declared in &mut message.enums {
        merge(&mut declared.features);
        declared
            .values
            .iter_mut()
            .for_each(|value| merge(&mut value.features));
    }
    message.messages.iter_mut().for_each(sort_message);
}

/// Keeps only the features that affect decoding: the core `FeatureSet`, two Java features, and the
/// presence of other languages' features.
fn merge(features: &mut EncodedFeatures) {
    let mut fields = records(features.as_bytes());
    fields.retain(|field| field.number != u64::from(feature_set::DEFAULT_SYMBOL_VISIBILITY));
    fields.sort_by_key(|field| field.number);
    let mut merged: Vec<Record> = Vec::new();
    for field in fields {
        match merged.last_mut() {
            Some(last) if last.number == field.number && field.is_message => {
                last.bytes.extend(field.bytes);
            }
            Some(last) if last.number == field.number => last.bytes = field.bytes,
            _ => merged.push(field),
        }
    }
    let mut out = EncodedFeatures::default();
    for Record {
        number,
        mut bytes,
        is_message,
    } in merged
    {
        if is_message {
            let mut inner = EncodedFeatures::default();
            inner.extend(&bytes);
            merge(&mut inner);
            // The number and the value take eight bytes each.
            let java = inner
                .as_bytes()
                .chunks(16)
                .filter(|part| number == 1001 && part[0] <= 2);
            bytes = java.flatten().copied().collect();
        }
        out.extend(&[number.to_le_bytes().as_slice(), &bytes].concat());
    }
    *features = out;
}

/// One field of an encoded message.
struct Record {
    number: u64,
    /// An encoded message, or an integer in eight bytes.
    bytes: Vec<u8>,
    is_message: bool,
}

/// Splits an encoded message whose fields are all messages or varints.
fn records(mut bytes: &[u8]) -> Vec<Record> {
    let varint = |bytes: &mut &[u8]| {
        let mut value = 0u64;
        for shift in (0..64).step_by(7) {
            let Some((&byte, rest)) = bytes.split_first() else {
                break;
            };
            *bytes = rest;
            value |= u64::from(byte & 0x7f) << shift;
            if byte < 0x80 {
                break;
            }
        }
        value
    };
    let mut out = Vec::new();
    while !bytes.is_empty() {
        let tag = varint(&mut bytes);
        if tag & 7 == 2 {
            let length = usize::try_from(varint(&mut bytes))
                .unwrap_or(0)
                .min(bytes.len());
            out.push(Record {
                number: tag >> 3,
                bytes: bytes[..length].to_vec(),
                is_message: true,
            });
            bytes = &bytes[length..];
        } else {
            out.push(Record {
                number: tag >> 3,
                bytes: varint(&mut bytes).to_le_bytes().to_vec(),
                is_message: false,
            });
        }
    }
    out
}

/// Compares our result for a file with `protoc`'s. Returns `None` if they agree or `protoc` rejects
/// the file.
pub(crate) fn disagreement(directory: &Path, name: &str) -> Option<String> {
    let set = protoc(directory, name).ok()?;
    let sources = Sources::load(directory, name);
    let errors = sources.errors();
    if errors.is_empty() && sources.missing.is_empty() {
        difference(&sources.parse(), &set, name)
    } else {
        Some(format!(
            "only protoc accepts it: {errors:?} {:?}",
            sources.missing
        ))
    }
}

#[test]
fn micro_sources() {
    let directory = super::generate::scratch("micro");
    let verdicts =
        std::fs::read_to_string(micro_directory().join("verdicts.tsv")).expect("verdicts");
    for entry in std::fs::read_dir(micro_directory()).expect("a folder") {
        let path = entry.expect("an entry").path();
        std::fs::copy(&path, directory.join(path.file_name().expect("a name"))).expect("a copy");
    }
    let mut wrong = Vec::new();
    for line in verdicts
        .lines()
        .filter(|line| line.ends_with("\taccept\t") || line.split('\t').nth(1) == Some("accept"))
    {
        let name = line.split('\t').next().unwrap_or_default();
        protoc(&directory, name).expect(name);
        wrong.extend(disagreement(&directory, name).map(|why| format!("{name}: {why}")));
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

#[test]
fn bundled_files() {
    let include = protoc_bin_vendored::include_path().expect("includes");
    let directory = super::generate::scratch("bundled");
    for name in crate::compiler::bundled_paths() {
        let root = name.replace('/', "_");
        std::fs::write(directory.join(&root), format!("import \"{name}\";")).expect("written");
        if let Some(why) = disagreement(&directory, &root) {
            panic!("{name}: {why}");
        }
        // The source that is installed with protoc.
        let sources = Sources::load(&include, &name);
        let files = sources.parse();
        assert_eq!(sources.errors(), Vec::<String>::new());
        let set = protoc(&directory, &root).expect("accepted");
        if let Some(why) = difference(&[files, Vec::new()].concat(), &without_root(&set), &name) {
            panic!("protoc's {name}: {why}");
        }
    }
}

/// A descriptor set without its last file.
fn without_root(set: &[u8]) -> Vec<u8> {
    let files = records(set);
    let mut out = Vec::new();
    for Record { bytes, .. } in &files[..files.len() - 1] {
        out.push(0x0a);
        let mut length = bytes.len();
        while length >= 0x80 {
            out.push(u8::try_from(length & 0x7f).unwrap_or(0) | 0x80);
            length >>= 7;
        }
        out.push(u8::try_from(length).unwrap_or(0));
        out.extend(bytes);
    }
    out
}

/// The line numbers in error messages about a file.
fn lines(messages: &[&str], name: &str) -> Vec<usize> {
    let line = |message: &&str| {
        let rest = &message[message.rfind(&format!("{name}:"))? + name.len() + 1..];
        rest.split(':').next()?.parse().ok()
    };
    // `protoc` also reports where an unclosed comment starts, as we do.
    let is_left_out =
        |message: &str| message.contains(": warning:") || message.contains("End-of-file inside");
    messages
        .iter()
        .filter(|message| !is_left_out(message))
        .filter_map(line)
        .collect()
}

/// Writes the files that a line of `constructs.txt` describes. The main one is `t.proto`.
fn write_construct(directory: &Path, case: &str) {
    let (dialect, text) = case.split_once(' ').expect("a syntax or edition");
    let first = match dialect {
        "2" => "syntax=\"proto2\";",
        "3" => "syntax=\"proto3\";",
        "2023" => "edition=\"2023\";",
        "2024" => "edition=\"2024\";",
        "2026" => "edition=\"2026\";",
        _ => "",
    };
    let text = text
        .replace("\\n", "\n")
        .replace("\\t", "\t")
        .replace("\\x0b", "\x0b")
        .replace("\\x0c", "\x0c");
    for (name, text) in ["t.proto", "a.proto", "b.proto"]
        .iter()
        .zip(text.split(" ||| ").chain(["", ""]))
    {
        let first = if *name == "t.proto" { first } else { "" };
        std::fs::write(directory.join(name), format!("{first}{text}")).expect("written");
    }
}

#[test]
#[ignore = "slow: run `.ci/run large`"]
fn single_constructs() {
    let directory = generate::scratch("constructs");
    for name in ["dep.proto", "opt.proto"] {
        std::fs::copy(micro_directory().join(name), directory.join(name)).expect("a copy");
    }
    let mut wrong = Vec::new();
    let all = include_str!("../../../tests/data/proto/constructs.txt")
        .lines()
        .filter(|line| !line.starts_with('#'));
    for case in all {
        write_construct(&directory, case);
        if let Some(why) = disagreement(&directory, "t.proto") {
            wrong.push(format!("{case}\n    {why}"));
            continue;
        }
        let sources = Sources::load(&directory, "t.proto");
        let ours = sources.errors();
        if ours.is_empty() {
            continue;
        }
        let Err(theirs) = protoc(&directory, "t.proto") else {
            continue;
        };
        let ours = lines(
            &ours.iter().map(String::as_str).collect::<Vec<_>>(),
            "t.proto",
        );
        let lines = lines(&theirs.lines().collect::<Vec<_>>(), "t.proto");
        let is_first_among = |lines: &[usize], others: &[usize]| {
            lines.first().is_none_or(|first| others.contains(first))
        };
        let comparable = sources.missing.is_empty() && !lines.is_empty();
        if comparable && !(is_first_among(&ours, &lines) && is_first_among(&lines, &ours)) {
            wrong.push(format!(
                "{case}\n    lines: ours {ours:?}, theirs {lines:?}\n{theirs}"
            ));
        }
    }
    assert!(
        wrong.is_empty(),
        "{} constructs\n{}",
        wrong.len(),
        wrong.join("\n")
    );
}

/// Tests all sources in `examples/`, or in the import directory given by `PROTO_CORPUS`.
#[test]
fn examples_or_another_corpus() {
    let named = std::env::var("PROTO_CORPUS");
    let root =
        named.unwrap_or_else(|_| concat!(env!("CARGO_MANIFEST_DIR"), "/examples").to_owned());
    let root = Path::new(&root);
    let (mut waiting, mut count, mut wrong) = (vec![root.to_owned()], 0, Vec::new());
    while let Some(path) = waiting.pop() {
        if path.is_dir() {
            waiting.extend(
                std::fs::read_dir(&path)
                    .expect("a folder")
                    .flatten()
                    .map(|entry| entry.path()),
            );
        } else if path.extension().is_some_and(|end| end == "proto") {
            let name = path
                .strip_prefix(root)
                .expect("below the root")
                .to_string_lossy()
                .into_owned();
            count += usize::from(protoc(root, &name).is_ok());
            wrong.extend(disagreement(root, &name).map(|why| format!("{name}: {why}")));
        }
    }
    assert!(
        count > 0 && wrong.is_empty(),
        "{} of {count}\n{}",
        wrong.len(),
        wrong.join("\n")
    );
}
