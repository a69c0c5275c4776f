//! A small project in either language, and the random edits of its history.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write as _;
use std::ops::Range;

use serde_json::{Value, json};

use crate::support::random::Random;

/// One package for each layer. A name can be the end or the start of another.
const PACKAGES: [&str; 4] = ["auth", "shop", "oauth", "oauth.api"];

/// A type only uses those of lower layers, so that imports have no cycles.
const TYPES_PER_LAYER: usize = 2;
const TYPE_COUNT: usize = PACKAGES.len() * TYPES_PER_LAYER;

/// The types before this index are in `lib/`, and the others in `api/`.
const FIRST_IN_API: usize = TYPE_COUNT / 2;

/// The index of the message that is checked as a root. It is never deleted.
const ROOT: usize = TYPE_COUNT - 1;

/// The directory of the copy of the lowest layer.
const SHARED: &str = "shared";

/// The contents of files, by path.
pub(super) type Files = BTreeMap<String, String>;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Language {
    Protobuf,
    Avro,
}

#[derive(Clone)]
pub(super) struct Project {
    language: Language,
    layers: Vec<Layer>,
    types: Vec<Type>,
    /// An earlier state with some edits, whose lowest layer was copied. Nothing uses the copy.
    copied: Option<Box<Self>>,
}

#[derive(Clone)]
struct Layer {
    package: String,
    /// The name of its Protobuf files.
    stem: String,
    checks_utf8: bool,
}

