//! How golden conversations speak about the pattern.

use super::{Msg, Op, Server};
use faultlab_core::actor::Node;
use faultlab_core::sim::script::Stage;

/// Servers `n1`, `n2`, ... and clients `c1`, `c2`, ...
#[derive(Clone, Copy, Debug)]
pub struct RaftStage;

impl Stage<Msg> for RaftStage {
    fn op(&self, text: &str) -> Result<Op, String> {
        text.parse()
    }

    fn state(&self, node: &Node<Msg>) -> String {
        let disk = &node.disk().raft;
        let Some(server) = node.actor_as::<Server>() else { return node.role().to_owned() };
        let core = server.core();
        let vote = disk.vote.map_or("none".to_owned(), |vote| vote.to_string());
        let snapshot =
            disk.snapshot().map_or(String::new(), |snapshot| format!("snapshot up to {:?}, ", snapshot.last));
        let start = if disk.start().index == 0 { String::new() } else { format!("after {} ", disk.start().index) };
        format!(
            "{} in term {}, voted for {vote}, {snapshot}log {start}{:?}, commit {}, store {:?}",
            core.role(),
            disk.term,
            disk.entries(),
            core.commit(),
            core.machine()
        )
    }
}
