//! The extensions of schema sources. No other module spells them, and `Language::of` turns them into a language.

pub const PROTO: &str = ".proto";
pub const AVRO_SCHEMA: &str = ".avsc";
pub const AVRO_IDL: &str = ".avdl";
pub const AVRO_PROTOCOL: &str = ".avpr";

pub const OF_AVRO: &[&str] = &[AVRO_SCHEMA, AVRO_IDL, AVRO_PROTOCOL];
pub const OF_ALL_LANGUAGES: &[&str] = &[PROTO, AVRO_SCHEMA, AVRO_IDL, AVRO_PROTOCOL];
