//! What survives a crash: the revisions of the centre, and the file with the last good settings of an instance.

use super::release::{Book, Release, Version};
use faultlab_core::actor::Durable;
use faultlab_core::engine::NodeId;
use faultlab_core::engine::ordered::OrderedMap;
use std::sync::Arc;

/// The disk of any node.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Disk {
    /// How often the node has started. Operators number their requests by it, and the first server its rounds of probes.
    pub starts: u32,
    /// First server: what was released.
    pub book: Option<Arc<Book>>,
    /// First server: the last request of each operator, and the revision that came of it; `None` if it was refused.
    pub(crate) decided: OrderedMap<NodeId, (u64, Option<Version>)>,
    /// Instance: the settings to start with when the centre does not answer.
    pub file: Option<Arc<Release>>,
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Write {
    Start,
    Release {
        /// The revision.
        release: Arc<Release>,
        /// The stage in which it begins.
        stage: u32,
        /// The operator that asked for it, and the number of the request. The centre itself withdraws revisions.
        by: Option<(NodeId, u64)>,
        /// How many revisions are kept.
        keep: u32,
    },
    /// This revision has reached another stage.
    Stage(Version, u32),
    Refuse(NodeId, u64),
    /// The settings prove good.
    File(Arc<Release>),
}

impl Durable for Disk {
    type Write = Write;

    fn apply(&mut self, write: &Write) {
        match write {
            Write::Start => self.starts += 1,
            Write::Release { release, stage, by, keep } => {
                let version = release.version;
                match &mut self.book {
                    Some(book) if book.latest().version.history == version.history => {
                        Arc::make_mut(book).add(Arc::clone(release), *stage, *keep);
                    }
                    book => *book = Some(Arc::new(Book::new(Arc::clone(release), *stage))),
                }
                if let Some((operator, number)) = by {
                    self.decided.insert(*operator, (*number, Some(version)));
                }
            }
            Write::Stage(_, stage) => {
                if let Some(book) = &mut self.book {
                    Arc::make_mut(book).advance(*stage);
                }
            }
            Write::Refuse(operator, number) => _ = self.decided.insert(*operator, (*number, None)),
            Write::File(release) => self.file = Some(Arc::clone(release)),
        }
    }

    /// A stage belongs to its revision, and a revision to the one before it. Instances outside its stage run that one, so a crash that
    /// left a gap could give them a revision that was withdrawn.
    fn fits(&self, write: &Write) -> bool {
        match (write, &self.book) {
            (Write::Stage(version, _), book) => book.as_ref().is_some_and(|book| book.latest().version == *version),
            (Write::Release { release, .. }, None) => release.version == Version::FIRST,
            (Write::Release { release, .. }, Some(book)) => {
                let Version { history, revision } = book.oldest().version;
                let restored = Version { history: history + 1, revision };
                release.version <= book.latest().version.next() || release.version == restored
            }
            _ => true,
        }
    }
}
