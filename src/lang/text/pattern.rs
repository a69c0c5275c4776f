//! Parses patterns in the syntax of RE2 or ECMAScript.
//!
//! `regex-syntax` accepts nearly the same syntax, but the semantics differ: `\d` and `\b` are
//! Unicode-aware, `\<` is an assertion, and classes can be nested and intersected. Patterns are
//! therefore rewritten first. A pattern is not compared if its dialect rejects it or if it cannot be
//! translated reliably.

use regex_syntax::hir::Hir;

use super::budget::{Budget, Undecidable};

/// The maximum supported pattern length, in bytes.
const MAX_LENGTH: usize = 4_000;

/// The maximum repetition count that RE2 allows in `{…}`.
const MAX_REPETITIONS: u32 = 1_000;

/// The cost of parsing one byte of a pattern.
const STEPS_PER_BYTE: usize = 4;

/// The cost of looking up or case folding a class such as `\pL`.
const STEPS_PER_LARGE_CLASS: usize = 2_000;

/// The cost multiplier for large classes in case-insensitive patterns.
const CASE_FOLDING_FACTOR: usize = 50;

/// What `\s` matches in ECMAScript.
const ECMA_SPACES: &str = r"\t-\r \xA0\u1680\u2000-\u200A\u2028\u2029\u202F\u205F\u3000\uFEFF";

/// A syntax of regular expressions.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Dialect {
    /// That of Protobuf's validation rules.
    Re2,
    /// That of JSON Schema: <https://tc39.es/ecma262/#sec-patterns>, on code points. What means something else
    /// in other engines, such as `\A` or `[[:alpha:]]`, is not compared, because validators use those engines too.
    Ecma,
}

pub fn parse(pattern: &str, dialect: Dialect, budget: &mut Budget) -> Result<Hir, Undecidable> {
    if pattern.len() > MAX_LENGTH {
        return Err(Undecidable);
    }
    budget.spend(pattern.len() * STEPS_PER_BYTE)?;

    let mut rewriter = PatternRewriter {
        dialect,
        rest: pattern,
        output: String::new(),
        ignores_case: false,
        large_classes: 0,
    };
    rewriter.rewrite().ok_or(Undecidable)?;

    let mut steps = rewriter.large_classes * STEPS_PER_LARGE_CLASS;
    if rewriter.ignores_case {
        steps *= CASE_FOLDING_FACTOR;
    }
    budget.spend(steps)?;
    regex_syntax::parse(&rewriter.output).map_err(|_| Undecidable)
}

/// Translates a pattern for `regex-syntax`. Methods return `None` on unsupported input.
struct PatternRewriter<'a> {
    dialect: Dialect,
    rest: &'a str,
    output: String,
    /// Whether the `i` flag appears anywhere in the pattern.
    ignores_case: bool,
    /// The number of classes that could contain thousands of characters.
    large_classes: usize,
}

impl<'a> PatternRewriter<'a> {
    fn rewrite(&mut self) -> Option<()> {
        let mut follows_repetition = false;
        while !self.rest.is_empty() {
            if let Some(repetition) = self.repetition() {
                // RE2 rejects `a++`, which other engines call possessive.
                let is_too_large = self.dialect == Dialect::Re2 && !has_small_counts(repetition);
                if follows_repetition || is_too_large {
                    return None;
                }
                self.output.push_str(repetition);
                follows_repetition = true;
            } else {
                self.element()?;
                follows_repetition = false;
            }
        }
        Some(())
    }

