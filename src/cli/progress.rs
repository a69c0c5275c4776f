//! Shows on a terminal that a slow run is still working.

use std::sync::mpsc::{self, Receiver, RecvTimeoutError};
use std::thread;
use std::time::Duration;

use indicatif::{ProgressBar, ProgressDrawTarget, ProgressStyle};

use super::terminal::Stream;
use crate::check::Progress;
use crate::output::Verbosity;

/// Most runs end sooner than this, and a line that only flashes up would distract.
const DELAY: Duration = Duration::from_secs(1);
const FRAME_DURATION: Duration = Duration::from_millis(100);

const SPINNER: &str = "{spinner} {msg} ({elapsed})";
const BAR: &str = "{spinner} {msg} ({elapsed}) {wide_bar} {pos}/{len}";

/// Runs `work`, which must not print. If it is slow, a line on standard error shows `activity` with a
/// spinner, and with a bar while it counts several steps. The line is gone when this returns.
pub fn show_progress<R>(
    activity: &'static str,
    verbosity: Verbosity,
    work: impl FnOnce(&Progress) -> R,
) -> R {
    let progress = &Progress::default();
    if verbosity == Verbosity::Quiet || !Stream::Stderr.is_terminal() {
        return work(progress);
    }

    thread::scope(|scope| {
        let (_working, finished) = mpsc::channel();
        let draw = move || draw_until(&finished, activity, progress);
        // Some containers forbid threads. The work does not depend on this one.
        let _ = thread::Builder::new().spawn_scoped(scope, draw);
        work(progress)
    })
}

/// Animates the line until the sender of `finished` is dropped, and then clears it.
fn draw_until(finished: &Receiver<()>, activity: &'static str, progress: &Progress) {
    let line = ProgressBar::hidden().with_message(activity);
    let is_working_after = |time| finished.recv_timeout(time) == Err(RecvTimeoutError::Timeout);
    if !is_working_after(DELAY) {
        return;
    }

    line.set_draw_target(ProgressDrawTarget::stderr());
    while is_working_after(FRAME_DURATION) {
        let (done, total) = (progress.done(), progress.total());
        let template = if total > 1 { BAR } else { SPINNER };
        line.set_style(ProgressStyle::with_template(template).expect("the templates are valid"));
        // This also draws the next frame.
        line.update(|state| {
            state.set_len(total as u64);
            state.set_pos(done as u64);
        });
    }
    line.finish_and_clear();
}
