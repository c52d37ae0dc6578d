//! Which files are the protocol of a pattern: what its nodes do and keep. Properties, settings, loads and studies are not.

use std::path::{Path, PathBuf};

/// A pattern, its folder, and what is its protocol there.
pub struct Protocol {
    pub pattern: &'static str,
    /// Below `crates/patterns/`.
    folder: &'static str,
    /// Files, and folders with all their files.
    parts: &'static [&'static str],
}

pub const PROTOCOLS: &[Protocol] = &[
    Protocol { pattern: "echo", folder: "basics/src/echo", parts: &["client.rs", "message.rs", "server.rs"] },
    Protocol { pattern: "lock", folder: "consensus/src/lock", parts: &["client.rs", "message.rs", "server.rs"] },
    Protocol {
        pattern: "outbox",
        folder: "transactions/src/outbox",
        parts: &["application.rs", "bank.rs", "broker.rs", "disk.rs", "known.rs", "message.rs"],
    },
    Protocol {
        pattern: "tcc",
        folder: "transactions/src/tcc",
        parts: &["../barrier", "application.rs", "disk.rs", "manager.rs", "message.rs", "participant.rs"],
    },
    Protocol {
        pattern: "saga",
        folder: "transactions/src/saga",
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
    },
    Protocol {
        pattern: "two_phase_commit",
        folder: "transactions/src/two_phase_commit",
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
    },
    Protocol {
        pattern: "raft",
        folder: "consensus/src/raft",
        parts: &["core", "service/admin.rs", "service/client.rs", "service/server.rs", "service/store.rs"],
    },
    Protocol {
        pattern: "registry",
        folder: "discovery/src/registry",
        parts: &["automation", "catalog", "client", "disk.rs", "instance", "server"],
    },
    Protocol {
        pattern: "services",
        folder: "services/src",
        parts: &[
            "activator.rs",
            "calls",
            "client.rs",
            "controller",
            "healing/directory.rs",
            "healing/guard.rs",
            "healing/runbook.rs",
            "healing/watch.rs",
            "instance",
            "mesh/control.rs",
            "slab.rs",
        ],
    },
    Protocol {
        pattern: "configuration",
        folder: "operations/src/configuration",
        parts: &["disk.rs", "instance.rs", "operator.rs", "release.rs", "server"],
    },
    Protocol {
        pattern: "operator",
        folder: "operations/src/operator",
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
    },
    Protocol {
        pattern: "gossip",
        folder: "discovery/src/gossip",
        parts: &["member", "message.rs", "operator.rs", "timing.rs", "view.rs"],
    },
    Protocol {
        pattern: "log",
        folder: "data/src/log",
        parts: &["broker", "consumer.rs", "controller.rs", "coordinator", "producer"],
    },
    Protocol {
        pattern: "quorum",
        folder: "data/src/quorum",
        parts: &["client.rs", "disk.rs", "merkle.rs", "object.rs", "ring.rs", "server"],
    },
    Protocol {
        pattern: "crdt",
        folder: "data/src/crdt",
        parts: &[
            "client.rs",
            "disk.rs",
            "message.rs",
            "replica/exchange.rs",
            "replica/log.rs",
            "replica/mod.rs",
            "types",
        ],
    },
    Protocol {
        pattern: "failover",
        folder: "data/src/failover",
        parts: &["../replication/client.rs", "../replication/stream.rs", "client.rs", "sentinel.rs", "server.rs"],
    },
    Protocol {
        pattern: "shards",
        folder: "data/src/shards",
        parts: &["admin.rs", "client.rs", "controller.rs", "disk.rs", "map.rs", "server"],
    },
    Protocol {
        pattern: "bft",
        folder: "security/src/bft",
        parts: &["evidence.rs", "log.rs", "signer.rs", "validator.rs"],
    },
    Protocol {
        pattern: "chain",
        folder: "security/src/chain",
        parts: &["merchant.rs", "miner.rs", "node.rs", "tree.rs"],
    },
    Protocol { pattern: "trust", folder: "security/src/trust", parts: &["authority.rs", "control.rs", "proxy.rs"] },
    Protocol { pattern: "twin", folder: "edge/src/twin", parts: &["broker.rs", "gateway.rs", "mqtt", "shadow.rs"] },
    Protocol {
        pattern: "federated",
        folder: "edge/src/federated",
        parts: &["client.rs", "learning/aggregate.rs", "masks.rs", "server"],
    },
    Protocol {
        pattern: "quantum",
        folder: "physics/src/quantum",
        parts: &["bb84/ends.rs", "chain/news.rs", "chain/node.rs"],
    },
    Protocol { pattern: "spiking", folder: "physics/src/spiking", parts: &["processor.rs", "router.rs"] },
];

/// Files of these folders that are no protocol.
const OTHERS: &[&str] = &["bugs.rs", "notation.rs", "observe.rs", "settings.rs", "summary.rs", "tests.rs"];

impl Protocol {
    /// Its group, which is a crate and a feature.
    pub fn group(&self) -> &'static str {
        self.folder.split('/').next().expect("a folder has a name")
    }

    /// Its folder in the product.
    pub fn folder(&self, product: &Path) -> PathBuf {
        product.join("crates/patterns").join(self.folder)
    }

    /// Its files in the product, in the order of their names.
    pub fn files(&self, product: &Path) -> Vec<PathBuf> {
        let folder = self.folder(product);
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
