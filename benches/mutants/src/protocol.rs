//! Which files are the protocol of a pattern: what its nodes do and keep. Properties, settings, loads and studies are not.

use std::path::{Path, PathBuf};

/// A pattern, its folder, and what is its protocol there.
pub struct Protocol {
    pub pattern: &'static str,
    folder: &'static str,
    /// Files, and folders with all their files.
    parts: &'static [&'static str],
    /// Another pattern that its code uses.
    pub needs: Option<&'static str>,
}

pub const PROTOCOLS: &[Protocol] = &[
    Protocol { pattern: "echo", folder: "basics/echo", parts: &["client.rs", "message.rs", "server.rs"], needs: None },
    Protocol {
        pattern: "lock",
        folder: "consensus/lock",
        parts: &["client.rs", "message.rs", "server.rs"],
        needs: None,
    },
    Protocol {
        pattern: "outbox",
        folder: "transactions/outbox",
        parts: &["application.rs", "bank.rs", "broker.rs", "disk.rs", "known.rs", "message.rs"],
        needs: None,
    },
    Protocol {
        pattern: "tcc",
        folder: "transactions/tcc",
        parts: &["../barrier", "application.rs", "disk.rs", "manager.rs", "message.rs", "participant.rs"],
        needs: None,
    },
    Protocol {
        pattern: "saga",
        folder: "transactions/saga",
        parts: &[
            "../barrier",
            "application.rs",
            "choreography.rs",
            "disk.rs",
            "message.rs",
            "orchestrator.rs",
            "participant.rs",
            "slip.rs",
        ],
        needs: None,
    },
    Protocol {
        pattern: "two_phase_commit",
        folder: "transactions/two_phase_commit",
        parts: &[
            "client.rs",
            "coordinator.rs",
            "disk.rs",
            "doubt.rs",
            "locks.rs",
            "message.rs",
            "outcome.rs",
            "participant.rs",
            "txn.rs",
            "vote.rs",
        ],
        needs: None,
    },
    Protocol {
        pattern: "raft",
        folder: "consensus/raft",
        parts: &["core", "service/admin.rs", "service/client.rs", "service/server.rs", "service/store.rs"],
        needs: None,
    },
    Protocol {
        pattern: "registry",
        folder: "discovery/registry",
        parts: &["automation", "catalog", "client", "disk.rs", "instance", "server"],
        needs: Some("raft"),
    },
    Protocol {
        pattern: "services",
        folder: "services/graph",
        parts: &["calls", "client.rs", "controller", "instance", "places.rs"],
        needs: None,
    },
    Protocol {
        pattern: "configuration",
        folder: "operations/configuration",
        parts: &["disk.rs", "instance.rs", "operator.rs", "release.rs", "server"],
        needs: None,
    },
    Protocol {
        pattern: "operator",
        folder: "operations/operator",
        parts: &[
            "api.rs",
            "catalog.rs",
            "controller.rs",
            "edge.rs",
            "elector.rs",
            "feed.rs",
            "host.rs",
            "informer.rs",
            "object.rs",
            "queue.rs",
            "reconcile.rs",
            "store.rs",
            "user.rs",
        ],
        needs: None,
    },
    Protocol {
        pattern: "gossip",
        folder: "discovery/gossip",
        parts: &["member", "message.rs", "operator.rs", "timing.rs", "view.rs"],
        needs: None,
    },
    Protocol {
        pattern: "log",
        folder: "data/log",
        parts: &["broker", "consumer.rs", "controller.rs", "coordinator", "producer"],
        needs: None,
    },
    Protocol {
        pattern: "quorum",
        folder: "data/quorum",
        parts: &["client.rs", "disk.rs", "merkle.rs", "object.rs", "ring.rs", "server"],
        needs: None,
    },
    Protocol {
        pattern: "crdt",
        folder: "data/crdt",
        parts: &[
            "client.rs",
            "disk.rs",
            "message.rs",
            "replica/exchange.rs",
            "replica/log.rs",
            "replica/mod.rs",
            "types",
        ],
        needs: None,
    },
    Protocol {
        pattern: "failover",
        folder: "data/failover",
        parts: &["../replication/client.rs", "../replication/stream.rs", "client.rs", "sentinel.rs", "server.rs"],
        needs: None,
    },
    Protocol {
        pattern: "shards",
        folder: "data/shards",
        parts: &["admin.rs", "client.rs", "controller.rs", "disk.rs", "map.rs", "server"],
        needs: Some("raft"),
    },
];

/// Files of these folders that are no protocol.
const OTHERS: &[&str] = &["bugs.rs", "notation.rs", "observe.rs", "settings.rs", "summary.rs", "tests.rs"];

impl Protocol {
    /// The module of the pattern.
    pub fn module(&self) -> &'static str {
        self.folder.rsplit('/').next().expect("a folder has a name")
    }

    /// The file that declares the module, in the product.
    pub fn declaration(&self, product: &Path) -> PathBuf {
        product.join("src/patterns").join(self.folder).join("mod.rs")
    }

    /// Its files in the product, in the order of their names.
    pub fn files(&self, product: &Path) -> Vec<PathBuf> {
        let folder = product.join("src/patterns").join(self.folder);
        let mut found = Vec::new();
        for part in self.parts {
            let path = match part.strip_prefix("../") {
                Some(sibling) => folder.with_file_name(sibling),
                None => folder.join(part),
            };
            if path.is_dir() { found.extend(files(&path)) } else { found.push(path) }
        }
        found.retain(|file| file.extension().is_some_and(|extension| extension == "rs"));
        found.retain(|file| !OTHERS.iter().any(|other| file.ends_with(other)));
        found.sort();
        found
    }
}

/// The files in a folder and those below, in the order of their names.
pub fn files(folder: &Path) -> Vec<PathBuf> {
    let entries = std::fs::read_dir(folder).unwrap_or_else(|error| panic!("{}: {error}", folder.display()));
    let mut paths: Vec<_> = entries.map(|entry| entry.expect("a readable folder").path()).collect();
    paths.sort();
    paths.into_iter().flat_map(|path| if path.is_dir() { files(&path) } else { vec![path] }).collect()
}
