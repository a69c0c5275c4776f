//! Turns the comparison of two documents into violations.

mod witness;
mod node;

use std::sync::Arc;

use node::SchemaNode;

use super::compare::{Edit, EditKind, Place, Problem, Refusal, TOP, compare};
use super::model::Obstacle;
use super::read::{Document, Site};
use super::rules::{json_schema_value_rejected, json_schema_values_affected};
use crate::lang::node::AnyViolation;
use crate::model::rules::{
    added, edited, field_removed, message_removed, not_compared, option_changed,
};
use crate::model::{
    Cause, Change, DedupKey, Description, Direction, ElementKind, Impact, OldNew, Property, Rule,
    SourceFile, Violation, WriterReader,
};
use crate::shell::CommandLine;
use crate::wording;

type SchemaViolation = Violation<SchemaNode>;

/// Builds the violations of one file.
pub struct Reporter<'d> {
    /// See [`SchemaNode::file`].
    pub file: Option<SourceFile>,
    pub documents: OldNew<Option<&'d Document>>,
}

impl Reporter<'_> {
    /// Returns the violations in both directions. There is at least one if the documents differ.
    pub fn compare(&self, documents: OldNew<&Document>) -> Vec<AnyViolation> {
        if documents.old.is_same(documents.new) {
            return Vec::new();
        }
        let tops = documents.map(|document| Some(document.site(document.top).clone()));
        let contents = Change::new(Property::Content, documents.map(digest));
        let comparison = match compare(documents) {
            Ok(comparison) => comparison,
            Err(obstacle) => {
                let description = describe_doubt(TOP, &obstacle);
                let violation =
                    self.violation(&not_compared::RULE, TOP, contents, description, tops);
                return vec![violation.caused_by(cause_of(&obstacle)).into()];
            }
        };

        let refusals = comparison.refusals.into_iter();
        let mut violations: Vec<_> = refusals
            .map(|(direction, refusal)| self.refusal(refusal, direction, &contents))
            .collect();
        violations.extend(comparison.edits.into_iter().map(|edit| self.edit(edit)));
        for definitions in comparison.lone_definitions {
            let sites = documents
                .zip(definitions)
                .map(|(document, definition)| Some(document.site(definition?.schema).clone()));
            if let Some(only) = definitions.old.or(definitions.new) {
                violations.push(self.whole("definition", &only.name, sites));
            }
        }
        if violations.is_empty() {
            let description =
                Description::new("the schema was edited, but accepts the same documents", "");
            violations.push(self.violation(&edited::RULE, TOP, contents, description, tops));
        }
        violations.into_iter().map(AnyViolation::from).collect()
    }

    /// Reports a deleted and an added file that may be one schema.
    pub fn doubtful_move(&self, documents: OldNew<&Document>) -> AnyViolation {
        let OldNew { old, new } = documents.map(|document| &document.file().origin);
        let command =
            CommandLine::protoward(["check", &new.operand(), "--against", &old.argument()]);
        let description = Description::new(
            format!(
                "`{new}` may replace `{}`, but their contents do not show that",
                old.path()
            ),
            format!("to compare them, run `{command}`"),
        )
        .or("if they are compatible or unrelated, accept the change");
        let tops = documents.map(|document| Some(document.site(document.top).clone()));
        let contents = Change::new(Property::Content, documents.map(digest));
        let violation = self.violation(&not_compared::RULE, TOP, contents, description, tops);
        violation.caused_by(Cause::NoRule).into()
    }

    /// Reports a file that only one version has.
    pub fn lone_file(&self) -> AnyViolation {
        let documents = self.documents;
        let path = documents
            .new
            .or(documents.old)
            .map(|only| only.file().origin.path());
        let name = self
            .file
            .as_ref()
            .map(|file| &*file.path)
            .or(path)
            .unwrap_or(TOP);
        let sites = documents.map(|document| Some(document?.site(document?.top).clone()));
        self.whole("schema", name, sites).into()
    }

    fn whole(&self, noun: &str, name: &str, sites: OldNew<Option<Site>>) -> SchemaViolation {
        let change = Change::optional(
            Property::Name,
            sites.as_ref().map(|site| site.as_ref().map(|_| name)),
        );
        let (rule, description) = match sites.new {
            Some(_) => (&added::RULE, added::describe(noun, name)),
            None => (
                &message_removed::RULE,
                message_removed::describe_removed(noun, name),
            ),
        };
        let mut violation = self.violation(rule, name, change, description, sites);
        violation.node.kind = ElementKind::Message;
        violation
    }

    fn refusal(
        &self,
        refusal: Refusal,
        direction: Direction,
        contents: &Change,
    ) -> SchemaViolation {
        let values = match refusal.problem {
            Problem::Missing => WriterReader {
                writer: "optional",
                reader: "required",
            }
            .map(|text| Some(text.to_owned())),
            Problem::Forbidden => WriterReader {
                writer: "allowed",
                reader: "forbidden",
            }
            .map(|text| Some(text.to_owned())),
            Problem::Unlisted | Problem::Value => WriterReader {
                writer: refusal.counterpart.as_ref().map(text_of),
                reader: Some(text_of(&refusal.keyword)),
            },
        };
        // Without a keyword, accepting this must not accept whatever else changes in the file.
        let change = match &*refusal.keyword.keyword {
            "" | "$defs" | "definitions" => contents.clone(),
            keyword => Change::optional(Property::option(keyword), values.versions(direction)),
        };
        let sites = WriterReader {
            writer: Some(
                refusal
                    .counterpart
                    .as_ref()
                    .unwrap_or(&refusal.writer)
                    .clone(),
            ),
            reader: Some(refusal.keyword.clone()),
        };
        let (place, sites) = (refusal.place.to_string(), sites.versions(direction));

        let violation = if let Err(obstacle) = &refusal.witness {
            let description = describe_doubt(&place, obstacle);
            let mut violation =
                self.violation(&not_compared::RULE, &place, change, description, sites);
            // A missing schema leaves every keyword of the other version in doubt, for one reason.
            if let Obstacle::Reference(_) = obstacle {
                violation.dedup_key = DedupKey::Rule(not_compared::RULE.id);
            }
            violation.caused_by(cause_of(obstacle))
        } else {
            let description = json_schema_value_rejected::describe(&refusal, &change, direction);
            let mut violation = self.violation(
                &json_schema_value_rejected::RULE,
                &place,
                change,
                description,
                sites,
            );
            violation.node.witness = refusal.witness.ok();
            violation.with_impact(Some(Impact::Refused))
        };
        violation.in_direction(direction)
    }

    fn edit(
        &self,
        Edit {
            place,
            kind,
            sites,
            owners,
        }: Edit,
    ) -> SchemaViolation {
        let place = &Place::to_string(&place);
        let present = sites.as_ref().map(Option::as_ref);
        let keyword = present.new.or(present.old).map_or("", |site| &site.keyword);
        let mut impact = None;
        let (rule, change, description) = match kind {
            EditKind::Property(name) if present.new.is_some() => (
                &added::RULE,
                Change::added(Property::Name, name),
                added::describe("property", place),
            ),
            EditKind::Property(name) => {
                let description = field_removed::describe("property", place);
                (
                    &field_removed::RULE,
                    Change::removed(Property::Name, name),
                    description,
                )
            }
            EditKind::Renamed { names, is_weak } => {
                impact = (!is_weak).then_some(Impact::Lost);
                let description = json_schema_values_affected::describe(place, &names.old);
                (
                    &json_schema_values_affected::RULE,
                    Change::new(Property::Name, names),
                    description,
                )
            }
            EditKind::Required => {
                let values = present.map(|site| site.map_or("optional", |_| "required"));
                let description = Description::new(format!("`{place}` is now {}", values.new), "");
                (
                    &edited::RULE,
                    Change::new(Property::option(keyword), values),
                    description,
                )
            }
            EditKind::Keyword => keyword_edit(place, keyword, present),
        };
        let sites = sites
            .zip(owners)
            .map(|(site, owner)| Some(site.unwrap_or(owner)));
        self.violation(rule, place, change, description, sites)
            .with_impact(impact)
    }

    fn violation(
        &self,
        rule: &'static Rule,
        element: &str,
        change: Change,
        description: Description,
        sites: OldNew<Option<Site>>,
    ) -> SchemaViolation {
        let node = SchemaNode {
            description,
            scope: self.scope(&sites),
            sites,
            kind: if element == TOP {
                ElementKind::Message
            } else {
                ElementKind::Field
            },
            witness: None,
            file: self.file.clone(),
        };
        Violation::new(rule, element.to_owned(), vec![change], node)
    }

    /// Returns the compared file, or the one that it refers to if both `sites` are in such a file. An edit to that is then
    /// one finding for all schemas that use it in the same place.
    fn scope(&self, sites: &OldNew<Option<Site>>) -> Option<String> {
        let name = &self.file.as_ref()?.path;
        let (Some(documents), Some(old), Some(new)) =
            (self.documents.both(), &sites.old, &sites.new)
        else {
            return Some(name.clone());
        };
        if Arc::ptr_eq(&old.file, documents.old.file())
            || Arc::ptr_eq(&new.file, documents.new.file())
        {
            return Some(name.clone());
        }
        let [compared, shared] = [documents.new.file(), &new.file]
            .map(|file| file.origin.path().trim_start_matches("./"));
        let directory = compared.strip_suffix(name).unwrap_or_default();
        Some(shared.strip_prefix(directory).unwrap_or(shared).to_owned())
    }
}

