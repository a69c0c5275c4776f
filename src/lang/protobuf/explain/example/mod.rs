//! Generates examples that demonstrate the impact of a change: a small message as written and as
//! read.
//!
//! The message is encoded and decoded by prost-reflect, using two minimal descriptors. Because that
//! is a third-party library, an example is evidence independent of our rules.
//!
//! `evidence` selects the fields, `descriptor` builds their prost-reflect descriptors, and
//! `samples` generates candidate messages. `codec` decodes each candidate as the reader would, and
//! `content` compares the result with the original. `json` renders the first candidate that
//! demonstrates the impact.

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

        // The misread value may come from a field that is not part of the example. In that case,
        // the example can only show that the written value is lost.
        if example.is_none() && impact == Impact::Misread {
            return self.example_showing(Impact::Lost);
        }
        example
    }
}

impl ProtobufEvidence {
    /// Encodes a few simple messages with the writer's schema and decodes them with the reader's.
    /// Returns the first example with exactly the `wanted` impact, if any.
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
