//! Suggests `-I` if a type is undeclared because an import matches several files.
//!
//! `import "api/types.proto"` can mean `ferry/api/types.proto` or `kiln/api/types.proto`. The linker only
//! sees the file that the resolver took, so it cannot tell that the other one declares the type.
//!
//! These heuristics only select a help line, and never affect how an import resolves. They therefore skip
//! a file that is unreadable, instead of failing.

use std::path::Path;
use std::sync::Arc;

use foldhash::{HashMap, HashSet};

use super::{ImportResolver, TreePlace};
use crate::compiler;
use crate::compiler::schema::{LinkError, possible_full_names, scopes};
use crate::lang::protobuf::{FileSet, MAX_ERRORS};
use crate::model::{Origin, operand, with_slashes};
use crate::shell::CommandLine;
use crate::vfs::{TreeIndex, directories, relative_to_here, trailing_paths};

/// Another file that an import could mean.
struct Namesake {
    /// The full names of its top-level types.
    types: Vec<String>,
    /// How to select it.
    help: String,
}

impl ImportResolver<'_> {
    /// Pairs each of the link `errors` of `files` with help to select a namesake, if one declares the missing type.
    pub fn pair_with_help<'e>(
        &self,
        errors: &'e [LinkError],
        files: &FileSet,
        names_by_place: &HashMap<TreePlace, Arc<str>>,
    ) -> Vec<(&'e LinkError, Option<String>)> {
        let mut paired = Vec::new();
        let mut by_file = errors.chunk_by(|one, next| one.file == next.file);
        for errors in by_file.by_ref().take(MAX_ERRORS) {
            let mut places = names_by_place.iter();
            let place = places.find_map(|(place, name)| (*name == errors[0].file).then_some(place));
            paired.extend(self.suggest_namesakes(errors, place, files));
        }

        // The search reads files, so it stops at the reporting limit.
        paired.extend(by_file.flatten().map(|error| (error, None)));
        paired
    }

    /// Like [`Self::pair_with_help`], for the `errors` of the one file at `place`.
    fn suggest_namesakes<'e>(
        &self,
        errors: &'e [LinkError],
        place: Option<&TreePlace>,
        files: &FileSet,
    ) -> Vec<(&'e LinkError, Option<String>)> {
        const MAX_NESTING: usize = 4;

        let mut linked = files.pool().files.iter();
        let Some(file) = linked.find(|file| file.name == errors[0].file) else {
            return errors.iter().map(|error| (error, None)).collect();
        };
        let mut namesakes = Vec::new();
        for import in &file.imports {
            if let Some(taken) = files.texts.get(&import.path) {
                namesakes.extend(self.namesakes(&import.written, place, &taken.origin));
            }
        }
        let by_type: HashMap<_, _> = namesakes
            .iter()
            .flat_map(|other| other.types.iter().map(move |name| (&**name, other)))
            .collect();

        let help_for = |error: &LinkError| {
            // The type can be nested, like `ferry.Trip.Leg`.
            let missing = error.undeclared_type.as_ref()?.trim_start_matches('.');
            let namesake = scopes(missing)
                .take(MAX_NESTING)
                .flat_map(|name| possible_full_names(name, &file.package))
                .find_map(|name| by_type.get(&*name))?;
            Some(namesake.help.clone())
        };
        errors
            .iter()
            .map(|error| (error, help_for(error)))
            .collect()
    }

    /// Returns the first few readable files besides the `taken` one whose paths end with `import`.
    ///
    /// Leaves out other versions of the schema. A saved release still has a deleted type, so `-I released` would
    /// hide the error.
    fn namesakes(
        &self,
        import: &str,
        importer: Option<&TreePlace>,
        taken: &Origin,
    ) -> Vec<Namesake> {
        const MAX_CANDIDATES: usize = 50;

        let Ok(Some(TreeIndex { top, files, .. })) = self.file_index() else {
            return Vec::new();
        };
        let namesake = |root: &str| {
            let top = self.place_of(&top.path).ok()?;
            let in_root = |name: &str| top.join(&[root, name].concat());
            let file = self.look_up(&in_root(import)).ok()??;
            let is_copy = |importer| {
                self.has_copy_of(importer, in_root)
                    || self.repeats_own_file(&file, import, importer)
            };
            if self.is_in_other_version(&file) || importer.is_some_and(is_copy) {
                return None;
            }
            let text = self
                .source_text(&file)
                .ok()
                .filter(|text| text.origin != *taken)?;
            let root = Path::new(".").join(self.input_tree().path_to_read(&top.join(root).path));
            let option =
                CommandLine::option("-I", operand(&with_slashes(&relative_to_here(&root))));
            let help = format!(
                "the import `{import}` was resolved to `{taken}`; to use `{}`, \
                 pass `{option}` before any other `-I`",
                text.origin
            );
            let types = compiler::scan_type_names(&text.read().ok()?);
            Some(Namesake { types, help })
        };
        let roots = files.import_roots(import).take(MAX_CANDIDATES);
        roots.filter_map(namesake).collect()
    }

    /// Whether `file` is a saved copy, or belongs to a version that the input is compared with.
    fn is_in_other_version(&self, file: &TreePlace) -> bool {
        let root_around = |place: &TreePlace| {
            let location = self.location(place);
            let roots = self
                .version_root
                .iter()
                .flat_map(|root| root.compared.iter())
                .filter(|root| location.starts_with(root));
            roots.max_by_key(|root| root.iter().count())
        };
        let own_root = self.root.as_ref().and_then(root_around);
        let exclusions = &self.loader.options.exclusions;
        exclusions.is_saved_copy(Path::new(&*file.path))
            || root_around(file).is_some_and(|root| Some(root) != own_root)
    }

    /// Whether a directory has its own version of `file`, as `released/shop/a.proto` is of `proto/shop/a.proto`.
    fn has_copy_of(&self, file: &TreePlace, in_directory: impl Fn(&str) -> TreePlace) -> bool {
        let names = trailing_paths(&file.path);
        let package = |file| self.scan(file, |text| compiler::FileHeader::scan(text).package);
        let other = self.first_file(names.map(in_directory), Some(file));
        matches!(other, Ok(Some(other)) if package(&other) == package(file))
    }

    /// Whether `file` shares a type with the file that `import` names in the directories around `importer`. This
    /// reveals a release that is neither compared nor has the `importer` yet.
    fn repeats_own_file(&self, file: &TreePlace, import: &str, importer: &TreePlace) -> bool {
        let around =
            directories(&importer.path).map(|root| TreePlace::new(importer.tree, root, import));
        let Ok(Some(nearest)) = self.first_file(around, Some(importer)) else {
            return false;
        };
        let types = |file| {
            HashSet::from_iter(
                self.scan(file, compiler::scan_type_names)
                    .unwrap_or_default(),
            )
        };
        nearest != *file && !types(&nearest).is_disjoint(&types(file))
    }
}
