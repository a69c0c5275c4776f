//! A language-neutral view of the declaration a violation refers to.

use std::any::Any;
use std::sync::Arc;

use super::Language;
use crate::model::{
    Change, ChangeClass, Description, ElementKind, Evidence, FileNode, Fix, FixEffect, Location,
    OldNew, Origin, Signature, SourceFile, UsedBy, Violation,
};

/// A violation in any language.
pub type AnyViolation = Violation<Box<dyn Node>>;

/// A declaration in two versions.
///
/// These methods can reparse a file, so they are only called for reported violations. They never
/// run git.
pub trait Node: Any + Send + Sync {
    /// Returns the message and help text for this node's violation.
    fn describe(&self, violation: &AnyViolation) -> Description;

    /// Returns an edit that repairs only the backward direction, so that new readers can read old data.
    /// An example is adding an Avro alias.
    fn backward_repair(&self) -> Option<String> {
        None
    }

    /// Whether the change is itself the safe way to evolve, so that an upgrade order replaces the help. An
    /// example is giving an Avro enum a new symbol as its default.
    fn only_needs_upgrade_order(&self) -> bool {
        false
    }

    /// Whether the change would fail as `GENERATED_CODE_CHANGED` under a strategy that lets this violation
    /// pass. An example is widening an Avro `int` in the `api` profile.
    fn fails_for_generated_code(&self) -> bool {
        false
    }

    fn element(&self) -> Element;

    /// Returns the file within which the element's name is unique, if the language has no full names. Every JSON Schema
    /// has a `$`, for example.
    fn scope(&self) -> Option<&str> {
        None
    }

    /// Returns keys that identify the element across proposed versions, to recognize old breaks.
    ///
    /// If the baseline and the branch both break the same field of an earlier version, their violations
    /// have a key in common, even if the branch renames the field.
    fn stable_names(&self, violation: &AnyViolation) -> Vec<String> {
        vec![violation.element.clone()]
    }

    /// Returns the field replacement behind the violation, if it happened before the branch: between a
    /// version that was found in git and the baseline.
    fn field_replacement(&self) -> Option<FieldReplacement> {
        None
    }

    /// Returns the kind and type of the declaration, if there is one.
    fn signature(&self) -> Option<Signature> {
        None
    }

    /// Returns the declaration's schema language, or `None` for a file-level violation.
    fn language(&self) -> Option<Language> {
        None
    }

    /// Returns the position in the existing version.
    fn old_location(&self) -> Option<Location>;

    /// Returns the file of the declaration, or of its parent, in the existing version.
    fn old_file(&self) -> Option<Origin> {
        Some(self.old_location()?.file)
    }

    /// Returns the position in the proposed version.
    fn new_location(&self) -> Option<Location>;

    /// Like [`Self::old_file`], for the proposed version.
    fn new_file(&self) -> Option<Origin> {
        Some(self.new_location()?.file)
    }

    /// Returns the files that declare the element, followed by the files that use it. The list may
    /// stop at the first production file, and is empty if the users are unknown.
    fn affected_files(&self) -> Vec<SourceFile>;

    /// If the element is a Protobuf field that was compared with a field of another name, returns that name.
    /// The field was renamed, or took the other's number.
    fn other_field_name(&self) -> Option<String> {
        None
    }

    /// Whether the violation compares two Avro types because fields switched from one to the other. False for
    /// a renamed type.
    fn is_about_switch(&self) -> bool {
        false
    }

    /// If the violation compares two Avro types with different names, returns a `used_type` change for each
    /// field that leads to them, up to a limit. Each change is given with the field's old and new name.
    fn switched_fields(&self) -> Vec<OldNew<Change>> {
        Vec::new()
    }

    /// Whether one of the violation's changes can be in another accepted break than the rest. An example is
    /// the new type of one of several Avro fields that switched.
    fn can_accept_separately(&self, _change: &Change) -> bool {
        false
    }

    /// Whether the element is a service or a method.
    fn is_about_calls(&self) -> bool {
        false
    }

    /// For a violation of a reading rule, whether comparing its existing version with the `later` one is certain to
    /// find it again, with the same impact.
    fn recurs_in(&self, _later: usize) -> bool {
        false
    }

    /// For a removed method or service, returns the full names of the types it used, up to a limit.
    fn types_of_removed_call(&self) -> Vec<String> {
        Vec::new()
    }

    /// Returns the types and methods that use the element, if they are known.
    fn usage(&self) -> Option<Usage> {
        None
    }

    /// If the element is excluded, returns the full name of a checked declaration that uses it.
    fn checked_user(&self) -> Option<String> {
        None
    }

    /// Classifies this node's violation for matching against `[[allow]]` entries.
    fn change_class(&self, _violation: &AnyViolation) -> Option<ChangeClass> {
        None
    }

    /// Returns the data for an example value.
    fn evidence(&self) -> Option<Box<dyn Evidence>> {
        None
    }

    /// Returns `None` if the violation does not support automatic fixes.
    fn fixable(&self) -> Option<&dyn Fixable> {
        None
    }
}

/// A field whose number later belongs to a field with another name. This is either a rename or a reuse of
/// the number.
pub struct FieldReplacement {
    /// The full name of the old field or, for a violation inside its type, of that type.
    pub old_name: String,
    /// The index of the newest version that has that field or type.
    pub last_version: usize,
    /// Whether the number was free in a commit before the baseline, which rules out a rename.
    pub is_reuse: bool,
}

/// A violation that can be fixed by editing the proposed file.
pub trait Fixable {
    /// Returns the edit, or `None` if it cannot be made in this file.
    fn fix(&self, effect: FixEffect) -> Option<Fix>;

    /// Whether the same edit also fixes the violation at `other`.
    fn also_fixes(&self, other: &dyn Node) -> bool;

    /// Whether a member that appears to be removed may instead have been added to the baseline
    /// after this branch diverged.
    fn may_be_from_other_branch(&self) -> bool;
}

/// The properties of a declaration needed for suppression and reporting.
#[derive(Default)]
pub struct Element {
    pub kind: Option<ElementKind>,
    /// The package or namespace. `None` if only a root type is compared.
    pub namespace: Option<Arc<str>>,
    /// The full name in the existing version, if it is known.
    pub old_name: Option<String>,
    /// Whether the violation applies to a whole file or schema.
    pub is_file_level: bool,
}

/// The users of one declaration.
pub struct Usage {
    /// The messages that transitively contain the declaration.
    pub used_by: UsedBy,
    /// The methods whose request or response contains the declaration.
    pub methods: UsedBy,
    /// The methods whose response contains the declaration.
    pub responses: UsedBy,
    /// Whether any method's request contains the declaration.
    pub is_in_request: bool,
}

impl Node for FileNode {
    fn describe(&self, _: &AnyViolation) -> Description {
        self.description.clone()
    }

    fn element(&self) -> Element {
        let namespace = self
            .affected_files
            .first()
            .map(|file| file.namespace.as_str());
        Element {
            namespace: namespace.filter(|name| !name.is_empty()).map(Arc::from),
            is_file_level: true,
            ..Element::default()
        }
    }

    fn old_location(&self) -> Option<Location> {
        self.old_location.clone()
    }

    fn new_location(&self) -> Option<Location> {
        self.location.clone()
    }

    fn affected_files(&self) -> Vec<SourceFile> {
        self.affected_files.clone()
    }
}

impl<N: Node> From<Violation<N>> for AnyViolation {
    fn from(violation: Violation<N>) -> Self {
        violation.map_node(|node| Box::new(node) as Box<dyn Node>)
    }
}
