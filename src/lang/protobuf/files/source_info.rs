//! The positions of declarations in descriptor sets.
//!
//! Compilers can add a `SourceCodeInfo` to each file. It can have millions of locations, but only a
//! few are printed. So the set stays encoded, and each step of finding a location is done when it
//! is first needed: finding the files, sorting the locations of a file by their top-level
//! declaration, and decoding those of one declaration.
//!
//! A location names its declaration with a *path* of field numbers and indices in the descriptor:
//! `[4, 0, 2, 1]` is `message_type[0].field[1]`.

use std::ops::Range;
use std::sync::{Mutex, OnceLock};

use foldhash::HashMap;

use crate::lang::protobuf::descriptor::numbers::{file, location, set, source_code_info};
use crate::lang::protobuf::descriptor::wire::{WireReader, bytes_fields};
use crate::lang::protobuf::schema::{DescriptorPath, hash_path};
use crate::model::{Location, Origin, to_u32};

/// Stands for a number that is malformed or missing. No valid path or span contains it.
const INVALID: i32 = -1;

/// The length of the shortest path that is looked up. The empty path would be the whole file.
const MIN_PATH_LENGTH: usize = 1;

/// A span consists of at most two line numbers and two columns.
const MAX_SPAN_NUMBERS: usize = 4;

/// The source info of a descriptor set. Nothing is read before the first position is needed.
#[derive(Debug)]
pub struct SourceInfo {
    /// The encoded `FileDescriptorSet`.
    set: Vec<u8>,
    /// The files by import path. If a path occurs twice, the last file counts.
    files: OnceLock<HashMap<Box<str>, FileSourceInfo>>,
}

/// The source info of one file.
#[derive(Debug, Default)]
struct FileSourceInfo {
    /// Where the encoded file is in the set.
    range: Range<u32>,
    /// All its locations, sorted by their top-level declaration.
    locations: OnceLock<Vec<EncodedLocation>>,
    /// The top-level declarations that were decoded so far.
    decoded: Mutex<HashMap<TopLevelPath, DeclarationSpans>>,
}

/// The spans of a top-level declaration and of everything inside it.
#[derive(Debug)]
struct DeclarationSpans {
    by_path_hash: HashMap<u64, LocationSpan>,
}

/// A `SourceCodeInfo.Location` that is not decoded yet.
#[derive(Debug)]
struct EncodedLocation {
    /// The top-level declaration that it is in.
    top_level: TopLevelPath,
    /// Where it is in the set.
    range: Range<u32>,
}

/// The first two numbers of a path, which identify a top-level declaration.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct TopLevelPath {
    /// The field of `FileDescriptorProto`, such as the list of messages.
    field: i32,
    /// The index in that list.
    index: i32,
}

/// The start and the end of a declaration. Lines and columns count from 0.
#[derive(Clone, Copy, Debug)]
struct LocationSpan {
    line: u32,
    column: u32,
    end_line: u32,
    end_column: u32,
}

impl SourceInfo {
    /// Returns the source info of an encoded `FileDescriptorSet`.
    pub fn new(set: Vec<u8>) -> Self {
        Self {
            set,
            files: OnceLock::new(),
        }
    }

    /// Returns the position of a declaration, or of the innermost declaration around it that has
    /// one. Returns `None` if the set has no positions for any of them.
    pub fn locate(&self, wanted: &DescriptorPath) -> Option<Location> {
        let files = self.files.get_or_init(|| self.find_files());
        let file = files.get(&*wanted.file)?;

        let span = match &wanted.map_field {
            // The declaration is in the entry message that the compiler made up for a map field.
            // Look for a span within that message, and otherwise use the span of the map field.
            Some(map_field) => self
                .nearest_span(file, &wanted.path, map_field.entry_depth)
                .or_else(|| self.nearest_span(file, &map_field.path, MIN_PATH_LENGTH))?,
            None => self.nearest_span(file, &wanted.path, MIN_PATH_LENGTH)?,
        };

        // Reports count lines and columns from 1.
        Some(Location {
            file: Origin::Path(wanted.file.to_string()),
            line: span.line.saturating_add(1),
            column: span.column.saturating_add(1),
            end_line: span.end_line.saturating_add(1),
            end_column: span.end_column.saturating_add(1),
            text: None,
        })
    }

    /// Returns the span of the longest prefix of `path` that has one. Prefixes of fewer than
    /// `min_length` numbers are not tried.
    fn nearest_span(
        &self,
        file: &FileSourceInfo,
        path: &[i32],
        min_length: usize,
    ) -> Option<LocationSpan> {
        (min_length..=path.len())
            .rev()
            .find_map(|length| self.exact_span(file, &path[..length]))
    }

