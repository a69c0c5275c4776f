//! Checks the schema of a topic as a registry does (contract, sections 1 and 8): which versions it compares for an operation,
//! and what it decides without comparing.

use super::avro;
use super::collect::{Collector, Schemas};
use super::strategy::{Checker, Operation, Strategy, compares_all};
use super::{Comparison, Direction, Finding, Note, Occurrence, Role, Subject, Verdict, Version};
use crate::compare::{Contract, Encoding, Reading, Start, can_read, can_read_files};
use crate::rules::{self, Rule};
use crate::schema::Schema;
use crate::source::{SchemaType, StoredSchema, Unreadable, readable, version_name};

/// A check of one schema against the versions of a topic.
#[derive(Clone, Copy, Debug)]
pub struct TopicCheck<'a> {
    /// The name of a strategy, which may be unknown.
    pub strategy: &'a str,
    /// The schema to check.
    pub proposed: &'a StoredSchema,
    /// The existing versions that [`scope`](super::strategy::scope) selects, oldest first.
    pub existing: &'a [StoredSchema],
    /// All active versions, oldest first. `register` reuses one that is identical.
    pub registered: &'a [StoredSchema],
    /// Whether the topic has no versions at all.
    pub is_first: bool,
    /// What the registry is asked to do. If it is `None`, only the checker is called.
    pub operation: Option<Operation>,
    /// The broker's checker for native schemas.
    pub checker: Checker,
    /// Which changes are breaking.
    pub contract: Contract,
    /// Whether new schemas may be registered.
    pub auto_update: bool,
}

