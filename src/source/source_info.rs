//! The positions of declarations in descriptor sets.

use std::borrow::Cow;
use std::fmt;
use std::hash::BuildHasher as _;
use std::ops::Range;
use std::sync::OnceLock;

use foldhash::fast::RandomState;
use foldhash::{HashMap, HashMapExt};

use super::error::Location;
use crate::schema::element::DescriptorPath;
use crate::schema::to_u32;
use crate::schema::wire::{Fields, Value};

/// The source info of a descriptor set. Nothing is read before the first position is needed.
pub(super) struct SourceInfo {
    set: Vec<u8>,
    /// The files by import path. If a path occurs twice, the last file counts.
    files: OnceLock<HashMap<Box<str>, FileInfo>>,
    hasher: RandomState,
}

/// The source info of a file.
struct FileInfo {
    /// The bytes of the file in the set.
    range: Range<usize>,
    /// Where the location of each declaration is in the set. A file can have millions of them, so the keys are only hashes of
    /// the paths, and locations are decoded when they are needed.
    locations: OnceLock<HashMap<u64, Range<u32>>>,
}

impl fmt::Debug for SourceInfo {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("SourceInfo")
    }
}

impl SourceInfo {
    /// The source info of an encoded `FileDescriptorSet`.
    pub(super) fn new(set: Vec<u8>) -> Self {
        Self { set, files: OnceLock::new(), hasher: RandomState::default() }
    }

    /// The position of a declaration, or of the innermost declaration around it that has one.
    pub(super) fn locate(&self, wanted: &DescriptorPath) -> Option<Location> {
        let file = self.files.get_or_init(|| self.files()).get(&*wanted.file)?;
        let locations = file.locations.get_or_init(|| self.locations(file.range.clone()));
        let nearest = |path: &[i32], shortest: usize| {
            let mut lengths = (shortest..=path.len()).rev();
            lengths.find_map(|length| {
                let key = self.hasher.hash_one(&packed(&path[..length])[..]);
                self.position(locations.get(&key)?)
            })
        };
        let found = match &wanted.map_field {
            Some((shortest, field)) => nearest(&wanted.path, *shortest).or_else(|| nearest(field, 1)),
            None => nearest(&wanted.path, 1),
        };
        let [line, column, end_line, end_column] = found?.map(|n| n.saturating_add(1));
        Some(Location { file: (*wanted.file).into(), line, column, end_line, end_column, text: None })
    }

    fn files(&self) -> HashMap<Box<str>, FileInfo> {
        let (mut files, mut fields) = (HashMap::new(), Fields::new(&self.set));
        while let Ok(Some((number, value, _))) = fields.next() {
            if let (1, Value::Bytes(file)) = (number, value) {
                let names = bytes_fields(file, 1);
                let name = names.last().map(String::from_utf8_lossy).unwrap_or_default();
                let end = fields.position();
                let info = FileInfo { range: end - file.len()..end, locations: OnceLock::new() };
                files.insert(name.into(), info);
            }
        }
        files
    }

    /// The locations in an encoded file. If a path occurs twice, the first valid location counts.
    fn locations(&self, file: Range<usize>) -> HashMap<u64, Range<u32>> {
        let mut locations = HashMap::default();
        let mut fields = Fields::new(&self.set[file.clone()]);
        while let Ok(Some((number, value, _))) = fields.next() {
            let (9, Value::Bytes(info)) = (number, value) else { continue };
            let start = file.start + fields.position() - info.len();
            let mut fields = Fields::new(info);
            while let Ok(Some((number, value, _))) = fields.next() {
                let (1, Value::Bytes(location)) = (number, value) else { continue };
                let mut path = bytes_fields(location, 1);
                let path = match (path.next(), path.next()) {
                    (Some(path), None) => Cow::Borrowed(path),
                    // Paths are always packed, except in hand-made sets.
                    _ => Cow::Owned(packed(&numbers(location, 1).unwrap_or_default())),
                };
                let end = start + fields.position();
                let range = to_u32(end - location.len())..to_u32(end);
                let known = locations.entry(self.hasher.hash_one(&path[..])).or_insert_with(|| range.clone());
                if *known != range && self.position(known).is_none() {
                    *known = range;
                }
            }
        }
        locations
    }

    /// The start and end of a `SourceCodeInfo.Location`. `None` if they are invalid.
    fn position(&self, location: &Range<u32>) -> Option<[u32; 4]> {
        let location = &self.set[location.start as usize..location.end as usize];
        let span =
            numbers(location, 2)?.into_iter().map(u32::try_from).collect::<Result<Vec<u32>, _>>().ok()?;
        let (line, column, end_line, end_column) = match span[..] {
            [line, column, end_column] => (line, column, line, end_column),
            [line, column, end_line, end_column] => (line, column, end_line, end_column),
            _ => return None,
        };
        ((line, column) <= (end_line, end_column)).then_some([line, column, end_line, end_column])
    }
}

/// A path as compilers encode it.
fn packed(path: &[i32]) -> Vec<u8> {
    let mut out = Vec::with_capacity(path.len());
    for number in path {
        let mut left = number.cast_unsigned();
        while left >= 0x80 {
            out.push(left.to_le_bytes()[0] | 0x80);
            left >>= 7;
        }
        out.push(left.to_le_bytes()[0]);
    }
    out
}

/// The values of a repeated field with strings or messages.
pub(super) fn bytes_fields(message: &[u8], wanted: u32) -> impl Iterator<Item = &[u8]> {
    let mut fields = Fields::new(message);
    std::iter::from_fn(move || {
        while let Ok(Some((number, value, _))) = fields.next() {
            if let Value::Bytes(bytes) = value
                && number == wanted
            {
                return Some(bytes);
            }
        }
        None
    })
}

/// No valid path or position has so many numbers.
const TOO_MANY_NUMBERS: usize = 1_000;

/// The values of a repeated `int32` field, packed or not; `None` if one is invalid.
pub(super) fn numbers(message: &[u8], wanted: u32) -> Option<Vec<i32>> {
    let (mut numbers, mut fields) = (Vec::new(), Fields::new(message));
    while let Some((number, value, _)) = fields.next().ok()? {
        match value {
            Value::Varint(value) if number == wanted => numbers.push(i32::try_from(value).ok()?),
            Value::Bytes(mut packed) if number == wanted => {
                while !packed.is_empty() && numbers.len() < TOO_MANY_NUMBERS {
                    let (value, rest) = Fields::packed_varint(packed).ok()?;
                    numbers.push(i32::try_from(value).ok()?);
                    packed = rest;
                }
            }
            _ => {}
        }
        if numbers.len() >= TOO_MANY_NUMBERS {
            return None;
        }
    }
    Some(numbers)
}
