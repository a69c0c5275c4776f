//! Reads files and standard input. Never reads more than the size limit.

use std::cell::{Cell, RefCell};
use std::fmt;
use std::fs;
use std::io::{self, Read};
use std::path::Path;
use std::str::FromStr;

use super::InputError;

/// Reads a regular file, or a pipe that the shell opened, as in `<(git show main:order.proto)`. Other pipes, devices and
/// directories are refused without opening them, because reading them could block.
pub(super) fn read_file(path: &Path, input: &str, max_size: MaxSize) -> Result<Vec<u8>, InputError> {
    let failed = |error: io::Error| InputError::from_io(&error, input, path);
    let metadata = fs::metadata(path).map_err(failed)?;
    if metadata.is_dir() {
        return Err(InputError::new("is-a-directory", input, "is a directory"));
    }
    let parent = path.parent().and_then(Path::to_str);
    if !metadata.is_file() && !matches!(parent, Some("/dev/fd" | "/proc/self/fd")) {
        return Err(InputError::new(
            "not-a-file",
            input,
            "is a pipe, a socket or a device, not a regular file",
        )
        .help("pass it as standard input: `-`"));
    }
    if metadata.len() > max_size.bytes() {
        return Err(max_size.exceeded(Some(metadata.len()), input));
    }
    // Allocates exactly the size of the file, because many texts stay in memory.
    let size = usize::try_from(metadata.len()).unwrap_or(0);
    read_all(fs::File::open(path).map_err(failed)?, Vec::with_capacity(size), input, path, max_size)
}

fn read_all(
    reader: impl Read,
    mut bytes: Vec<u8>,
    input: &str,
    path: &Path,
    max_size: MaxSize,
) -> Result<Vec<u8>, InputError> {
    let read = reader.take(max_size.bytes() + 1).read_to_end(&mut bytes);
    read.map_err(|error| InputError::from_io(&error, input, path))?;
    if bytes.len() as u64 > max_size.bytes() {
        return Err(max_size.exceeded(None, input));
    }
    Ok(bytes)
}

/// Standard input, which can be read once.
#[derive(Default)]
pub struct Stdin<'a> {
    reader: RefCell<Option<&'a mut dyn Read>>,
    is_read: Cell<bool>,
}

impl<'a> Stdin<'a> {
    /// Standard input that comes from a reader. The default has none.
    pub fn new(reader: &'a mut dyn Read) -> Self {
        Self { reader: RefCell::new(Some(reader)), is_read: Cell::new(false) }
    }

    pub(super) fn read(&self, max_size: MaxSize) -> Result<Vec<u8>, InputError> {
        if let Some(reader) = self.reader.take() {
            self.is_read.set(true);
            return read_all(reader, Vec::new(), "-", Path::new("-"), max_size);
        }
        Err(if self.is_read.get() {
            InputError::new("stdin-twice", "-", "standard input was already read")
                .help("use `-` for one input only, and a file for the other one")
        } else {
            InputError::new("no-stdin", "-", "there is no standard input")
        })
    }
}

impl fmt::Debug for Stdin<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Stdin")
    }
}

/// How many bytes an input may have, together with everything that it imports. The default is 256 MiB, far more than real
/// schemas have.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct MaxSize(u64);

/// Suffixes of sizes, the largest first.
const UNITS: [(char, u64); 3] = [('G', 1 << 30), ('M', 1 << 20), ('K', 1 << 10)];

impl MaxSize {
    /// The largest limit: positions in a text are 32-bit numbers.
    const LARGEST: Self = Self(2 << 30);

    /// The number of bytes.
    pub fn bytes(self) -> u64 {
        self.0
    }

    /// The error for an input that is larger, with its size if that is known.
    pub(super) fn exceeded(self, size: Option<u64>, input: &str) -> InputError {
        let message = match size {
            Some(size) => format!("has {size} bytes, the limit is {self}"),
            None => format!("is larger than the limit of {self}"),
        };
        InputError::new("too-large", input, message)
            .help(format!("raise the limit with `--max-input-size SIZE`, up to {}", Self::LARGEST))
    }
}

impl Default for MaxSize {
    fn default() -> Self {
        Self(256 << 20)
    }
}

impl fmt::Display for MaxSize {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match UNITS.iter().find(|(_, unit)| self.0 >= *unit && self.0.is_multiple_of(*unit)) {
            Some((suffix, unit)) => write!(f, "{}{suffix}", self.0 / unit),
            None => self.0.fmt(f),
        }
    }
}

impl FromStr for MaxSize {
    type Err = String;

    /// Reads a number of bytes, which may have the suffix `K`, `M` or `G` in either case.
    fn from_str(text: &str) -> Result<Self, String> {
        let suffix = text.chars().last().map(|last| last.to_ascii_uppercase());
        let unit = UNITS.iter().find(|(known, _)| suffix == Some(*known));
        let (digits, unit) = unit.map_or((text, 1), |(_, unit)| (&text[..text.len() - 1], *unit));
        let number = digits.parse::<u64>().ok().filter(|_| digits.bytes().all(|b| b.is_ascii_digit()));
        let Some(number) = number else {
            return Err("expected a number of bytes, such as 65536, 64K or 1G".to_owned());
        };
        let size = Self(number.saturating_mul(unit));
        if size.0 == 0 || size > Self::LARGEST {
            return Err(format!("expected a size from 1 byte to {}", Self::LARGEST));
        }
        Ok(size)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn valid_sizes() {
        for (text, bytes, shown) in [
            ("1", 1, "1"),
            ("1023", 1023, "1023"),
            ("1024", 1024, "1K"),
            ("64k", 65_536, "64K"),
            ("256M", 256 << 20, "256M"),
            ("1024M", 1 << 30, "1G"),
            ("2G", 2 << 30, "2G"),
        ] {
            let size: MaxSize = text.parse().expect(text);
            assert_eq!((size.bytes(), size.to_string().as_str()), (bytes, shown));
        }
        assert_eq!(MaxSize::default().to_string(), "256M");
    }

    #[test]
    fn invalid_sizes() {
        for text in ["", "K", "-1", "+1", "1.5M", "1MB", "M1", "1 M", "x", "é", "99999999999999999999"] {
            assert!(text.parse::<MaxSize>().expect_err(text).contains("a number of bytes"), "{text}");
        }
        for text in ["0", "0G", "3G", "2147483649", "9999999999999999999G"] {
            assert!(text.parse::<MaxSize>().expect_err(text).contains("from 1 byte to 2G"), "{text}");
        }
    }
}
