//! Detects and reads descriptor sets, as written by `protoc -o` and `buf build -o`.

use std::sync::Arc;

use foldhash::{HashMap, HashSet};

use super::file_set::FileSet;
use super::source_info::SourceInfo;
use crate::compiler::descriptor::FileDescriptor;
use crate::compiler::descriptor::decode::{TOO_MANY_ENCODED, decode_set};
use crate::compiler::descriptor::numbers::{file, set};
use crate::compiler::descriptor::wire::{WireError, WireReader, WireValue, bytes_fields};
use crate::compiler::{self, Declarations, OPTION_FILES, link};
use crate::model::{ErrorKind, InputError, Origin, Result, Share, extensions};

/// The field number of buf's `FileDescriptorProto` extension.
const BUF_IMAGE_FILE: u32 = 8042;

/// The field in [`BUF_IMAGE_FILE`] that marks a file as an import.
const BUF_IS_IMPORT: u32 = 1;

/// The field in [`BUF_IMAGE_FILE`] that has the module of a file. Its own fields are in `image/schema.rs`.
const BUF_MODULE: u32 = 2;

/// The first byte of a descriptor set, which is the tag of the `file` field.
const FILE_TAG: u8 = 0x0a;

/// Decodes and links a descriptor set. Every file belongs to the input, except for [imports](unmarked_names)
/// and [standard files](split_off_standard_files). Any of the [`OPTION_FILES`] and the
/// [bundled](compiler::bundled()) files can be absent.
///
/// # Errors
///
/// Fails if the set is malformed, empty or too large. Link errors are recorded in
/// [`FileSet::broken`] instead.
pub fn read(bytes: Vec<u8>, input: &Origin) -> Result<FileSet> {
    read_share(bytes, input, &Share::default())
}

/// Like [`read`], for a subject that only has a `share` of the set.
pub fn read_share(bytes: Vec<u8>, input: &Origin, share: &Share) -> Result<FileSet> {
    let mut descriptors = decode_set(&bytes).map_err(|error| decoding_error(error, input))?;
    if descriptors.is_empty() {
        return Err(invalid_set("is an empty descriptor set", input));
    }

    drop_foreign_extensions(&mut descriptors, share);

    let mut declarations: Vec<Declarations> = descriptors
        .iter()
        .map(Declarations::from_descriptor)
        .collect();
    mark_missing_option_files(&mut declarations, &descriptors);
    add_bundled_imports(&mut declarations, &descriptors);
    let mut own_names = unmarked_names(&descriptors, &bytes);
    let standard_names = split_off_standard_files(&mut own_names);
    let files = descriptors.iter().zip(bytes_fields(&bytes, set::FILE));
    let pins = files.filter_map(|(file, encoded)| Some((Arc::from(&*file.name), pin_of(encoded)?)));
    let pins = pins.collect();
    // The linker only needs the declarations, so free the descriptors before linking.
    drop(descriptors);

    // Without a root file, all files are linked.
    let root_file = None;
    let (pool, link_errors) = link(declarations, root_file);

    let mut files = FileSet::new(pool, &own_names);
    files.standard_files = standard_names;
    files.locks.in_image = pins;
    files.may_include_libraries = !is_buf_image(&bytes);
    files.source_info = Some(SourceInfo::new(bytes));
    files.is_tree = true;

    // Descriptor sets cannot have syntax errors.
    let unparsed_files = Vec::new();
    let link_errors = link_errors.iter().map(|error| (error, None)).collect();
    files.add_errors(unparsed_files, link_errors, input);
    Ok(files)
}

