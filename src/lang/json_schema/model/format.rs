//! The standard values of `format`: <https://json-schema.org/draft/2020-12/json-schema-validation#section-7.3>.
//!
//! Validators disagree on the details, so a format has two patterns. A string that matches the first is certainly valid,
//! and one that does not match the second is certainly invalid. A witness is never in between.

use crate::lang::text::Certainty;

/// A date from the year 1000 on. February 29 needs a year that is divisible by 4, or a century that is.
const DATE: &str = r"([1-9]\d{3}-((0[1-9]|1[0-2])-(0[1-9]|1\d|2[0-8])|(0[13-9]|1[0-2])-(29|30)|(0[13578]|1[02])-31)|([1-9]\d(0[48]|[2468][048]|[13579][26])|([2468][048]|[13579][26])00)-02-29)";
const LOOSE_DATE: &str = r"\d{4}-(0[1-9]|1[0-2])-(0[1-9]|[12]\d|3[01])";
const TIME: &str = r"([01]\d|2[0-3]):[0-5]\d:[0-5]\d(\.\d{1,9})?(Z|\+(0\d|1[0-4]):[0-5]\d|-(0[1-9]|1[0-2]):[0-5]\d)";
const LOOSE_TIME: &str = r"[0-2]\d:[0-5]\d:[0-6]\d([.,]\d+)?([Zz]|[+-]\d\d(:?\d\d)?)?";
const IPV4: &str = r"(25[0-5]|2[0-4]\d|1\d\d|[1-9]?\d)(\.(25[0-5]|2[0-4]\d|1\d\d|[1-9]?\d)){3}";
const UUID: &str = r"[\da-fA-F]{8}(-[\da-fA-F]{4}){3}-[\da-fA-F]{12}";
const LABEL: &str = r"[a-zA-Z\d]([a-zA-Z\d]{0,20}|[a-zA-Z\d]{0,20}-[a-zA-Z\d]{1,20})";
const QUERY: &str = r"(\?[\w.~=&-]*)?(#[\w.~/-]*)?";

/// A format that is compared by its strings.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, strum::EnumString, strum::IntoStaticStr)]
#[strum(serialize_all = "kebab-case")]
pub enum Format {
    DateTime,
    Date,
    Time,
    Email,
    Hostname,
    #[strum(serialize = "ipv4")]
    Ipv4,
    #[strum(serialize = "ipv6")]
    Ipv6,
    Uri,
    UriReference,
    Uuid,
}

impl Format {
    /// Returns a valid string for any other format that a draft defines. Nothing else is known about those.
    pub fn example_of_unsupported(name: &str) -> Option<&'static str> {
        Some(match name {
            "duration" => "P1D",
            "idn-email" => Self::Email.example(),
            "idn-hostname" => Self::Hostname.example(),
            "iri" | "iri-reference" | "uri-template" => Self::Uri.example(),
            "json-pointer" => "/a",
            "regex" => "a",
            "relative-json-pointer" => "0",
            _ => return None,
        })
    }

    /// Returns a valid string, which is easier to recognize than the shortest one.
    pub fn example(self) -> &'static str {
        match self {
            Self::DateTime => "2024-01-31T12:00:00Z",
            Self::Date => "2024-01-31",
            Self::Time => "12:00:00Z",
            Self::Email => "ann@example.com",
            Self::Hostname => "example.com",
            Self::Ipv4 => "192.0.2.1",
            Self::Ipv6 => "2001:db8::1",
            Self::Uri | Self::UriReference => "https://example.com",
            Self::Uuid => "123e4567-e89b-42d3-a456-426614174000",
        }
    }

    /// Whether every valid string of this format is valid for `other`, even a doubtful one.
    pub fn implies(self, other: Self) -> bool {
        self == other || (self, other) == (Self::Uri, Self::UriReference)
    }

    /// Returns an RE2 pattern for the strings that are valid with the given `certainty`.
    pub fn pattern(self, certainty: Certainty) -> String {
        let body = match certainty {
            Certainty::Certainly => self.certain(),
            Certainty::Possibly => self.possible(),
        };
        format!("(?s)^({body})$")
    }

    fn certain(self) -> String {
        match self {
            Self::DateTime => format!("{DATE}T{TIME}"),
            Self::Date => DATE.to_owned(),
            Self::Time => TIME.to_owned(),
            Self::Email => {
                format!(r"[\w+-]{{1,31}}(\.[\w+-]{{1,32}})?@({LABEL}\.){{1,3}}[a-z]{{2,24}}")
            }
            Self::Hostname => format!(r"({LABEL}\.){{0,4}}[a-zA-Z][a-zA-Z\d]{{0,62}}"),
            Self::Ipv4 => IPV4.to_owned(),
            Self::Ipv6 => "H(:H){7}|(H(:H){0,2})?::(H(:H){0,2})?".replace('H', r"[\da-fA-F]{1,4}"),
            Self::Uri => format!(
                r"[a-z][a-z\d]*://[a-z\d]+([.-][a-z\d]+)*(:[1-9]\d{{0,3}})?(/[\w.~-]*)*{QUERY}|urn:[a-z]{{2,31}}(:[\w.-]+)+"
            ),
            Self::UriReference => {
                format!(r"{}|/?([\w.~-]+/)*[\w.~-]*{QUERY}", Self::Uri.certain())
            }
            Self::Uuid => UUID.to_owned(),
        }
    }

    fn possible(self) -> String {
        match self {
            Self::DateTime => format!("{LOOSE_DATE}[Tt ]{LOOSE_TIME}"),
            Self::Date => LOOSE_DATE.to_owned(),
            Self::Time => LOOSE_TIME.to_owned(),
            Self::Email => ".+@.+".to_owned(),
            Self::Hostname => r"[\w.-]{1,255}".to_owned(),
            Self::Ipv4 => {
                r"(25[0-5]|2[0-4]\d|[01]?\d?\d)(\.(25[0-5]|2[0-4]\d|[01]?\d?\d)){3}".to_owned()
            }
            Self::Ipv6 => r"[\da-fA-F]{0,4}:[\da-fA-F:.]{1,40}".to_owned(),
            Self::Uri => r"[a-zA-Z][a-zA-Z\d+.-]*:[^\x00- \\]*".to_owned(),
            Self::UriReference => r"[^\x00- \\]*".to_owned(),
            Self::Uuid => UUID.to_owned(),
        }
    }
}
