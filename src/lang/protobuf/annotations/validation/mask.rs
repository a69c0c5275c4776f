//! Validation rules for `google.protobuf.FieldMask`.

use std::collections::BTreeSet;

/// A constraint on the paths in a field mask.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum MaskCheck {
    /// The mask must contain exactly these paths, in order.
    Const(Vec<String>),
    /// Every path must be listed or be a subpath of a listed path.
    In(BTreeSet<String>),
    /// No path may be listed or be a subpath of a listed path.
    NotIn(BTreeSet<String>),
}

impl MaskCheck {
    /// Whether a mask with these paths passes.
    pub fn allows(&self, paths: &[String]) -> bool {
        match self {
            Self::Const(expected) => paths == expected,
            Self::In(listed) => paths.iter().all(|path| is_covered(path, listed)),
            Self::NotIn(listed) => !paths.iter().any(|path| is_covered(path, listed)),
        }
    }
}

/// Whether `path` or one of its ancestors is listed.
fn is_covered(path: &str, listed: &BTreeSet<String>) -> bool {
    let mut above = path.match_indices('.').map(|(end, _)| &path[..end]);
    listed.contains(path) || above.any(|parent| listed.contains(parent))
}

/// Returns the non-empty masks worth testing against `checks`.
///
/// Only `const` considers several paths together, so single-path masks are enough for the other
/// rules.
pub fn masks_to_try(checks: &[&MaskCheck]) -> Vec<Vec<String>> {
    let mut masks = Vec::new();
    let mut named = BTreeSet::new();
    for check in checks {
        match check {
            MaskCheck::Const(paths) if paths.is_empty() => {}
            MaskCheck::Const(paths) => masks.push(paths.clone()),
            MaskCheck::In(listed) | MaskCheck::NotIn(listed) => named.extend(listed),
        }
    }

    let mut unnamed = "other".to_owned();
    while named.contains(&unnamed) {
        unnamed.push('_');
    }
    masks.extend(named.into_iter().map(|path| vec![path.clone()]));
    masks.push(vec![unnamed]);
    masks
}
