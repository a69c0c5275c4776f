//! Examples that show the impact of a change: a small message, and what the reader gets instead.
//!
//! The message is written and read by another library, prost-reflect, with two small descriptors
//! that contain only the declarations that it needs. So an example is evidence that does not depend
//! on the rules.
//!
//! `evidence` chooses the fields of the example, `descriptor` describes them to prost-reflect, and
//! `samples` makes up messages with these fields. `codec` reads each message as the reader would,
//! and `content` finds out what happened to its values. `json` prints the first message that shows
//! the impact.

mod evidence;
mod descriptor;
mod codec;
mod samples;
mod content;
mod json;

use codec::Codec;
use content::observed_impact;
pub use evidence::ProtobufEvidence;
#[cfg(test)]
pub use evidence::{MatchBy, PooledMessage};
use prost_reflect::prost::Message as _;

use crate::model::{Evidence, Example, Impact};

impl Evidence for ProtobufEvidence {
    fn example(&self, impact: Impact) -> Option<Example> {
        let example = self.example_showing(impact);

        // A field may misread the value of another field, which the example does not contain. Then
        // the example can only show that the written value is lost.
        if example.is_none() && impact == Impact::Misread {
            return self.example_showing(Impact::Lost);
        }
        example
    }
}

impl ProtobufEvidence {
    /// Writes a few simple messages with the writer's schema, and reads them with the reader's.
    /// Returns the first one that has exactly the `wanted` impact, or `None` if none has.
    pub fn example_showing(&self, wanted: Impact) -> Option<Example> {
        if wanted == Impact::None {
            return None;
        }

        let writer = Codec::new(self, &self.writer)?;
        let reader = Codec::new(self, &self.reader)?;

        for sent in writer.sample_messages(self) {
            let Some(received) = reader.decode(&sent.encode_to_vec()) else {
                if wanted == Impact::Refused {
                    return Some(Example {
                        written: writer.message_to_json(&sent, writer.root),
                        read: None,
                        text: None,
                    });
                }
                continue;
            };

            let sent_content = writer.message_content(&sent, writer.root, self.match_by);
            let received_content = reader.message_content(&received, reader.root, self.match_by);
            if observed_impact(&sent_content, &received_content) == wanted {
                return Some(Example {
                    written: writer.message_to_json(&sent, writer.root),
                    read: Some(reader.message_to_json(&received, reader.root)),
                    text: None,
                });
            }
        }
        None
    }
}
