//! Who holds a validator's key, and the nodes that run no consensus.

use super::message::{Change, Disk, Msg, Statement};
use faultlab_core::actor::{Actor, Context, Line};
use faultlab_core::engine::NodeId;
use faultlab_scenario::kit::identity::Key;

/// Where a node gets its signatures.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) enum Signer {
    /// It has the key.
    Local(Key),
    /// It asks this [`RemoteSigner`].
    Remote(NodeId),
}

/// The protection against double signing: only a slot after the last signature may be signed.
pub(super) fn may_sign(disk: &Disk, statement: &Statement) -> bool {
    disk.last_signed.as_ref().is_none_or(|last| last.slot() < statement.slot())
}

/// Holds the key for several nodes, and signs each slot once. It knows nothing of locks.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct RemoteSigner(pub(super) Key);

impl Actor<Msg> for RemoteSigner {
    fn on_message(&mut self, from: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        let Msg::Sign(statement) = message else { return };
        if may_sign(ctx.disk(), &statement) {
            ctx.write(Change::SignRemotely(self.0.sign(statement)));
        }
        // The node that asks second gets the signature that the first one got.
        if let Some(last) = ctx.disk().last_signed {
            ctx.send(from, Msg::Signature(last));
        }
    }

    fn role(&self) -> &'static str {
        "signer"
    }

    fn show(&self, disk: &Disk) -> Vec<Line> {
        let last = disk.last_signed.as_ref().map_or("nothing".into(), |last| format!("{:?}", last.value()));
        vec![Line::new("last signed", last)]
    }
}

/// A Byzantine validator that sends nothing.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Silent;

impl Actor<Msg> for Silent {
    fn on_message(&mut self, _: NodeId, _: Msg, _: &mut Context<Msg>) {}

    fn role(&self) -> &'static str {
        "silent"
    }
}