    /// Returns the span of exactly this path. Decodes its top-level declaration if that was not
    /// done before.
    fn exact_span(&self, file: &FileSourceInfo, path: &[i32]) -> Option<LocationSpan> {
        let locations = file.locations.get_or_init(|| self.find_locations(file));
        let top_level = TopLevelPath::new(path.iter().copied());

        let mut decoded = file.decoded.lock().ok()?;
        let spans = decoded
            .entry(top_level)
            .or_insert_with(|| self.decode_spans(locations, top_level));

        let path_hash = hash_path(path.iter().copied());
        spans.by_path_hash.get(&path_hash).copied()
    }

    /// Finds the name and the bytes of each file in the set.
    fn find_files(&self) -> HashMap<Box<str>, FileSourceInfo> {
        let mut files = HashMap::default();
        for encoded_file in bytes_fields(&self.set, set::FILE) {
            // If a field occurs several times, the last value counts.
            let name = bytes_fields(encoded_file, file::NAME)
                .last()
                .unwrap_or_default();
            let info = FileSourceInfo {
                range: self.range_of(encoded_file),
                ..FileSourceInfo::default()
            };
            files.insert(String::from_utf8_lossy(name).into(), info);
        }
        files
    }

    /// Finds all locations of a file, and sorts them by their top-level declaration. Within one,
    /// they keep their order.
    fn find_locations(&self, file: &FileSourceInfo) -> Vec<EncodedLocation> {
        let encoded_file = self.bytes_in(&file.range);

        let mut locations = Vec::new();
        for info in bytes_fields(encoded_file, file::SOURCE_CODE_INFO) {
            for encoded in bytes_fields(info, source_code_info::LOCATION) {
                locations.push(EncodedLocation {
                    top_level: TopLevelPath::new(repeated_int32(encoded, location::PATH)),
                    range: self.range_of(encoded),
                });
            }
        }

        locations.sort_by_key(|location| location.top_level);
        locations
    }

    /// Decodes those of the sorted `locations` that are in one top-level declaration. If a path
    /// occurs twice, the first valid span counts.
    fn decode_spans(
        &self,
        locations: &[EncodedLocation],
        top_level: TopLevelPath,
    ) -> DeclarationSpans {
        let start = locations.partition_point(|location| location.top_level < top_level);
        let end = locations.partition_point(|location| location.top_level <= top_level);

        let mut by_path_hash = HashMap::default();
        for location in &locations[start..end] {
            let encoded = self.bytes_in(&location.range);
            if let Some(span) = LocationSpan::decode(encoded) {
                let path_hash = hash_path(repeated_int32(encoded, location::PATH));
                by_path_hash.entry(path_hash).or_insert(span);
            }
        }
        DeclarationSpans { by_path_hash }
    }

    /// Returns where `part`, which must be a slice of the set, is in the set.
    fn range_of(&self, part: &[u8]) -> Range<u32> {
        let start = part.as_ptr().addr() - self.set.as_ptr().addr();
        to_u32(start)..to_u32(start + part.len())
    }

    /// Returns the part of the set that [`Self::range_of`] returned `range` for.
    fn bytes_in(&self, range: &Range<u32>) -> &[u8] {
        &self.set[range.start as usize..range.end as usize]
    }
}

impl TopLevelPath {
    /// Takes the first two numbers of a path. Missing ones become [`INVALID`].
    fn new(mut path: impl Iterator<Item = i32>) -> Self {
        let field = path.next().unwrap_or(INVALID);
        let index = path.next().unwrap_or(INVALID);
        Self { field, index }
    }
}

impl LocationSpan {
    /// Decodes the span of a `SourceCodeInfo.Location`. Returns `None` if it is invalid.
    fn decode(encoded_location: &[u8]) -> Option<Self> {
        // One extra number is enough to tell that there are too many.
        let mut numbers = Vec::new();
        for number in repeated_int32(encoded_location, location::SPAN).take(MAX_SPAN_NUMBERS + 1) {
            numbers.push(u32::try_from(number).ok()?);
        }

        let span = match numbers[..] {
            // A span within one line leaves out the second line number.
            [line, column, end_column] => Self {
                line,
                column,
                end_line: line,
                end_column,
            },
            [line, column, end_line, end_column] => Self {
                line,
                column,
                end_line,
                end_column,
            },
            _ => return None,
        };

        let ends_before_start = (span.end_line, span.end_column) < (span.line, span.column);
        if ends_before_start {
            return None;
        }
        Some(span)
    }
}

/// Returns the values of the repeated `int32` field with the number `wanted` in an encoded message.
/// Malformed ones become [`INVALID`].
fn repeated_int32(message: &[u8], wanted: u32) -> impl Iterator<Item = i32> {
    WireReader::new(message)
        .well_formed_records()
        .filter(move |record| record.number == wanted)
        .flat_map(|record| record.value.int32_values())
        .map(|value| value.unwrap_or(INVALID))
}
