//! The rules about a `google.protobuf.FieldMask`.

use std::collections::BTreeSet;

/// What a rule demands of the paths of a mask.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum MaskCheck {
    /// Exactly these, in this order.
    Const(Vec<String>),
    /// Each is one of these, or lies below one.
    In(BTreeSet<String>),
    /// None is one of these, or lies below one.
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

/// Whether a path, or a path above it, is listed.
fn is_covered(path: &str, listed: &BTreeSet<String>) -> bool {
    let mut above = path.match_indices('.').map(|(end, _)| &path[..end]);
    listed.contains(path) || above.any(|parent| listed.contains(parent))
}

/// Returns the masks that are worth trying with some checks, apart from the empty one.
///
/// Only `const` looks at several paths together, so all other masks need just one.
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
