//! Examples that show the impact of a change: a small message, and what the reader gets instead.
//!
//! The message is written and read by another library, prost-reflect, with two small descriptors
//! that contain only the declarations that it needs. So an example is evidence that does not depend
//! on the rules.
//!
//! `evidence` chooses the fields, `descriptor` describes them, and `samples` makes up messages with
//! them. `codec` reads each of these as the reader would, and `content` finds out what happened to
//! its values. `json` prints the first message that shows the impact.

mod evidence;
mod descriptor;
mod codec;
mod samples;
mod content;
mod json;

use codec::Codec;
use content::{MatchBy, observed_impact};
#[cfg(test)]
pub use evidence::PooledMessage;
pub use evidence::ProtobufEvidence;
use prost_reflect::prost::Message as _;

use crate::model::{Evidence, Example, Impact};

impl Evidence for ProtobufEvidence {
    fn example(&self, impact: Impact) -> Option<Example> {
        let example = self.example_showing(impact);

        // A field that reads the value of another one may need that one to show it.
        if example.is_none() && impact == Impact::Misread {
            return self.example_showing(Impact::Lost);
        }
        example
    }
}

impl ProtobufEvidence {
    /// Writes a few simple messages with the writer's schema, and reads them with the reader's.
    /// Returns the first one that has exactly this impact, or `None` if none has.
    pub(crate) fn example_showing(&self, impact: Impact) -> Option<Example> {
        if impact == Impact::None {
            return None;
        }

        let writer = Codec::new(self, &self.writer)?;
        let reader = Codec::new(self, &self.reader)?;
        let match_by = if self.by_name {
            MatchBy::Name
        } else {
            MatchBy::Number
        };

        for written in writer.sample_messages(self) {
            let read = reader.decode(&written.encode_to_vec());
            let observed = match &read {
                Some(read) => observed_impact(
                    &writer.message_content(&written, writer.root, match_by),
                    &reader.message_content(read, reader.root, match_by),
                ),
                None => Impact::Refused,
            };

            if observed == impact {
                return Some(Example {
                    written: writer.message_to_json(&written, writer.root),
                    read: read.map(|read| reader.message_to_json(&read, reader.root)),
                });
            }
        }
        None
    }
}
