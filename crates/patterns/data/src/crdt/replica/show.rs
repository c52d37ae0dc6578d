//! The state of a replica in words.

use super::Replica;
use crate::crdt::{Data, Op};
use crate::keyspace::{self, Key};
use faultlab_core::actor::Line;

/// More entries than this are not listed.
const LISTED: usize = 12;

impl Replica {
    pub(super) fn lines(&self) -> Vec<Line> {
        let read = |op| self.document.read(op).to_string();
        let value = match self.config.data {
            Data::Counter => Line::new("counter", read(Op::Count)),
            Data::Set => Line::new("set", self.list(&|key| key.to_string())),
            Data::Map => Line::new("map", self.list(&|key| format!("{key}={}", read(Op::Map(keyspace::Op::Get(key)))))),
            Data::Text => Line::new("text", read(Op::Text)),
        };
        vec![
            value,
            Line::new("has seen", self.document.seen().to_string()),
            Line::new("identity", self.identity.to_string()),
            Line::new("held back", self.held_back.len().to_string()),
        ]
    }

    fn list(&self, word: &dyn Fn(Key) -> String) -> String {
        let mut words: Vec<String> = self.document.keys().take(LISTED).map(word).collect();
        words.dedup();
        words.extend((self.document.entries() > LISTED).then(|| "...".to_owned()));
        format!("{{{}}}", words.join(", "))
    }
}
