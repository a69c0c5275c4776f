//! Random numbers, and the loop of random tests. `engine/` compiles this file, too.

use std::sync::LazyLock;
use std::time::{Duration, Instant};

/// A generator of random numbers, which are the same in every run.
pub(crate) struct Random(u64);

impl Random {
    pub(crate) fn new(seed: u64) -> Self {
        Self(0x9e37_79b9_7f4a_7c15 ^ seed.wrapping_mul(0xd134_2543_de82_ef95))
    }

    pub(crate) fn next(&mut self) -> u64 {
        self.0 ^= self.0 << 13;
        self.0 ^= self.0 >> 7;
        self.0 ^= self.0 << 17;
        self.0 >> 16
    }

    /// A number below `end`, which must not be 0.
    pub(crate) fn below(&mut self, end: usize) -> usize {
        usize::try_from(self.next() % end as u64).unwrap_or(0)
    }

    /// One of several values.
    pub(crate) fn pick<'a, T>(&mut self, all: &'a [T]) -> &'a T {
        &all[self.below(all.len())]
    }
}

/// The time at which random tests end in a long run (`.ci/long-tests`).
static DEADLINE: LazyLock<Option<Instant>> = LazyLock::new(|| {
    let seconds = std::env::var("PROTOWARD_TEST_SECONDS").ok()?;
    Some(
        Instant::now()
            + Duration::from_secs(seconds.parse().expect("PROTOWARD_TEST_SECONDS is a number")),
    )
});

/// Runs a check on random cases: `count` of them, or more in a long run. The first cases are the same in every run.
pub(crate) fn repeat(count: u64, mut check: impl FnMut(&mut Random)) {
    let is_time_left = || DEADLINE.is_some_and(|deadline| Instant::now() < deadline);
    for seed in (0..).take_while(|seed| *seed < count || is_time_left()) {
        let _report = SeedOfFailure(seed);
        check(&mut Random::new(seed));
    }
}

/// Prints the seed of a case whose check panics.
struct SeedOfFailure(u64);

impl Drop for SeedOfFailure {
    #[expect(clippy::print_stderr, reason = "tests print")]
    fn drop(&mut self) {
        if std::thread::panicking() {
            eprintln!("the case of `Random::new({})` fails", self.0);
        }
    }
}
