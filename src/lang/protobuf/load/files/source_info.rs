//! Source locations for descriptor sets.
//!
//! Compilers can attach a `SourceCodeInfo` to each file. It can hold millions of locations, of
//! which only a few are printed. The set therefore stays encoded, and each lookup step runs lazily:
//! indexing the files, sorting a file's locations by top-level declaration, and decoding the
//! locations within one declaration.
//!
//! A location identifies its declaration by a *path* of descriptor field numbers and indices: `[4,
//! 0, 2, 1]` is `message_type[0].field[1]`.

use std::ops::Range;
use std::sync::{Mutex, OnceLock};

use foldhash::HashMap;

use crate::compiler::descriptor::numbers::{file, location, set, source_code_info};
use crate::compiler::descriptor::wire::{WireReader, bytes_fields};
use crate::compiler::schema::{DescriptorPath, hash_path};
use crate::model::{Location, Origin, to_u32};

/// The sentinel for a malformed or missing number. Never occurs in a valid path or span.
const INVALID: i32 = -1;

/// The length of the shortest descriptor path to look up. The empty path is excluded because it
/// would match the whole file.
const MIN_PATH_LENGTH: usize = 1;

/// A span consists of at most two line numbers and two columns.
const MAX_SPAN_NUMBERS: usize = 4;

/// How many locations of a file are indexed. The largest real files have about 100,000.
const MAX_LOCATIONS: usize = 2_000_000;

/// The lazily decoded source info of a descriptor set.
#[derive(Debug)]
pub struct SourceInfo {
    /// The encoded `FileDescriptorSet`.
    set: Vec<u8>,
    /// The source info of each file, keyed by import path. If a path occurs twice, the last file
    /// wins.
    files: OnceLock<HashMap<Box<str>, FileSourceInfo>>,
}

/// The source info of one file.
#[derive(Debug, Default)]
struct FileSourceInfo {
    /// The file's byte range in the encoded set.
    range: Range<u32>,
    /// The file's encoded locations, sorted by top-level declaration.
    locations: OnceLock<Vec<EncodedLocation>>,
    /// A cache of decoded top-level declarations.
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
    /// The enclosing top-level declaration.
    top_level: TopLevelPath,
    /// The location's byte range in the encoded set.
    range: Range<u32>,
}

/// The first two numbers of a path, which identify a top-level declaration.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct TopLevelPath {
    /// The field of `FileDescriptorProto`, such as the list of messages.
    field: i32,
    /// The declaration's index in the list identified by `field`.
    index: i32,
}

/// The start and end of a declaration, as zero-based lines and columns.
#[derive(Clone, Copy, Debug)]
struct LocationSpan {
    line: u32,
    column: u32,
    end_line: u32,
    end_column: u32,
}

impl SourceInfo {
    /// Wraps an encoded `FileDescriptorSet`.
    pub fn new(set: Vec<u8>) -> Self {
        Self {
            set,
            files: OnceLock::new(),
        }
    }

    /// Locates a declaration, falling back to its closest ancestor with a location, if any.
    pub fn locate(&self, wanted: &DescriptorPath) -> Option<Location> {
        let files = self.files.get_or_init(|| self.find_files());
        let file = files.get(&*wanted.file)?;

        let span = match &wanted.map_field {
            // The declaration is in a generated map entry. Prefer a span within the entry, and fall
            // back to the map field.
            Some(map_field) => self
                .nearest_span(file, &wanted.path, map_field.entry_depth)
                .or_else(|| self.nearest_span(file, &map_field.path, MIN_PATH_LENGTH))?,
            None => self.nearest_span(file, &wanted.path, MIN_PATH_LENGTH)?,
        };

        // Reports use one-based lines and columns.
        Some(Location {
            file: Origin::Path(wanted.file.to_string()),
            line: span.line.saturating_add(1),
            column: span.column.saturating_add(1),
            end_line: span.end_line.saturating_add(1),
            end_column: span.end_column.saturating_add(1),
            text: None,
        })
    }

    /// Returns the span of the longest matching prefix of `path` with at least `min_length`
    /// components.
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

    /// Returns the span recorded for `path`, decoding its top-level declaration on first use.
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

    /// Indexes the files in the set by name.
    fn find_files(&self) -> HashMap<Box<str>, FileSourceInfo> {
        let mut files = HashMap::default();
        for encoded_file in bytes_fields(&self.set, set::FILE) {
            // If a file has several `name` records, the last one wins.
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

    /// Collects a file's locations, stably sorted by top-level declaration.
    fn find_locations(&self, file: &FileSourceInfo) -> Vec<EncodedLocation> {
        let encoded_file = self.bytes_in(&file.range);

        let mut locations = Vec::new();
        for info in bytes_fields(encoded_file, file::SOURCE_CODE_INFO) {
            for encoded in
                bytes_fields(info, source_code_info::LOCATION).take(MAX_LOCATIONS - locations.len())
            {
                locations.push(EncodedLocation {
                    top_level: TopLevelPath::new(repeated_int32(encoded, location::PATH)),
                    range: self.range_of(encoded),
                });
            }
        }

        locations.sort_by_key(|location| location.top_level);
        locations
    }

    /// Decodes the spans within `top_level`. `locations` must be sorted. If a path occurs twice,
    /// the first valid span wins.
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

    /// Returns the byte range of `part`, which must be a subslice of `self.set`.
    fn range_of(&self, part: &[u8]) -> Range<u32> {
        let start = part.as_ptr().addr() - self.set.as_ptr().addr();
        to_u32(start)..to_u32(start + part.len())
    }

    /// The inverse of [`Self::range_of`].
    fn bytes_in(&self, range: &Range<u32>) -> &[u8] {
        &self.set[range.start as usize..range.end as usize]
    }
}

impl TopLevelPath {
    /// Takes the first two components of `path`, padding with [`INVALID`].
    fn new(mut path: impl Iterator<Item = i32>) -> Self {
        let field = path.next().unwrap_or(INVALID);
        let index = path.next().unwrap_or(INVALID);
        Self { field, index }
    }
}

impl LocationSpan {
    /// Decodes the span of a `SourceCodeInfo.Location`. Returns `None` if it is invalid.
    fn decode(encoded_location: &[u8]) -> Option<Self> {
        // Read one extra number to detect an overlong span.
        let mut numbers = Vec::new();
        for number in repeated_int32(encoded_location, location::SPAN).take(MAX_SPAN_NUMBERS + 1) {
            numbers.push(u32::try_from(number).ok()?);
        }

        let span = match numbers[..] {
            // Single-line spans omit the end line.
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

/// Iterates over the values of the repeated `int32` field `wanted`, yielding [`INVALID`] for
/// malformed values.
fn repeated_int32(message: &[u8], wanted: u32) -> impl Iterator<Item = i32> {
    WireReader::new(message)
        .well_formed_records()
        .filter(move |record| record.number == wanted)
        .flat_map(|record| record.value.int32_values())
        .map(|value| value.unwrap_or(INVALID))
}
