//! Random numbers and the property test driver. Also compiled into the integration tests.

use std::sync::LazyLock;
use std::time::{Duration, Instant};

/// A deterministic xorshift generator.
pub(crate) struct Random {
    state: u64,
}

impl Random {
    pub(crate) fn new(seed: u64) -> Self {
        // Scramble the sequential seeds: the state must be nonzero, and similar states give similar
        // initial output.
        let state = 0x9e37_79b9_7f4a_7c15 ^ seed.wrapping_mul(0xd134_2543_de82_ef95);
        Self { state }
    }

    /// The next 48 random bits.
    pub(crate) fn next(&mut self) -> u64 {
        self.state ^= self.state << 13;
        self.state ^= self.state >> 7;
        self.state ^= self.state << 17;
        self.state >> 16
    }

    /// A number below `end`, which must not be 0.
    pub(crate) fn below(&mut self, end: usize) -> usize {
        usize::try_from(self.next() % end as u64).unwrap_or(0)
    }

    pub(crate) fn pick<'a, T>(&mut self, all: &'a [T]) -> &'a T {
        &all[self.below(all.len())]
    }
}

/// The share of the cases of a slow property test that runs. `.ci/run all` and `.ci/long-tests` raise it.
static PERCENT: LazyLock<usize> = LazyLock::new(|| {
    let percent = std::env::var("PROTOWARD_TEST_PERCENT");
    percent.map_or(4, |text| {
        text.parse().expect("PROTOWARD_TEST_PERCENT is a number")
    })
});

/// Scales a number of cases, or a threshold that depends on it, down to the sample.
pub(crate) fn sample(full: usize) -> usize {
    (full * *PERCENT).div_ceil(100)
}

/// Whether only the few cases of a plain `cargo test` run. They cannot tell what a generator can produce.
pub(crate) fn is_small_sample() -> bool {
    *PERCENT < 20
}

/// The deadline for a long run (`.ci/long-tests`).
static DEADLINE: LazyLock<Option<Instant>> = LazyLock::new(|| {
    let seconds = std::env::var("PROTOWARD_TEST_SECONDS").ok()?;
    let seconds = seconds.parse().expect("PROTOWARD_TEST_SECONDS is a number");
    Some(Instant::now() + Duration::from_secs(seconds))
});

/// Runs `check` on `count` deterministic random cases, or more in a long run.
pub(crate) fn repeat(count: usize, mut check: impl FnMut(&mut Random)) {
    let mut seed = 0;
    while seed < count as u64 || is_time_left() {
        let _guard = SeedOfFailure(seed);
        check(&mut Random::new(seed));
        seed += 1;
    }
}

/// Whether this is a long run with time remaining.
fn is_time_left() -> bool {
    DEADLINE.is_some_and(|deadline| Instant::now() < deadline)
}

/// Prints the seed if a case panics.
struct SeedOfFailure(u64);

impl Drop for SeedOfFailure {
    #[expect(clippy::print_stderr, reason = "tests print")]
    fn drop(&mut self) {
        if std::thread::panicking() {
            eprintln!("the case of `Random::new({})` fails", self.0);
        }
    }
}
