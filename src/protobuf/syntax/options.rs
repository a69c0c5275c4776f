//! Options. The parser reads `deprecated` and those that affect how values are read, most of which are features. It keeps the text
//! of those that other rules look at, and skips the rest, even if they do not exist.

use std::borrow::Cow;

use prost_reflect::prost::encoding::{bytes, uint64};

use super::lexer::{self, TokenKind};
use super::parser::Parser;
use super::span::Span;
use crate::protobuf::descriptor::Raw;
use crate::protobuf::descriptor::features::{EDITION_2023, FEATURES, JAVA, JAVA_FEATURES};
use crate::protobuf::descriptor::options::{self, Behaviors, KEPT, Place, Written};

/// The options of one element.
#[derive(Default)]
pub(super) struct Options<'a> {
    /// The value of the only other option that matters for the element, such as `packed` for a field.
    pub(super) flag: Option<bool>,
    pub(super) features: Raw<'a>,
    pub(super) is_deprecated: bool,
    pub(super) behaviors: Behaviors,
    pub(super) kept: options::Options,
    /// `None` if no option of such an element is kept.
    place: Option<Place>,
}

impl Options<'_> {
    pub(super) fn of(place: Place) -> Self {
        Self { place: Some(place), ..Self::default() }
    }
}

impl<'a> Parser<'a> {
    /// Reads `option name = value;`. `flag` is the name of the option for [`Options::flag`], or empty.
    pub(super) fn option_statement(&mut self, flag: &[u8], options: &mut Options<'_>) -> Option<()> {
        self.next();
        self.option(flag, options)?;
        self.semicolon()
    }

