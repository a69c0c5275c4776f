//! Finds the modules that buf has downloaded. The layout is that of buf 1.32 and later.
//!
//! The cache is only read. Its digests are not verified: buf does that, and whoever can write there can also replace
//! this program.

use std::path::{Path, PathBuf};

use chrono::{DateTime, FixedOffset};
use itertools::Itertools;

use super::config::BufVersion;
use super::lock::Pin;
use crate::vfs::disk;
use crate::vfs::environment::Environment;
use crate::vfs::max_size::MaxSize;

pub struct ModuleCache {
    pub top: PathBuf,
}

impl ModuleCache {
    /// Like buf, takes the first place that the environment names, whether or not it exists.
    pub fn locate(environment: &Environment) -> Option<Self> {
        let defaults: &[_] = if cfg!(windows) {
            &[("LOCALAPPDATA", "buf")]
        } else {
            &[("XDG_CACHE_HOME", "buf"), ("HOME", ".cache/buf")]
        };
        let mut places = [("BUF_CACHE_DIR", "")].iter().chain(defaults);
        let root = places.find_map(|(variable, below)| {
            Some(Path::new(environment.get(variable)?).join(below))
        })?;
        let top = root.join("v3");
        Some(Self { top })
    }

    /// Returns the directory with the files of a module, relative to the `top`. If the locks of a workspace have
    /// different `pins` for it, the newest commit serves all of them.
    pub(super) fn files_of(&self, pins: &[Pin]) -> Option<String> {
        let mut newest = pins.first()?;
        if !pins.iter().map(|pin| &pin.commit).all_equal() {
            for pin in pins {
                if self.date_of(pin)? > self.date_of(newest)? {
                    newest = pin;
                }
            }
        }

        let Pin { module, commit, .. } = newest;
        let entry = format!("modules/{}/{module}/{commit}", digest_type(newest));
        // buf writes this file last, so an entry without it is an unfinished download.
        let is_complete = self.top.join(&entry).join("module.yaml").is_file();
        (is_complete && self.top.join(&entry).join("files").is_dir()).then(|| entry + "/files")
    }

    fn date_of(&self, pin: &Pin) -> Option<DateTime<FixedOffset>> {
        let (registry, _) = pin.module.split_once('/')?;
        let file = format!(
            "commits/{}/{registry}/{}.json",
            digest_type(pin),
            pin.commit
        );
        let bytes = disk::read(&self.top.join(file), MaxSize::default()).ok()?;
        let commit: serde_json::Value = serde_json::from_slice(&bytes).ok()?;
        DateTime::parse_from_rfc3339(commit["create_time"].as_str()?).ok()
    }
}

fn digest_type(pin: &Pin) -> &'static str {
    match pin.version {
        BufVersion::V2 => "b5",
        BufVersion::V1 | BufVersion::V1Beta1 => "shake256",
    }
}
