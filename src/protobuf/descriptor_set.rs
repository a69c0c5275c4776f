//! Detects and reads descriptor sets, which `protoc -o` and `buf build -o` write.

use itertools::Itertools;

use super::descriptor::decode::{TOO_MANY, decode_set};
use super::descriptor::wire::{WireReader, WireValue, bytes_fields};
use super::file_set::FileSet;
use super::link::{Declarations, OPTION_FILES, link};
use super::source_info::SourceInfo;
use crate::model::{ErrorKind, InputError, Origin, Result};

/// The number of buf's extension of `FileDescriptorProto`. Its first field says whether the file is only imported.
const BUF_IMAGE_FILE: u32 = 8042;

/// Reads and links a descriptor set. All files belong to the input, except those that buf marks as imports. It may lack the
/// files that define common options.
pub fn read(bytes: Vec<u8>, input: &Origin) -> Result<FileSet> {
    let help = "create one with `protoc --include_imports -o FILE` or `buf build -o FILE`";
    let invalid =
        |message: String| InputError::new(ErrorKind::InvalidInput, input, message).help(help);
    let files = decode_set(&bytes).map_err(|error| match error.what {
        TOO_MANY => InputError::new(ErrorKind::TooLarge, input, format!("declares {error}")),
        _ => invalid(format!("not a valid descriptor set: {error}")),
    })?;
    if files.is_empty() {
        return Err(invalid("is a descriptor set without files".to_owned()));
    }
    let mut declarations: Vec<Declarations> =
        files.iter().map(Declarations::from_descriptor).collect();
    let absent: Vec<&str> = OPTION_FILES
        .iter()
        .map(|file| file.path)
        .filter(|path| files.iter().all(|it| it.name != *path))
        .collect();
    for import in declarations.iter_mut().flat_map(Declarations::imports_mut) {
        import.is_missing = absent.contains(&&*import.path);
    }
    let is_import = |file: &[u8]| {
        let fields = bytes_fields(file, BUF_IMAGE_FILE)
            .flat_map(|image| WireReader::new(image).well_formed());
        fields
            .filter(|(number, _)| *number == 1)
            .last()
            .is_some_and(|(_, value)| value != WireValue::Varint(0))
    };
    let own = files
        .iter()
        .zip(bytes_fields(&bytes, 1))
        .filter(|(_, encoded)| !is_import(encoded));
    let own: Vec<_> = own.map(|(file, _)| file.name.as_ref().into()).collect();
    drop(files);
    let (pool, errors) = link(declarations, None);
    let mut files = FileSet::new(pool, &own);
    (files.source_info, files.is_tree) = (Some(SourceInfo::new(bytes)), true);
    files.add_errors(Vec::new(), errors, input);
    Ok(files)
}

/// Whether the bytes are a descriptor set in which every file has a name. Text never is.
pub fn is_descriptor_set(bytes: &[u8]) -> bool {
    has_first_field(bytes) && bytes_fields(bytes, 1).all(has_first_field)
}

/// Whether the bytes are a message with the field 1: a file of a set, or the name of a file.
fn has_first_field(message: &[u8]) -> bool {
    let mut fields = WireReader::new(message);
    let all = std::iter::from_fn(|| fields.next().transpose());
    all.process_results(|all| {
        all.filter(|it| matches!(it, (1, WireValue::Bytes(_))))
            .count()
            > 0
    }) == Ok(true)
}

/// Whether the bytes start like a descriptor set: with a file whose first field is a name that ends in `.proto`.
pub fn is_truncated_set(bytes: &[u8]) -> bool {
    let mut set = WireReader::new(bytes);
    let (Some(0x0a), Ok(_tag), Ok(length)) = (bytes.first(), set.varint(), set.varint()) else {
        return false;
    };
    let Ok(Some((1, WireValue::Bytes(name)))) = set.next() else {
        return false;
    };
    (name.len() as u64) < length
        && name.ends_with(b".proto")
        && !name.iter().any(u8::is_ascii_control)
}