fn keyword_edit(
    place: &str,
    keyword: &str,
    sites: OldNew<Option<&Site>>,
) -> (&'static Rule, Change, Description) {
    let change = Change::optional(
        Property::option(keyword),
        sites.map(|site| site.map(text_of)),
    );
    let (rule, description) = if keyword == "default" {
        (
            &option_changed::RULE,
            option_changed::describe(place, &change),
        )
    } else if change.values.old == change.values.new {
        let message = format!("a schema in `{keyword}` of `{place}` changed");
        (&edited::RULE, Description::new(message, ""))
    } else {
        (&edited::RULE, edited::describe(place, &change))
    };
    (rule, change, description)
}

/// Returns the value of a keyword, for a change. A string needs no quotes there.
fn text_of(site: &Site) -> String {
    let text = site
        .value
        .as_str()
        .filter(|_| !matches!(&*site.keyword, "const" | "default"));
    wording::shorten_value(text.map_or_else(|| site.value.to_string(), ToString::to_string))
}

fn digest(document: &Document) -> String {
    let texts: Vec<_> = document
        .files
        .iter()
        .map(|file| file.top.to_string())
        .collect();
    wording::short_hash(texts.concat())
}

fn cause_of(obstacle: &Obstacle) -> Cause {
    match obstacle {
        Obstacle::Reference(_) => Cause::MissingImport,
        Obstacle::Limit => Cause::Limit,
        Obstacle::Keyword(_)
        | Obstacle::Pattern(_)
        | Obstacle::Format(_)
        | Obstacle::Failure(_) => Cause::NoRule,
    }
}

fn describe_doubt(place: &str, obstacle: &Obstacle) -> Description {
    const BY_HAND: &str = "review the change by hand, and accept it";

    let reason = match obstacle {
        Obstacle::Reference(address) => format!("the reference `{address}` was not found"),
        Obstacle::Keyword(keyword) => format!("the answer depends on `{keyword}`"),
        Obstacle::Pattern(pattern) => {
            format!("the pattern `{}` is not supported", wording::cut(pattern))
        }
        Obstacle::Format(format) => {
            format!("the answer depends on how a validator checks the format `{format}`")
        }
        Obstacle::Limit => "that exceeds the work limit".to_owned(),
        Obstacle::Failure(reason) => reason.to_string(),
    };
    let message = format!("`{place}` could not be compared, because {reason}");
    match obstacle {
        Obstacle::Reference(_) => Description::new(
            message,
            "correct the reference, or save that schema with its `$id` and pass its directory with `-I`",
        )
        .or(BY_HAND),
        _ => Description::new(message, BY_HAND),
    }
}
