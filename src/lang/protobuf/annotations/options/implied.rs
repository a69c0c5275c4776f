//! The values that code generators derive for unset file options.

use crate::compiler::descriptor::default_json_name;
use crate::compiler::schema::File;

/// Returns the default value of a file option, if it is derived from the package name.
pub(super) fn implied_value(option: &str, file: &File) -> Option<String> {
    match option {
        "java_package" => Some(file.package.to_string()),
        "csharp_namespace" => {
            let parts: Vec<String> = file.package.split('.').map(upper_camel_case).collect();
            Some(parts.join("."))
        }
        _ => None,
    }
}

/// Turns `shop_v1beta` into `ShopV1Beta`, as `protoc` does.
fn upper_camel_case(name: &str) -> String {
    let mut converted = String::new();
    let mut starts_word = true;
    for letter in default_json_name(name) {
        if starts_word {
            converted.push(letter.to_ascii_uppercase());
        } else {
            converted.push(letter);
        }
        starts_word = letter.is_ascii_digit();
    }
    converted
}
