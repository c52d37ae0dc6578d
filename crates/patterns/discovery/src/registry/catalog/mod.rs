//! What a registry knows: who offers a service, and for how long that counts. Plain data, without messages and timers.
//!
//! | file | what it contains | after |
//! |---|---|---|
//! | [`name`] | services, and who lives at an address | |
//! | [`store`] | the catalogue: who is registered, and the latest changes | etcd, with compaction |
//! | [`revision`] | numbers for changes, and the history that a number belongs to | etcd's MVCC |
//! | [`lease`] | registrations that expire unless they are renewed | etcd's lessor; Gray and Cheriton, 1989 |

pub mod lease;
pub mod name;
pub mod revision;
pub mod store;
