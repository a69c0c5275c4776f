//! A declaration and its changes between two versions.

use crate::compiler::schema::{Aspect, ElementId, Pool};
use crate::lang::protobuf::annotations::options::{self, OptionMeaning, file_option_element};
use crate::model::{Change, ElementKind, OldNew, Property};

/// A declaration that differs between two versions.
#[derive(Debug)]
pub struct Edit {
    pub node: NodePair,
    /// Never empty. Contains at most one change per attribute.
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

    /// Returns the change to `property`, if any.
    pub fn change(&self, property: &Property) -> Option<&Change> {
        self.changes
            .iter()
            .find(|change| change.property == *property)
    }

    pub fn has(&self, property: &Property) -> bool {
        self.change(property).is_some()
    }

    /// Returns the changes to `properties`, in the order given.
    pub fn changes_among(&self, properties: &[Property]) -> Vec<Change> {
        let changes = properties.iter().filter_map(|wanted| self.change(wanted));
        changes.cloned().collect()
    }

    /// Returns all changes, each paired with this edit's node.
    pub fn located_changes(&self) -> impl Iterator<Item = LocatedChange<'_>> {
        self.changes.iter().map(|change| (self.node, change))
    }

    /// Returns the node to report `change` at. File options point at their own line.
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

    /// Returns each option change along with the option's meaning.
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

    /// Returns the declaration if it was added.
    pub fn added(&self) -> Option<ElementId> {
        match self.node.declarations {
            OldNew { old: None, new } => new,
            _ => None,
        }
    }

    /// Whether this is a pure addition. Wrapping existing fields in a new oneof is not.
    pub fn is_addition(&self) -> bool {
        self.added().is_some() && !self.has(&Property::Oneof)
    }

    /// Returns the declaration if it was removed.
    pub fn removed(&self) -> Option<ElementId> {
        match self.node.declarations {
            OldNew { old, new: None } => old,
            _ => None,
        }
    }
}

/// A change and the declaration it applies to.
pub type LocatedChange<'e> = (NodePair, &'e Change);

/// The location of a declaration in both versions.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct NodePair {
    /// The declaration in each version where it exists.
    pub declarations: OldNew<Option<ElementId>>,
    /// The fallback location for a version without the declaration: usually the message, enum,
    /// service or file that would contain it.
    pub containers: OldNew<Option<ElementId>>,
}

impl NodePair {
    /// Creates a node for a declaration present in both versions.
    pub fn of(declarations: OldNew<ElementId>) -> Self {
        Self {
            declarations: declarations.map(Some),
            containers: OldNew::default(),
        }
    }

    /// Creates a node for a member of `owners`, which can be absent from one version.
    pub fn inside(owners: OldNew<ElementId>, declarations: OldNew<Option<ElementId>>) -> Self {
        Self {
            declarations,
            containers: owners.map(Some),
        }
    }

    /// Narrows the node to one part of a field. Has no effect on other declarations.
    #[must_use]
    pub fn with_aspect(mut self, aspect: Aspect) -> Self {
        self.declarations = self.declarations.map(|declaration| match declaration {
            Some(ElementId::Field(owner, index, _)) => Some(ElementId::Field(owner, index, aspect)),
            other => other,
        });
        self
    }

    /// Returns the element to report in each version.
    pub fn positions(&self) -> OldNew<Option<ElementId>> {
        let sides = self.declarations.zip(self.containers);
        sides.map(|(declaration, container)| declaration.or(container))
    }

    /// Returns the noun for this kind of declaration, such as `field`.
    pub fn noun(&self) -> &'static str {
        let declaration = self.declarations.new.or(self.declarations.old);
        declaration.map_or("declaration", ElementId::noun)
    }

    /// Returns the kind of declaration, or `None` if it is absent from both versions.
    pub fn kind(&self, pools: OldNew<&Pool>) -> Option<ElementKind> {
        match self.declarations.new {
            Some(new) => Some(pools.new.kind_of(new)),
            None => Some(pools.old.kind_of(self.declarations.old?)),
        }
    }

    /// Returns the declaration's full name, preferring the new version. Services and methods use
    /// their old names, since those are the names clients call.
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
