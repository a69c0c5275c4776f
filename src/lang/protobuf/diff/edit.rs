//! One declaration in two versions, and what changed about it.

use crate::lang::protobuf::options::{self, OptionMeaning, file_option_element};
use crate::lang::protobuf::schema::{Aspect, ElementId, Pool};
use crate::model::{Change, ElementKind, OldNew, Property};

/// A declaration that differs between two versions.
#[derive(Debug)]
pub struct Edit {
    /// The declaration.
    pub node: NodePair,
    /// What differs. There is at least one change, and at most one for each attribute.
    pub changes: Vec<Change>,
}

impl Edit {
    /// Returns `None` if there are no changes.
    pub(super) fn new(node: NodePair, changes: Vec<Change>) -> Option<Self> {
        if changes.is_empty() {
            return None;
        }
        Some(Self { node, changes })
    }

    /// Returns the change of a property, if it has one.
    pub fn change(&self, property: &Property) -> Option<&Change> {
        self.changes
            .iter()
            .find(|change| change.property == *property)
    }

    /// Whether a property has changed.
    pub fn has(&self, property: &Property) -> bool {
        self.change(property).is_some()
    }

    /// Returns the changes of some properties, in the order of these.
    pub fn changes_among(&self, properties: &[Property]) -> Vec<Change> {
        let changes = properties.iter().filter_map(|wanted| self.change(wanted));
        changes.cloned().collect()
    }

    /// Returns all changes, each with the node of the edit.
    pub fn located_changes(&self) -> impl Iterator<Item = LocatedChange<'_>> {
        self.changes.iter().map(|change| (self.node, change))
    }

    /// Returns the node of one of its changes. The option of a file has a line of its own.
    pub fn node_of(&self, change: &Change) -> NodePair {
        let Property::Option(name) = &change.property else {
            return self.node;
        };
        let sides = self.node.declarations.zip(change.values.as_ref());
        let declarations = sides.map(|side| match side {
            (Some(ElementId::File(file)), Some(_)) => Some(file_option_element(file, name)),
            (declaration, _) => declaration,
        });
        NodePair {
            declarations,
            ..self.node
        }
    }

    /// Returns the changes of options, each with what the option means.
    pub fn option_changes(&self) -> impl Iterator<Item = (&Change, OptionMeaning)> {
        self.changes
            .iter()
            .filter_map(|change| match &change.property {
                Property::Option(name) => Some((change, options::meaning(name))),
                _ => None,
            })
    }

    /// Returns both versions of the declaration, unless it was added or removed.
    pub fn kept(&self) -> Option<OldNew<ElementId>> {
        self.node.declarations.both()
    }

    /// Returns the declaration if only the new version has it.
    pub fn added(&self) -> Option<ElementId> {
        match self.node.declarations {
            OldNew { old: None, new } => new,
            _ => None,
        }
    }

    /// Whether it adds a declaration. A new oneof around existing fields is more than that.
    pub fn is_addition(&self) -> bool {
        self.added().is_some() && !self.has(&Property::Oneof)
    }

    /// Returns the declaration if only the old version has it.
    pub fn removed(&self) -> Option<ElementId> {
        match self.node.declarations {
            OldNew { old, new: None } => old,
            _ => None,
        }
    }
}

/// A change, and the declaration that has it.
pub type LocatedChange<'e> = (NodePair, &'e Change);

/// Where a declaration is in both versions.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct NodePair {
    /// The declaration, in each version that has it.
    pub declarations: OldNew<Option<ElementId>>,
    /// What a report points at in a version that lacks it: usually the message, enum, service or
    /// file that would contain it.
    pub containers: OldNew<Option<ElementId>>,
}

impl NodePair {
    /// Returns the node of a declaration that both versions have.
    pub fn of(declarations: OldNew<ElementId>) -> Self {
        Self {
            declarations: declarations.map(Some),
            containers: OldNew::default(),
        }
    }

    /// Returns the node of a member of two types, which one of them may lack.
    pub fn inside(owners: OldNew<ElementId>, declarations: OldNew<Option<ElementId>>) -> Self {
        Self {
            declarations,
            containers: owners.map(Some),
        }
    }

    /// Points at one part of the declaration, if that is a field.
    #[must_use]
    pub fn with_aspect(mut self, aspect: Aspect) -> Self {
        self.declarations = self.declarations.map(|declaration| match declaration {
            Some(ElementId::Field(owner, index, _)) => Some(ElementId::Field(owner, index, aspect)),
            other => other,
        });
        self
    }

    /// Returns what a report points at in each version.
    pub fn positions(&self) -> OldNew<Option<ElementId>> {
        let sides = self.declarations.zip(self.containers);
        sides.map(|(declaration, container)| declaration.or(container))
    }

    /// Returns the word for the kind of declaration, such as `field`.
    pub fn noun(&self) -> &'static str {
        let declaration = self.declarations.new.or(self.declarations.old);
        declaration.map_or("declaration", ElementId::noun)
    }

    /// Returns what the declaration is, if any version has it.
    pub fn kind(&self, pools: OldNew<&Pool>) -> Option<ElementKind> {
        match self.declarations.new {
            Some(new) => Some(pools.new.kind_of(new)),
            None => Some(pools.old.kind_of(self.declarations.old?)),
        }
    }

    /// Returns the full name of the declaration: as in the new version, as far as that has it.
    /// Services and methods keep their old names, which are those that clients call.
    pub fn element(&self, pools: OldNew<&Pool>) -> String {
        match (self.declarations.old, self.declarations.new) {
            (Some(old @ (ElementId::Service(_) | ElementId::Method(..))), _) => {
                pools.old.full_name(old)
            }
            (_, Some(new)) => pools.new.full_name(new),
            (Some(old), None) => {
                let new_owner = self.containers.new.map(|id| pools.new.owner(id));
                match new_owner.and_then(|owner| pools.new.target_name(owner)) {
                    Some(owner) => format!("{owner}.{}", pools.old.simple_name(old)),
                    None => pools.old.full_name(old),
                }
            }
            (None, None) => String::new(),
        }
    }
}
