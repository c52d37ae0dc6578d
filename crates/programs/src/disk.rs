//! What the simulated disk knows of a program's folder. The files are real, and their journal knows what is durable. So the world only
//! traces the changes and times the syncs.

use faultlab_core::actor::Durable;
use std::fmt;
use std::sync::Arc;

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Disk {
    /// A `wipe` takes the folder away.
    pub(super) has_folder: bool,
    pub(super) is_done: bool,
}

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) enum Write {
    NewFolder,
    /// A change or a sync, in words.
    Call(Arc<str>),
    Done,
}

impl Durable for Disk {
    type Write = Write;

    fn apply(&mut self, write: &Write) {
        self.has_folder |= *write == Write::NewFolder;
        self.is_done |= *write == Write::Done;
    }
}

impl fmt::Debug for Write {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::NewFolder => "NewFolder",
            Self::Call(text) => text,
            Self::Done => "Done",
        })
    }
}