    /// Reads `[name = value, …]`, if there is one.
    pub(super) fn option_list(&mut self) -> Option<Options<'a>> {
        let mut options = Options::default();
        if self.take(b'[') {
            self.list(|parser| parser.option(b"", &mut options))?;
            self.symbol(b']', "`,` or `]`")?;
        }
        Some(options)
    }

    /// Reads `name = value`.
    pub(super) fn option(&mut self, flag: &[u8], options: &mut Options<'_>) -> Option<()> {
        match self.word() {
            b"deprecated" => {
                self.next();
                self.symbol(b'=', "`=`")?;
                options.is_deprecated = self.boolean()? == "true";
                Some(())
            }
            name if !name.is_empty() && name == flag => {
                self.next();
                self.symbol(b'=', "`=`")?;
                options.flag = Some(self.boolean()? == "true");
                Some(())
            }
            name => {
                if let Some((_, message)) = MISPLACED.iter().find(|(option, _)| option.as_bytes() == name) {
                    self.report(self.token.span, *message, "remove it");
                }
                self.other_option(options)
            }
        }
    }

    /// Reads features or a behavior, or skips an option. Keeps its text if a rule needs it.
    fn other_option(&mut self, options: &mut Options<'_>) -> Option<()> {
        let (start, is_custom) = (self.token.span, self.token.is(b'('));
        let (name, after_name) = (self.option_name()?, self.last.end as usize);
        let package = self.package.clone();
        let is_named = |known: &str| match known.strip_prefix('(').and_then(|it| it.strip_suffix(')')) {
            // A name may leave out what it has in common with the package.
            Some(known) if is_custom => {
                known.strip_suffix(&*name).map_or(name.strip_prefix('.') == Some(known), |start| {
                    start.is_empty() || start.ends_with('.') && format!("{package}.").starts_with(start)
                })
            }
            _ => !is_custom && name == known,
        };
        if is_named("features") {
            self.features(start, &mut options.features)
        } else {
            self.skip_rest_of_option()
        }?;
        if is_named(Behaviors::OPTION.0) {
            options
                .behaviors
                .add(str::from_utf8(&self.lexer.text[self.last.range()]).ok().and_then(|it| it.parse().ok()));
        } else if let Some((at, (place, _, number))) =
            (0..).zip(&KEPT).find(|(_, it)| Some(it.0) == options.place && is_named(it.1))
        {
            options.kept.add(at, Written::Text(&self.lexer.text[after_name..self.last.end as usize]));
            if *place == Place::File {
                self.mark(&[8, number.cast_signed()], start.to(self.last));
            }
        }
        Some(())
    }

    /// Reads `true` or `false`.
    pub(super) fn boolean(&mut self) -> Option<Cow<'a, str>> {
        const EXPECTED: &str = "`true` or `false`";
        if matches!(self.word(), b"true" | b"false") { self.name(EXPECTED) } else { self.expected(EXPECTED) }
    }

    /// Reads a part of the name of an option: `go_package`, or `(google.api.http)` without its parentheses.
    fn option_name(&mut self) -> Option<Cow<'a, str>> {
        if !self.take(b'(') {
            return self.name("the name of an option");
        }
        let (name, _) = self.full_name("the name of an option")?;
        self.symbol(b')', "`)`").map(|()| name)
    }

    /// Skips the other parts of the name, and the value.
    fn skip_rest_of_option(&mut self) -> Option<()> {
        while self.take(b'.') {
            self.option_name()?;
        }
        self.skip_value()
    }

    /// Skips `=` and a number, word, string or aggregate.
    fn skip_value(&mut self) -> Option<()> {
        self.symbol(b'=', "`=`")?;
        if self.token.is(b'{') {
            return self.skip_aggregate();
        }
        let is_negative = self.take(b'-');
        match self.token.kind {
            TokenKind::Integer | TokenKind::Float => {}
            TokenKind::Word if !is_negative || matches!(self.word(), b"inf" | b"nan") => {}
            TokenKind::Text if !is_negative => {}
            _ => return self.expected("a value"),
        }
        self.skip_scalar();
        Some(())
    }

    /// Skips a token, or all adjacent strings.
    fn skip_scalar(&mut self) {
        let kind = self.token.kind;
        self.next();
        while kind == TokenKind::Text && self.token.kind == TokenKind::Text {
            self.next();
        }
    }

    /// Skips a message or list in text format, with everything in it. Only brackets of the same type have to match, because
    /// others may be in comments that start with `#`.
    fn skip_aggregate(&mut self) -> Option<()> {
        let start = self.token.span;
        let (open, close) = match self.token.kind {
            TokenKind::Symbol(b'[') => (b'[', b']'),
            TokenKind::Symbol(b'<') => (b'<', b'>'),
            _ => (b'{', b'}'),
        };
        let mut depth = 0u32;
        loop {
            match self.token.kind {
                TokenKind::Symbol(symbol) if symbol == open => depth += 1,
                TokenKind::Symbol(symbol) if symbol == close => depth = depth.saturating_sub(1),
                TokenKind::Symbol(b'<')
                    if self.starts_line()
                        && self.lexer.text[self.token.span.start as usize..].starts_with(b"<<<<<<<") =>
                {
                    return self.expected("a value");
                }
                TokenKind::End => return self.unclosed(start),
                _ => {}
            }
            self.next();
            if depth == 0 {
                return Some(());
            }
        }
    }

    /// Reads the rest of `features.field_presence = IMPLICIT`, or of any other form of this option.
    fn features(&mut self, name: Span, features: &mut Raw<'_>) -> Option<()> {
        if self.edition < EDITION_2023 {
            let help = "start the file with `edition = \"2023\";`, or remove the option";
            self.report(name, "only editions have features", help);
        }
        let mut encoded = Vec::new();
        self.feature_path(false, &mut encoded)?;
        features.extend(&encoded);
        Some(())
    }

    /// Reads the rest of an option: `.name = VALUE`, `.(pb.java).name = VALUE`, or `= { … }`.
    fn feature_path(&mut self, is_java: bool, out: &mut Vec<u8>) -> Option<()> {
        if self.take(b'=') {
            if !self.token.is(b'{') {
                return self.error(self.token.span, "expected `{`", "write `features.name = VALUE`");
            }
            return self.feature_block(is_java, out);
        }
        self.symbol(b'.', "`.` or `=`")?;
        if self.token.is(b'(') {
            let (language, mut inner) = (self.language(b')')?, Vec::new());
            if language == JAVA {
                self.feature_path(true, &mut inner)?;
            } else {
                self.skip_rest_of_option()?;
            }
            bytes::encode(language, &inner, out);
            return Some(());
        }
        let number = self.feature_name(is_java)?;
        self.symbol(b'=', "`=`")?;
        self.feature_value(is_java, number, out)
    }

    /// Reads `{ name: VALUE [pb.java] { … } }`.
    fn feature_block(&mut self, is_java: bool, out: &mut Vec<u8>) -> Option<()> {
        let close = if self.token.is(b'<') { b'>' } else { b'}' };
        self.next();
        while !self.take(close) {
            if self.token.is(b'[') {
                let (language, mut inner) = (self.language(b']')?, Vec::new());
                self.take(b':');
                if language == JAVA { self.feature_block(true, &mut inner) } else { self.skip_aggregate() }?;
                bytes::encode(language, &inner, out);
            } else {
                let number = self.feature_name(is_java)?;
                self.take(b':');
                self.feature_value(is_java, number, out)?;
            }
            if !self.take(b',') {
                self.take(b';');
            }
        }
        Some(())
    }

    /// Reads the name of a language's features in parentheses or brackets, such as `(pb.java)`. Returns its number in
    /// `google.protobuf.FeatureSet`. The file that declares it need not be imported.
    fn language(&mut self, close: u8) -> Option<u32> {
        self.next();
        let (name, _) = self.full_name("the name of a feature")?;
        self.symbol(close, "the end of the name")?;
        Some(match name.trim_start_matches('.') {
            "pb.cpp" => 1000,
            "pb.java" => JAVA,
            "pb.go" => 1002,
            "pb.csharp" => 1004,
            _ => UNKNOWN,
        })
    }

    /// Reads the name of a feature and returns its number. Unknown features of Java are allowed, because they may be newer.
    fn feature_name(&mut self, is_java: bool) -> Option<u32> {
        let span = self.token.span;
        let name = self.name("the name of a feature")?;
        let known = if is_java { &JAVA_FEATURES[..] } else { &FEATURES };
        let found = (1..).zip(known).find(|(_, feature)| feature.0 == name).map(|(number, _)| number);
        if found.is_none() && !is_java {
            let names: Vec<&str> = known[..6].iter().map(|feature| feature.0).collect();
            let help = format!("the features are {}", names.join(", "));
            return self.error(span, format!("unknown feature `{name}`"), &help);
        }
        Some(found.unwrap_or(UNKNOWN))
    }

    fn feature_value(&mut self, is_java: bool, number: u32, out: &mut Vec<u8>) -> Option<()> {
        let known = if is_java { &JAVA_FEATURES[..] } else { &FEATURES };
        let (feature, names) = known.get(number as usize - 1).unwrap_or(&("", &[]));
        let value = match self.token.kind {
            TokenKind::Word => names.iter().position(|name| name.as_bytes() == self.word()),
            // Allowed in `features = { … }`.
            TokenKind::Integer => lexer::integer(self.bytes()).and_then(|value| usize::try_from(value).ok()),
            _ => None,
        };
        match value {
            // The remaining features only matter to compilers, and are not part of descriptors.
            _ if !is_java && number > 6 => {}
            Some(value) => uint64::encode(number, &(value as u64), out),
            None if is_java => uint64::encode(UNKNOWN, &0, out),
            None => {
                let names: Vec<&str> = names[1..].iter().copied().filter(|name| !name.is_empty()).collect();
                let message = format!("unknown value of `{feature}`");
                return self.error(self.token.span, message, &format!("write {}", names.join(" or ")));
            }
        }
        if self.token.is(b'{') || self.token.is(b'[') {
            return self.skip_aggregate();
        }
        self.skip_scalar();
        Some(())
    }
}

