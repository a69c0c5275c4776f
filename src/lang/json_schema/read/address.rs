//! Resolves the addresses in `$ref` and `$id`: <https://www.rfc-editor.org/rfc/rfc3986#section-5.2>.
//!
//! An address only identifies a schema. Nothing is ever downloaded from it.

/// Splits a reference into its address and its fragment.
pub fn split_fragment(reference: &str) -> (&str, &str) {
    reference.split_once('#').unwrap_or((reference, ""))
}

/// Returns the path that an address can stand for, if it is relative or starts with `file://`.
pub fn as_path(address: &str) -> Option<&str> {
    let is_relative = !has_scheme(address) && !address.starts_with('/');
    address
        .strip_prefix("file://")
        .or(is_relative.then_some(address))
}

/// Resolves `address` against `base`, which can be relative itself. Neither has a fragment.
pub fn join(base: &str, address: &str) -> String {
    if address.is_empty() {
        return base.to_owned();
    }
    if has_scheme(address) {
        return address.to_owned();
    }

    let (authority, base_path) = base.split_at(start_of_path(base));
    if address.starts_with("//") {
        let scheme = authority.split_once("//").map_or("", |(scheme, _)| scheme);
        return format!("{scheme}{address}");
    }
    let directory = match base_path.rfind('/') {
        _ if address.starts_with('/') => "",
        Some(slash) => &base_path[..=slash],
        None if authority.is_empty() => "",
        None => "/",
    };
    format!(
        "{authority}{}",
        without_dots(&format!("{directory}{address}"))
    )
}

fn has_scheme(address: &str) -> bool {
    address
        .split_once(':')
        .is_some_and(|(scheme, _)| !scheme.contains('/'))
}

fn start_of_path(address: &str) -> usize {
    let Some((_, rest)) = address.split_once("://") else {
        return 0;
    };
    address.len() - rest.len() + rest.find('/').unwrap_or(rest.len())
}

/// Removes `.` and `..`, except at the start of a relative path.
fn without_dots(path: &str) -> String {
    let mut parts = Vec::new();
    for part in path.split('/') {
        match (part, &parts[..]) {
            (".", _) | ("..", [""]) => {}
            ("..", [.., last]) if *last != ".." => drop(parts.pop()),
            _ => parts.push(part),
        }
    }
    parts.join("/")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn joins() {
        for (base, address, joined) in [
            ("https://a.example/b/c", "d", "https://a.example/b/d"),
            ("https://a.example/b/c", "../../d", "https://a.example/d"),
            ("https://a.example/b/c", "/d", "https://a.example/d"),
            (
                "https://a.example/b/c",
                "//e.example/d",
                "https://e.example/d",
            ),
            ("https://a.example", "d", "https://a.example/d"),
            ("/b/c", "urn:x:d", "urn:x:d"),
            ("../b/c", "./../../d", "../../d"),
            ("", "d", "d"),
        ] {
            assert_eq!(join(base, address), joined, "{base} {address}");
        }
    }
}
