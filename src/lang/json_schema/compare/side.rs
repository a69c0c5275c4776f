//! One of the two compared versions.

use crate::lang::json_schema::model::{Id, Identities, Outline, Reach};
use crate::lang::json_schema::read::Document;

/// A document, whose own graph has the positions, and the identities under which the solver knows its nodes.
#[derive(Clone, Copy)]
pub struct Side<'d> {
    pub document: &'d Document,
    pub identities: &'d Identities,
}

impl Side<'_> {
    pub fn identity(self, id: Id) -> Id {
        self.identities.of(id)
    }

    pub fn outline(self, schemas: &[Id], reach: Reach) -> Outline {
        Outline::new(&self.document.graph, schemas, reach)
    }
}
