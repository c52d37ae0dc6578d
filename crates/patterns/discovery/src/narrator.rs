//! What the narrators of both patterns need.

use faultlab_core::actor::{Counter, Effect, Exchange, Protocol};

/// Whether a handler has added to this counter.
pub(crate) fn has_counted<P: Protocol>(exchange: &Exchange<P>, counter: Counter) -> bool {
    exchange.effects.iter().any(|effect| matches!(effect, Effect::Note { name, amount: 1.. } if *name == counter.name))
}
