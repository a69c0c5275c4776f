//! The path of a route, such as `/v1/{name=orders/*}:cancel`, and the paths that it matches.
//!
//! A template matches endless paths, but few of them are worth trying: a [`SamplePath`] stands for
//! all those of one length.

use std::fmt;
use std::ops::Range;

use crate::lang::protobuf::schema::is_word;

/// How many segments a template may have. A longer one counts as malformed.
const MAX_SEGMENTS: usize = 40;

/// What examples show in the place of wildcards.
const EXAMPLE_TEXTS: [&str; 4] = ["abc", "def", "ghi", "jkl"];

/// The path of a route.
#[derive(Debug)]
pub struct PathTemplate {
    /// The template as it is written.
    text: String,
    segments: Vec<PathSegment>,
    /// The index of `**` in `segments`. There is at most one.
    many_index: Option<usize>,
    variables: Vec<PathVariable>,
    /// The custom verb at the end, without its colon.
    verb: Option<String>,
}

/// What a template has between two slashes.
#[derive(Debug, PartialEq)]
enum PathSegment {
    /// Exactly this text.
    Literal(String),
    /// `*`: any one segment that is not empty.
    One,
    /// `**`: any number of segments, or none.
    Many,
}

/// Some segments whose text fills a field of the request: `{name=orders/*}`.
#[derive(Debug)]
struct PathVariable {
    /// The field, which may be inside of others: `order.id`.
    field: String,
    /// Indices into the segments of the template.
    segments: Range<usize>,
}

/// Parsing.
impl PathTemplate {
    /// Parses a template. Returns `None` if it is malformed.
    pub fn parse(text: &str) -> Option<Self> {
        let (mut rest, verb) = split_verb(text)?;
        let mut template = Self {
            text: text.to_owned(),
            segments: Vec::new(),
            many_index: None,
            variables: Vec::new(),
            verb: verb.map(str::to_owned),
        };

        while !rest.is_empty() {
            rest = rest.strip_prefix('/')?;
            if let Some(after_brace) = rest.strip_prefix('{') {
                let (variable, after_variable) = after_brace.split_once('}')?;
                template.push_variable(variable)?;
                rest = after_variable;
            } else {
                let end = rest.find('/').unwrap_or(rest.len());
                template.push_segment(&rest[..end])?;
                rest = &rest[end..];
            }
        }
        Some(template)
    }

    /// Adds a variable, given without its braces. Returns `None` if it is malformed.
    fn push_variable(&mut self, text: &str) -> Option<()> {
        let (field, pattern) = text.split_once('=').unwrap_or((text, "*"));
        if !is_field_path(field) {
            return None;
        }

        let start = self.segments.len();
        for segment in pattern.split('/') {
            self.push_segment(segment)?;
        }
        self.variables.push(PathVariable {
            field: field.to_owned(),
            segments: start..self.segments.len(),
        });
        Some(())
    }

    /// Adds a segment. Returns `None` if it is malformed, or one too many.
    fn push_segment(&mut self, text: &str) -> Option<()> {
        if self.segments.len() == MAX_SEGMENTS || text.contains(['{', '}']) {
            return None;
        }
        let segment = match text {
            "*" => PathSegment::One,
            "**" => PathSegment::Many,
            literal => PathSegment::Literal(literal.to_owned()),
        };

        if segment == PathSegment::Many {
            // With two of them, it would be unclear which one takes a segment.
            if self.many_index.is_some() {
                return None;
            }
            self.many_index = Some(self.segments.len());
        }
        self.segments.push(segment);
        Some(())
    }
}

/// Splits a template into its segments and its verb. Only a colon after the last slash and the last
/// variable starts a verb.
fn split_verb(text: &str) -> Option<(&str, Option<&str>)> {
    let tail_start = text.rfind(['/', '}'])?;
    let Some((_, verb)) = text[tail_start..].split_once(':') else {
        return Some((text, None));
    };
    if verb.contains('{') {
        return None;
    }
    let segments = text.strip_suffix(verb)?.strip_suffix(':')?;
    Some((segments, Some(verb)))
}

fn is_field_path(text: &str) -> bool {
    text.split('.')
        .all(|name| !name.is_empty() && name.bytes().all(is_word))
}

/// Matching.
impl PathTemplate {
    /// The template as it is written.
    pub fn text(&self) -> &str {
        &self.text
    }

