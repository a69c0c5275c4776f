//! Finds the declaration that a live registry names with a path such as `#/Order/pay/4`.

use super::super::answer::LiveReason;
use super::super::words::describe_live;
use super::scopes::MessageScopes;
use crate::model::{Change, OldNew, Property, to_u32};
use crate::protobuf::schema::{Aspect, ElementId, FileId, Pool};
use crate::protobuf::{ProtobufClaim, Site};
use crate::pulsar::rules::registry_rejects;

/// Makes a claim about the declaration that a reason names, in two versions of the subject.
/// Returns `None` if it has no path, or neither version has that declaration.
pub fn claim_at_path(
    reason: &LiveReason,
    pools: OldNew<&Pool>,
    files: OldNew<FileId>,
) -> Option<ProtobufClaim> {
    let path = reason.path.as_deref()?;
    let ends = pools
        .zip(files)
        .map(|(pool, file)| follow(path, pool, file));
    if ends.old.is_err() && ends.new.is_err() {
        return None;
    }
    let site = Site {
        declarations: ends.map(Result::ok),
        containers: ends.map(Result::err),
    };

    // Which property the registry objects to is not known, so its name for the reason stands in.
    let property = Property::option(reason.name.as_deref().unwrap_or("refusal"));
    let sides = pools.zip(site.declarations);
    let values = sides.map(|(pool, declaration)| Some(summary(pool, declaration?)));
    let changes = vec![Change::optional(property, values)];

    let why = reason.sentence.clone();
    let claim = ProtobufClaim::about(
        &registry_rejects::RULE,
        pools,
        site,
        changes,
        move |context| describe_live(&format!("the edit of `{}`", context.element), &why),
    );
    Some(claim.refused_as(reason.name.as_deref()))
}

/// Returns the declaration at the end of a path or, as an error, the last one on the way there.
fn follow(path: &str, pool: &Pool, file: FileId) -> Result<ElementId, ElementId> {
    let scopes = MessageScopes::new(pool);

    let mut reached = ElementId::File(file);
    for step in path.split('/').filter(|step| !step.is_empty()) {
        let nested = scopes.message_named(reached, step).map(ElementId::Message);
        reached = nested
            .or_else(|| member(pool, reached, step))
            .ok_or(reached)?;
    }
    Ok(reached)
}

/// Finds a field by its number, or a oneof by its name, in a message or a oneof.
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

/// Returns what a declaration is like, so that accepting one refusal does not accept another edit.
fn summary(pool: &Pool, declaration: ElementId) -> String {
    match declaration {
        ElementId::Oneof(id, index) => {
            let numbers: Vec<i32> = pool[id]
                .numbers_in(&pool[id].oneofs[index as usize])
                .collect();
            format!("{numbers:?}")
        }
        _ => match pool.field(declaration) {
            Some(field) if field.is_repeated && !field.is_map => {
                format!("repeated {}", pool.type_name(pool.file(declaration), field))
            }
            Some(field) => pool.type_name(pool.file(declaration), field),
            None => pool.full_name(declaration),
        },
    }
}
