//! Locates and describes a violation for the pipeline.

use super::witness::Witness;
use crate::lang::Language;
use crate::lang::json_schema::model::Value;
use crate::lang::json_schema::read::Site;
use crate::lang::node::{AnyViolation, Element, Node};
use crate::model::{Description, ElementKind, Evidence, Location, OldNew, Signature, SourceFile};

pub struct SchemaNode {
    pub description: Description,
    pub sites: OldNew<Option<Site>>,
    pub kind: ElementKind,
    pub witness: Option<Value>,
    /// The compared file, unless two single files are compared.
    pub file: Option<SourceFile>,
    /// See [`Node::scope`].
    pub scope: Option<String>,
}

impl Node for SchemaNode {
    fn describe(&self, _: &AnyViolation) -> Description {
        self.description.clone()
    }

    fn element(&self) -> Element {
        Element {
            kind: Some(self.kind),
            ..Element::default()
        }
    }

    fn scope(&self) -> Option<&str> {
        self.scope.as_deref()
    }

    fn stable_names(&self, violation: &AnyViolation) -> Vec<String> {
        let file = self.file.as_ref().map_or("", |file| &file.path);
        vec![format!("{file} {}", violation.element)]
    }

    fn signature(&self) -> Option<Signature> {
        Some(Signature {
            noun: match self.kind {
                ElementKind::Field => "property",
                _ => "schema",
            },
            field_type: None,
            had_other_name: false,
            payloads: Vec::new(),
        })
    }

    fn language(&self) -> Option<Language> {
        Some(Language::JsonSchema)
    }

    fn old_location(&self) -> Option<Location> {
        self.sites.old.as_ref().map(Site::locate)
    }

    fn new_location(&self) -> Option<Location> {
        self.sites.new.as_ref().map(Site::locate)
    }

    fn affected_files(&self) -> Vec<SourceFile> {
        Vec::from_iter(self.file.clone())
    }

    fn evidence(&self) -> Option<Box<dyn Evidence>> {
        Some(Box::new(Witness::new(self.witness.as_ref()?)))
    }
}
