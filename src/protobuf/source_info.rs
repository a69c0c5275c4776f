//! The positions of declarations in descriptor sets.

use std::hash::BuildHasher as _;
use std::ops::Range;
use std::sync::OnceLock;

use foldhash::HashMap;
use foldhash::fast::FixedState;
use prost_reflect::prost::encoding::encode_varint;

use super::descriptor::wire::{Fields, bytes_fields};
use super::schema::element::DescriptorPath;
use super::schema::to_u32;
use crate::model::{Location, Origin};

/// The source info of a descriptor set. Nothing is read before the first position is needed.
#[derive(Debug)]
pub struct SourceInfo {
    set: Vec<u8>,
    /// The files by import path. If a path occurs twice, the last file counts.
    files: OnceLock<HashMap<Box<str>, FileInfo>>,
}

/// The source info of a file.
#[derive(Debug)]
struct FileInfo {
    /// The bytes of the file in the set.
    range: Range<u32>,
    /// Where the location of each declaration is in the set. A file can have millions of them, so the keys are only hashes of
    /// the paths, and locations are decoded when they are needed.
    locations: OnceLock<HashMap<u64, Range<u32>>>,
}

impl SourceInfo {
    /// The source info of an encoded `FileDescriptorSet`.
    pub fn new(set: Vec<u8>) -> Self {
        Self { set, files: OnceLock::new() }
    }

    /// The position of a declaration, or of the innermost declaration around it that has one.
    pub fn locate(&self, wanted: &DescriptorPath) -> Option<Location> {
        let file = self.files.get_or_init(|| self.files()).get(&*wanted.file)?;
        let locations = file.locations.get_or_init(|| self.locations(self.bytes(&file.range)));
        let exact = |path: &[i32]| position(self.bytes(locations.get(&hash(&packed(path.iter().copied())))?));
        let nearest = |path: &[i32], shortest| (shortest..=path.len()).rev().find_map(|n| exact(&path[..n]));
        let found = match &wanted.map_field {
            Some((shortest, field)) => nearest(&wanted.path, *shortest).or_else(|| nearest(field, 1)),
            None => nearest(&wanted.path, 1),
        };
        let [line, column, end_line, end_column] = found?.map(|n| n.saturating_add(1));
        let file = Origin::Path(wanted.file.to_string());
        Some(Location { file, line, column, end_line, end_column, text: None })
    }

    fn files(&self) -> HashMap<Box<str>, FileInfo> {
        let files = bytes_fields(&self.set, 1).map(|file| {
            let name = bytes_fields(file, 1).last().map(String::from_utf8_lossy).unwrap_or_default();
            (name.into(), FileInfo { range: self.range(file), locations: OnceLock::new() })
        });
        files.collect()
    }

    /// The locations in an encoded file. If a path occurs twice, the first valid location counts.
    fn locations(&self, file: &[u8]) -> HashMap<u64, Range<u32>> {
        let mut locations = HashMap::default();
        for location in bytes_fields(file, 9).flat_map(|info| bytes_fields(info, 1)) {
            let range = self.range(location);
            // Compilers write a path as one packed record, which need not be decoded.
            let mut records = bytes_fields(location, 1);
            let only = records.next().filter(|_| records.next().is_none());
            let key = only.map_or_else(|| hash(&packed(numbers(location, 1))), hash);
            let known = locations.entry(key).or_insert_with(|| range.clone());
            if *known != range && position(self.bytes(known)).is_none() {
                *known = range;
            }
        }
        locations
    }

    /// Where a part of the set is.
    fn range(&self, part: &[u8]) -> Range<u32> {
        let start = part.as_ptr().addr() - self.set.as_ptr().addr();
        to_u32(start)..to_u32(start + part.len())
    }

    fn bytes(&self, range: &Range<u32>) -> &[u8] {
        &self.set[range.start as usize..range.end as usize]
    }
}

/// A collision would only make a report point at the wrong line.
fn hash(packed_path: &[u8]) -> u64 {
    FixedState::default().hash_one(packed_path)
}

/// A path as compilers encode it.
fn packed(path: impl Iterator<Item = i32>) -> Vec<u8> {
    let mut bytes = Vec::new();
    path.for_each(|number| encode_varint(number.cast_unsigned().into(), &mut bytes));
    bytes
}

/// The start and end of a `SourceCodeInfo.Location`. `None` if they are invalid.
fn position(location: &[u8]) -> Option<[u32; 4]> {
    let span: Result<Vec<u32>, _> = numbers(location, 2).take(5).map(u32::try_from).collect();
    let (line, column, end_line, end_column) = match span.ok()?[..] {
        [line, column, end_column] => (line, column, line, end_column),
        [line, column, end_line, end_column] => (line, column, end_line, end_column),
        _ => return None,
    };
    ((line, column) <= (end_line, end_column)).then_some([line, column, end_line, end_column])
}

/// The values of a repeated `int32` field. Malformed ones become −1, which no path or position contains.
fn numbers(message: &[u8], wanted: u32) -> impl Iterator<Item = i32> {
    let records = Fields::new(message).well_formed().filter(move |(number, _)| *number == wanted);
    records.flat_map(|(_, value)| value.numbers()).map(|number| number.unwrap_or(-1))
}
