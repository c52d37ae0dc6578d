//! What the simulated disk knows of a program's folder. The files are real, so it only counts which of their changes are durable.

use faultlab_core::actor::Durable;
use faultlab_core::engine::ordered::OrderedSet;
use std::fmt;
use std::sync::Arc;

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Disk {
    /// A `wipe` takes the folder away.
    pub(super) has_folder: bool,
    /// The start of the program whose changes it has.
    boot: u64,
    /// It has all changes below this number, and those in `later`.
    complete: u64,
    later: OrderedSet<u64>,
}

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) enum Write {
    NewFolder,
    Change { boot: u64, number: u64, text: Arc<str> },
    Sync,
}

impl Disk {
    pub(super) fn has(&self, boot: u64, change: u64) -> bool {
        boot == self.boot && (change < self.complete || self.later.contains(&change))
    }
}

impl Durable for Disk {
    type Write = Write;

    fn apply(&mut self, write: &Write) {
        match *write {
            Write::NewFolder => self.has_folder = true,
            Write::Change { boot, number, .. } => {
                if boot != self.boot {
                    *self = Self { has_folder: self.has_folder, boot, ..Self::default() };
                }
                self.later.insert(number);
                while self.later.remove(&self.complete) {
                    self.complete += 1;
                }
            }
            Write::Sync => {}
        }
    }
}

impl fmt::Debug for Write {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::NewFolder => "NewFolder",
            Self::Change { text, .. } => text,
            Self::Sync => "fsync",
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::collections::BTreeSet;

    #[test]
    fn it_has_the_changes_of_the_latest_start_in_whatever_order_they_became_durable() {
        let mut disk = Disk::default();
        for boot in [7, 8] {
            let mut durable = BTreeSet::new();
            for number in [2, 0, 5, 1, 3] {
                disk.apply(&Write::Change { boot, number, text: "write".into() });
                durable.insert(number);
                assert_eq!((0..9).filter(|change| disk.has(boot, *change)).collect::<BTreeSet<_>>(), durable);
                assert!(!disk.has(boot - 1, number));
            }
        }
    }
}
