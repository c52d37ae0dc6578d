//! The program of one node, as a plain value.
//!
//! An [`Actor`] handles one [`Input`] at a time, and acts only through its [`Context`]. Its [`Protocol`] names the types of its
//! messages, timers, operations, replies and disk.

pub use faultlab_core::actor::{
    Actor, Choices, Context, Counter, Data, Durable, Effect, Embeds, Exchange, FirstChoice, Input, Line, Node, OpId,
    ProcessFault, Protocol, State, Undelivered,
};

/// The operations that clients have begun and ended.
pub mod history {
    pub use faultlab_core::actor::history::HistoryEvent;
}
