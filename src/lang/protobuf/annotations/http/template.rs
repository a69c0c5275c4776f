//! Parses and matches path templates, such as `/v1/{name=orders/*}:cancel`.
//!
//! A template matches infinitely many paths, but only a few need testing: one [`SamplePath`]
//! represents all paths of a given length.

use std::fmt;
use std::ops::Range;

use crate::compiler::schema::is_word;

/// The maximum number of segments in a template. Longer templates are treated as malformed.
const MAX_SEGMENTS: usize = 40;

/// Placeholders for wildcards in example paths.
const EXAMPLE_TEXTS: [&str; 4] = ["abc", "def", "ghi", "jkl"];

/// The path of a route.
#[derive(Debug)]
pub struct PathTemplate {
    /// The template as written.
    text: String,
    segments: Vec<PathSegment>,
    /// The index of `**` in `segments`. There is at most one.
    many_index: Option<usize>,
    variables: Vec<PathVariable>,
    /// The custom verb at the end, without its colon.
    verb: Option<String>,
}

/// The part of a template between two slashes.
#[derive(Debug, PartialEq)]
enum PathSegment {
    Literal(String),
    /// `*`: exactly one non-empty segment.
    One,
    /// `**`: zero or more segments.
    Many,
}

/// A run of segments bound to a request field: `{name=orders/*}`.
#[derive(Debug)]
struct PathVariable {
    /// The dotted path of the field: `order.id`.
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

    /// Adds a segment. Returns `None` if it is malformed or exceeds the segment limit.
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
            // A second `**` would make matching ambiguous.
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
    /// Returns the template as written.
    pub fn text(&self) -> &str {
        &self.text
    }

    /// Returns the number of segments, counting `**` as one.
    pub fn segment_count(&self) -> usize {
        self.segments.len()
    }

    /// Returns the fields bound by the variables, from left to right.
    pub fn fields(&self) -> impl Iterator<Item = &str> {
        self.variables.iter().map(|variable| &*variable.field)
    }

    /// Returns a sample path with exactly one segment per wildcard.
    pub fn example(&self) -> SamplePath<'_> {
        self.sample(1)
    }

    /// Returns enough sample paths to compare this template with any template of at most
    /// `other_length` segments. The best examples come first.
    pub fn samples(&self, other_length: usize) -> Vec<SamplePath<'_>> {
        if self.many_index.is_none() {
            return vec![self.example()];
        }
        // Once `**` is longer than the other template, adding segments makes no difference. Two
        // such lengths are needed to distinguish positions relative to the start from positions
        // relative to the end.
        let lengths = [1, 2, 0].into_iter().chain(3..=other_length + 2);
        lengths.map(|length| self.sample(length)).collect()
    }

    fn sample(&self, many_length: usize) -> SamplePath<'_> {
        SamplePath {
            template: self,
            many_length,
        }
    }

    /// Whether this template matches every path that `other` matches.
    pub fn covers(&self, other: &Self) -> bool {
        // A template that matches the shortest path and a very long path matches every length in
        // between.
        self.matches(other.sample(0)) && self.matches(other.sample(self.segments.len() + 1))
    }

    /// Whether some path matches both templates.
    pub fn overlaps(&self, other: &Self) -> bool {
        // If both have `**`, a long path keeps the start of each apart from the end of the other.
        let length = match (self.many_index, other.many_index) {
            (None, _) => self.segments.len(),
            (_, None) => other.segments.len(),
            _ => self.segments.len() + other.segments.len(),
        };
        let [left, right] = [self, other]
            .map(|template| template.sample((length + 1).saturating_sub(template.segments.len())));
        self.verb == other.verb && left.can_equal(right)
    }

    /// Whether this template matches `path`. A template without a verb never matches a path with
    /// one.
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

    /// Returns the range of segments that each variable captures from a matching `path`.
    pub fn captures(&self, path: SamplePath<'_>) -> impl Iterator<Item = Range<usize>> {
        let length = path.len();
        self.variables.iter().map(move |variable| {
            let Range { start, end } = variable.segments;
            self.position(start, length)..self.position(end, length)
        })
    }

    /// Returns the position of segment `index` in a matching path. Segments after `**` are relative
    /// to the end.
    fn position(&self, index: usize, path_length: usize) -> usize {
        match self.many_index {
            Some(many_index) if index > many_index => index + path_length - self.segments.len(),
            _ => index,
        }
    }
}

/// A representative path for a template. Each wildcard is replaced by a placeholder that matches no
/// literal, so a template that matches the sample also matches every other expansion of the same
/// length.
#[derive(Clone, Copy)]
pub struct SamplePath<'t> {
    template: &'t PathTemplate,
    /// The number of segments substituted for `**`.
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

    /// Whether some values of the wildcards give both paths the same segments.
    fn can_equal(self, other: SamplePath<'_>) -> bool {
        self.len() == other.len()
            && (0..self.len()).all(|position| {
                match (self.literal(position), other.literal(position)) {
                    (Some(left), Some(right)) => left == right,
                    (left, right) => left.or(right) != Some(""),
                }
            })
    }

    /// Returns the literal at `position`, or `None` for a wildcard.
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

/// Formats the path with placeholders for wildcards: `/v1/orders/abc:cancel`.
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
