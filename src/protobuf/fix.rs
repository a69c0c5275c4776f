//! Turns the statements that a rule suggests into fixes, and checks with two compilers that the result is still valid.

use std::sync::Arc;

use foldhash::HashMap;
use protox::file::{File, FileResolver, GoogleFileResolver};

use super::FileSet;
use super::descriptor::{EnumDescriptor, MessageDescriptor};
use super::schema::{ElementId, Reserved};
use super::syntax::{self, Insertion, Parsed, Span};
use crate::model::{Editable, Fix};

/// Makes the fixes for one version.
#[derive(Default)]
pub struct Fixer {
    /// A large message may have lost thousands of fields.
    places: HashMap<ElementId, Option<Insertion>>,
}

impl Fixer {
    /// Adds statements to a message or enum. `None` unless it is in a source that the user named: imports may belong to others.
    pub fn add(&mut self, files: &Arc<FileSet>, owner: ElementId, statements: &[String]) -> Option<Fix> {
        let path = files.pool().descriptor_path(owner);
        let text = files.texts.get(&path.file).filter(|_| files.is_own(files.pool().file(owner)))?;
        let place = self.places.entry(owner).or_insert_with(|| text.insertion(&path.path));
        let Insertion { at, gap, before, after } = place.as_ref()?;
        let lines = statements.iter().map(|statement| format!("{before}{statement}{after}"));
        Some(Fix {
            title: format!("add `{}`", statements.join(" ")),
            is_complete: true,
            location: text.location(Span { start: *at, end: *at }),
            offset: *at as usize,
            parts: [(*gap).to_owned()].into_iter().chain(lines).collect(),
            file: Arc::new(Source { files: Arc::clone(files), name: path.file }),
        })
    }
}

/// One of the files of a set.
#[derive(Clone, Debug)]
struct Source {
    files: Arc<FileSet>,
    name: Arc<str>,
}

impl Editable for Source {
    fn text(&self) -> &[u8] {
        self.files.texts[&self.name].located()
    }

    /// protox knows no editions, and needs all imports. If it rejects both texts, only our parser decides.
    fn objection(&self, edited: &[u8]) -> Option<String> {
        let ours = |text: &[u8]| {
            let Parsed { file, errors, .. } = syntax::parse(&self.name, text);
            let overlap =
                || has_overlap(&file.messages, &file.enums).then(|| "reserved ranges overlap".to_owned());
            errors.first().map(|it| it.message.clone()).or_else(overlap)
        };
        let protox = |text: &[u8]| {
            let mut compiler = protox::Compiler::with_file_resolver(Edited(self.clone(), text.to_vec()));
            compiler.open_file(&*self.name).err().map(|error| error.to_string())
        };
        let objection = |compile: &dyn Fn(&[u8]) -> Option<String>| {
            compile(edited).filter(|_| compile(self.text()).is_none())
        };
        objection(&ours).or_else(|| objection(&protox))
    }
}

/// Whether a number is reserved twice, which only `protoc` rejects. Fixes for different old versions can lead to that.
fn has_overlap(messages: &[MessageDescriptor<'_>], enums: &[EnumDescriptor<'_>]) -> bool {
    let overlap = |ranges: &[(i32, i32)], past_last: i32| {
        let inclusive = ranges.iter().map(|(first, end)| (*first, end - past_last));
        Reserved::new(inclusive, &[]).numbers().len() < ranges.len()
    };
    enums.iter().any(|it| overlap(&it.reserved_ranges, 0))
        || messages.iter().any(|it| overlap(&it.reserved_ranges, 1) || has_overlap(&it.messages, &it.enums))
}

/// The files of a set, one of which has another text.
struct Edited(Source, Vec<u8>);

impl FileResolver for Edited {
    fn open_file(&self, name: &str) -> Result<File, protox::Error> {
        let Self(source, edited) = self;
        let text = if name == &*source.name { Some(edited.into()) } else { source.files.text(name) };
        match text {
            Some(text) => File::from_source(name, &String::from_utf8_lossy(&text)),
            None => GoogleFileResolver::new().open_file(name),
        }
    }
}