/// Drops the extensions of other subjects, unless this one imports them. They would become fields of its messages,
/// which its sources lack.
fn drop_foreign_extensions(descriptors: &mut [FileDescriptor<'_>], share: &Share) {
    let mut unused: HashMap<String, usize> = HashMap::default();
    let mut pending = Vec::new();
    for (index, file) in descriptors.iter().enumerate() {
        if share.foreign.contains(&*file.name) {
            unused.insert(file.name.to_string(), index);
        } else {
            pending.push(index);
        }
    }
    while let Some(index) = pending.pop() {
        let file = &descriptors[index];
        let imports = file.dependencies.iter().chain(&file.option_dependencies);
        pending.extend(imports.filter_map(|name| unused.remove(&**name)));
    }

    for index in unused.into_values() {
        let file = &mut descriptors[index];
        file.extensions.clear();
        let mut messages = Vec::from_iter(&mut file.messages);
        while let Some(message) = messages.pop() {
            message.extensions.clear();
            messages.extend(&mut message.messages);
        }
    }
}

fn decoding_error(error: WireError, input: &Origin) -> InputError {
    if error.problem == TOO_MANY_ENCODED {
        return InputError::new(ErrorKind::TooLarge, input, format!("declares {error}"));
    }
    invalid_set(&format!("not a valid descriptor set: {error}"), input)
}

fn invalid_set(message: &str, input: &Origin) -> InputError {
    InputError::new(ErrorKind::InvalidInput, input, message)
        .help("create one with `protoc --include_imports -o FILE` or `buf build -o FILE`")
}

/// Marks imports of [`OPTION_FILES`] that are absent from the set as missing, so that the linker
/// tolerates references to their types.
fn mark_missing_option_files(
    declarations: &mut [Declarations],
    descriptors: &[FileDescriptor<'_>],
) {
    let missing_paths: Vec<&str> = OPTION_FILES
        .iter()
        .map(|option_file| option_file.path)
        .filter(|path| descriptors.iter().all(|file| file.name != *path))
        .collect();

    for import in declarations.iter_mut().flat_map(Declarations::imports_mut) {
        import.is_missing = missing_paths.contains(&&*import.path);
    }
}

/// Adds the bundled files that the set imports but lacks, as it does after plain `protoc -o`.
fn add_bundled_imports(declarations: &mut Vec<Declarations>, descriptors: &[FileDescriptor<'_>]) {
    let mut names: HashSet<Arc<str>> = descriptors
        .iter()
        .map(|file| Arc::from(&*file.name))
        .collect();
    let imports = declarations.iter().flat_map(Declarations::import_paths);
    let mut pending: Vec<_> = imports.collect();

    while let Some(path) = pending.pop() {
        if let Some(text) = compiler::bundled(&path)
            && names.insert(Arc::clone(&path))
        {
            let parsed = compiler::parse(&path, text.as_bytes());
            let mut file = Declarations::from_source(&parsed.file, Arc::clone(&path));
            file.mark_as_bundled();
            pending.extend(file.import_paths());
            declarations.push(file);
        }
    }
}

fn is_buf_image(encoded_set: &[u8]) -> bool {
    bytes_fields(encoded_set, set::FILE).any(|file| is_message_with_field(file, BUF_IMAGE_FILE))
}

/// Returns the names of the files that buf did not mark as imports. `descriptors` must be decoded from
/// `encoded_set`.
fn unmarked_names(descriptors: &[FileDescriptor<'_>], encoded_set: &[u8]) -> Vec<Arc<str>> {
    let encoded_files = bytes_fields(encoded_set, set::FILE);

    let mut names = Vec::new();
    for (file, encoded_file) in descriptors.iter().zip(encoded_files) {
        if !is_marked_as_import(encoded_file) {
            names.push(Arc::from(&*file.name));
        }
    }
    names
}

/// Removes Protobuf's standard files from `names`, and returns them.
///
/// `protoc` does not mark its imports. If the standard files counted as the project's, a field that switches from
/// `Int64Value` to `Any` would look like a rename of `wrappers.proto` to `any.proto`. A set that has nothing else
/// is about those files, so it keeps them.
fn split_off_standard_files(names: &mut Vec<Arc<str>>) -> Vec<Arc<str>> {
    let is_standard = |name: &Arc<str>| compiler::bundled(name).is_some();
    if names.iter().all(is_standard) {
        return Vec::new();
    }
    names.extract_if(.., |name| is_standard(name)).collect()
}

/// Whether buf marked the file as an import. If the flag is repeated, the last value wins.
fn is_marked_as_import(encoded_file: &[u8]) -> bool {
    let mut is_import = false;
    for extension in bytes_fields(encoded_file, BUF_IMAGE_FILE) {
        for record in WireReader::new(extension).well_formed_records() {
            if record.number == BUF_IS_IMPORT {
                is_import = record.value != WireValue::Varint(0);
            }
        }
    }
    is_import
}

/// Returns the module and the commit that buf took an import from.
fn pin_of(encoded_file: &[u8]) -> Option<(String, String)> {
    let field = |message, number| bytes_fields(message, number).last();
    let text = |message, number| field(message, number).map(String::from_utf8_lossy);
    let module = field(field(encoded_file, BUF_IMAGE_FILE)?, BUF_MODULE)?;
    let (name, commit) = (field(module, 1)?, text(module, 2)?);
    let name = [text(name, 1)?, text(name, 2)?, text(name, 3)?].join("/");
    is_marked_as_import(encoded_file).then(|| (name, commit.into_owned()))
}

/// Whether `bytes` is a descriptor set in which every file has a name. Plain text never matches.
pub fn is_descriptor_set(bytes: &[u8]) -> bool {
    is_message_with_field(bytes, set::FILE)
        && bytes_fields(bytes, set::FILE).all(|file| is_message_with_field(file, file::NAME))
}

/// Whether `bytes` is a well-formed message containing the length-delimited field `wanted`.
fn is_message_with_field(bytes: &[u8], wanted: u32) -> bool {
    let mut reader = WireReader::new(bytes);
    let mut has_field = false;
    while !reader.is_at_end() {
        let Ok(Some(record)) = reader.next_record() else {
            return false;
        };
        if record.number == wanted && matches!(record.value, WireValue::Bytes(_)) {
            has_field = true;
        }
    }
    has_field
}

/// Whether the bytes start like a descriptor set: with a file whose first field is a name that ends
/// in `.proto`.
pub fn starts_like_descriptor_set(bytes: &[u8]) -> bool {
    let Some(after_tag) = bytes.strip_prefix(&[FILE_TAG]) else {
        return false;
    };

    // The first file might be truncated, so read only its length and name.
    let mut reader = WireReader::new(after_tag);
    let Ok(file_length) = reader.read_varint() else {
        return false;
    };
    let Ok(Some(record)) = reader.next_record() else {
        return false;
    };
    let (file::NAME, WireValue::Bytes(name)) = (record.number, record.value) else {
        return false;
    };

    let name_fits_in_file = (name.len() as u64) < file_length;
    name_fits_in_file
        && name.ends_with(extensions::PROTO.as_bytes())
        && !name.iter().any(u8::is_ascii_control)
}
