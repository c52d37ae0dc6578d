//! From the bytes of a file to its text: unpacked and decoded.

use super::inputs::MOST_BYTES;
use crate::output::Failure;
use crate::{Result, files};
use flate2::read::MultiGzDecoder;
use ruzstd::decoding::StreamingDecoder;
use std::fs;
use std::io::{self, Read};
use std::path::Path;

/// The text of a history.
pub(super) fn read(path: &Path) -> Result<String> {
    text(path, "judge a part of it, such as its first million lines")
}

/// The text of any file; the help is for one that is too large.
pub(crate) fn text(path: &Path, help: &str) -> Result<String> {
    files::permit(path)?;
    // A file tells its size, a pipe does not.
    if fs::metadata(path).is_ok_and(|file| file.is_file() && file.len() > MOST_BYTES) {
        return Err(too_large(path, help));
    }
    let file = fs::File::open(path).map_err(|error| files::unreadable(path, &error))?;
    text_of(path, file, help)
}

fn too_large(path: &Path, help: &str) -> Failure {
    Failure::input(format!("{} is larger than {} MiB", path.display(), MOST_BYTES >> 20), help)
}

/// The text of what an open file or a pipe has; the path is its name.
pub(crate) fn text_of(path: &Path, file: impl Read, help: &str) -> Result<String> {
    let mut bytes = Vec::new();
    file.take(MOST_BYTES + 1).read_to_end(&mut bytes).map_err(|error| files::unreadable(path, &error))?;
    let bytes = unpacked(bytes).map_err(|error| {
        let message = format!("{} cannot be unpacked: {}", path.display(), files::said(&error));
        Failure::input(message, "the file may have been cut; write it again")
    })?;
    if bytes.len() as u64 > MOST_BYTES {
        return Err(too_large(path, help));
    }
    decoded(path, &bytes)
}

fn decoded(path: &Path, bytes: &[u8]) -> Result<String> {
    let text = faultlab_scenario::decode(&path.display().to_string(), bytes);
    text.map_err(|error| Failure::input(error.message, error.help))
}

/// What was packed with gzip or zstd, which the first bytes show; anything else as it is.
fn unpacked(bytes: Vec<u8>) -> io::Result<Vec<u8>> {
    let mut unpacked = Vec::new();
    if bytes.starts_with(&[0x1f, 0x8b]) {
        MultiGzDecoder::new(&*bytes).take(MOST_BYTES + 1).read_to_end(&mut unpacked)?;
        return Ok(unpacked);
    }
    if !bytes.starts_with(&[0x28, 0xb5, 0x2f, 0xfd]) {
        return Ok(bytes);
    }
    // Several frames, one after the other, are one file.
    let mut rest = &*bytes;
    while !rest.is_empty() && unpacked.len() as u64 <= MOST_BYTES {
        let left = MOST_BYTES + 1 - unpacked.len() as u64;
        let frame = StreamingDecoder::new(&mut rest).map_err(io::Error::other)?;
        frame.take(left).read_to_end(&mut unpacked)?;
    }
    Ok(unpacked)
}
