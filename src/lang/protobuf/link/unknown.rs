//! Lets a file link although one of its imports is missing.
//!
//! If such a file uses a type that nothing declares, the missing import probably does. An empty
//! message then stands in for this *unknown type*, so that at least its name can be compared.

use std::collections::{BTreeMap, BTreeSet};

use foldhash::HashSet;
use strum::VariantArray as _;

use super::declarations::Declarations;
use super::symbols::SymbolTable;
use crate::lang::protobuf::schema::{FileId, Import, ImportKind, Kind, MessageId};
use crate::model::to_u32;

/// The types that no file declares, but that a missing import may.
pub(super) struct UnknownTypes {
    /// The id of each type, by its name as it is written but without a leading dot.
    ids: BTreeMap<Box<str>, MessageId>,
    /// The lowest of those ids. They follow the ids of all declared messages.
    first_id: MessageId,
    /// For each file, whether it lacks an import, and so may use unknown types.
    lacks_import: Vec<bool>,
}

impl UnknownTypes {
    /// Finds the names that cannot be resolved in files that lack an import. `visible_files` lists
    /// for each file the others whose names it can use.
    pub(super) fn find(
        files: &[Declarations],
        visible_files: &[Vec<FileId>],
        symbols: &SymbolTable<'_>,
    ) -> Self {
        let lacks_import = files_lacking_imports(files, visible_files);

        let mut names = BTreeSet::new();
        for (id, file) in (0..).map(FileId).zip(files) {
            if !lacks_import[id.index()] {
                continue;
            }
            for reference in file.type_references() {
                let is_declared = symbols.resolve(id, reference).is_some();
                if !is_declared && !is_misspelled_scalar(reference.name) {
                    names.insert(reference.name.trim_start_matches('.'));
                }
            }
        }

        let declared_count = to_u32(files.iter().map(|file| file.messages.len()).sum());
        let free_ids = (declared_count..).map(MessageId);
        Self {
            ids: names.into_iter().map(Box::from).zip(free_ids).collect(),
            first_id: MessageId(declared_count),
            lacks_import,
        }
    }

    /// The message that stands in for a name in a file. `None` if no unknown type has that name, or
    /// if the file has all its imports.
    pub(super) fn stand_in(&self, file: FileId, name: &str) -> Option<MessageId> {
        if !self.lacks_import[file.index()] {
            return None;
        }
        self.ids.get(name.trim_start_matches('.')).copied()
    }

    /// Whether a message only stands in for an unknown type.
    pub(super) fn contains(&self, id: MessageId) -> bool {
        id >= self.first_id
    }

    /// The names of the types, in the order of their ids.
    pub(super) fn into_names(self) -> impl ExactSizeIterator<Item = Box<str>> {
        self.ids.into_keys()
    }
}

/// Returns for each file whether it may use types from a missing import.
///
/// The import can be the file's own. It can also be an `import public` in one of the file's
/// `visible_files`, because that passes the types on.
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

/// Whether one of a file's own imports is missing, and may declare a type that the file uses.
fn may_need_missing_import(file: &Declarations) -> bool {
    // Repeated imports are removed, because `is_only_for_options` may go through the whole file.
    let paths: HashSet<&str> = missing_imports(file).map(|import| &*import.path).collect();
    paths.iter().any(|path| !is_only_for_options(path, file))
}

/// Whether `file` needs an import only for options. That is the case if the import is one of the
/// [`OPTION_FILES`], and no type that `file` uses can come from its package.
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
    /// Its package, followed by a dot.
    prefix: &'static str,
}

/// Common imports that define options. Repositories often lack them.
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

/// Returns the scalar type that a misspelled name probably means, or `None` if none is close.
pub(super) fn nearest_scalar(name: &str) -> Option<String> {
    // Other languages call the types like this.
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

    // One typo is allowed for every three letters.
    let max_distance = name.len() / 3;
    if distance > max_distance {
        return None;
    }
    Some(nearest)
}
