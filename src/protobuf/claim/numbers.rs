//! Suggests numbers for new fields and enum values.

use std::cell::LazyCell;
use std::sync::Arc;

use foldhash::HashMap;

use crate::model::OldNew;
use crate::protobuf::diff::Site;
use crate::protobuf::schema::{
    ElementId, IMPLEMENTATION_NUMBERS, MAX_FIELD_NUMBER, Pool, Reserved,
};

/// The highest number of each message and enum, by its full name.
type HighestNumbers = HashMap<Arc<str>, i32>;

/// Computes them when they are first needed.
type Counter<'h> = Box<dyn FnOnce() -> HighestNumbers + 'h>;

/// Finds numbers that no version of a type has used or reserved, and that were not suggested
/// before.
pub struct FreeNumbers<'h> {
    used: LazyCell<HighestNumbers, Counter<'h>>,
    suggested: HighestNumbers,
}

impl<'h> FreeNumbers<'h> {
    /// `versions` returns all known versions. It is only called if a number is needed.
    pub fn new(versions: impl FnOnce() -> Vec<Arc<Pool>> + 'h) -> Self {
        Self {
            used: LazyCell::new(Box::new(|| highest_numbers(&versions()))),
            suggested: HighestNumbers::default(),
        }
    }

    /// Returns a number for a new member next to the one at a site. `None` if there is none left,
    /// or if an extension range may contain it.
    pub(super) fn next(&mut self, pools: OldNew<&Pool>, site: Site) -> Option<i32> {
        self.next_above(pools, site, 0)
    }

    /// Like [`Self::next`], but the number is also higher than `taken`.
    pub(super) fn next_above(
        &mut self,
        pools: OldNew<&Pool>,
        site: Site,
        taken: i32,
    ) -> Option<i32> {
        let sides = pools.zip(site.positions());
        let owners = sides.map(|(pool, element)| owner_name(pool, element?));
        let new_owner = owners.new?;

        let highest = [
            owners.old.and_then(|name| self.used.get(name)),
            self.used.get(new_owner),
            self.suggested.get(new_owner),
        ];
        let highest = highest.into_iter().flatten().max()?;
        let mut number = taken.max(*highest).checked_add(1)?;
        if IMPLEMENTATION_NUMBERS.contains(&number) {
            number = IMPLEMENTATION_NUMBERS.end;
        }

        self.suggested.insert(Arc::clone(new_owner), number);
        (number <= MAX_FIELD_NUMBER).then_some(number)
    }
}

/// Returns the name of the type that an element is or belongs to, unless it can be extended.
fn owner_name(pool: &Pool, element: ElementId) -> Option<&Arc<str>> {
    match element {
        ElementId::Field(id, ..) | ElementId::Message(id) if !pool[id].extensible => {
            Some(&pool[id].name)
        }
        ElementId::EnumValue(id, _) | ElementId::Enum(id) => Some(&pool[id].name),
        _ => None,
    }
}

fn highest_numbers(versions: &[Arc<Pool>]) -> HighestNumbers {
    let mut highest = HighestNumbers::default();
    if let Some(latest) = versions.last() {
        highest.reserve(latest.messages.len() + latest.enums.len());
    }
    let mut note = |name: &Arc<str>, in_use: Option<i32>, reserved: &Reserved| {
        let number = in_use.max(reserved.highest()).unwrap_or_default();
        let known = highest.entry(Arc::clone(name)).or_default();
        *known = number.max(*known);
    };

    for pool in versions {
        for message in &pool.messages {
            let last_number = message.fields.last().map(|field| field.number);
            note(&message.name, last_number, &message.reserved);
        }
        for enumeration in &pool.enums {
            let numbers = enumeration.values.iter().map(|value| value.number);
            note(&enumeration.name, numbers.max(), &enumeration.reserved);
        }
    }
    highest
}
