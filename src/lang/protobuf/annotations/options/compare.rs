//! Lists the options whose values differ between two versions of a declaration.

use std::cell::LazyCell;
use std::collections::{BTreeMap, BTreeSet};

use itertools::Itertools;

use super::OptionValue;
use super::definitions::OptionDefinitions;
use super::features::{self, InheritedFeatures, ONLY_FOR_COMPILERS, RESOLVED_BY_LINKER};
use super::formats::is_portable;
use super::names::{CustomOptionNames, OptionPlace};
use super::read::{name_of, read_option};
use crate::compiler::descriptor::default_json_name;
use crate::compiler::descriptor::options::{OptionTarget, WrittenOption, without_parentheses};
use crate::compiler::schema::{ElementId, File, FileFormat, Pool};
use crate::model::{Change, OldNew, Property};
use crate::wording::shorten_value;

/// Maps the name of each changed option to its formatted values.
type ChangedOptions = BTreeMap<String, OldNew<Option<String>>>;

/// The option statements in both versions. In a descriptor, these are encoded records.
type OptionStatements<'p> = OldNew<Vec<WrittenOption<'p>>>;

/// Returns the option changes between two versions of a declaration, sorted by name. Options
/// modeled as attributes, such as `deprecated`, are excluded.
///
/// Each feature is treated as a separate option (`features.(pb.go).api_level`). Extension range
/// options are attributed to their message (`extensions.declaration`).
pub fn changes(pools: OldNew<&Pool>, declarations: OldNew<ElementId>) -> Vec<Change> {
    let options = pools.zip(declarations).map(|(pool, id)| pool.options(id));
    if options.old == options.new {
        return Vec::new();
    }
    // The kind of declaration is stored with its options, so take it from whichever version has
    // any.
    let Some(target) = options.new.target().or(options.old.target()) else {
        return Vec::new();
    };

    let comparison = OptionComparison::new(pools, declarations, target);
    let statements: OptionStatements<'_> = options.map(|options| options.list().iter().collect());
    let mut differing = comparison.compare(&statements);

    // Compilers strip extension range options from descriptors, so comparing against source would
    // report them all as added or removed.
    if !comparison.mixes_source_and_descriptor() {
        differing.extend(compare_extension_ranges(pools, declarations, &statements));
    }

    let mut changes = Vec::with_capacity(differing.len());
    for (name, values) in differing {
        let values = values.map(|value| value.map(shorten_value));
        changes.push(Change::optional(Property::option(&name), values));
    }
    changes
}

/// Compares the options on two versions of a declaration or extension range.
struct OptionComparison<'p> {
    places: OldNew<OptionPlace<'p>>,
    formats: OldNew<FileFormat>,
    definitions: OptionDefinitions<'p>,
}

impl<'p> OptionComparison<'p> {
    fn new(pools: OldNew<&'p Pool>, declarations: OldNew<ElementId>, target: OptionTarget) -> Self {
        let versions = pools.zip(declarations);
        let formats = versions.map(|(pool, id)| pool[pool.file(id)].format);

        // Decode both descriptors with the same definitions. Otherwise, an option would appear to
        // change when its extension is renamed or is missing from one set.
        let mut definitions = OptionDefinitions::known(target);
        if formats.old == FileFormat::Descriptor && formats.new == FileFormat::Descriptor {
            definitions.add_declared(pools.new, target);
            definitions.add_declared(pools.old, target);
        }

        Self {
            places: versions.map(|(pool, declaration)| OptionPlace {
                pool,
                declaration,
                target,
            }),
            formats,
            definitions,
        }
    }

    fn mixes_source_and_descriptor(&self) -> bool {
        self.formats.old != self.formats.new
    }

