#![no_main]

libfuzzer_sys::fuzz_target!(|bytes: &[u8]| protoward::engine::fuzz("avro_idl", bytes));
