//! Approximates formats such as `email` with patterns.
//!
//! The libraries implement most formats in code, and their versions disagree on edge cases. Each
//! format therefore has two patterns: a string that matches the first is certainly valid, and a
//! string that does not match the second is certainly invalid. Strings in between are undecided.

use crate::lang::protobuf::annotations::validation::answer::Answer;
use crate::lang::text::Certainty;

const IPV4: &str = r"(25[0-5]|2[0-4]\d|1\d\d|[1-9]?\d)(\.(25[0-5]|2[0-4]\d|1\d\d|[1-9]?\d)){3}";
const IPV4_LENGTH: &str = r"/(3[0-2]|[12]?\d)";
const UUID: &str = "[[:xdigit:]]{8}(-[[:xdigit:]]{4}){3}-[[:xdigit:]]{12}";
const FULL_NAME: &str = r"[A-Za-z_]\w*(\.[A-Za-z_]\w*)*";

/// A well-known string or bytes format. Variants are parsed from their rule names, unless disabled.
#[derive(Clone, Copy, Debug, PartialEq, Eq, strum::EnumString)]
#[strum(serialize_all = "snake_case")]
pub enum TextFormat {
    Email,
    Hostname,
    Address,
    HostAndPort,
    Uri,
    UriRef,
    Uuid,
    Tuuid,
    Ulid,
    Ip,
    Ipv4,
    Ipv6,
    IpPrefix,
    Ipv4Prefix,
    Ipv6Prefix,
    IpWithPrefixlen,
    Ipv4WithPrefixlen,
    Ipv6WithPrefixlen,
    ProtobufFqn,
    ProtobufDotFqn,
    #[strum(disabled)]
    HeaderName,
    #[strum(disabled)]
    HeaderValue,
    #[strum(disabled)]
    LooseHeaderName,
    #[strum(disabled)]
    LooseHeaderValue,
    /// An IPv4 address as bytes.
    #[strum(disabled)]
    FourBytes,
    /// An IPv6 address or a UUID as bytes.
    #[strum(disabled)]
    SixteenBytes,
    /// Any IP address as bytes.
    #[strum(disabled)]
    IpBytes,
}

impl TextFormat {
    /// Returns the format required by the bytes rule `name`.
    pub fn of_bytes(name: &str) -> Option<Self> {
        match name {
            "ip" => Some(Self::IpBytes),
            "ipv4" => Some(Self::FourBytes),
            "ipv6" | "uuid" => Some(Self::SixteenBytes),
            _ => None,
        }
    }

    /// Whether the format's pattern matches bytes instead of characters.
    pub fn is_binary(self) -> bool {
        matches!(self, Self::FourBytes | Self::SixteenBytes | Self::IpBytes)
    }

    /// Whether the empty string is valid in this format.
    pub fn allows_empty(self) -> Answer {
        match self {
            Self::UriRef | Self::HeaderValue | Self::LooseHeaderValue => Answer::Yes,
            // The validation libraries disagree on whether a header name can be empty.
            Self::LooseHeaderName => Answer::Unknown,
            _ => Answer::No,
        }
    }

    /// Whether every valid value of this format is also valid for `other`.
    pub fn implies(self, other: Self) -> bool {
        let wider: &[Self] = match self {
            Self::Ipv4 | Self::Ipv6 => &[Self::Ip],
            Self::Ip | Self::Hostname => &[Self::Address],
            Self::Uri => &[Self::UriRef],
            Self::Ipv4Prefix => &[Self::IpPrefix, Self::Ipv4WithPrefixlen],
            Self::Ipv6Prefix => &[Self::IpPrefix, Self::Ipv6WithPrefixlen],
            Self::IpPrefix | Self::Ipv4WithPrefixlen | Self::Ipv6WithPrefixlen => {
                &[Self::IpWithPrefixlen]
            }
            _ => &[],
        };
        self == other || wider.iter().any(|format| format.implies(other))
    }

