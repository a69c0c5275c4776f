#![no_main]

libfuzzer_sys::fuzz_target!(|bytes: &[u8]| protoward::tests::fuzz("json_schema", bytes));