    /// Compares all options except those on extension ranges.
    fn compare(&self, statements: &OptionStatements<'p>) -> ChangedOptions {
        let mut changed = ChangedOptions::new();
        for (name, statements) in self.group_by_name(statements) {
            if statements.old == statements.new {
                continue;
            }
            if self.mixes_source_and_descriptor() && !is_portable(&name, &self.definitions) {
                continue;
            }

            let values =
                statements.map(|statements| read_option(&name, &statements, &self.definitions));
            if name == features::OPTION {
                changed.extend(self.compare_features(values));
            } else if values.old != values.new && !self.spells_out_implied_value(&name, &values) {
                let shown = values.map(|values| show(&name, &values));
                changed.insert(name, shown);
            }
        }
        changed
    }

    /// Whether a file option is set in only one version, and matches the implied value in the
    /// other.
    fn spells_out_implied_value(&self, name: &str, values: &OldNew<Vec<OptionValue>>) -> bool {
        let (written, unset) = match (&values.old[..], &values.new[..]) {
            ([value], []) => (value, self.places.new),
            ([], [value]) => (value, self.places.old),
            _ => return false,
        };
        let file = unset.file();
        implied_value(name, file).is_some_and(|implied| written.text() == Some(&implied))
    }

    /// Groups statements or records by option name.
    fn group_by_name(
        &self,
        statements: &OptionStatements<'p>,
    ) -> BTreeMap<String, OptionStatements<'p>> {
        let mut custom_names = CustomOptionNames::default();
        let mut name_in = |place, option| match option {
            WrittenOption::Text { name, .. } => Some(custom_names.unify(name, place)),
            _ => name_of(option, &self.definitions),
        };

        // Process the new version first, so that its spelling of each option name becomes the
        // canonical one.
        let mut by_name: BTreeMap<String, OptionStatements<'p>> = BTreeMap::new();
        for &option in &statements.new {
            if let Some(name) = name_in(self.places.new, option) {
                by_name.entry(name).or_default().new.push(option);
            }
        }
        for &option in &statements.old {
            if let Some(name) = name_in(self.places.old, option) {
                by_name.entry(name).or_default().old.push(option);
            }
        }
        by_name
    }

    /// Compares the effective (explicit or inherited) value of each feature set by either version.
    /// `feature_sets` holds the values of the `features` option.
    fn compare_features(&self, feature_sets: OldNew<Vec<OptionValue>>) -> ChangedOptions {
        let written = feature_sets.map(features::split);
        let names: BTreeSet<&String> = written.old.keys().chain(written.new.keys()).collect();
        // Parsing the options of enclosing declarations is slow, so defer it until an inherited
        // feature is needed.
        let inherited = self.places.map(|place| {
            LazyCell::new(move || InheritedFeatures::of(place.pool, place.declaration))
        });

        let mut changed = ChangedOptions::new();
        for name in names {
            let values = written.as_ref().map(|features| features.get(name));
            if !self.is_compared_feature(name, values) {
                continue;
            }

            let effective = values.zip(inherited.as_ref()).map(|version| match version {
                (Some(values), _) => values.clone(),
                (None, inherited) => Vec::from_iter(inherited.get(name)),
            });
            if effective.old != effective.new {
                changed.insert(name.clone(), effective.map(|values| show(name, &values)));
            }
        }
        changed
    }

    /// Whether a feature should be compared as an option. `written` holds its explicit values.
    fn is_compared_feature(&self, name: &str, written: OldNew<Option<&Vec<OptionValue>>>) -> bool {
        let are_resolved =
            has_resolved_features(self.places.old) && has_resolved_features(self.places.new);
        if are_resolved && RESOLVED_BY_LINKER.contains(&name) {
            return false;
        }
        if !self.mixes_source_and_descriptor() {
            return true;
        }

        let in_descriptor = match self.formats.old {
            FileFormat::Descriptor => written.old,
            FileFormat::Source => written.new,
        };
        let may_be_left_out = in_descriptor.is_none() && ONLY_FOR_COMPILERS.contains(&name);
        features::is_known(name) && !may_be_left_out
    }
}

