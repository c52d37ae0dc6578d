//! Searches the code that a program loads, since a line that it never writes can only be found there.

use super::Tracer;
use crate::Notice;
use crate::machine::SourceScanner;
use nix::unistd::Pid;
use std::fs::{self, Metadata};
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};

/// Larger files are libraries and data, and reading them would slow down each start.
const MAX_SOURCE: u64 = 256 << 10;

impl Tracer {
    /// Looks at a file that the program opens for reading.
    pub(super) fn scan_source(&mut self, path: &Path, file: &Metadata) {
        if (1..=MAX_SOURCE).contains(&file.len())
            && let Some(scanner) = self.scanner_for(file)
        {
            self.report_source(path, scan(scanner, path));
        }
    }

    /// Looks at the executable that a process has just begun to run.
    pub(super) fn scan_executable(&mut self, process: Pid) {
        let link = PathBuf::from(format!("/proc/{process}/exe"));
        if let (Ok(path), Ok(file)) = (link.read_link(), link.metadata())
            && let Some(scanner) = self.scanner_for(&file)
        {
            let version = (file.dev(), file.ino(), file.ctime(), file.ctime_nsec());
            let mut known = scanner.executables.lock().expect("a scan does not panic");
            self.report_source(&path, known.entry(version).or_insert_with(|| scan(scanner, &link)).clone());
        }
    }

    /// `None` if the program has loaded this file before.
    fn scanner_for(&mut self, file: &Metadata) -> Option<&'static SourceScanner> {
        self.machine.scanner.filter(|_| self.scanned.insert((file.dev(), file.ino())))
    }

    fn report_source(&mut self, path: &Path, found: Vec<String>) {
        if !found.is_empty() {
            let file = path.file_name().unwrap_or_default().to_string_lossy().into();
            self.output.step.notices.push(Notice::Source { file, found });
        }
    }
}

fn scan(scanner: &SourceScanner, path: &Path) -> Vec<String> {
    (scanner.find)(&fs::read(path).unwrap_or_default())
}
