//! Summarizes a `.proto` file from its tokens, without parsing it.
//!
//! The summary has a digest of each top-level type, and the names that the type uses. That is enough to tell
//! which types a commit changed, so that only those need to be parsed. Scanning never fails: a file with
//! syntax errors yields the declarations that can still be recognized.

use std::hash::{BuildHasher, Hash, Hasher};
use std::sync::{Arc, LazyLock};
use std::{iter, mem};

use ecow::{EcoString, eco_format};
use foldhash::quality::RandomState;
use foldhash::{HashMap, HashSet};
use memchr::memmem;

use super::header::FileHeader;
use super::lexer::{Lexer, TokenKind, integer_value};
use super::statements::kind_of_keyword;
use crate::model::{FullName, ScannedExtension, ScannedFile, ScannedType, TypeUse};

/// Seeded randomly, so digests can only be compared within one process.
static DIGEST_KEY: LazyLock<RandomState> = LazyLock::new(RandomState::default);

/// The maximum number of tokens to keep for one statement. This bounds the memory for a hostile file, and
/// no valid declaration has that many.
const MAX_WORDS_PER_STATEMENT: usize = 10_000;

/// The maximum number of open blocks, which is far more than the parser accepts.
const MAX_NESTING: usize = 10_000;

/// The maximum number of enclosing messages in which a name is looked up, which is also more than the parser accepts.
const MAX_ENCLOSING: usize = 100;

/// Lists the top-level declarations of a file, and the types that their fields and methods use.
pub fn scan_file(text: &[u8]) -> ScannedFile {
    summarize(text, TopLevelStatement::read)
}

/// Scans one version of a file after another. A commit edits a few of hundreds of declarations, so those whose text the
/// previous version had are not read again.
#[derive(Default)]
pub struct VersionScanner {
    /// By a digest of the text, which starts where the statement before it ends.
    known: HashMap<u64, TopLevelStatement>,
}

impl VersionScanner {
    /// Gives the same result as [`scan_file`].
    pub fn scan(&mut self, text: &[u8]) -> ScannedFile {
        let mut previous = mem::take(&mut self.known);
        // The end of a statement is only known after reading it, but it is usually the next `}` at the start of a line.
        let mut likely_ends = memmem::find_iter(text, b"\n}").map(|newline| newline + 2);
        let mut end = 0;
        summarize(text, |lexer| {
            let start = lexer.offset;
            // After a wrong guess, a new one for each statement before its end would take quadratic time.
            if start < end {
                return TopLevelStatement::read(lexer);
            }
            end = likely_ends.find(|&end| end > start).unwrap_or(usize::MAX);
            let key = text.get(start..end).map(|text| DIGEST_KEY.hash_one(text));

            let known = key.and_then(|key| previous.remove(&key));
            if known.is_some() {
                lexer.offset = end;
            }
            let statement = known.or_else(|| TopLevelStatement::read(lexer))?;
            if lexer.offset == end && end < text.len() && lexer.errors.is_empty() {
                self.known.extend(key.map(|key| (key, statement.clone())));
            }
            Some(statement)
        })
    }
}