#[derive(Clone)]
struct Type {
    name: String,
    former_names: Vec<String>,
    aliases: Vec<String>,
    directory: &'static str,
    is_present: bool,
    /// By number.
    fields: BTreeMap<usize, FieldType>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum FieldType {
    Scalar(&'static str),
    /// An index into [`Project::types`].
    Named(usize),
}

/// Edits.
impl Project {
    /// Has either one package or several. In Protobuf, these use the same simple names. Avro would
    /// read such namesakes as each other.
    pub fn new(language: Language, random: &mut Random) -> Self {
        let package_count = *random.pick(&[1, PACKAGES.len(), PACKAGES.len()]);
        let name_count = match language {
            Language::Protobuf => TYPE_COUNT / package_count,
            Language::Avro => TYPE_COUNT,
        };
        let new_layer = |index: usize| Layer {
            package: PACKAGES[index % package_count].to_owned(),
            stem: format!("layer{index}"),
            checks_utf8: false,
        };
        let new_type = |index: usize| Type {
            name: format!("T{}", index % name_count),
            former_names: Vec::new(),
            aliases: Vec::new(),
            directory: "a",
            is_present: true,
            fields: BTreeMap::new(),
        };
        let mut project = Self {
            language,
            layers: (0..PACKAGES.len()).map(new_layer).collect(),
            types: (0..TYPE_COUNT).map(new_type).collect(),
            copied: None,
        };
        for _ in 0..TYPE_COUNT {
            project.edit_fields(random);
        }
        project
    }

    /// Adds, retypes or removes a few fields.
    pub fn edit_fields(&mut self, random: &mut Random) {
        for _ in 0..=random.below(4) {
            self.edit_field_of(random.below(TYPE_COUNT), random);
        }
    }

    fn edit_field_of(&mut self, index: usize, random: &mut Random) {
        let lower = 0..index - index % TYPES_PER_LAYER;
        let usable: Vec<_> = lower.filter(|&used| self.is_usable(used)).collect();

        let number = 1 + random.below(3);
        let fields = &mut self.types[index].fields;
        if fields.contains_key(&number) && random.below(3) > 0 {
            fields.remove(&number);
        } else if !usable.is_empty() && random.below(3) > 0 {
            fields.insert(number, FieldType::Named(*random.pick(&usable)));
        } else {
            let keyword = random.pick::<&str>(&["string", "double"]);
            fields.insert(number, FieldType::Scalar(keyword));
        }
    }

    /// Leaves out a known difference: a new use of a renamed Avro record is blamed for its old breaks.
    fn is_usable(&self, index: usize) -> bool {
        let used = &self.types[index];
        used.is_present && (self.language == Language::Protobuf || used.former_names.is_empty())
    }

    /// Changes the names or the files of types, or deletes one.
    pub fn rearrange(&mut self, random: &mut Random) {
        let index = random.below(TYPE_COUNT);
        let is_used = self.present().any(|(_, user)| {
            let mut fields = user.fields.values();
            fields.any(|field| *field == FieldType::Named(index))
        });
        let count = self.present().count();
        let is_protobuf = self.language == Language::Protobuf;
        // A copy keeps its names, and would then be an unrelated type.
        let can_rename = self.copied.is_none();

        match random.below(6) {
            0 if can_rename && is_protobuf && count == TYPE_COUNT => self.rename_package(random),
            // In Protobuf, a field connects the two names. In Avro, an alias does so later.
            1 if can_rename && is_used == is_protobuf && self.types[index].is_present => {
                let renamed = &mut self.types[index];
                renamed.former_names.push(renamed.name.clone());
                renamed.name += "x";
            }
            1..4 if !is_used && index != ROOT && count > 2 => self.types[index].is_present = false,
            4 => self.add_aliases(),
            _ => self.move_or_restore(random),
        }
    }

    /// Renames a package, and maybe its files. The same commit edits a type in them.
    fn rename_package(&mut self, random: &mut Random) {
        let index = random.below(TYPE_COUNT);
        let package = self.layer(index).package.clone();
        let file_suffix = *random.pick(&["", "x", "x"]);
        for layer in &mut self.layers {
            if layer.package == package {
                layer.package += ".next";
                layer.stem += file_suffix;
            }
        }
        self.edit_field_of(index, random);
    }

    pub fn move_or_restore(&mut self, random: &mut Random) {
        let absent = self.types.iter().position(|known| !known.is_present);
        let index = absent.unwrap_or_else(|| random.below(TYPE_COUNT));
        self.types[index].is_present = true;
        self.types[index].directory = random.pick::<&str>(&["a", "b", "c"]);
    }

    /// Moves the types of a layer below the root to one directory, and edits them.
    pub fn move_layer(&mut self, random: &mut Random) {
        let directory = *random.pick(&["d", "e"]);
        for index in types_in(random.below(PACKAGES.len() - 1)) {
            self.types[index].directory = directory;
            self.edit_field_of(index, random);
        }
    }

    pub fn toggle_utf8_check(&mut self, random: &mut Random) {
        self.layers[random.below(PACKAGES.len())].checks_utf8 ^= true;
    }

    /// Copies the lowest layer with some edits. Avro has no imports that could choose among copies.
    pub fn add_copy(&mut self, random: &mut Random) {
        if self.copied.is_some() || self.language == Language::Avro {
            return;
        }
        let mut copied = self.clone();
        for index in types_in(0) {
            copied.types[index].directory = SHARED;
            copied.types[index].is_present = true;
            copied.edit_field_of(index, random);
        }
        self.copied = Some(Box::new(copied));
    }

    /// Deletes the lowest layer, whose users import its copy instead.
    pub fn switch_to_copy(&mut self) {
        if let Some(copied) = self.copied.take() {
            self.layers[0] = copied.layers[0].clone();
            self.types[types_in(0)].clone_from_slice(&copied.types[types_in(0)]);
        }
    }

    pub fn add_aliases(&mut self) {
        for renamed in &mut self.types {
            renamed.aliases.clone_from(&renamed.former_names);
        }
    }

    pub fn drop_aliases(&mut self) {
        for renamed in &mut self.types {
            renamed.aliases.clear();
        }
    }

    /// Returns this version with the names and files of an `other`, and without unused copies.
    pub fn arranged_like(&self, other: &Self) -> Self {
        let mut arranged = self.clone();
        arranged.copied = None;
        for (arranged, other) in arranged.layers.iter_mut().zip(&other.layers) {
            arranged.package.clone_from(&other.package);
            arranged.stem.clone_from(&other.stem);
        }
        for (arranged, other) in arranged.types.iter_mut().zip(&other.types) {
            arranged.directory = other.directory;
            // Avro's readers look at names, so the oracle cannot do without the former ones.
            if self.language == Language::Protobuf {
                arranged.name.clone_from(&other.name);
            }
        }
        arranged
    }
}

/// Names and files.
impl Project {
    pub fn root(&self) -> String {
        self.type_name(FieldType::Named(ROOT))
    }

    /// Returns the full names of the types in `api/`, and of all that they use.
    pub fn used_by_api(&self) -> Vec<String> {
        let mut used = Vec::new();
        for index in (0..TYPE_COUNT).rev() {
            let itself = FieldType::Named(index);
            if self.types[index].is_present && (index >= FIRST_IN_API || used.contains(&itself)) {
                used.push(itself);
                used.extend(self.types[index].fields.values());
            }
        }
        used.into_iter().map(|used| self.type_name(used)).collect()
    }

    pub fn files(&self) -> Files {
        let mut files = Files::new();
        for (index, _) in self.present() {
            let text = match self.language {
                Language::Protobuf => self.proto_file(index),
                Language::Avro => self.avro_record(index).to_string(),
            };
            files.insert(self.path(index), text);
        }
        if let Some(copied) = &self.copied {
            files.insert(copied.path(0), copied.proto_file(0));
        }
        files
    }

    fn present(&self) -> impl Iterator<Item = (usize, &Type)> {
        let types = self.types.iter().enumerate();
        types.filter(|(_, known)| known.is_present)
    }

    fn layer(&self, index: usize) -> &Layer {
        &self.layers[index / TYPES_PER_LAYER]
    }

    fn path(&self, index: usize) -> String {
        let top = if index < FIRST_IN_API { "lib" } else { "api" };
        let directory = self.types[index].directory;
        match self.language {
            Language::Protobuf => format!("{top}/{directory}/{}.proto", self.layer(index).stem),
            Language::Avro => format!("{top}/{directory}/t{index}.avsc"),
        }
    }

    fn type_name(&self, field_type: FieldType) -> String {
        match field_type {
            FieldType::Scalar(keyword) => keyword.to_owned(),
            FieldType::Named(index) => {
                format!("{}.{}", self.layer(index).package, self.types[index].name)
            }
        }
    }

    /// Spells the file of a type.
    fn proto_file(&self, member: usize) -> String {
        let path = self.path(member);
        let mut imports = BTreeSet::new();
        let mut messages = String::new();
        for (index, message) in self
            .present()
            .filter(|(index, _)| self.path(*index) == path)
        {
            _ = writeln!(messages, "message {} {{", message.name);
            for (number, &field_type) in &message.fields {
                let type_name = self.type_name(field_type);
                _ = writeln!(
                    messages,
                    "  optional {type_name} f{index}_{number} = {number};"
                );
                if let FieldType::Named(used) = field_type {
                    imports.insert(format!("import \"{}\";\n", self.path(used)));
                }
            }
            messages += "}\n";
        }

        let layer = self.layer(member);
        let mut text = format!("syntax = \"proto2\";\npackage {};\n", layer.package);
        text.extend(imports);
        if layer.checks_utf8 {
            text += "option java_string_check_utf8 = true;\n";
        }
        text + &messages
    }

    /// The first field has no default, so that adding or removing it is a break.
    fn avro_record(&self, index: usize) -> Value {
        let record = &self.types[index];
        let mut fields = Vec::new();
        for (number, &field_type) in &record.fields {
            let name = format!("f{index}_{number}");
            let type_name = self.type_name(field_type);
            fields.push(match number {
                1 => json!({"name": name, "type": type_name}),
                _ => json!({"name": name, "type": ["null", type_name], "default": null}),
            });
        }
        json!({
            "type": "record",
            "namespace": self.layer(index).package,
            "name": record.name,
            "aliases": record.aliases,
            "fields": fields,
        })
    }
}

/// Returns the indices of the types in a layer.
fn types_in(layer: usize) -> Range<usize> {
    layer * TYPES_PER_LAYER..(layer + 1) * TYPES_PER_LAYER
}