    /// Consumes a repetition operator such as `*`, `+?` or `{1,3}`. Any other braces are literals.
    fn repetition(&mut self) -> Option<&'a str> {
        let mut length = match self.rest.bytes().next()? {
            b'*' | b'+' | b'?' => 1,
            b'{' => {
                let counts = &self.rest[1..self.rest.find('}')?];
                let is_valid = match counts.split_once(',') {
                    Some((least, most)) => is_count(least) && (most.is_empty() || is_count(most)),
                    None => is_count(counts),
                };
                if !is_valid {
                    return None;
                }
                counts.len() + "{}".len()
            }
            _ => return None,
        };
        if self.rest[length..].starts_with('?') {
            length += 1;
        }
        Some(self.take(length))
    }

    /// Rewrites the next element other than a repetition: a group opener, class, quoted text,
    /// assertion, operator or literal.
    fn element(&mut self) -> Option<()> {
        if self.eat("(?") {
            return self.group_start();
        }
        if self.eat("[") {
            return self.class();
        }
        if self.dialect == Dialect::Ecma {
            if self.starts_with_any(&[r"\Q", r"\A", r"\z", "{,"]) {
                return None;
            }
            if self.eat(".") {
                self.output.push_str(r"[^\n\r\u2028\u2029]");
                return Some(());
            }
        }
        if self.eat(r"\Q") {
            let (quoted, rest) = self.rest.split_once(r"\E").unwrap_or((self.rest, ""));
            self.rest = rest;
            self.output.push_str(&regex_syntax::escape(quoted));
            return Some(());
        }
        // Word boundaries are ASCII-only in both dialects.
        for assertion in [r"\b", r"\B", r"\A", r"\z"] {
            if self.eat(assertion) {
                self.output.extend(["(?-u:", assertion, ")"]);
                return Some(());
            }
        }

        if self.rest.starts_with(['(', ')', '|', '^', '$', '.']) {
            let operator = self.take(1);
            self.output.push_str(operator);
            return Some(());
        }
        if self.named_class().is_some() {
            return Some(());
        }

        let character = self.character()?;
        self.write_literal(character);
        Some(())
    }

    /// Rewrites the group name or flags after `(?`.
    fn group_start(&mut self) -> Option<()> {
        if self.eat("P<") || self.eat("<") {
            let (name, rest) = self.rest.split_once('>')?;
            if !name.chars().all(|c| c.is_ascii_alphanumeric() || c == '_') {
                return None;
            }
            self.rest = rest;
            self.output.push('(');
            return Some(());
        }

        let end = self.rest.find(|c| !"imsU-".contains(c))?;
        if !self.rest[end..].starts_with([':', ')']) {
            return None;
        }
        let flags = self.take(end + 1);
        if self.dialect == Dialect::Ecma && flags.contains(['m', 's', 'U']) {
            return None;
        }
        self.ignores_case |= flags.contains('i');
        self.output.extend(["(?", flags]);
        Some(())
    }

    /// Rewrites a character class, starting after the `[`.
    fn class(&mut self) -> Option<()> {
        self.output.push('[');
        if self.eat("^") {
            self.output.push('^');
        }

        // In RE2, a leading `]` is a literal.
        if self.dialect == Dialect::Ecma && self.rest.starts_with(']') {
            return None;
        }
        self.class_item()?;
        while !self.eat("]") {
            self.class_item()?;
        }
        self.output.push(']');
        Some(())
    }

    /// Rewrites one item inside `[…]`: a class like `[:alpha:]` or `\d`, a character or a range.
    fn class_item(&mut self) -> Option<()> {
        if self.rest.starts_with("[:")
            && let Some(name_length) = self.rest["[:".len()..].find(":]")
        {
            if self.dialect == Dialect::Ecma {
                return None;
            }
            let class = self.take(name_length + "[::]".len());
            let name = class.trim_matches(['[', ':', '^', ']']);
            // RE2 rejects unknown class names.
            regex_syntax::ast::ClassAsciiKind::from_name(name)?;
            self.large_classes += usize::from(class.contains('^'));
            self.output.push_str(class);
            return Some(());
        }
        if self.named_class().is_some() {
            return Some(());
        }

        let first = self.character()?;
        self.write_literal(first);
        // A trailing `-` is a literal.
        if !self.rest.starts_with("-]") && self.eat("-") {
            let last = self.character()?;
            self.output.push('-');
            self.write_literal(last);
            self.large_classes += usize::from(!last.is_ascii());
        }
        Some(())
    }

    /// Rewrites a class such as `\d` or `\p{Greek}`. Consumes nothing if there is none.
    fn named_class(&mut self) -> Option<()> {
        let name = self.rest.strip_prefix('\\')?.chars().next()?;
        let members = match name.to_ascii_lowercase() {
            'd' => "0-9",
            'w' => "0-9A-Za-z_",
            's' if self.dialect == Dialect::Ecma => ECMA_SPACES,
            's' => r"\t\n\f\r ",
            'p' => return self.unicode_class(),
            _ => return None,
        };
        self.take(r"\d".len());

        let is_negated = name.is_ascii_uppercase();
        self.large_classes += usize::from(is_negated);
        let start = if is_negated { "[^" } else { "[" };
        self.output.extend([start, members, "]"]);
        Some(())
    }

    fn unicode_class(&mut self) -> Option<()> {
        let after_letter = &self.rest[r"\p".len()..];
        let name_length = match after_letter.bytes().next()? {
            b'{' => after_letter.find('}')? + 1,
            b'A'..=b'Z' => 1,
            _ => return None,
        };
        let class = self.take(r"\p".len() + name_length);
        self.output.push_str(class);
        self.large_classes += 1;
        Some(())
    }

    /// Consumes one character, which may be escaped.
    fn character(&mut self) -> Option<char> {
        let first = self.take_char()?;
        if first != '\\' {
            return Some(first);
        }
        match self.take_char()? {
            'a' if self.dialect == Dialect::Re2 => Some('\x07'),
            'u' if self.dialect == Dialect::Ecma => self.hexadecimal_character(4),
            'f' => Some('\x0C'),
            'n' => Some('\n'),
            'r' => Some('\r'),
            't' => Some('\t'),
            'v' => Some('\x0B'),
            'x' => self.hexadecimal_character(2),
            other if other.is_ascii() && !other.is_ascii_alphanumeric() => Some(other),
            _ => None,
        }
    }

    /// Consumes the digits after `\x` or `\u`: exactly `count`, or any number in braces.
    fn hexadecimal_character(&mut self, count: usize) -> Option<char> {
        let (digits, rest) = if self.eat("{") {
            self.rest.split_once('}')?
        } else {
            self.rest.split_at_checked(count)?
        };
        self.rest = rest;
        char::from_u32(u32::from_str_radix(digits, 16).ok()?)
    }

    fn write_literal(&mut self, character: char) {
        // Also escape colons, because `[:` would start a named class such as `[:alpha:]`.
        if regex_syntax::is_meta_character(character) || character == ':' {
            self.output.push('\\');
        }
        self.output.push(character);
    }

    fn starts_with_any(&self, starts: &[&str]) -> bool {
        starts.iter().any(|start| self.rest.starts_with(start))
    }

    fn eat(&mut self, expected: &str) -> bool {
        let is_next = self.rest.starts_with(expected);
        if is_next {
            self.take(expected.len());
        }
        is_next
    }

    fn take(&mut self, length: usize) -> &'a str {
        let (taken, rest) = self.rest.split_at(length);
        self.rest = rest;
        taken
    }

    fn take_char(&mut self) -> Option<char> {
        let next = self.rest.chars().next()?;
        self.take(next.len_utf8());
        Some(next)
    }
}

/// Whether `text` is a valid repetition count. RE2 does not allow leading zeros.
fn is_count(text: &str) -> bool {
    let is_number = !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit());
    is_number && (text == "0" || !text.starts_with('0'))
}

/// Whether RE2 allows the counts in a repetition.
fn has_small_counts(repetition: &str) -> bool {
    repetition
        .split(|c: char| !c.is_ascii_digit())
        .filter(|digits| !digits.is_empty())
        .all(|digits| {
            digits
                .parse()
                .is_ok_and(|count: u32| count <= MAX_REPETITIONS)
        })
}