impl TopicCheck<'_> {
    /// Runs the check. The first occurrence of the first finding is what the broker reports.
    pub fn run(&self) -> Subject {
        let mut subject = Subject::new(&self.proposed.label, self.strategy);
        subject.operation = self.operation.unwrap_or(Operation::Test);
        subject.checker = self.checker;
        subject.contract = self.contract;
        let mut collector = Collector::new(subject);
        match self.operation {
            Some(operation) => self.run_operation(&mut collector, operation),
            None => self.run_checker(&mut collector),
        }
        let mut subject = collector.finish();
        self.help_with_registered_fields(&mut subject.findings);
        self.add_notes(&mut subject);
        subject
    }

    fn run_operation(&self, collector: &mut Collector, operation: Operation) {
        if operation != Operation::Consume && !self.is_valid(collector) {
            return;
        }
        let Some(strategy) = self.known_strategy(collector) else { return };
        if operation == Operation::Register && self.is_decided(collector)
            || strategy == Strategy::AlwaysCompatible
        {
            return;
        }
        if self.is_first {
            if operation == Operation::Consume {
                let help = "if the topic is still unused, the broker registers this schema instead: check that with `--as register`; otherwise, upload a schema first";
                collector.push(self.refusal("Topic does not have schema to check", Some(help), None));
            }
            return;
        }
        if compares_all(strategy, Some(operation)) {
            return self.compare_all(collector, self.existing, strategy);
        }
        // Consumers only ask whether they can read existing data.
        let strategy = if operation == Operation::Consume { Strategy::Backward } else { strategy };
        match self.existing.last() {
            Some(latest) if latest.is_identical(self.proposed) => {
                for (component, part) in components(latest) {
                    skip(collector, part, component, strategy);
                }
            }
            _ => self.compare_all(collector, self.existing, strategy),
        }
    }

    /// The checker accepts any first schema. No registry would store an invalid one, so `protoward` reports it.
    fn run_checker(&self, collector: &mut Collector) {
        let Some(strategy) = self.known_strategy(collector) else { return };
        if self.proposed.schema_type().is_avro() && !self.is_valid(collector) {
            return;
        }
        let compares = !strategy.directions().is_empty();
        self.compare_all(collector, if compares { self.existing } else { &[] }, strategy);
        if self.is_first && compares {
            self.is_valid(collector);
        }
    }

    fn known_strategy(&self, collector: &mut Collector) -> Option<Strategy> {
        let known = self.strategy.parse().ok();
        if known.is_none() {
            collector.push(rejection(&rules::unknown_strategy::RULE, self.strategy));
        }
        known
    }

    /// Whether the broker can reconstruct the proposed schema.
    fn is_valid(&self, collector: &mut Collector) -> bool {
        for (component, part) in components(self.proposed) {
            let schema_type = part.schema_type();
            if *schema_type == SchemaType::PROTOBUF_NATIVE {
                if let Err(why) = part.reconstruct() {
                    collector.push(Finding { component, ..not_reconstructed(part, &why, None) });
                }
            } else if schema_type.is_avro() {
                if let Err(why) = avro::validate(part, self.registered) {
                    collector.push(Finding { component, ..not_reconstructed(part, &why, None) });
                }
            } else if schema_type.is_primitive() && part.data().is_some_and(|data| !data.is_empty()) {
                let text = format!("Invalid schema definition data: a {schema_type} schema has none");
                collector.push(Finding { component, ..self.refusal(&text, None, None) });
            }
        }
        collector.subject.findings.is_empty()
    }

    /// Whether a registration is decided without comparing anything.
    fn is_decided(&self, collector: &mut Collector) -> bool {
        let Self { proposed, registered, .. } = *self;
        let is_avro = proposed.schema_type().is_avro();
        let known = match avro::find_equal(proposed, registered) {
            _ if !is_avro => registered.iter().find(|known| known.is_stored_as(proposed)),
            Ok(known) => known,
            Err((schema, why)) => {
                let existing = Some(schema).filter(|schema| !std::ptr::eq(*schema, proposed));
                let mut finding = not_reconstructed(schema, &why, existing);
                if existing.is_some() && schema.avro().is_ok() {
                    finding.own_help = Some(
                        "no strategy helps: use a new topic, or delete the topic's schema if no data depends on it",
                    );
                }
                finding.occurrences[0].text = Some(avro::invalid_line(avro::typed(schema, registered), &why));
                collector.push(finding);
                return true;
            }
        };
        if let Some(known) = known {
            collector.subject.reused_version = known.version;
            let version = known.version.map_or(String::new(), |version| format!(" as version {version}"));
            let ignored = if is_avro {
                "; changes to `doc`, `aliases` or the default of an enum are not stored"
            } else {
                ""
            };
            let text = format!("already registered{version}: {}{ignored}", readable(&known.label));
            collector.subject.notes.push(Note::about_run(text));
            return true;
        }
        if self.auto_update {
            return false;
        }
        if proposed.data().is_none() && !is_avro && !registered.is_empty() {
            let text = "cannot tell whether this schema is already registered: only its client knows the stored bytes";
            let help = "check the client's schema data instead of its source: in Java, save `schema.getSchemaInfo().getSchema()` to a file";
            collector.push(Finding { verdict: Verdict::Undecided, ..self.refusal(text, Some(help), None) });
        } else {
            let text = "Schema not found and schema auto updating is disabled.";
            let help = "check it without `--no-auto-update`; if it is compatible, upload it, or let clients register new schemas";
            collector.push(self.refusal(text, Some(help), None));
        }
        true
    }

    /// Compares the versions that have the same type as the proposed schema. A version of another type is an error. The broker
    /// stops there, but `protoward` still compares the others.
    fn compare_all(&self, collector: &mut Collector, existing: &[StoredSchema], strategy: Strategy) {
        if strategy == Strategy::AlwaysCompatible {
            return;
        }
        let proposed = self.proposed;
        let typed = avro::typed(proposed, self.registered);
        let has_same_type = |it: &&StoredSchema| it.has_type_of(typed);
        let (existing, others): (Vec<_>, Vec<_>) = existing.iter().partition(has_same_type);
        if let Some(first) = others.first() {
            let (was, is) = (first.schema_type(), typed.schema_type());
            let text = format!("Incompatible schema: exists schema type {was}, new schema type {is}");
            let help = match first.components() {
                _ if self.registered.last().is_some_and(|latest| latest.has_type_of(typed)) => {
                    "only older versions have another type: use a strategy without `_TRANSITIVE`, or a new topic"
                }
                Some(_) => {
                    "pass the key and the value together, in the JSON that you would upload (see docs/pulsar.md)"
                }
                None if was.is_legacy()
                    && *is == SchemaType::PROTOBUF_NATIVE
                    && proposed.data().is_none() =>
                {
                    "pass the Avro schema that the client generates: `Schema.PROTOBUF(Order.class).getSchemaInfo()`; or compare with the old `.proto` file"
                }
                None if is.name() == "BYTES" => {
                    "clients with `Schema.BYTES` send no schema and need no check, but `schemaValidationEnforced` rejects such producers"
                }
                None => "keep the schema type, or use a new topic",
            };
            let mut finding = self.refusal(&text, Some(help), Some(first));
            // Pulsar's names for types would confuse users of other registries.
            let [was, is] =
                [was, is].map(|it| if first.data().is_some() { it.name() } else { it.readable() });
            finding.change.proposed = format!("the old schema is {was}, the new one is {is}");
            collector.push(finding);
            if existing.is_empty() {
                return;
            }
        }
        match proposed.components() {
            Some(_) => self.compare_key_values(collector, &existing, proposed, strategy),
            None => self.compare_component(collector, &existing, proposed, None, strategy),
        }
    }

    /// Compares `KEY_VALUE` schemas: the newest first, and all keys before all values.
    fn compare_key_values(
        &self,
        collector: &mut Collector,
        existing: &[&StoredSchema],
        proposed: &StoredSchema,
        strategy: Strategy,
    ) {
        // Stored data without a key and a value has no types.
        let types = |schema: &StoredSchema| {
            let parts = schema.components().map(<[_; 2]>::each_ref);
            parts
                .map_or_else(Default::default, |parts| parts.map(|part| part.schema_type().name().to_owned()))
        };
        let own_types = types(proposed);
        let (existing, others): (Vec<&StoredSchema>, Vec<_>) =
            existing.iter().rev().partition(|it| types(it) == own_types);
        if let Some(other) = others.first() {
            let ([old_key, old_value], [key, value]) = (types(other), &own_types);
            let text = format!(
                "Key schemas or Value schemas are different schema type, from key schema type is {old_key} and to key \
                 schema is {key}, from value schema is {old_value} and to value schema is {value}"
            );
            let help = if own_types == ["BYTES", "BYTES"] {
                "name the types in `properties`, as `key.schema.type` and `value.schema.type`"
            } else {
                "keep the types of key and value, or use a new topic"
            };
            let mut finding = self.refusal(&text, Some(help), Some(other));
            if other.components().is_some() {
                finding.change.proposed = format!(
                    "the types of key and value changed from {old_key} / {old_value} to {key} / {value}"
                );
            }
            collector.push(finding);
            if existing.is_empty() {
                return;
            }
        }
        for (at, proposed) in proposed.components().into_iter().flatten().enumerate() {
            let existing: Vec<_> = existing.iter().filter_map(|it| Some(&it.components()?[at])).collect();
            self.compare_component(collector, &existing, proposed, Some(COMPONENTS[at]), strategy);
        }
    }

    /// Compares schemas of one type. Types without a checker fail only if the strategy rejects everything.
    fn compare_component(
        &self,
        collector: &mut Collector,
        existing: &[&StoredSchema],
        proposed: &StoredSchema,
        component: Option<&'static str>,
        strategy: Strategy,
    ) {
        let schema_type = proposed.schema_type();
        if *schema_type == SchemaType::PROTOBUF_NATIVE {
            self.compare_native(collector, existing, proposed, component, strategy);
        } else if *schema_type == SchemaType::EXTERNAL {
            // These are always compatible with each other.
        } else if strategy == Strategy::AlwaysIncompatible {
            let text = "Schema compatibility strategy is ALWAYS_INCOMPATIBLE";
            collector
                .push(Finding { component, ..self.refusal(text, Some("choose another strategy"), None) });
        } else if schema_type.is_avro() {
            avro::compare(collector, existing, proposed, component, strategy);
        }
    }

    fn compare_native(
        &self,
        collector: &mut Collector,
        existing: &[&StoredSchema],
        proposed: &StoredSchema,
        component: Option<&'static str>,
        strategy: Strategy,
    ) {
        if strategy == Strategy::AlwaysIncompatible {
            let may_be_known = self.operation == Some(Operation::Register) && proposed.data().is_none();
            let own_help = may_be_known.then_some("an already registered schema is still accepted: to find out, check the client's schema data, not its source");
            return collector
                .push(Finding { own_help, ..rejection(&rules::always_incompatible::RULE, strategy.name()) });
        }
        let mut reconstructed: Option<Result<Schema, Unreadable>> = None;
        for existing in existing {
            // The root-name checker looks at every version, changed or not.
            if self.checker == Checker::Advanced && existing.is_identical(proposed) {
                skip(collector, existing, component, strategy);
                continue;
            }
            let new = reconstructed.get_or_insert_with(|| {
                let new = proposed.reconstruct();
                if let Err(why) = &new {
                    collector.push(Finding { component, ..not_reconstructed(proposed, why, None) });
                }
                new
            });
            let old = existing.reconstruct();
            if let Err(why) = &old {
                collector.push(Finding { component, ..not_reconstructed(existing, why, Some(existing)) });
            }
            match (&old, new) {
                (Ok(old), Ok(new)) if self.checker == Checker::RootName => {
                    self.compare_names(collector, existing, [old, new], component, strategy);
                }
                (Ok(old), Ok(new)) => {
                    let schemas = Schemas {
                        pools: [old.pool(), new.pool()],
                        locate: [&|element| existing.locate(element), &|element| proposed.locate(element)],
                    };
                    for comparison in comparisons(existing, component, strategy) {
                        let reading = match comparison.direction {
                            Direction::Backward => self.can_read(old, new),
                            Direction::Forward => self.can_read(new, old),
                        };
                        collector.add(comparison, reading, strategy, schemas);
                    }
                }
                _ => collector.subject.comparisons.extend(undecided(existing, component, strategy)),
            }
        }
    }

    fn can_read(&self, writer: &Schema, reader: &Schema) -> Reading {
        match self.contract {
            Contract::Pulsar => can_read(writer, reader),
            Contract::Wire => {
                let start = Start { pair: [writer.root(), reader.root()], replaced: None };
                can_read_files([writer.pool(), reader.pool()], &[start], &[], self.contract, Encoding::Binary)
            }
        }
    }

    /// Compares only the names of the root messages, as the root-name checker does (contract, section 8).
    fn compare_names(
        &self,
        collector: &mut Collector,
        existing: &StoredSchema,
        [old, new]: [&Schema; 2],
        component: Option<&'static str>,
        strategy: Strategy,
    ) {
        collector.subject.ignores_fields = true;
        let is_same = old.root_name() == new.root_name();
        let verdict = if is_same { Verdict::Compatible } else { Verdict::Incompatible };
        let compared = comparisons(existing, component, strategy).map(|it| Comparison { verdict, ..it });
        collector.subject.comparisons.extend(compared);
        if !is_same {
            let text = "Protobuf root message isn't allow change!";
            let help = "keep the full name of the root message, or use a new topic for the new message";
            collector.push(Finding { component, ..self.refusal(text, Some(help), Some(existing)) });
        }
    }

    /// A finding without a rule: the broker rejects the schema with this text.
    fn refusal(&self, text: &str, help: Option<&'static str>, existing: Option<&StoredSchema>) -> Finding {
        let occurrence = Occurrence {
            existing: existing.map(version),
            text: Some(text.to_owned()),
            ..Occurrence::before_comparison(self.strategy)
        };
        let finding = Finding::before_comparison(None, readable(&self.proposed.label), text, occurrence);
        Finding { own_help: help, ..finding }
    }
}

