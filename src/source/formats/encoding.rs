//! Recognizes the forms of a descriptor set that are not read, and says what to do: the other [encodings] of
//! a buf image, and a [pointer] of Git LFS.
//!
//! [encodings]: https://buf.build/docs/reference/inputs/#buf-image-formats
//! [pointer]: https://github.com/git-lfs/git-lfs/blob/main/docs/spec.md#the-pointer

use crate::model::{ErrorKind, InputError, Origin, Result, file_name};
use crate::vfs::{FileTree, shell_quote};

const LFS_POINTER_START: &[u8] = b"version https://git-lfs.github.com/spec/";

/// How a file in each encoding starts, ignoring whitespace.
const UNREAD: [(&[u8], Encoding); 5] = [
    (b"\x1f\x8b", Encoding::Gzip),
    (b"\x28\xb5\x2f\xfd", Encoding::Zstd),
    (br#"{"file":["#, Encoding::Json),
    // buf writes the colon, and `protoc --decode` does not.
    (b"file:{", Encoding::Text),
    (b"file{", Encoding::Text),
];

#[derive(Clone, Copy, strum::Display)]
enum Encoding {
    #[strum(to_string = "compressed with gzip")]
    Gzip,
    #[strum(to_string = "compressed with zstd")]
    Zstd,
    #[strum(to_string = "a descriptor set in JSON")]
    Json,
    #[strum(to_string = "a descriptor set in text format")]
    Text,
}

/// Fails if `bytes` are an LFS pointer, or in one of the [`UNREAD`] encodings. The error does not quote them.
/// `tree` is where the `input` was read from.
pub fn reject_unread(bytes: &[u8], input: &Origin, tree: &FileTree) -> Result<()> {
    let error = |message: &str| InputError::new(ErrorKind::InvalidInput, input, message);
    if bytes.starts_with(LFS_POINTER_START) {
        let help = if input.is_in_git() {
            "git does not store the contents, so compare with the sources, or with a file on disk"
        } else {
            "download the file with `git lfs pull`"
        };
        return Err(error("this is a Git LFS pointer, not the file itself").help(help));
    }

    let visible = || bytes.iter().filter(|byte| !byte.is_ascii_whitespace());
    let starts_with = |start: &[u8]| visible().take(start.len()).eq(start);
    let Some(&(_, encoding)) = UNREAD.iter().find(|(start, _)| starts_with(start)) else {
        return Ok(());
    };
    let command = conversion(encoding, input, tree);
    let help = format!("if it is a buf image, convert it: `{command}`");
    Err(error(&format!("this is {encoding}, which is not supported")).help(help))
}

/// Returns the command that converts `input` to the binary encoding.
///
/// The output has the input's whole name, as in `image.json.binpb`. A plain `image.binpb` could be the other
/// side of the check, and overwriting that would hide a break.
fn conversion(encoding: Encoding, input: &Origin, tree: &FileTree) -> String {
    let is_pipe = *input == Origin::Stdin || tree.is_pipe(input.path().as_ref());
    let path = if is_pipe { "FILE" } else { input.path() };

    // Only the name tells what a compressed file contains.
    let mut formats = ["json", "txtpb", "yaml"].into_iter();
    let inner = formats.find(|format| file_name(path).contains(&format!(".{format}.")));
    let inner = inner.unwrap_or("binpb");
    let (format, suffix, compression) = match encoding {
        Encoding::Gzip => (inner, ".gz", ",compression=gzip"),
        Encoding::Zstd => (inner, ".zst", ",compression=zstd"),
        Encoding::Json => ("json", "", ""),
        Encoding::Text => ("txtpb", "", ""),
    };
    let options = format!("#format={format}{compression}");

    let build = |source: &str, name: &str| {
        let output = shell_quote(&format!("{name}.binpb"));
        format!("buf build {} -o {output}", shell_quote(source))
    };
    let piped = format!("-{options}");
    if let Some(object) = input.path_in_git().and_then(|path| tree.object_name(path)) {
        let name = input.to_string().replace([' ', ':', '/'], "-");
        format!(
            "git show {} | {}",
            shell_quote(&object),
            build(&piped, &name)
        )
    } else if path.ends_with(&format!(".{format}{suffix}")) {
        build(path, path)
    } else if compression.is_empty() {
        build(&format!("{path}{options}"), path)
    } else {
        // buf rejects a name such as `api.pb.gz`, whatever the options say.
        format!("{} < {}", build(&piped, path), shell_quote(path))
    }
}
