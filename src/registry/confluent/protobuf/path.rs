//! Resolves paths from a live registry, such as `#/Order/pay/4`, to declarations.

use super::scopes::MessageScopes;
use crate::compiler::schema::{Aspect, ElementId, FileId, Pool};
use crate::lang::protobuf::{NodePair, ProtobufViolation};
use crate::model::{Change, OldNew, Property, to_u32};
use crate::registry::confluent::answer::LiveReason;
use crate::registry::confluent::words::describe_live;
use crate::registry::pulsar::rules::registry_rejects;

/// Creates a violation for the declaration at `reason.path`. Returns `None` if there is no path, or
/// it does not resolve in either version.
pub fn violation_at_path(
    reason: &LiveReason,
    pools: OldNew<&Pool>,
    files: OldNew<FileId>,
) -> Option<ProtobufViolation> {
    let path = reason.path.as_deref()?;
    let sides = pools.zip(files);
    let ends = sides.map(|(pool, file)| follow_path(path, pool, file));
    let node = NodePair {
        declarations: ends.map(|end| end.declaration),
        containers: ends.map(|end| end.container),
    };
    if node.declarations.old.is_none() && node.declarations.new.is_none() {
        return None;
    }

    // We don't know which property was rejected, so use the registry's error type as the property
    // name.
    let property = Property::option(reason.name.as_deref().unwrap_or("rejection"));
    let sides = pools.zip(node.declarations);
    let values = sides.map(|(pool, declaration)| Some(summary(pool, declaration?)));
    let changes = vec![Change::optional(property, values)];

    let why = reason.sentence.clone();
    let violation = ProtobufViolation::about(
        &registry_rejects::RULE,
        pools,
        node,
        changes,
        move |context| describe_live(&format!("the change to `{}`", context.element), &why),
    );
    Some(violation.rejected_as(reason.name.as_deref()))
}

/// The result of resolving a path in one version.
#[derive(Clone, Copy)]
struct PathEnd {
    /// The declaration, if the whole path resolved.
    declaration: Option<ElementId>,
    /// The deepest declaration that was found, if only a prefix of the path resolved.
    container: Option<ElementId>,
}

fn follow_path(path: &str, pool: &Pool, file: FileId) -> PathEnd {
    let scopes = MessageScopes::new(pool);

    let mut reached = ElementId::File(file);
    for step in path.split('/').filter(|step| !step.is_empty()) {
        if let Some(nested) = scopes.message_named(reached, step) {
            reached = ElementId::Message(nested);
        } else if let Some(member) = member(pool, reached, step) {
            reached = member;
        } else {
            return PathEnd {
                declaration: None,
                container: Some(reached),
            };
        }
    }
    PathEnd {
        declaration: Some(reached),
        container: None,
    }
}

/// Looks up a field by number or a oneof by name, within a message or oneof.
fn member(pool: &Pool, owner: ElementId, step: &str) -> Option<ElementId> {
    let id = pool.owner(owner).message()?;
    if let Ok(number) = step.parse() {
        let index = pool[id].position(number)?;
        return Some(ElementId::Field(id, to_u32(index), Aspect::Whole));
    }
    let index = pool[id]
        .oneofs
        .iter()
        .position(|oneof| oneof.name == step)?;
    Some(ElementId::Oneof(id, to_u32(index)))
}

/// Summarizes a declaration, so that accepting one rejection does not also accept a different edit.
fn summary(pool: &Pool, declaration: ElementId) -> String {
    if let ElementId::Oneof(id, index) = declaration {
        let oneof = &pool[id].oneofs[index as usize];
        let numbers: Vec<i32> = pool[id].numbers_in(oneof).collect();
        return format!("{numbers:?}");
    }
    let Some(field) = pool.field(declaration) else {
        return pool.full_name(declaration);
    };

    let type_name = pool.type_name(pool.file(declaration), field);
    if field.is_repeated && !field.is_map {
        format!("repeated {type_name}")
    } else {
        type_name
    }
}
