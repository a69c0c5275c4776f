//! Picks unused field numbers and names for suggestions.

use std::cell::OnceCell;
use std::ptr;
use std::sync::Arc;

use foldhash::{HashMap, HashSet};

use crate::compiler::schema::{
    ElementId, EnumsByValue, FileId, IMPLEMENTATION_NUMBERS, MAX_FIELD_NUMBER, Pool, Target,
};
use crate::lang::found::TypeAddress;
use crate::lang::protobuf::compare::diff::{Earlier, NodePair};
use crate::lang::protobuf::compare::matching::Members;
use crate::model::{Level, LevelPolicy, OldNew, Rule};

/// The versions of each message and enum, keyed by its full name in a compared version.
type VersionsByName = HashMap<Arc<str>, Vec<TypeVersion>>;

/// One version of a message or enum.
struct TypeVersion {
    pool: Arc<Pool>,
    target: Target,
}

/// The suggestions made so far for one history.
#[derive(Default)]
pub struct Suggestions {
    /// All versions of each type, collected when the first number or name is suggested.
    versions: OnceCell<VersionsByName>,
    /// The used numbers and names, keyed by the type's full name.
    taken: HashMap<Arc<str>, TakenInType>,
}

/// Suggests edits that do not cause another error.
pub struct Suggester<'h> {
    /// Returns the compared versions.
    pub compared: &'h dyn Fn() -> Vec<Arc<Pool>>,
    /// The versions found by the history search.
    pub earlier: &'h [Earlier],
    /// The version before the new one, unless that is the old one.
    pub latest: Option<Arc<Pool>>,
    /// Returns [`Pool::enums_by_value`] for the new version.
    pub new_enums_by_value: &'h dyn Fn() -> Arc<EnumsByValue>,
    /// Whether a file of the old version was deleted.
    pub is_file_deleted: &'h dyn Fn(FileId) -> bool,
    /// Whether another method has taken an HTTP route of an old method.
    pub is_route_taken: &'h dyn Fn(ElementId) -> bool,
    pub levels: &'h LevelPolicy,
    pub suggestions: &'h mut Suggestions,
}

impl Suggester<'_> {
    /// Whether an edit reported by `rule` still passes the check.
    pub(super) fn passes(&self, rule: &Rule) -> bool {
        self.levels.level_of_class(rule) < Level::Error
    }

    /// Returns an unused number above `floor` for the member at `node` or its replacement. Each
    /// member gets a distinct number, which stays the same across its findings.
    ///
    /// Returns `None` if no numbers remain, or if the number could fall in an extension range.
    pub(super) fn number(
        &mut self,
        pools: OldNew<&Pool>,
        node: NodePair,
        floor: i32,
    ) -> Option<i32> {
        let member = pools.new.simple_name(node.declarations.new?);
        let taken = self.taken_at(pools, node)?;
        if let Some(&number) = taken.suggested_numbers.get(member) {
            return Some(number);
        }

        let mut number = floor.max(taken.highest_number).checked_add(1)?;
        if IMPLEMENTATION_NUMBERS.contains(&number) {
            number = IMPLEMENTATION_NUMBERS.end;
        }
        if number > MAX_FIELD_NUMBER {
            return None;
        }
        taken.highest_number = number;
        taken.suggested_numbers.insert(member.to_owned(), number);
        Some(number)
    }

    /// Whether `name` is unused and unreserved in every version of the type at `node`.
    pub(super) fn is_free_name(
        &mut self,
        pools: OldNew<&Pool>,
        node: NodePair,
        name: &str,
    ) -> bool {
        self.taken_at(pools, node)
            .is_some_and(|taken| !taken.names.contains(name))
    }

    /// Finds a message or enum by its full name in one of the compared versions.
    pub(super) fn find_type(&self, pool: &Pool, name: &str) -> Option<Target> {
        let versions = &self.suggestions.versions;
        let versions = versions.get_or_init(|| versions_by_name(&(self.compared)(), self.earlier));
        let mut versions = versions.get(name)?.iter();
        let version = versions.find(|version| ptr::eq(version.pool.as_ref(), pool))?;
        Some(version.target)
    }

    /// Returns the numbers and names taken in the type at `node`, or `None` if the type is
    /// extensible.
    fn taken_at(&mut self, pools: OldNew<&Pool>, node: NodePair) -> Option<&mut TakenInType> {
        let sides = pools.zip(node.positions());
        let owners = sides.map(|(pool, element)| owner_name(pool, element?));
        let new_owner = owners.new?;

        let Suggestions { versions, taken } = &mut *self.suggestions;
        let versions = versions.get_or_init(|| versions_by_name(&(self.compared)(), self.earlier));
        let taken = taken.entry(Arc::clone(new_owner)).or_insert_with(|| {
            let former_name = owners.old.filter(|name| *name != new_owner);
            let names = former_name.into_iter().chain([new_owner]);
            TakenInType::new(names.filter_map(|name| versions.get(name)).flatten())
        });
        Some(taken)
    }
}

/// The numbers and names that are unavailable to new members of a type.
#[derive(Default)]
struct TakenInType {
    /// The highest number that is used, reserved or suggested.
    highest_number: i32,
    /// The names that are used or reserved.
    names: HashSet<String>,
    /// The numbers suggested so far, keyed by member name.
    suggested_numbers: HashMap<String, i32>,
}

impl TakenInType {
    fn new<'v>(versions: impl Iterator<Item = &'v TypeVersion>) -> Self {
        let mut taken = Self::default();
        for members in versions.filter_map(|version| Members::of(&version.pool, version.target)) {
            for member in members.iter().filter(|member| !member.is_extension()) {
                taken.highest_number = taken.highest_number.max(member.number);
                taken.names.insert(member.name.to_owned());
            }

            let highest_reserved = members.reserved.highest().unwrap_or_default();
            taken.highest_number = taken.highest_number.max(highest_reserved);
            for name in members.reserved.names() {
                taken.names.insert(name.to_string());
            }
        }
        taken
    }
}

/// Returns the name of a type, or of a member's enclosing type. Returns `None` for extensible
/// messages.
fn owner_name(pool: &Pool, element: ElementId) -> Option<&Arc<str>> {
    match element {
        ElementId::Field(id, ..) | ElementId::Message(id) if !pool[id].extensible => {
            Some(&pool[id].name)
        }
        ElementId::EnumValue(id, _) | ElementId::Enum(id) => Some(&pool[id].name),
        _ => None,
    }
}

fn versions_by_name(compared: &[Arc<Pool>], remembered: &[Earlier]) -> VersionsByName {
    let mut versions = VersionsByName::default();
    let mut add = |name: &Arc<str>, pool: &Arc<Pool>, target| {
        let pool = Arc::clone(pool);
        let known = versions.entry(Arc::clone(name)).or_default();
        known.push(TypeVersion { pool, target });
    };

    for pool in compared {
        for target in pool.types() {
            if let Some(address) = TypeAddress::of(pool, target) {
                add(&address.name, pool, target);
            }
        }
    }
    // The history search follows moves, so an earlier version may use a different name.
    for earlier in remembered {
        for (address, target) in &earlier.types {
            add(&address.name, &earlier.pool, *target);
        }
    }
    versions
}
