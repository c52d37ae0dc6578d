//! What a log promises.

use faultlab_check::Property;

pub(super) const KEPT: Property = Property::always(
    "no-acknowledged-record-is-lost",
    "Every acknowledged record is in the log of every later leader",
    "A producer forgets a record when it is acknowledged. Weak settings break this property without any bug.",
);
pub(super) const AGREE: Property = Property::always(
    "replicas-agree",
    "What lies below the high watermark of any replica has the same offset in the log of every later leader",
    "Consumers have read these records, and remember only the offset.",
);
pub(super) const COMPLETE: Property = Property::always(
    "in-sync-replicas-are-complete",
    "A committed record has reached at least the minimum of replicas, and every replica that may be elected",
    "The controller elects a leader without looking at its log.",
);
pub(super) const ELECTED: Property = Property::always(
    "elections-follow-the-rules",
    "A partition has a live leader whenever a replica may lead, keeps it until it fails, and never has two in one epoch",
    "Followers and producers trust the leader of the latest epoch, and each election stops the partition.",
);
pub(super) const OFFSETS: Property = Property::always(
    "offsets-are-consecutive",
    "A log has no gaps, and holds only records that were sent to its partition",
    "An offset identifies a record, and a key determines its partition.",
);
pub(super) const ONCE: Property = Property::always(
    "records-are-written-once",
    "If producers are idempotent, no record is in the log twice",
    "A producer that gets no acknowledgement must repeat its batch.",
);
pub(super) const ORDERED: Property = Property::always(
    "keys-keep-their-order",
    "If producers are idempotent, the records of each are in a partition in the order in which they were sent",
    "Consumers take the last record of a key for its latest state.",
);
pub(super) const TRUE: Property = Property::always(
    "answers-are-true",
    "A record has the offset and the replicas that its answer promises, and a failed operation never takes effect",
    "Applications repeat what has failed, and rely on what has succeeded.",
);
pub(super) const ATOMIC: Property = Property::always(
    "transactions-are-atomic",
    "A transaction ends alike in all partitions, and a commit covers exactly the records of one operation",
    "Consumers of different partitions must not see half of a transaction.",
);
pub(super) const FENCING: Property = Property::always(
    "zombies-are-fenced",
    "A transaction that has ended gets no more records, and a producer that was replaced commits nothing",
    "A producer that was taken for dead may still run, and repeat the work of its successor.",
);
pub(super) const READ: Property = Property::always(
    "consumers-read-the-log",
    "The group reads the committed records that its isolation level allows, in order and without gaps",
    "A record that the group skips is lost to the application.",
);
pub(super) const EXCLUSIVE: Property = Property::always(
    "one-consumer-per-partition",
    "No two members of the group own a partition at the same time, and only its owner commits its offset",
    "Otherwise the records of a key are processed twice, and out of order.",
);
pub(super) const HANDOVER: Property = Property::always(
    "handovers-repeat-nothing",
    "The group processes a record again only after a consumer has crashed or was expelled",
    "Every deployment causes rebalances.",
);
pub(super) const BALANCED: Property = Property::always(
    "assignments-are-balanced",
    "A rebalance spreads all partitions evenly, and a cooperative one stops only those that must move",
    "A partition is not read while it moves.",
);
pub(super) const WRITTEN: Property = Property::sometimes(
    "a-record-is-committed",
    "A record is committed",
    "A log that accepts nothing would satisfy all other properties.",
);

pub(super) const ALL: [Property; 15] = [
    KEPT, AGREE, COMPLETE, ELECTED, OFFSETS, ONCE, ORDERED, TRUE, ATOMIC, FENCING, READ, EXCLUSIVE, HANDOVER, BALANCED,
    WRITTEN,
];
