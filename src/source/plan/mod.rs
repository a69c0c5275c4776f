//! Resolves the proposed sources and their baseline. Start at [`Plan`].

mod followed;
mod sources;
mod directories;
mod changed_files;

pub use changed_files::ChangedFiles;
pub use directories::compared_directories;
pub use followed::FollowedPath;
pub use sources::Plan;
