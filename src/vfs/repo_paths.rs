//! Names files as code hosts do: by their path in the repository, and by their address.

use std::path::{Path, PathBuf};

use super::environment::Environment;
use super::paths::{absolute_path, repository_top};
use crate::model::{Origin, with_slashes};

/// Converts paths relative to the working directory into repository-relative paths.
#[derive(Clone, Debug, Default)]
pub struct RepoPaths {
    /// The repository root, or `None` outside a repository.
    pub top: Option<PathBuf>,
    /// In CI, the base URL for browsing the commit's files on the code host. Ends with `/`.
    pub address: Option<String>,
}

impl RepoPaths {
    /// Finds the repository containing the working directory. Avoids running git, which rejects
    /// repositories owned by other users.
    pub fn here(environment: &Environment) -> Self {
        Self {
            top: repository_top(Path::new("")),
            address: github_address(environment).or_else(|| gitlab_address(environment)),
        }
    }

    /// Returns the `/`-separated path relative to the repository root. Paths outside the repository
    /// are unchanged. Returns `None` for stdin, registries and [embedded](Origin::Embedded) schemas.
    pub fn path(&self, origin: &Origin) -> Option<String> {
        if origin.is_in_git() {
            return Some(origin.path().to_owned());
        }
        let Origin::Path(path) = origin else {
            return None;
        };

        let path = Path::new(path);
        if let Some(top) = &self.top
            && let Some(absolute) = absolute_path(path)
            && let Ok(inside) = absolute.strip_prefix(top)
        {
            return Some(with_slashes(inside));
        }
        Some(with_slashes(path).trim_start_matches("./").to_owned())
    }
}

fn github_address(environment: &Environment) -> Option<String> {
    let server = environment.get("GITHUB_SERVER_URL")?;
    let repository = environment.get("GITHUB_REPOSITORY")?;
    let commit = environment.get("GITHUB_SHA")?;
    Some(format!("{server}/{repository}/blob/{commit}/"))
}

fn gitlab_address(environment: &Environment) -> Option<String> {
    let project = environment.get("CI_PROJECT_URL")?;
    let commit = environment.get("CI_COMMIT_SHA")?;
    Some(format!("{project}/-/blob/{commit}/"))
}

#[cfg(test)]
mod tests {
    use std::env;

    use super::*;

    #[test]
    fn paths_from_the_top() {
        let here = env::current_dir().expect("a working directory");
        let name = here.file_name().expect("a name").display();
        let paths = RepoPaths {
            top: here.parent().map(Path::to_owned),
            address: None,
        };
        let from_top = |paths: &RepoPaths, path: &str| paths.path(&Origin::Path(path.to_owned()));
        for (path, expected) in [
            ("a.proto", &*format!("{name}/a.proto")),
            ("./x/../a.proto", &format!("{name}/a.proto")),
            (
                &here.join("a.proto").to_string_lossy(),
                &format!("{name}/a.proto"),
            ),
            ("../a.proto", "a.proto"),
        ] {
            assert_eq!(from_top(&paths, path).as_deref(), Some(expected), "{path}");
        }
        assert_eq!(
            from_top(&RepoPaths::default(), "./x/a.proto").as_deref(),
            Some("x/a.proto")
        );
    }
}
