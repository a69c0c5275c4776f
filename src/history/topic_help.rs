//! Adds notes and help to the result for a topic. Nothing here changes the verdict.

use super::strategy::Operation;
use super::topic::{TopicCheck, version};
use super::{Finding, Note, Occurrence, Role, Subject, Verdict};
use crate::schema::ElementId;
use crate::source::{StoredSchema, Unreadable, version_name};

impl TopicCheck<'_> {
    /// Explains results that may be surprising.
    pub(super) fn add_notes(&self, subject: &mut Subject) {
        let is_accepted_avro = subject.findings.is_empty() && self.proposed.schema_type().is_avro();
        if is_accepted_avro
            && self.operation != Some(Operation::Consume)
            && let Err(Unreadable { why, .. }) = self.proposed.parse_avro(true)
        {
            let effect = match self.operation {
                Some(Operation::Register) => {
                    "the broker stores this first version, but then rejects every registration"
                }
                _ => "a registry may refuse to register this schema",
            };
            subject.notes.push(Note::about_run(format!("{effect}: {why}")));
        }
        if self.operation == Some(Operation::Register) && !subject.findings.is_empty() {
            subject.notes.extend(self.almost_registered());
        }
        if self.operation == Some(Operation::Consume)
            && self.registered.iter().rev().skip(1).any(|it| it.is_stored_as(self.proposed))
        {
            for finding in
                subject.findings.iter_mut().filter(|it| it.occurrences.iter().any(|it| it.impact.is_some()))
            {
                finding.own_help = Some(
                    "this consumer uses an earlier version of the topic's schema: check whether the latest one works",
                );
            }
        }
        let is_undecided = |it: &Finding| it.verdict == Verdict::Undecided && it.rule.is_some();
        if self.operation.is_some() && subject.findings.iter().any(is_undecided) {
            let is_old = |it: &Occurrence| it.facts.is_some() && it.schema() == Some(Role::Existing);
            let help = "a registered version has this construct: leave it out of the new one, check with `--contract wire` \
                        instead of `--as`, then upload once with the strategy ALWAYS_COMPATIBLE";
            let help =
                subject.findings.iter().flat_map(|it| &it.occurrences).any(is_old).then(|| help.to_owned());
            subject.notes.push(Note {
                help,
                ..Note::about_run("the broker rejects this schema, because it cannot compare it")
            });
        }
        let types = |schema: &StoredSchema| {
            Some(schema.components()?.each_ref().map(|it| it.schema_type().name()).join(" / "))
        };
        if let (Some(was), Some(is)) = (self.registered.last().and_then(types), types(self.proposed))
            && was != is
            && subject.findings.is_empty()
        {
            subject.comparisons.iter_mut().for_each(|comparison| comparison.identical = false);
            subject.ignores_fields = true;
            subject.notes.push(Note::about_run(format!(
                "the types changed from {was} to {is}: the broker accepts this, but readers may fail"
            )));
        }
    }

    /// A note if only white space keeps the registry from recognizing the proposed schema.
    fn almost_registered(&self) -> Option<Note> {
        let visible =
            |data: &[u8]| data.iter().copied().filter(|byte| !byte.is_ascii_whitespace()).collect::<Vec<_>>();
        let data = self.proposed.data().filter(|_| !self.proposed.schema_type().is_avro())?;
        let wanted = visible(data);
        let known = self
            .registered
            .iter()
            .find(|it| it.data().is_some_and(|other| other != data && visible(other) == wanted))?;
        let name = version_name(&known.label, known.version);
        Some(Note::about_run(format!(
            "this differs from {name} only in white space, but the registry compares bytes"
        )))
    }

    /// If the latest version already has a changed field, undoing the change would break that version.
    pub(super) fn help_with_registered_fields(&self, findings: &mut [Finding]) {
        let ([_, .., latest], [_, ..]) = (self.existing, &*findings) else { return };
        let (Ok(old), Ok(new)) = (latest.reconstruct(), self.proposed.reconstruct()) else { return };
        let by_name: foldhash::HashMap<_, _> = old.pool().messages.iter().map(|it| (&it.name, it)).collect();
        let latest = Some(version(latest));
        for finding in findings.iter_mut().filter(|it| it.occurrences.iter().all(|it| it.existing != latest))
        {
            let Some(ElementId::Field(id, at, _)) = finding.change.declarations[1] else { continue };
            let message = &new.pool()[id];
            let field = &message.fields[at as usize];
            finding.change.was_removed =
                by_name.get(&message.name).is_none_or(|it| it.field(field.number).is_none());
            if !field.required && !finding.change.was_removed {
                finding.own_help = Some(
                    "the latest version has this field, too: remove it and reserve its number, or use a strategy without `_TRANSITIVE`",
                );
            }
        }
    }
}
