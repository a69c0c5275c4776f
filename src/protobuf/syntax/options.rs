//! Options. The parser reads `deprecated` and those that affect how values are read, most of which are features. It keeps the text
//! of those that other rules look at, and skips the rest, even if they do not exist.

use std::borrow::Cow;

use itertools::Itertools;
use prost_reflect::prost::encoding::{bytes, uint64};

use super::lexer::TokenKind;
use super::option_value;
use super::parser::Parser;
use super::span::Span;
use crate::protobuf::descriptor::EncodedFeatures;
use crate::protobuf::descriptor::features::{EDITION_2023, FEATURES, JAVA, JAVA_FEATURES};
use crate::protobuf::descriptor::options::{
    Behaviors, KEPT, KeptOptions, OptionTarget, OptionValue, WrittenOption,
};

/// The options of one element.
#[derive(Default)]
pub(super) struct Options {
    /// The value of the only other option that matters for the element, such as `packed` for a field.
    pub(super) flag: Option<bool>,
    pub(super) features: EncodedFeatures,
    pub(super) is_deprecated: bool,
    pub(super) behaviors: Behaviors,
    pub(super) kept: KeptOptions,
    /// `None` if no option of such an element is kept.
    place: Option<OptionTarget>,
}

impl Options {
    pub(super) fn of(place: OptionTarget) -> Self {
        Self {
            place: Some(place),
            ..Self::default()
        }
    }
}

impl<'a> Parser<'a> {
    /// Reads `option name = value;`. `flag` is the name of the option for [`Options::flag`], or empty.
    pub(super) fn option_statement(&mut self, flag: &[u8], options: &mut Options) -> Option<()> {
        self.next();
        self.option(flag, options)?;
        self.semicolon()
    }

    /// Reads `[name = value, …]`, if there is one.
    pub(super) fn option_list(&mut self) -> Option<Options> {
        let mut options = Options::default();
        if self.take(b'[') {
            self.list(|parser| parser.option(b"", &mut options))?;
            self.symbol(b']', "`,` or `]`")?;
        }
        Some(options)
    }

    /// Reads `name = value`.
    pub(super) fn option(&mut self, flag: &[u8], options: &mut Options) -> Option<()> {
        let name = self.word();
        if name != b"deprecated" && (name != flag || name.is_empty()) {
            if let Some((_, message)) = MISPLACED
                .iter()
                .find(|(option, _)| option.as_bytes() == name)
            {
                self.report(self.token.span, *message, "remove it");
            }
            return self.other_option(options);
        }
        self.assignment()?;
        let is_on = self.boolean()? == "true";
        if name == flag {
            options.flag = Some(is_on);
        } else {
            options.is_deprecated = is_on;
        }
        Some(())
    }

    /// Reads the simple name of an option, and `=`.
    pub(super) fn assignment(&mut self) -> Option<()> {
        self.next();
        self.symbol(b'=', "`=`")
    }

    /// Reads features or a behavior, or skips an option. Keeps its text if a rule needs it.
    fn other_option(&mut self, options: &mut Options) -> Option<()> {
        let (start, is_custom) = (self.token.span, self.token.is(b'('));
        let (name, after_name) = (self.option_name()?, self.last.end as usize);
        let package = self.package.clone();
        let is_named =
            |known: &str| match known.strip_prefix('(').and_then(|it| it.strip_suffix(')')) {
                // A name may leave out what it has in common with the package.
                Some(known) if is_custom => known.strip_suffix(&*name).map_or(
                    name.strip_prefix('.') == Some(known),
                    |start| {
                        start.is_empty()
                            || start.ends_with('.') && format!("{package}.").starts_with(start)
                    },
                ),
                _ => !is_custom && name == known,
            };
        self.skip_option()?;
        let text = &self.lexer.text[after_name..self.last.end as usize];
        if is_named("features") {
            self.features(start.to(self.last), text, &mut options.features);
        }
        if is_named(Behaviors::OPTION_NAME) {
            if let Ok(behavior) = self.text(self.last).parse() {
                options.behaviors.add(behavior);
            }
        } else if let Some((at, option)) = (0..)
            .zip(&KEPT)
            .find(|(_, it)| Some(it.target) == options.place && is_named(it.name))
        {
            options.kept.add(at, WrittenOption::Text(text));
            if option.target == OptionTarget::File {
                self.mark(&[8, option.number.cast_signed()], start.to(self.last));
            }
        }
        Some(())
    }

