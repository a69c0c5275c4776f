//! Avro schemas: can values written with one schema be read with another, as Pulsar's registry decides it?
//!
//! The rules were measured on Avro for Java, which Pulsar uses. In this module, "contract" means the description of these
//! rules, not the contract for Protobuf.

mod aliases;
mod defaults;
mod endless;
mod equality;
mod json;
mod names;
mod object;
mod parse;
mod read;
mod report;
mod schema;

pub use parse::Names;
pub use schema::Schema;

/// What the writer has in a [`Problem`] about a member that is read as another one. No type can have this name.
pub const UNION_MEMBER: &str = "union member";

/// What a [`ParseError`] says about an unknown type.
pub const NOT_DEFINED: &str = "is not defined";

/// Why a text is not a schema.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ParseError {
    /// What is wrong.
    pub message: String,
    /// A byte offset in the text.
    pub at: usize,
}

/// Something that keeps a reader from reading what a writer wrote.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Problem {
    /// What kind of change it is.
    pub kind: ProblemKind,
    /// The full name of the declaration, such as `shop.Order.amount`. Names are the reader's, if it has the declaration.
    pub element: String,
    /// The writer's type, such as `int`, `shop.Money` or `null | string`, or `absent`.
    pub writer: String,
    /// The reader's type, or `absent`.
    pub reader: String,
    /// Why the reader cannot read it, if the types alone do not explain that.
    pub reason: Option<&'static str>,
    /// The byte offsets of the declaration in the writer's and the reader's text.
    pub places: [Option<usize>; 2],
}

/// The kinds of [`Problem`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum ProblemKind {
    /// The reader cannot read the writer's type.
    UnreadableType,
    /// The writer does not have the field, and the reader has no valid default value for it.
    MissingDefault,
    /// The reader cannot read a member of the writer's union.
    UnreadableUnionMember,
    /// The reader fails on a symbol of an enum. The registry does not check this.
    UnknownSymbol,
    /// The reader applies a different scale, or chooses the wrong member of a union. The registry does not check this.
    Misread,
    /// The schemas have too many combinations of types.
    TooComplex,
}

/// A change that the registry accepts, although values are lost or changed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SilentChange {
    /// What kind of change it is.
    pub kind: SilentKind,
    /// The full name of the declaration, such as `shop.Color.RED`.
    pub element: String,
    /// The symbol, the name of the record, or the decimal type. `absent` for a new symbol.
    pub old: String,
    /// The same in the new schema. For a removed symbol, the default that replaces it, or `absent`.
    pub new: String,
    /// The byte offsets of the declaration in the old and the new text.
    pub places: [usize; 2],
}

/// The kinds of [`SilentChange`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum SilentKind {
    /// A symbol was removed from an enum without a default.
    SymbolRemoved,
    /// A symbol was removed, so readers see the default of the enum.
    SymbolReplaced,
    /// An enum without a default has a new symbol, which readers with the old schema do not know.
    SymbolAdded,
    /// A new field has the place of a removed one and a similar type, but no alias for it.
    FieldRenamed,
    /// A member of a union is read as another one, whose fields it has.
    MemberConfused,
    /// A record has another name, but the same fields.
    RecordRenamed,
    /// The scale of a decimal or the unit of a time changed.
    ScaleChanged,
    /// A type was promoted to one that cannot hold all of its values.
    Inexact,
}

/// Everything that keeps `reader` from reading what `writer` wrote. Empty if it can (sections 4 to 6).
pub fn can_read(writer: &Schema, reader: &Schema) -> Vec<Problem> {
    on_large_stack(|| report::problems(writer, reader))
        .unwrap_or_else(|| vec![report::too_complex(writer, reader)])
}

/// Changes that the registry accepts, although some readers lose or misread values.
pub fn silent_changes(old: &Schema, new: &Schema) -> Vec<SilentChange> {
    on_large_stack(|| report::silent_changes(old, new, |_| true)).unwrap_or_default()
}

/// The silent changes that make `reader` fail on a value, or misread it.
pub fn unreadable_values(writer: &Schema, reader: &Schema) -> Vec<Problem> {
    let problem = |SilentChange { kind, element, old, new, places }| {
        let (kind, writer) = match kind {
            SilentKind::ScaleChanged => (ProblemKind::Misread, old),
            SilentKind::MemberConfused => (ProblemKind::Misread, UNION_MEMBER.to_owned()),
            _ => (ProblemKind::UnknownSymbol, "present".to_owned()),
        };
        Problem { kind, element, writer, reader: new, reason: None, places: places.map(Some) }
    };
    let is_unreadable = |kind| {
        matches!(kind, SilentKind::SymbolRemoved | SilentKind::ScaleChanged | SilentKind::MemberConfused)
    };
    let changes = on_large_stack(|| report::silent_changes(writer, reader, is_unreadable));
    changes.into_iter().flatten().map(problem).collect()
}

/// Enough for [`read::MAX_DEPTH`]. Only the part that is used takes up memory.
const STACK: usize = 64 << 20;

/// Types can refer to each other in long chains, which the usual stack is too small for.
fn on_large_stack<T: Send>(run: impl FnOnce() -> T + Send) -> Option<T> {
    std::thread::scope(|scope| {
        let thread = std::thread::Builder::new().stack_size(STACK).spawn_scoped(scope, run);
        thread.ok()?.join().ok()
    })
}
