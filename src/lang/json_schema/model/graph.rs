//! Constraints, which refer to each other by index because a schema can contain itself.

use std::ops::{Index, IndexMut, Range};
use std::sync::Arc;

use super::decimal::Decimal;
use super::format::Format;
use super::value::{Kind, Kinds, Name, Value};

/// No document has this many characters, items or properties, so greater limits need not be told apart.
pub const MAX_SIZE: u64 = 1 << 56;

/// An index into a [`Graph`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Id(pub usize);

/// The constraints of a schema, and of all that it refers to.
#[derive(Debug, Default)]
pub struct Graph {
    pub nodes: Vec<Node>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Node {
    pub test: Test,
    pub children: Vec<Id>,
}

/// What a constraint demands. One that is about a [kind of value](Self::kinds) holds for all other kinds.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Test {
    /// All children hold: a schema with its keywords, `allOf` or `$ref`. Without children, this is `true`.
    All,
    /// Without children, this is `false`.
    Any,
    /// Exactly one child holds.
    One,
    Not,
    /// The children are `if`, `then` and `else`.
    Condition,
    Type(Kinds),
    /// The value is one of these, which are sorted.
    Values(Arc<[Value]>),
    Minimum(Bound),
    Maximum(Bound),
    MultipleOf(Decimal),
    AtLeast(Measure, u64),
    AtMost(Measure, u64),
    Pattern(Arc<str>),
    Format(Format),
    /// The items with these indices meet the child.
    Items(Range<usize>),
    /// Some item meets the child.
    Contains,
    Unique,
    Required(Name),
    /// If the property is present, it meets the child.
    Property(Name),
    /// The properties whose names meet the first child have values that meet the second.
    Members,
    /// An empty `properties`. It always holds, but says that the writer lists its properties.
    NoProperties,
    /// A keyword that validators ignore.
    Annotation,
    /// A constraint that only equals itself. Its children are all that it depends on.
    Opaque(Obstacle, Kinds),
}

/// One end of a range of numbers.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Bound {
    pub number: Decimal,
    pub is_exclusive: bool,
}

/// What the size of a value counts.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Measure {
    Characters,
    Items,
    Properties,
}

/// Why a question has no answer.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Obstacle {
    /// The address of a reference that was not found.
    Reference(Arc<str>),
    /// A keyword that is not supported, with as much of its value as identifies it.
    Keyword(Arc<str>),
    Pattern(Arc<str>),
    Format(Arc<str>),
    Limit,
    /// What went wrong in the program, through no fault of the schema.
    Failure(Arc<str>),
}

impl Test {
    /// Returns the kinds of values that can fail the test.
    pub fn kinds(&self) -> Kinds {
        use Measure::{Characters, Items, Properties};

        match self {
            Self::All
            | Self::Any
            | Self::One
            | Self::Not
            | Self::Condition
            | Self::Type(_)
            | Self::Values(_) => Kinds::ALL,
            Self::Minimum(_) | Self::Maximum(_) | Self::MultipleOf(_) => Kinds::NUMBERS,
            Self::AtLeast(measure, _) | Self::AtMost(measure, _) => Kinds::only(match measure {
                Characters => Kind::String,
                Items => Kind::Array,
                Properties => Kind::Object,
            }),
            Self::Pattern(_) | Self::Format(_) => Kinds::only(Kind::String),
            Self::Items(_) | Self::Contains | Self::Unique => Kinds::only(Kind::Array),
            Self::Required(_) | Self::Property(_) | Self::Members => Kinds::only(Kind::Object),
            Self::NoProperties | Self::Annotation => Kinds::NONE,
            Self::Opaque(_, kinds) => *kinds,
        }
    }

    /// Whether the children apply to the value itself, and not to its parts.
    pub fn is_in_place(&self) -> bool {
        matches!(
            self,
            Self::All | Self::Any | Self::One | Self::Not | Self::Condition
        )
    }

    pub fn is_union(&self) -> bool {
        matches!(self, Self::Any | Self::One)
    }

    pub fn values(values: impl IntoIterator<Item = Value>) -> Self {
        let mut values = Vec::from_iter(values);
        values.sort();
        values.dedup();
        Self::Values(values.into())
    }

    /// Returns the test for being one of the strings in `names`.
    pub fn names<'n>(names: impl IntoIterator<Item = &'n Name>) -> Self {
        Self::values(names.into_iter().cloned().map(Value::String))
    }
}

impl Node {
    /// Puts the children in a standard order, if theirs means nothing.
    pub fn new(test: Test, mut children: Vec<Id>) -> Self {
        Self::normalize(&test, &mut children);
        Self { test, children }
    }

    pub(super) fn normalize(test: &Test, children: &mut Vec<Id>) {
        if matches!(test, Test::All | Test::Any | Test::One) {
            children.sort_unstable();
        }
        if matches!(test, Test::All | Test::Any) {
            children.dedup();
        }
    }
}

impl Graph {
    pub fn push(&mut self, node: Node) -> Id {
        self.nodes.push(node);
        Id(self.nodes.len() - 1)
    }
}

impl Index<Id> for Graph {
    type Output = Node;

    fn index(&self, id: Id) -> &Node {
        &self.nodes[id.0]
    }
}

impl IndexMut<Id> for Graph {
    fn index_mut(&mut self, id: Id) -> &mut Node {
        &mut self.nodes[id.0]
    }
}
