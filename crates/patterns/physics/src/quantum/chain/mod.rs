//! A repeater chain: [`node`] has the protocol, [`physics`] the true pairs, and [`properties`] compares the two.

mod news;
pub mod node;
pub mod physics;
pub mod properties;

use super::message::Msg;
use faultlab_core::actor::{Actor, Context};
use faultlab_core::engine::NodeId;

/// The detectors in the middle of a link. Only the station knows that an attempt has succeeded, until its heralds arrive.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Station;

impl Actor<Msg> for Station {
    fn on_message(&mut self, _: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        if let Msg::Click(herald) = message {
            for end in [herald.link, herald.link + 1] {
                ctx.send(NodeId(end as u32), Msg::Herald(herald));
            }
        }
    }

    fn role(&self) -> &'static str {
        "station"
    }
}
