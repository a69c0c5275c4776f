//! Examples that show the impact of a change: a small message, and what the reader gets instead.
//!
//! The message is written and read by another library, prost-reflect, with two small descriptors that contain only the
//! declarations that it needs. So an example is evidence that does not depend on the rules.

mod evidence;
mod content;
mod descriptor;
mod codec;

use codec::Codec;
use content::{Keys, observed};
pub use evidence::ProtobufEvidence;
use prost_reflect::prost::Message as _;

use crate::model::{self, Example, Impact};

impl ProtobufEvidence {
    /// The first of a few simple messages that shows the impact.
    pub(crate) fn example_showing(&self, impact: Impact) -> Option<Example> {
        let (writer, reader) = (
            Codec::new(self, 0).filter(|_| impact != Impact::None)?,
            Codec::new(self, 1)?,
        );
        let keys = if self.by_name {
            Keys::Names
        } else {
            Keys::Numbers
        };
        writer.messages(self).into_iter().find_map(|message| {
            let (written, read) = (
                writer.content(&message, writer.root, keys),
                reader.read(&message.encode_to_vec()),
            );
            let seen = read.as_ref().map_or(Impact::Refused, |it| {
                observed(&written, &reader.content(it, reader.root, keys))
            });
            let read = read.map(|it| reader.json(&it, reader.root));
            (seen == impact).then(|| Example {
                written: writer.json(&message, writer.root),
                read,
            })
        })
    }
}

impl model::Evidence for ProtobufEvidence {
    fn example(&self, impact: Impact) -> Option<Example> {
        // A field that reads the value of another one may need that one to show it.
        self.example_showing(impact)
            .or_else(|| (impact == Impact::Misread).then(|| self.example_showing(Impact::Lost))?)
    }
}