    /// How many segments it has. `**` counts as one.
    pub fn segment_count(&self) -> usize {
        self.segments.len()
    }

    /// The fields that its variables fill, from left to right.
    pub fn fields(&self) -> impl Iterator<Item = &str> {
        self.variables.iter().map(|variable| &*variable.field)
    }

    /// The path that looks most like the template, with one segment for each wildcard.
    pub fn example(&self) -> SamplePath<'_> {
        self.sample(1)
    }

    /// The paths that stand for all of its paths, as far as templates with at most `other_length`
    /// segments can tell. The best examples come first.
    pub fn samples(&self, other_length: usize) -> Vec<SamplePath<'_>> {
        if self.many_index.is_none() {
            return vec![self.example()];
        }
        // Once `**` is longer than the other template, more segments change nothing. It takes two
        // such lengths to tell a place that counts from the start from one that counts from the
        // end.
        let lengths = [1, 2, 0].into_iter().chain(3..=other_length + 2);
        lengths.map(|length| self.sample(length)).collect()
    }

    fn sample(&self, many_length: usize) -> SamplePath<'_> {
        SamplePath {
            template: self,
            many_length,
        }
    }

    /// Whether it matches every path that another template matches.
    pub fn covers(&self, other: &Self) -> bool {
        // What matches both the shortest path and a very long one also matches those in between.
        self.matches(other.sample(0)) && self.matches(other.sample(self.segments.len() + 1))
    }

    /// Whether it matches a path. A template without a verb matches no path that has one.
    pub fn matches(&self, path: SamplePath<'_>) -> bool {
        let length = path.len();
        let has_right_length = match self.many_index {
            Some(_) => length + 1 >= self.segments.len(),
            None => length == self.segments.len(),
        };
        if !has_right_length || self.verb != path.template.verb {
            return false;
        }

        self.segments.iter().enumerate().all(|(index, segment)| {
            let position = self.position(index, length);
            match segment {
                PathSegment::Literal(text) => path.literal(position) == Some(text),
                PathSegment::One => path.literal(position) != Some(""),
                PathSegment::Many => true,
            }
        })
    }

    /// The segments that each variable takes from a path that the template matches.
    pub fn captures(&self, path: SamplePath<'_>) -> impl Iterator<Item = Range<usize>> {
        let length = path.len();
        self.variables.iter().map(move |variable| {
            let Range { start, end } = variable.segments;
            self.position(start, length)..self.position(end, length)
        })
    }

    /// Where the segment with this index starts in a matching path. What follows `**` counts from
    /// the end.
    fn position(&self, index: usize, path_length: usize) -> usize {
        match self.many_index {
            Some(many_index) if index > many_index => index + path_length - self.segments.len(),
            _ => index,
        }
    }
}

/// A path that a template matches. For each wildcard, it has a text that is no literal of any
/// template. So whatever matches it also matches all other paths of that template and length.
#[derive(Clone, Copy)]
pub struct SamplePath<'t> {
    template: &'t PathTemplate,
    /// How many segments it has in the place of `**`.
    many_length: usize,
}

impl<'t> SamplePath<'t> {
    fn len(self) -> usize {
        let segment_count = self.template.segments.len();
        match self.template.many_index {
            Some(_) => segment_count - 1 + self.many_length,
            None => segment_count,
        }
    }

    /// The text at a position, or `None` if it stands for a wildcard.
    fn literal(self, position: usize) -> Option<&'t str> {
        let index = match self.template.many_index {
            Some(many_index) if position >= many_index + self.many_length => {
                position + 1 - self.many_length
            }
            Some(many_index) => position.min(many_index),
            None => position,
        };
        match self.template.segments.get(index)? {
            PathSegment::Literal(text) => Some(text),
            PathSegment::One | PathSegment::Many => None,
        }
    }
}

/// Shows the path with made-up texts for the wildcards: `/v1/orders/abc:cancel`.
impl fmt::Display for SamplePath<'_> {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut made_up = EXAMPLE_TEXTS.into_iter().cycle();
        let segments: Vec<&str> = (0..self.len())
            .filter_map(|position| self.literal(position).or_else(|| made_up.next()))
            .collect();
        write!(formatter, "/{}", segments.join("/"))?;

        match &self.template.verb {
            Some(verb) => write!(formatter, ":{verb}"),
            None => Ok(()),
        }
    }
}
