//! The tests in the folders of the patterns. They are a program of their own, so that the simulators are not compiled a second time.

mod crdt {
    mod tests;
}
mod failover {
    mod tests;
}
mod keyspace {
    mod tests;
}
mod log {
    mod tests;
}
mod quorum {
    mod tests;
}
mod shards {
    mod tests;
}