/// A finding that depends only on the strategy.
pub(super) fn rejection(rule: &'static Rule, strategy: &str) -> Finding {
    Finding::before_comparison(Some(rule), strategy, "", Occurrence::before_comparison(strategy))
}

/// A schema that the broker cannot reconstruct. Its message names the version only if it is an existing one.
pub(super) fn not_reconstructed(
    schema: &StoredSchema,
    why: &Unreadable,
    existing: Option<&StoredSchema>,
) -> Finding {
    let (rule, text) = if why.unsupported {
        (&rules::unsupported_feature::RULE, "unsupported Protobuf language or feature")
    } else {
        (&rules::schema_reconstruction_failed::RULE, "invalid native descriptor")
    };
    let is_avro = schema.schema_type().is_avro();
    let role = if existing.is_some() { Role::Existing } else { Role::Proposed };
    let occurrence = Occurrence {
        existing: existing.map(version),
        unsupported: why.unsupported.then_some(role),
        text: Some(if is_avro { avro::invalid_line(schema, why) } else { text.to_owned() }),
        is_whole_line: is_avro,
        ..Occurrence::before_comparison("")
    };
    let label = readable(&schema.label);
    let mut finding = Finding::before_comparison(Some(rule), label, &why.why, occurrence);
    if existing.is_some() && is_avro && schema.data().is_none() {
        finding.own_help = Some("download this version again, with the schemas that it references");
    } else if schema.data().is_some_and(|data| memchr::memmem::find(data, b"urn:jsonschema:").is_some()) {
        finding.own_help = Some(
            "this is Jackson's old format, which brokers read only with `schemaJsonAllowLegacyJacksonFormat`; \
             docs/pulsar.md says what can be checked",
        );
    } else if existing.is_some() && !why.unsupported {
        finding.own_help = Some(
            "the broker cannot read this version either: if it is not the latest, try a strategy without `_TRANSITIVE`; otherwise, use a new topic",
        );
    }
    // A response can contain several versions.
    let name = version_name(label, schema.version);
    name.strip_prefix(label).unwrap_or_default().clone_into(&mut finding.change.existing);
    finding
}

