//! Shows on a terminal that a slow run is still working.

use std::sync::mpsc::{self, Receiver, RecvTimeoutError};
use std::thread;
use std::time::Duration;

use indicatif::{ProgressBar, ProgressDrawTarget, ProgressStyle};

use super::terminal::Stream;
use crate::output::Verbosity;

/// Most runs end sooner than this, and a line that only flashes up would distract.
const DELAY: Duration = Duration::from_secs(1);
const FRAME_DURATION: Duration = Duration::from_millis(100);

const SPINNER: &str = "{spinner} {msg} ({elapsed})";
const BAR: &str = "{spinner} {msg} ({elapsed}) {wide_bar} {pos}/{len}";

/// A line on standard error: a spinner, followed by a bar if there are several subjects.
pub struct Progress(ProgressBar);

impl Progress {
    /// Runs `work`, which must not print, and shows `activity` if it is slow. The line is gone when
    /// this returns.
    pub fn during<R>(
        activity: &'static str,
        verbosity: Verbosity,
        work: impl FnOnce(&Self) -> R,
    ) -> R {
        let progress = Self(ProgressBar::hidden().with_message(activity));
        if verbosity == Verbosity::Quiet || !Stream::Stderr.is_terminal() {
            return work(&progress);
        }

        progress.set_template(SPINNER);
        thread::scope(|scope| {
            let (_working, finished) = mpsc::channel();
            let progress = &progress;
            // Some containers forbid threads. The work does not depend on this one.
            let _ =
                thread::Builder::new().spawn_scoped(scope, move || progress.draw_until(&finished));
            work(progress)
        })
    }

    /// Starts counting `total` subjects.
    pub fn start_subjects(&self, total: usize) {
        self.0.set_position(0);
        self.0.set_length(total as u64);
        self.set_template(if total > 1 { BAR } else { SPINNER });
    }

    pub fn finish_subject(&self) {
        self.0.inc(1);
    }

    fn set_template(&self, template: &str) {
        let style = ProgressStyle::with_template(template).expect("the templates are valid");
        self.0.set_style(style);
    }

    /// Animates the line until the sender of `finished` is dropped, and then clears it.
    fn draw_until(&self, finished: &Receiver<()>) {
        let is_working_after = |time| finished.recv_timeout(time) == Err(RecvTimeoutError::Timeout);
        if !is_working_after(DELAY) {
            return;
        }

        self.0.set_draw_target(ProgressDrawTarget::stderr());
        while is_working_after(FRAME_DURATION) {
            self.0.tick();
        }
        self.0.finish_and_clear();
    }
}