    /// Returns an RE2 pattern for the values that are valid with the given `certainty`.
    pub fn pattern(self, certainty: Certainty) -> String {
        format!("(?s)^({})$", self.body(certainty))
    }

    /// Returns the unanchored pattern. For approximated formats, `choose` selects between the
    /// certainly valid and the possibly valid pattern.
    fn body(self, certainty: Certainty) -> String {
        let of = |format: Self| format.body(certainty);
        let either = |one, other| format!("({}|{})", of(one), of(other));
        let choose = |certain: &str, possible: &str| match certainty {
            Certainty::Certainly => format!("({certain})"),
            Certainty::Possibly => format!("({possible})"),
        };

        match self {
            Self::Email => choose(r"[\w+-]{1,64}@([a-z\d]{1,63}\.){1,2}[a-z]{2,24}", ".+@.+"),
            Self::Hostname => choose(
                r"([a-zA-Z\d]{1,63}\.){0,3}[a-zA-Z]{1,61}",
                r"[a-zA-Z\d.-]{1,253}\.?",
            ),
            Self::Address => either(Self::Hostname, Self::Ip),
            Self::HostAndPort => choose(
                &format!(r"{}:[1-9]\d{{0,3}}", either(Self::Hostname, Self::Ipv4)),
                r".+:\d+",
            ),
            Self::Uri => choose(
                r"[a-z]+://[a-z\d]+([.-][a-z\d]+)*(/[\w.-]*)*",
                r"[a-zA-Z][a-zA-Z\d+.-]*:.*",
            ),
            Self::UriRef => choose(&format!(r"{}|[\w./-]*", of(Self::Uri)), "|[^%].*|%..+"),
            Self::Uuid => UUID.to_owned(),
            Self::Tuuid => "[[:xdigit:]]{32}".to_owned(),
            Self::Ulid => r"[0-7][\dA-HJKMNP-TV-Za-hjkmnp-tv-z]{25}".to_owned(),
            Self::Ip => either(Self::Ipv4, Self::Ipv6),
            Self::Ipv4 => IPV4.to_owned(),
            Self::Ipv6 => choose(
                "::[[:xdigit:]]{1,4}|[[:xdigit:]]{1,4}(:[[:xdigit:]]{1,4}){7}",
                "[[:xdigit:]]{0,4}:[[:xdigit:]:.]{1,43}(%.+)?",
            ),
            Self::IpPrefix => either(Self::Ipv4Prefix, Self::Ipv6Prefix),
            Self::Ipv4Prefix => choose(&format!("{IPV4}/32"), &of(Self::Ipv4WithPrefixlen)),
            Self::Ipv6Prefix => of(Self::Ipv6) + &choose("/128", r"/\d{1,3}"),
            Self::IpWithPrefixlen => either(Self::Ipv4WithPrefixlen, Self::Ipv6WithPrefixlen),
            Self::Ipv4WithPrefixlen => format!("{IPV4}{IPV4_LENGTH}"),
            Self::Ipv6WithPrefixlen => of(Self::Ipv6) + &choose(r"/(128|[1-9]?\d)", r"/\d{1,3}"),
            Self::ProtobufFqn => FULL_NAME.to_owned(),
            Self::ProtobufDotFqn => format!(r"\.{FULL_NAME}"),
            Self::HeaderName => choose(r":?[\w!#$%&'*+.^|~`-]+", r":?[\w!#$%&'*+,.^|~`-]+"),
            Self::HeaderValue => r"[^\x00-\x08\x0A-\x1F\x7F]*".to_owned(),
            Self::LooseHeaderName => choose(r"[^\x00\n\r]+", r"[^\x00\n\r]*"),
            Self::LooseHeaderValue => r"[^\x00\n\r]*".to_owned(),
            Self::FourBytes => ".{4}".to_owned(),
            Self::SixteenBytes => ".{16}".to_owned(),
            Self::IpBytes => either(Self::FourBytes, Self::SixteenBytes),
        }
    }
}
