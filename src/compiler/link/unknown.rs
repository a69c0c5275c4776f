//! Allows files with missing imports to link.
//!
//! An unresolved type in these files most likely comes from the missing import. Each *unknown type*
//! is represented by an empty placeholder message, so it can still be compared by name.

use std::collections::{BTreeMap, BTreeSet};

use foldhash::HashSet;
use strum::VariantArray as _;

use super::declarations::Declarations;
use super::symbols::SymbolTable;
use crate::compiler::schema::{FileId, Import, ImportKind, Kind, MessageId};
use crate::model::to_u32;

/// Undeclared types that are assumed to come from missing imports.
pub(super) struct UnknownTypes {
    /// Placeholder IDs, keyed by the name as written minus any leading dot.
    ids: BTreeMap<Box<str>, MessageId>,
    /// The first placeholder ID. Placeholders come after all declared messages.
    first_id: MessageId,
    /// Whether each file may use a type from a missing import, which allows it to use unknown types.
    lacks_import: Vec<bool>,
}

impl UnknownTypes {
    /// Collects the unresolved names in files with missing imports, and sets `has_unknown_types` in the
    /// files that have any. `visible_files` is indexed by file ID.
    pub(super) fn find(
        files: &mut [Declarations],
        visible_files: &[Vec<FileId>],
        symbols: &SymbolTable<'_>,
    ) -> Self {
        let lacks_import = files_lacking_imports(files, visible_files);

        let mut names = BTreeSet::new();
        for (id, file) in (0..).map(FileId).zip(&mut *files) {
            if !lacks_import[id.index()] {
                continue;
            }
            let mut has_unknown_types = false;
            for reference in file.type_references() {
                let is_declared = symbols.resolve(id, reference).is_some();
                if !is_declared && !is_misspelled_scalar(reference.name) {
                    names.insert(Box::from(reference.name.trim_start_matches('.')));
                    has_unknown_types = true;
                }
            }
            file.header.has_unknown_types = has_unknown_types;
        }

        let declared_count = to_u32(files.iter().map(|file| file.messages.len()).sum());
        let free_ids = (declared_count..).map(MessageId);
        Self {
            ids: names.into_iter().zip(free_ids).collect(),
            first_id: MessageId(declared_count),
            lacks_import,
        }
    }

    /// Returns the placeholder for `name`, or `None` if it is not an unknown type or `file` cannot
    /// get it from a missing import.
    pub(super) fn stand_in(&self, file: FileId, name: &str) -> Option<MessageId> {
        if !self.lacks_import[file.index()] {
            return None;
        }
        self.ids.get(name.trim_start_matches('.')).copied()
    }

    /// Whether `id` is a placeholder.
    pub(super) fn contains(&self, id: MessageId) -> bool {
        id >= self.first_id
    }

    /// Returns the type names in ID order.
    pub(super) fn into_names(self) -> impl ExactSizeIterator<Item = Box<str>> {
        self.ids.into_keys()
    }
}

/// Determines which files might use types from a missing import.
///
/// The missing import can be direct, or re-exported by an `import public` in a visible file.
fn files_lacking_imports(files: &[Declarations], visible_files: &[Vec<FileId>]) -> Vec<bool> {
    let passes_on_missing_import: Vec<bool> = files
        .iter()
        .map(|file| missing_imports(file).any(|import| import.kind == ImportKind::Public))
        .collect();

    let mut lacks_import = Vec::with_capacity(files.len());
    for (file, visible) in files.iter().zip(visible_files) {
        let sees_missing_import = visible
            .iter()
            .any(|other| passes_on_missing_import[other.index()]);
        lacks_import.push(sees_missing_import || may_need_missing_import(file));
    }
    lacks_import
}

fn missing_imports(file: &Declarations) -> impl Iterator<Item = &Import> {
    file.header
        .imports
        .iter()
        .filter(|import| import.is_missing)
}

/// Whether `file` has a missing direct import that could declare a type it uses.
fn may_need_missing_import(file: &Declarations) -> bool {
    // Deduplicate the imports, because `is_only_for_options` can scan the whole file.
    let paths: HashSet<&str> = missing_imports(file).map(|import| &*import.path).collect();
    paths.iter().any(|path| !is_only_for_options(path, file))
}

/// Whether `file` needs `import` only for options: it is one of the [`OPTION_FILES`], and no type
/// reference in `file` could resolve to its package.
fn is_only_for_options(import: &str, file: &Declarations) -> bool {
    let Some(option_file) = OPTION_FILES.iter().find(|known| known.path == import) else {
        return false;
    };

    // A file in `google.pubsub` can write `api.HttpRule` for `google.api.HttpRule`, so searching
    // for the whole package would miss it.
    let top_level_package = file.package().split('.').next();
    if option_file.prefix.split('.').next() == top_level_package {
        return false;
    }

    let mut references = file.type_references();
    !references.any(|reference| reference.name.contains(option_file.prefix))
}

/// A file that defines options.
pub struct OptionFile {
    /// The import path.
    pub path: &'static str,
    /// The package, followed by a dot.
    pub prefix: &'static str,
}

/// Commonly imported option definitions that are often absent from the repository.
pub const OPTION_FILES: [OptionFile; 8] = [
    OptionFile {
        path: "buf/validate/validate.proto",
        prefix: "buf.validate.",
    },
    OptionFile {
        path: "gogoproto/gogo.proto",
        prefix: "gogoproto.",
    },
    OptionFile {
        path: "google/api/annotations.proto",
        prefix: "google.api.",
    },
    OptionFile {
        path: "google/api/client.proto",
        prefix: "google.api.",
    },
    OptionFile {
        path: "google/api/field_behavior.proto",
        prefix: "google.api.",
    },
    OptionFile {
        path: "google/api/resource.proto",
        prefix: "google.api.",
    },
    OptionFile {
        path: "protoc-gen-openapiv2/options/annotations.proto",
        prefix: "grpc.gateway.protoc_gen_openapiv2.options.",
    },
    OptionFile {
        path: "validate/validate.proto",
        prefix: "validate.",
    },
];

/// Whether a name is more likely a typo, such as `strng`, than a type from a missing import.
fn is_misspelled_scalar(name: &str) -> bool {
    name.starts_with(char::is_lowercase) && nearest_scalar(name).is_some()
}

/// Returns the scalar type closest in spelling to `name`, if any is close enough.
pub(super) fn nearest_scalar(name: &str) -> Option<String> {
    /// A longer name is too far from every scalar, even `sfixed64`. That rules out most qualified names.
    const MAX_LENGTH: usize = 12;

    if name.len() > MAX_LENGTH {
        return None;
    }

    // Translate type names that are common in other languages to their Protobuf equivalents.
    let name = match name {
        "int" | "integer" => "int32",
        "long" => "int64",
        "boolean" => "bool",
        other => other,
    };

    let scalars = Kind::VARIANTS
        .iter()
        .filter(|kind| !kind.is_message() && **kind != Kind::Enum)
        .map(|kind| kind.name().to_ascii_lowercase());
    let (distance, nearest) = scalars
        .map(|scalar| (strsim::osa_distance(&scalar, name), scalar))
        .min()?;

    // Allow an edit distance of one for every three characters in the name.
    let max_distance = name.len() / 3;
    if distance > max_distance {
        return None;
    }
    Some(nearest)
}