    /// Reads `true` or `false`.
    pub(super) fn boolean(&mut self) -> Option<Cow<'a, str>> {
        const EXPECTED: &str = "`true` or `false`";
        if matches!(self.word(), b"true" | b"false") {
            self.name(EXPECTED)
        } else {
            self.expected(EXPECTED)
        }
    }

    /// Reads a part of the name of an option: `go_package`, or `(google.api.http)` without its parentheses.
    fn option_name(&mut self) -> Option<Cow<'a, str>> {
        if !self.take(b'(') {
            return self.name("the name of an option");
        }
        let (name, _) = self.full_name("the name of an option")?;
        self.symbol(b')', "`)`").map(|()| name)
    }

    /// Skips the other parts of the name, `=`, and a number, word, string or aggregate.
    fn skip_option(&mut self) -> Option<()> {
        while self.take(b'.') {
            self.option_name()?;
        }
        self.symbol(b'=', "`=`")?;
        let is_negative = self.take(b'-');
        match self.token.kind {
            TokenKind::Symbol(b'{') if !is_negative => return self.skip_aggregate(),
            TokenKind::Text if !is_negative => return self.string("a value").map(drop),
            TokenKind::Integer | TokenKind::Float => self.next(),
            TokenKind::Word if !is_negative || matches!(self.word(), b"inf" | b"nan") => {
                self.next()
            }
            _ => return self.expected("a value"),
        }
        Some(())
    }

    /// Skips a message in text format. Only braces have to match, because other brackets may be in comments that start with `#`.
    fn skip_aggregate(&mut self) -> Option<()> {
        let (start, mut depth) = (self.token.span, 0u32);
        loop {
            let rest = &self.lexer.text[self.token.span.start as usize..];
            match self.token.kind {
                TokenKind::Symbol(b'{') => depth += 1,
                TokenKind::Symbol(b'}') if depth == 1 => return self.symbol(b'}', "`}`"),
                TokenKind::Symbol(b'}') => depth -= 1,
                TokenKind::Symbol(b'<') if rest.starts_with(b"<<<<<<<") => {
                    return self.expected("a value");
                }
                TokenKind::End => return self.unclosed(start),
                _ => {}
            }
            self.next();
        }
    }

    /// Encodes what follows the name in `features.field_presence = IMPLICIT`, or in any other form of this option.
    fn features(&mut self, option: Span, text: &[u8], features: &mut EncodedFeatures) {
        if self.edition < EDITION_2023 {
            let help = "start the file with `edition = \"2023\";`, or remove the option";
            return self.report(option, "only editions have features", help);
        }
        let Some(values) = option_value("features", text) else {
            return self.report(
                option,
                "cannot read these features",
                "write `features.name = VALUE`",
            );
        };
        for (_, value) in values {
            match encode(&value, false) {
                Ok(encoded) => features.extend(&encoded),
                Err([message, help]) => self.report(option, message, &help),
            }
        }
    }
}

/// Encodes a `google.protobuf.FeatureSet`, or the Java features in one. Unknown ones of Java are allowed, because they may be newer.
/// The error is a message and its help.
fn encode(features: &OptionValue, is_java: bool) -> Result<Vec<u8>, [String; 2]> {
    let OptionValue::Message(fields) = features else {
        return Err(["expected `{`", "write `features.name = VALUE`"].map(str::to_owned));
    };
    let (known, mut out) = (
        if is_java {
            &JAVA_FEATURES[..]
        } else {
            &FEATURES
        },
        Vec::new(),
    );
    for (name, value) in fields {
        let feature = (1..).zip(known).find(|(_, it)| it.name == name);
        let values = (0..)
            .zip(feature.map_or(&[][..], |(_, it)| it.values))
            .filter(|(_, it)| !it.is_empty());
        let word = if let OptionValue::Word(word) = value {
            &**word
        } else {
            ""
        };
        let named = values
            .clone()
            .find(|(_, it)| **it == word)
            .map(|(number, _)| number);
        match (&**name, feature, named.or(word.parse().ok())) {
            ("(pb.java)", ..) => bytes::encode(JAVA, &encode(value, true)?, &mut out),
            _ if name.starts_with('(') => {
                let language = LANGUAGES
                    .iter()
                    .find(|it| it.0 == name)
                    .map_or(UNKNOWN, |it| it.1);
                bytes::encode(language, &Vec::new(), &mut out);
            }
            // The remaining features only matter to compilers, and are not part of descriptors.
            (_, Some((7.., _)), _) => {}
            (_, Some((number, _)), Some(value)) => uint64::encode(number, &value, &mut out),
            _ if is_java => uint64::encode(UNKNOWN, &0, &mut out),
            (_, Some(_), None) => {
                let help = format!("write {}", values.skip(1).map(|it| it.1).join(" or "));
                return Err([format!("unknown value of `{name}`"), help]);
            }
            (_, None, _) => {
                let help = format!(
                    "the features are {}",
                    known[..6].iter().map(|it| it.name).join(", ")
                );
                return Err([format!("unknown feature `{name}`"), help]);
            }
        }
    }
    Ok(out)
}

/// The other languages with features, and their numbers in `google.protobuf.FeatureSet`. Their files need not be imported.
const LANGUAGES: [(&str, u32); 3] = [("(pb.cpp)", 1000), ("(pb.go)", 1002), ("(pb.csharp)", 1004)];

/// Options that affect how values are read, and what is wrong if they are set on another element.
const MISPLACED: [(&str, &str); 5] = [
    ("allow_alias", "`allow_alias` is an option of enums"),
    (
        "java_string_check_utf8",
        "`java_string_check_utf8` is an option of files",
    ),
    (
        "map_entry",
        "`map_entry` cannot be set: declare a map field instead",
    ),
    (
        "message_set_wire_format",
        "`message_set_wire_format` is an option of messages",
    ),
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
            assert!(
                entry
                    .fields
                    .iter()
                    .all(|part| part.features.as_bytes() == expected),
                "{option}"
            );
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
        assert_eq!(
            errors("features.presence = IMPLICIT"),
            ["unknown feature `presence`"]
        );
        assert_eq!(
            errors("features.utf8_validation = MAYBE"),
            ["unknown value of `utf8_validation`"]
        );
    }
}