/// Whether the linker resolved a declaration's features into attributes. This is impossible for a
/// field whose type comes from a missing import.
fn has_resolved_features(place: OptionPlace<'_>) -> bool {
    let Some(field) = place.pool.field(place.declaration) else {
        return place.target == OptionTarget::Enum;
    };
    !place.pool.is_unknown_type(field.target)
}

/// Compares the options on a message's extension ranges.
///
/// Ranges are paired by start number. Changes to the same option are joined across ranges, with
/// each value labeled by its range: `from 100: UNVERIFIED; from 200: DECLARATION`.
fn compare_extension_ranges<'p>(
    pools: OldNew<&'p Pool>,
    messages: OldNew<ElementId>,
    statements: &OptionStatements<'p>,
) -> ChangedOptions {
    let by_range = group_by_range(statements);
    if by_range.is_empty() {
        return ChangedOptions::new();
    }

    let comparison = OptionComparison::new(pools, messages, OptionTarget::ExtensionRange);
    let mut changed = ChangedOptions::new();
    for (starts, in_range) in by_range {
        let starts = shorten_value(starts.to_owned());
        for (name, values) in comparison.compare(&in_range) {
            let shown = changed.entry(format!("extensions.{name}")).or_default();
            if let Some(value) = values.old {
                append_range_value(&mut shown.old, &starts, &value);
            }
            if let Some(value) = values.new {
                append_range_value(&mut shown.new, &starts, &value);
            }
        }
    }
    changed
}

/// Appends an option's value for one extension range to `shown`.
fn append_range_value(shown: &mut Option<String>, starts: &str, value: &str) {
    let shown = shown.get_or_insert_default();
    if !shown.is_empty() {
        shown.push_str("; ");
    }
    shown.extend(["from ", starts, ": ", value]);
}

/// Extracts a message's extension range options, grouped by range start.
fn group_by_range<'p>(
    statements: &OptionStatements<'p>,
) -> BTreeMap<&'p str, OptionStatements<'p>> {
    let mut by_range: BTreeMap<&str, OptionStatements<'p>> = BTreeMap::new();
    for &statement in &statements.old {
        if let WrittenOption::InRange { starts, options } = statement {
            by_range
                .entry(starts)
                .or_default()
                .old
                .extend(options.iter());
        }
    }
    for &statement in &statements.new {
        if let WrittenOption::InRange { starts, options } = statement {
            by_range
                .entry(starts)
                .or_default()
                .new
                .extend(options.iter());
        }
    }
    by_range
}

/// Formats an option's values as single-line text format. Returns `None` if there are no values.
fn show(option: &str, values: &[OptionValue]) -> Option<String> {
    let is_built_in = without_parentheses(option).is_none();
    match values {
        [] => None,
        [value] => match value.text() {
            Some(text) if is_built_in && is_legible(text) => Some(text.to_owned()),
            _ => Some(value.to_string()),
        },
        _ => Some(format!("[{}]", values.iter().format(", "))),
    }
}

/// Whether a string can be shown without quotes.
fn is_legible(text: &str) -> bool {
    !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_graphic())
}

/// Returns the default value of a file option, if it is derived from the package name.
fn implied_value(option: &str, file: &File) -> Option<String> {
    match option {
        "java_package" => Some(file.package.to_string()),
        "csharp_namespace" => {
            let parts: Vec<String> = file.package.split('.').map(upper_camel_case).collect();
            Some(parts.join("."))
        }
        _ => None,
    }
}

/// Turns `shop_v1beta` into `ShopV1Beta`, as `protoc` does.
fn upper_camel_case(name: &str) -> String {
    let mut converted = String::new();
    let mut starts_word = true;
    for letter in default_json_name(name) {
        if starts_word {
            converted.push(letter.to_ascii_uppercase());
        } else {
            converted.push(letter);
        }
        starts_word = letter.is_ascii_digit();
    }
    converted
}