fn summarize(
    text: &[u8],
    mut read: impl FnMut(&mut Lexer<'_>) -> Option<TopLevelStatement>,
) -> ScannedFile {
    let header = FileHeader::scan(text);
    let mut lexer = Lexer::new(text);
    let mut statements = Vec::new();
    let mut settings = DIGEST_KEY.build_hasher();
    let mut names = HashSet::default();
    let mut has_errors = false;
    while let Some(statement) = read(&mut lexer) {
        has_errors |= statement.is_unbalanced;
        if statement.is_setting {
            statement.digest.hash(&mut settings);
        }
        let declares_type = !statement.name.is_empty();
        if declares_type && !names.insert(statement.name.clone()) {
            has_errors = true;
        } else if declares_type || !statement.extended.is_empty() {
            statements.push(statement);
        }
    }
    let settings = settings.finish();

    let package: Arc<str> = header.package.into();
    let imports = header.imports.into_iter().map(|import| import.path);
    let mut file = ScannedFile {
        imports: imports.collect(),
        has_errors: has_errors || !lexer.errors.is_empty(),
        ..ScannedFile::default()
    };
    for statement in statements {
        let scanned = Arc::new(ScannedType {
            name: FullName {
                namespace: Arc::clone(&package),
                simple: statement.name,
            },
            digest: DIGEST_KEY.hash_one((settings, statement.digest)),
            uses: statement.uses,
            aliases: Vec::new(),
        });
        for extended in statement.extended {
            let statement = Arc::clone(&scanned);
            file.extensions.push(ScannedExtension {
                extended,
                statement,
            });
        }
        if !scanned.name.simple.is_empty() {
            file.types.push(scanned);
        }
    }
    file
}

#[derive(Clone, Default)]
struct TopLevelStatement {
    /// Empty unless the statement declares a message, an enum or a service.
    name: EcoString,
    /// A hash of the tokens, so comments and formatting do not affect it.
    digest: u64,
    uses: Vec<TypeUse>,
    /// The uses until the end of the statement is reached, each with the scope of its field.
    scoped_uses: Vec<(u64, TypeUse)>,
    /// Maps the scope of each nested type to the one around it.
    nested: HashMap<u64, u64>,
    /// The messages named by `extend` blocks, at any depth.
    extended: Vec<EcoString>,
    /// Whether the statement affects every type in the file, as `syntax` and `option features` do. It then
    /// becomes part of the digest of each type.
    is_setting: bool,
    /// Whether the statement has an unmatched `{` or `}`.
    is_unbalanced: bool,
}

impl TopLevelStatement {
    /// Reads up to the next `;` or the end of the next block. Returns `None` at the end of the file.
    fn read(lexer: &mut Lexer<'_>) -> Option<Self> {
        let mut statement = Self::default();
        let mut hasher = DIGEST_KEY.build_hasher();
        // The scope of each open block: a hash of the names of the nested messages that lead to it, or 0 if
        // there are none. Scopes tell apart fields that have the same number in different nested messages.
        let mut scopes: Vec<u64> = Vec::new();
        // The tokens since the last `;`, `{` or `}`.
        let mut words: Vec<&[u8]> = Vec::new();
        loop {
            let token = lexer.next_token();
            let text = &lexer.text[token.span.range()];
            text.hash(&mut hasher);

            match token.kind {
                TokenKind::Symbol(b';') => _ = statement.add(&words, scopes.last().copied()),
                TokenKind::Symbol(b'{') if scopes.len() < MAX_NESTING => {
                    scopes.push(statement.add(&words, scopes.last().copied()));
                }
                TokenKind::Symbol(b'}') => statement.is_unbalanced = scopes.pop().is_none(),
                TokenKind::End if scopes.is_empty() => return None,
                TokenKind::End => statement.is_unbalanced = !mem::take(&mut scopes).is_empty(),
                _ if words.len() == MAX_WORDS_PER_STATEMENT => continue,
                _ => {
                    words.push(text);
                    continue;
                }
            }
            if scopes.is_empty() {
                statement.digest = hasher.finish();
                statement.uses = statement.take_uses();
                return Some(statement);
            }
            words.clear();
        }
    }

    /// Records the `words` before a `;` or `{`, and returns the scope of the block that they may open.
    /// `scope` is `None` at the top level.
    fn add(&mut self, words: &[&[u8]], scope: Option<u64>) -> u64 {
        match (words, scope) {
            // A `{` after `=` opens the value of an option, not a message named `=`. The words can still
            // declare a field, as in `Money total = 1 [(validate.rules).message = {`.
            ([.., b"="], Some(scope)) => self.add_field(words, scope),
            ([.., b"message" | b"enum" | b"service", b"="], None) => {}
            // Before the keyword, there can be `export` or `local`, or a statement that lacks its `;`.
            ([.., b"message" | b"enum" | b"service", name], None) => self.name = join(&[name]),
            ([.., b"message" | b"enum", name], Some(scope)) => {
                let inner = nested_scope(scope, name);
                self.nested.insert(inner, scope);
                return inner;
            }
            (
                [b"syntax" | b"edition", ..]
                | [b"option", b"features" | b"java_string_check_utf8", ..],
                None,
            ) => {
                self.is_setting = true;
            }
            ([b"extend", name @ ..], _) => self.extended.push(join(name)),
            ([b"rpc", name, b"(", signature @ ..], Some(_)) => self.add_method(name, signature),
            (_, Some(scope)) => self.add_field(words, scope),
            (_, None) => {}
        }
        scope.unwrap_or_default()
    }

    /// Records the types in `stream Request) returns (Response)`.
    fn add_method(&mut self, name: &[u8], signature: &[&[u8]]) {
        let parts = signature.split(|word| matches!(*word, b"(" | b")"));
        for (position, part) in parts.step_by(2).take(2).enumerate() {
            let ([b"stream", type_name @ ..] | type_name) = part;
            let used = TypeUse {
                member: DIGEST_KEY.hash_one((name, position)),
                name: join(type_name),
            };
            self.scoped_uses.push((0, used));
        }
    }

    /// Records the type in `repeated shop.Item items = 2` or `map<string, Item> items = 2`. Ignores
    /// any other statement.
    fn add_field(&mut self, words: &[&[u8]], scope: u64) {
        let mut sides = words.split(|word| *word == b"=");
        let (Some([declared @ .., _name]), Some([number, ..])) = (sides.next(), sides.next())
        else {
            return;
        };
        let type_name = match declared {
            [] | [b"option", ..] => return,
            [b"map", b"<", _, b",", type_name @ .., b">"]
            | [b"optional" | b"required" | b"repeated", type_name @ ..]
            | type_name => type_name,
        };
        if !matches!(type_name, [keyword] if kind_of_keyword(keyword).is_some()) {
            let used = TypeUse {
                member: field_in_scope(scope, integer_value(number)),
                name: join(type_name),
            };
            self.scoped_uses.push((scope, used));
        }
    }

    /// Returns the uses, with the statement's name before each name that means a type nested in it. If `Order` gains a nested
    /// `Money`, its unchanged `Money total = 1` thus switches to `Order.Money`.
    fn take_uses(&mut self) -> Vec<TypeUse> {
        let mut uses = Vec::new();
        for (scope, mut used) in mem::take(&mut self.scoped_uses) {
            let first = used.name.split('.').next().unwrap_or_default().as_bytes();
            let enclosing = iter::successors(Some(scope), |scope| self.nested.get(scope).copied());
            let mut candidates = enclosing
                .take(MAX_ENCLOSING)
                .map(|scope| nested_scope(scope, first));
            if candidates.any(|inner| self.nested.contains_key(&inner)) {
                used.name = eco_format!("{}.{}", self.name, used.name);
            }
            uses.push(used);
        }
        uses
    }
}

/// Returns the [`TypeUse::member`] of a field. `nested` lists the messages between the top-level one and
/// the field, outermost first.
pub fn field_key<'n>(nested: impl Iterator<Item = &'n str>, number: i32) -> u64 {
    let scope = nested.map(str::as_bytes).fold(0, nested_scope);
    field_in_scope(scope, u64::try_from(number).ok())
}

fn nested_scope(outer: u64, message: &[u8]) -> u64 {
    DIGEST_KEY.hash_one((outer, message))
}

fn field_in_scope(scope: u64, number: Option<u64>) -> u64 {
    DIGEST_KEY.hash_one((scope, number))
}

fn join(words: &[&[u8]]) -> EcoString {
    let mut name = EcoString::new();
    for word in words {
        name.push_str(&String::from_utf8_lossy(word));
    }
    name
}
