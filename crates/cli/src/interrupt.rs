//! Ctrl-C. A long search finishes what it has and reports what it found; everything else ends at once, without temporary files.

use super::files;
use std::sync::Once;
use std::sync::atomic::{AtomicBool, Ordering};

/// Whether a first Ctrl-C is a request.
static GENTLE: AtomicBool = AtomicBool::new(false);
static ASKED: AtomicBool = AtomicBool::new(false);

/// From now on Ctrl-C asks to stop; a second one ends the process.
pub(super) fn listen() {
    GENTLE.store(true, Ordering::SeqCst);
    listen_for_files();
}

/// From now on Ctrl-C removes temporary files before it ends the process.
pub(super) fn listen_for_files() {
    static HANDLER: Once = Once::new();
    // Where signals cannot be caught, Ctrl-C ends the process at once.
    HANDLER.call_once(|| {
        let _ = ctrlc::set_handler(|| {
            if !GENTLE.load(Ordering::SeqCst) || ASKED.swap(true, Ordering::SeqCst) {
                files::quit();
            }
        });
    });
}

/// Whether Ctrl-C has asked to stop.
pub(super) fn asked() -> bool {
    ASKED.load(Ordering::SeqCst)
}
