//! Checks that a reader sees the values that a writer wrote, matching fields by number.

use super::datum::{Datum, Values, default};
use super::reader::{Reader, key};
use crate::compiler::descriptor::Kind;
use crate::tests::reference::Side;
use crate::tests::reference::facts::{Field, Message};

/// The schemas of a writer and a reader.
pub(super) struct Comparison<'s> {
    pub(super) writer: &'s Side,
    pub(super) reader: &'s Side,
    pub(super) reading: &'s Reader<'s>,
}

impl Comparison<'_> {
    /// Fails on the first lost or changed value in a field shared by both schemas.
    pub(super) fn check(&self, written: &Values, read: &Values) -> Result<(), String> {
        let (writer, reader) = (&self.writer.root, &self.reader.root);
        self.message(
            (self.writer.message(writer), written),
            (self.reader.message(reader), read),
        )
    }

    fn message(
        &self,
        (writer, written): (&Message, &Values),
        (reader, read): (&Message, &Values),
    ) -> Result<(), String> {
        for old in &writer.fields {
            let Some(new) = reader
                .fields
                .iter()
                .find(|field| field.number == old.number)
            else {
                continue;
            };
            let mut before = written.get(old.number).to_vec();
            let mut after = read.get(new.number).to_vec();
            // A missing value becomes an empty list.
            if before.is_empty() && !old.repeated && !new.repeated {
                before.extend(default(old));
            }
            if after.is_empty() && !new.repeated {
                after.extend(self.reading.default(reader, new));
            }
            if old.map {
                sort(self.writer, old, &mut before);
                sort(self.reader, new, &mut after);
            }
            // A map adds missing keys and values.
            if before.is_empty() && reader.map_entry {
                continue;
            }
            let place = format!("{}.{}", reader.name, new.name);
            if before.len() != after.len() {
                return Err(format!("{place}: {before:?} became {after:?}"));
            }
            for (before, after) in before.iter().zip(&after) {
                self.datum((old, before), (new, after))
                    .map_err(|why| format!("{place}: {why}"))?;
            }
        }
        Ok(())
    }

    fn datum(
        &self,
        (old, before): (&Field, &Datum),
        (new, after): (&Field, &Datum),
    ) -> Result<(), String> {
        if let (Datum::Message(before), Datum::Message(after)) = (before, after) {
            let (Some(old), Some(new)) = (&old.target, &new.target) else {
                return Err("a message became something else".to_owned());
            };
            return self.message(
                (self.writer.message(old), before),
                (self.reader.message(new), after),
            );
        }
        if before != after {
            return Err(format!("{before:?} became {after:?}"));
        }
        if let (Kind::Enum, Kind::Enum, Datum::Number(number)) = (old.kind, new.kind, before) {
            let values = |side: &Side, field: &Field| {
                side.enumeration(field.target.as_deref().unwrap_or_default())
                    .values
                    .clone()
            };
            let (old, new) = (values(self.writer, old), values(self.reader, new));
            // The number must have the same meaning. An alias is another name for it.
            for written in old
                .iter()
                .filter(|value| i128::from(value.number) == *number)
            {
                if let Some(read) = new
                    .iter()
                    .find(|value| value.name == written.name && i128::from(value.number) != *number)
                {
                    return Err(format!(
                        "the number of {} changed, {}",
                        written.name, read.number
                    ));
                }
            }
        }
        Ok(())
    }
}

/// Sorts the entries of a map, which have no order.
fn sort(side: &Side, field: &Field, entries: &mut [Datum]) {
    if field.kind == Kind::Message
        && let Some(target) = field.target.as_deref()
    {
        let entry = side.message(target);
        entries.sort_by_key(|datum| format!("{:?}", key(entry, datum)));
    }
}
