//! Finds the watched lines that may never reach a program's log: those that it writes to a pipe or a file.

use super::Tracer;
use super::thread::Thread;
use crate::Notice;
use memchr::{memchr, memmem};

/// So many bytes are kept of a line that is written in pieces.
const UNFINISHED: usize = 1_024;

impl Tracer {
    /// Looks at the next bytes of a write.
    pub(super) fn watch_lines(&mut self, thread: &Thread, bytes: &[u8]) {
        let words = self.machine.watched_words;
        let key = (thread.process, thread.descriptor());
        let mut text = self.unfinished_lines.remove(&key).unwrap_or_default();
        // A compiled program has the same words among its constants.
        let Some(first) = words.first().filter(|_| memchr(0, bytes).is_none()) else { return };
        text.extend(bytes);
        if memmem::find(&text.to_ascii_lowercase(), first.as_bytes()).is_some() {
            let is_watched = |line: &&str| words.iter().all(|word| line.to_lowercase().contains(word));
            for line in String::from_utf8_lossy(&text).lines().filter(is_watched) {
                self.report(Notice::Diverted(line.into()));
            }
        }
        let rest = text.rsplit(|byte| *byte == b'\n').next().unwrap_or_default();
        self.unfinished_lines.insert(key, rest[rest.len().saturating_sub(UNFINISHED)..].into());
    }
}
