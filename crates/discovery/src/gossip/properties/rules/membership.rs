//! The rules for what changes a view: commands, news, and exchanges of whole views.

use super::{Ruling, Step, WITNESS, must};
use crate::gossip::member::CATALOG;
use crate::gossip::message::{Intent, Msg, Timer};
use crate::gossip::view::Status;
use faultlab_core::actor::Actor;
use faultlab_core::engine::NodeId;

/// `old` and `new` are the disk before and after the step.
pub(super) fn obeys(step: &Step, old: Option<Intent>, new: Option<Intent>) -> Ruling {
    let (new, is_inside) = (new.ok_or("record its first start on its disk")?, step.member.is_inside());
    must(is_inside || !new.inside, "take part in the cluster")?;
    must(!is_inside || !step.fired(Timer::Depart), "leave")?;
    let Some(((from, Msg::Command(id, _)), old)) = step.received().zip(old) else { return Ok(()) };
    must(step.sends(from, "command") == (*id >= old.command), "acknowledge the latest command and no other")?;
    if *id <= old.command {
        return must(new == old && step.changed.is_empty(), "ignore an old command");
    }
    if !is_inside || step.enters {
        return Ok(());
    }
    must(step.member.own().incarnation > step.before.get(WITNESS).incarnation, "raise its incarnation")?;
    match new.inside {
        true => must(step.sends(CATALOG, "report") == step.config.catalog_interval.is_some(), "report to the catalog"),
        false => must(step.armed(Timer::Depart).is_some(), "schedule its departure"),
    }
}

pub(super) fn learns(step: &Step) -> Ruling {
    let is_view = match step.received() {
        Some((_, Msg::Sync(_) | Msg::SyncReply(_))) => true,
        _ if step.heard().is_empty() => return Ok(()),
        _ => false,
    };
    must(step.is_accused() || !step.changed.contains(&WITNESS), "keep its incarnation without an accusation")?;
    must(!is_view || step.member.role() != "joining", "finish joining")?;
    step.others().try_for_each(|node| match (step.told(node), step.before.get(node)) {
        (told, known) if told.status == Status::Dead && known.status == Status::Unknown => {
            must(!step.record(node).is_live(), "believe the death of a member that it does not know")
        }
        (told, known) if told.status == Status::Dead && known.is_live() && is_view => {
            must(step.record(node) == known.max(told.with(Status::Suspect)), "treat a death in a view as a suspicion")
        }
        (told, known) => must(step.record(node) == known.max(told), "keep the newer record"),
    })
}

pub(super) fn exchanges(step: &Step) -> Ruling {
    let (config, is_joining) = (step.config, || step.member.role() == "joining");
    if step.enters {
        must(step.armed(Timer::Period).is_some(), "start its detector")?;
        must(!is_joining() || step.member.view().live() == 1, "forget its old view")?;
    }
    if step.enters || step.fired(Timer::Sync) {
        must(step.armed(Timer::Sync) == Some(config.sync_interval), "schedule the next exchange of views")?;
        must(step.enters || step.contacts(1, &|node| step.record(node).is_live()), "send its view to one live member")?;
    }
    if step.enters || step.fired(Timer::Reconnect) {
        let is_soon = |wait| wait <= config.reconnect_interval && (wait <= config.probe_interval || !is_joining());
        must(step.armed(Timer::Reconnect).is_some_and(is_soon), "schedule the next attempt to reconnect in time")?;
        let is_missing = |node: NodeId| {
            step.record(node).status == Status::Dead || node.0 < config.seeds && !step.record(node).is_live()
        };
        must(
            step.others().all(|node| is_missing(node) || !step.sends(node, "sync")),
            "reconnect only to dead members and missing seeds",
        )?;
    }
    if step.fired(Timer::Catalog) {
        let latest = config.catalog_interval.map(|interval| interval * 2);
        must(step.armed(Timer::Catalog) == latest, "stagger its next report over one `catalog_interval`")?;
    }
    match step.received() {
        Some((from, Msg::Sync(_))) => must(step.sends(from, "sync"), "answer with its own view"),
        _ => Ok(()),
    }
}
