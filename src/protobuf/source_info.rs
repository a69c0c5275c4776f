//! The positions of declarations in descriptor sets.

use std::ops::Range;
use std::sync::{Mutex, OnceLock};

use foldhash::HashMap;

use super::descriptor::wire::{WireReader, bytes_fields};
use super::schema::{DescriptorPath, hash_path, to_u32};
use crate::model::{Location, Origin};

/// The source info of a descriptor set. Nothing is read before the first position is needed.
#[derive(Debug)]
pub struct SourceInfo {
    set: Vec<u8>,
    /// The files by import path. If a path occurs twice, the last file counts.
    files: OnceLock<HashMap<Box<str>, FileInfo>>,
}

/// The first two numbers of a path, which identify a top-level declaration.
type Top = [i32; 2];

/// The start and end of declarations, by the hashes of their paths.
type Positions = HashMap<u64, [u32; 4]>;

/// The source info of a file. It can have millions of locations, so only those of the wanted top-level declarations are decoded.
#[derive(Debug, Default)]
struct FileInfo {
    /// The bytes of the file in the set.
    range: Range<u32>,
    /// Where each location is in the set, sorted by its top-level declaration.
    locations: OnceLock<Vec<(Top, Range<u32>)>>,
    decoded: Mutex<HashMap<Top, Positions>>,
}

impl SourceInfo {
    /// The source info of an encoded `FileDescriptorSet`.
    pub fn new(set: Vec<u8>) -> Self {
        Self {
            set,
            files: OnceLock::new(),
        }
    }

    /// The position of a declaration, or of the innermost declaration around it that has one.
    pub fn locate(&self, wanted: &DescriptorPath) -> Option<Location> {
        let file = self.files.get_or_init(|| self.files()).get(&*wanted.file)?;
        let locations = file
            .locations
            .get_or_init(|| self.locations(self.bytes(&file.range)));
        let exact = |path: &[i32]| {
            let (top, mut decoded) = (top(path.iter().copied()), file.decoded.lock().ok()?);
            let positions = decoded
                .entry(top)
                .or_insert_with(|| self.positions(locations, top));
            positions.get(&hash_path(path.iter().copied())).copied()
        };
        let nearest = |path: &[i32], shortest| {
            (shortest..=path.len())
                .rev()
                .find_map(|n| exact(&path[..n]))
        };
        let found = match &wanted.map_field {
            Some(field) => {
                nearest(&wanted.path, field.entry_depth).or_else(|| nearest(&field.path, 1))
            }
            None => nearest(&wanted.path, 1),
        };
        let [line, column, end_line, end_column] = found?.map(|n| n.saturating_add(1));
        let file = Origin::Path(wanted.file.to_string());
        Some(Location {
            file,
            line,
            column,
            end_line,
            end_column,
            text: None,
        })
    }

    fn files(&self) -> HashMap<Box<str>, FileInfo> {
        let files = bytes_fields(&self.set, 1).map(|file| {
            let name = bytes_fields(file, 1)
                .last()
                .map(String::from_utf8_lossy)
                .unwrap_or_default();
            (
                name.into(),
                FileInfo {
                    range: self.range(file),
                    ..FileInfo::default()
                },
            )
        });
        files.collect()
    }

    /// The locations in an encoded file.
    fn locations(&self, file: &[u8]) -> Vec<(Top, Range<u32>)> {
        let all = bytes_fields(file, 9).flat_map(|info| bytes_fields(info, 1));
        let mut all: Vec<_> = all
            .map(|location| (top(numbers(location, 1)), self.range(location)))
            .collect();
        all.sort_by_key(|(top, _)| *top);
        all
    }

    /// Decodes the locations in a top-level declaration. If a path occurs twice, the first valid location counts.
    fn positions(&self, locations: &[(Top, Range<u32>)], top: Top) -> Positions {
        let [start, end] =
            [Top::lt, Top::le].map(|is| locations.partition_point(|(it, _)| is(it, &top)));
        let inside = locations[start..end]
            .iter()
            .rev()
            .map(|(_, range)| self.bytes(range));
        inside
            .filter_map(|location| Some((hash_path(numbers(location, 1)), position(location)?)))
            .collect()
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

fn top(mut path: impl Iterator<Item = i32>) -> Top {
    [path.next(), path.next()].map(|number| number.unwrap_or(-1))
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
    let records = WireReader::new(message)
        .well_formed()
        .filter(move |(number, _)| *number == wanted);
    records
        .flat_map(|(_, value)| value.numbers())
        .map(|number| number.unwrap_or(-1))
}
