//! Determines which names in source files refer to the same custom option.
//!
//! In package `acme.shop`, `(auth)`, `(shop.auth)` and `(.acme.shop.auth)` can all refer to the
//! same option. The definition is often unavailable, so such names are assumed to be equivalent
//! unless the schemas show otherwise.

use foldhash::HashMap;

use super::definitions::{MAX_SEARCHED, MessageDefinition, extension_name};
use crate::compiler::descriptor::options::{OptionTarget, without_parentheses};
use crate::compiler::schema::{ElementId, Field, File, Pool};
use crate::wording::simple_name;

/// The maximum number of distinct options tracked per simple name. Beyond this limit, each
/// unmatched spelling is treated as a separate option.
const MAX_WITH_SAME_NAME: usize = 8;

/// The custom options seen on either version of a declaration.
#[derive(Default)]
pub(super) struct CustomOptionNames<'p> {
    /// Maps each spelling to its canonical name.
    by_spelling: HashMap<&'p str, &'p str>,
    /// The first spelling of each option, keyed by simple name.
    by_simple_name: HashMap<&'p str, Vec<OptionSpelling<'p>>>,
}

impl<'p> CustomOptionNames<'p> {
    /// Returns an option's canonical name: the first spelling seen, without a leading dot. Built-in
    /// names are returned unchanged.
    pub(super) fn unify(&mut self, option: &'p str, place: OptionPlace<'p>) -> String {
        let Some(written) = without_parentheses(option) else {
            return option.to_owned();
        };

        let name = self.by_spelling.entry(written).or_insert_with(|| {
            let spelling = OptionSpelling { written, place };
            let same_named = self.by_simple_name.entry(simple_name(written)).or_default();
            if let Some(earlier) = same_named.iter().find(|earlier| earlier.is_same(spelling)) {
                return earlier.name();
            }
            if same_named.len() < MAX_WITH_SAME_NAME {
                same_named.push(spelling);
            }
            spelling.name()
        });
        format!("({name})")
    }
}

/// The declaration on which an option is set.
#[derive(Clone, Copy)]
pub(super) struct OptionPlace<'p> {
    pub(super) pool: &'p Pool,
    pub(super) declaration: ElementId,
    pub(super) target: OptionTarget,
}

impl<'p> OptionPlace<'p> {
    /// Resolves a name such as `(auth)` to one of the `extensions`.
    pub(super) fn resolve(
        self,
        option: &'p str,
        extensions: impl Iterator<Item = &'p Field>,
    ) -> Option<&'p Field> {
        let spelling = OptionSpelling {
            written: without_parentheses(option)?,
            place: self,
        };
        spelling.resolve(extensions)
    }

    pub(super) fn file(self) -> &'p File {
        &self.pool[self.pool.file(self.declaration)]
    }

    fn package(self) -> &'p str {
        &self.file().package
    }

    /// Returns the scope in which name resolution starts, with a leading and a trailing dot.
    fn scope(self) -> String {
        match self.pool.enclosing(self.declaration) {
            None | Some(ElementId::File(_)) => format!(".{}.", self.package()),
            Some(outer) => format!(".{}.", self.pool.full_name(outer)),
        }
    }
}

/// The name of a custom option as written on a particular declaration.
#[derive(Clone, Copy)]
struct OptionSpelling<'p> {
    /// The name without parentheses. A leading dot marks it as fully qualified.
    written: &'p str,
    place: OptionPlace<'p>,
}

impl<'p> OptionSpelling<'p> {
    fn name(self) -> &'p str {
        self.written.trim_start_matches('.')
    }

    /// Whether `other`, which has the same simple name, refers to the same option.
    fn is_same(self, other: Self) -> bool {
        if let Some(extension) = self.extension()
            && let Some(other_extension) = other.extension()
            && extension.name != other_extension.name
            && extension.number != other_extension.number
        {
            return false;
        }
        self.may_stand_for(other) || other.may_stand_for(self)
    }

    /// Whether this spelling can be an abbreviation of `other`, allowing for a package rename.
    fn may_stand_for(self, other: Self) -> bool {
        if self.is_short_for(other.name()) {
            return true;
        }
        rename(other.name(), other.place.package(), self.place.package())
            .is_some_and(|renamed| self.is_short_for(&renamed))
    }

    /// Whether this spelling is `name` minus a prefix that appears in the enclosing scope.
    fn is_short_for(self, name: &str) -> bool {
        match self.left_out_of(name) {
            Some("") => true,
            Some(left_out) => self.place.scope().contains(&format!(".{left_out}")),
            None => false,
        }
    }

    /// Returns the prefix of `name` that this spelling omits: `acme.` for `acme.auth` and `auth`.
    fn left_out_of(self, name: &str) -> Option<&str> {
        let left_out = name.strip_suffix(self.name())?;
        let is_relative = !self.written.starts_with('.');
        if left_out.is_empty() || (is_relative && left_out.ends_with('.')) {
            return Some(left_out);
        }
        None
    }

    /// Returns the extension that defines the option, if the schema declares it.
    fn extension(self) -> Option<&'p Field> {
        let options = MessageDefinition::of_options(self.place.pool, self.place.target)?;
        self.resolve(options.fields.iter().take(MAX_SEARCHED))
    }

    /// Returns the one among `extensions` that this spelling refers to.
    fn resolve(self, extensions: impl Iterator<Item = &'p Field>) -> Option<&'p Field> {
        let scope = self.place.scope();

        // The innermost scope wins, which corresponds to the longest name.
        extensions
            .filter(|field| self.may_mean(field, &scope))
            .max_by_key(|field| field.name.len())
    }

    /// Whether this spelling can resolve to `field` in `scope`, which has a leading and a trailing
    /// dot.
    fn may_mean(self, field: &Field, scope: &str) -> bool {
        let Some(full_name) = extension_name(field) else {
            return false;
        };
        self.left_out_of(full_name)
            .is_some_and(|left_out| scope[1..].starts_with(left_out))
    }
}

/// Applies a package rename to `name`. Returns `None` if the name is unaffected.
///
/// The packages' common suffix is ignored, so renaming `old.shop` to `new.shop` turns `old.auth`
/// into `new.auth`.
fn rename(name: &str, mut from: &str, mut to: &str) -> Option<String> {
    while let Some((from_start, from_end)) = from.rsplit_once('.')
        && let Some((to_start, to_end)) = to.rsplit_once('.')
        && from_end == to_end
    {
        (from, to) = (from_start, to_start);
    }

    let rest = name.strip_prefix(from)?.strip_prefix('.')?;
    if to.is_empty() {
        return Some(rest.to_owned());
    }
    Some(format!("{to}.{rest}"))
}
