//! Examples that show the impact of a change: a small message, and what the reader gets instead.
//!
//! The message is written and read by another library, prost-reflect, with two small descriptors that contain only the
//! declarations that it needs. So an example is evidence that does not depend on the rules.

mod evidence;
mod content;
mod descriptor;
mod codec;

use prost_reflect::DynamicMessage;
use prost_reflect::prost::Message as _;

use crate::model::{self, Example, Impact};
use codec::Codec;
use content::{Keys, observed};
pub use evidence::Evidence;

impl Evidence {
    /// The first of a few simple messages that shows the impact.
    pub(crate) fn showing(&self, impact: Impact) -> Option<Example> {
        if impact == Impact::None {
            return None;
        }
        let writer = Codec::new(self, 0)?;
        let reader = Codec::new(self, 1)?;
        let keys = if self.by_name { Keys::Names } else { Keys::Numbers };
        let mut tried = writer.messages(self).into_iter().map(|message| {
            let read = reader.read(&message.encode_to_vec());
            let content =
                |codec: &Codec<'_>, message: &DynamicMessage| codec.content(message, codec.root, keys);
            let observed = match &read {
                None => Impact::Refused,
                Some(read) => observed(&content(&writer, &message), &content(&reader, read)),
            };
            (observed, message, read)
        });
        let (_, message, read) = tried.find(|(observed, ..)| *observed == impact)?;
        let json = |codec: &Codec<'_>, message: &DynamicMessage| codec.json(message, codec.root);
        Some(Example {
            written: json(&writer, &message),
            read: read.as_ref().map(|read| json(&reader, read)),
        })
    }
}

impl model::Evidence for Evidence {
    fn example(&self, impact: Impact) -> Option<Example> {
        // A field that reads the value of another one may need that one to show it.
        self.showing(impact).or_else(|| (impact == Impact::Misread).then(|| self.showing(Impact::Lost))?)
    }
}