/// Adds comparisons with an identical schema.
fn skip(
    collector: &mut Collector,
    existing: &StoredSchema,
    component: Option<&'static str>,
    strategy: Strategy,
) {
    let identical = comparisons(existing, component, strategy).map(|it| Comparison { identical: true, ..it });
    collector.subject.comparisons.extend(identical);
}

/// Comparisons that cannot be made, because a schema is not valid.
fn undecided(
    existing: &StoredSchema,
    component: Option<&'static str>,
    strategy: Strategy,
) -> impl Iterator<Item = Comparison> {
    comparisons(existing, component, strategy).map(|it| Comparison { verdict: Verdict::Undecided, ..it })
}

/// The comparisons with an existing version that a strategy asks for, without results.
pub(super) fn comparisons(
    existing: &StoredSchema,
    component: Option<&'static str>,
    strategy: Strategy,
) -> impl Iterator<Item = Comparison> {
    strategy.directions().iter().map(move |direction| Comparison {
        component,
        fingerprint: existing.fingerprint(),
        ..Comparison::new(version(existing), *direction)
    })
}

pub(super) fn version(schema: &StoredSchema) -> Version {
    Version { number: schema.version, label: schema.label.clone() }
}

/// The components of a `KEY_VALUE` schema, in the order in which they are compared.
const COMPONENTS: [&str; 2] = ["key", "value"];

/// The components of a schema with their names, or the schema itself.
pub(super) fn components(schema: &StoredSchema) -> Vec<(Option<&'static str>, &StoredSchema)> {
    match schema.components() {
        Some(components) => COMPONENTS.into_iter().map(Some).zip(components).collect(),
        None => vec![(None, schema)],
    }
}

/// The full name of a topic's root message. For a `KEY_VALUE` schema, both names, or the type of a component without a root
/// message: `STRING / shop.Order`.
pub fn root_name(schema: &StoredSchema) -> Option<String> {
    let Some(components) = schema.components() else { return schema.root_name() };
    let names =
        components.each_ref().map(|part| part.root_name().unwrap_or_else(|| part.schema_type().to_string()));
    Some(names.join(" / "))
}