/// Options that affect how values are read, and what is wrong if they are set on another element.
const MISPLACED: [(&str, &str); 5] = [
    ("allow_alias", "`allow_alias` is an option of enums"),
    ("java_string_check_utf8", "`java_string_check_utf8` is an option of files"),
    ("map_entry", "`map_entry` cannot be set: declare a map field instead"),
    ("message_set_wire_format", "`message_set_wire_format` is an option of messages"),
    ("packed", "`packed` is an option of fields"),
];

/// The number that stands for unknown languages, and for unknown features and values of Java. No feature has it.
const UNKNOWN: u32 = 10;

#[cfg(test)]
mod tests {
    use crate::protobuf::syntax::parse;

    #[test]
    fn features_of_languages_are_known_without_their_file() {
        for option in [
            "features.(pb.java).utf8_validation = VERIFY",
            "features.(.pb.java) = { utf8_validation: VERIFY }",
            "features = { [pb . java]: < utf8_validation: 2 > }",
        ] {
            let text = format!(
                "edition = \"2023\"; option {option}; message M {{ map<string, int32> m = 1 [{option}]; }}"
            );
            let parsed = parse("a.proto", text.as_bytes());
            assert_eq!(parsed.errors, [], "{option}");
            // Field 1001 with two bytes: field 2 with the value 2.
            let expected = [0xca, 0x3e, 2, 0x10, 2];
            assert_eq!(parsed.file.features.as_bytes(), expected, "{option}");
            let entry = &parsed.file.messages[0].messages[0];
            assert!(entry.fields.iter().all(|part| part.features.as_bytes() == expected), "{option}");
        }
    }

    #[test]
    fn only_features_of_feature_set_have_to_be_known() {
        let errors = |option: &str| {
            let text = format!("edition = \"2024\"; option {option};");
            parse("a.proto", text.as_bytes())
                .errors
                .into_iter()
                .map(|error| error.message)
                .collect::<Vec<_>>()
        };
        for option in [
            "features.enforce_naming_style = STYLE_LEGACY",
            "features.(pb.java).newer = 1",
            "features.(other.language).x.y = { a: 1 }",
            "features = { [other.language] { a: [1, 2] b < c: 'd' 'e' > }, enum_type: CLOSED }",
        ] {
            assert!(errors(option).is_empty(), "{option}: {:?}", errors(option));
        }
        assert_eq!(errors("features.presence = IMPLICIT"), ["unknown feature `presence`"]);
        assert_eq!(errors("features.utf8_validation = MAYBE"), ["unknown value of `utf8_validation`"]);
    }
}
