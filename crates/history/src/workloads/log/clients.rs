//! What each client saw and sent, in its own order.

use super::acts::Act;
use super::messages::Messages;
use crate::history::{Datum, History};
use crate::workloads::findings::{Case, Class, by};
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::engine::trace::Outcome;

/// A client so far: for each key the last offset and the operation that it comes from.
#[derive(Clone, Default)]
struct Client {
    polled: OrderedMap<String, (i64, u32)>,
    sent: OrderedMap<String, (i64, u32)>,
    /// Whether others take keys from it, so that its polls need not follow each other.
    is_shared: bool,
}

/// Clients that polled backwards, past a message, or whose messages got falling offsets.
pub(super) fn judge(history: &History, messages: &Messages<'_>, acts: &[(u32, Act<'_>)]) -> [Class; 3] {
    let [mut backwards, mut skipped, mut falling] = ["backwards", "skipped", "sent backwards"].map(Class::wrong);
    let mut clients = vec![Client::default(); history.processes.len()];
    for (place, act) in acts {
        let client = &mut clients[history.operations[*place as usize].process as usize];
        match act {
            Act::Restart => *client = Client::default(),
            Act::Take { keys, is_shared } => {
                client.is_shared = *is_shared;
                client.polled.retain(|key, _| keys.contains(key));
                client.sent.retain(|key, _| keys.contains(key));
            }
            Act::Polled if client.is_shared => client.polled.clear(),
            Act::Polled => {}
            Act::Send { key, message, offset, outcome: Outcome::Ok } => {
                // An acknowledgement without an offset does not say where the message is, but a poll may.
                let known = messages.find(key, message).filter(|message| message.sent == 1);
                let seen = known.and_then(|message| message.offsets.first()).map(|(offset, _)| *offset);
                let Some(offset) = offset.or(seen) else { continue };
                let before = client.sent.insert(key.clone(), (offset, *place));
                if let Some((last, earlier)) = before.filter(|(last, _)| *last >= offset) {
                    falling.add(&step(key, last, offset), || Case {
                        conflict: format!(
                            "a client sent to offset {last} of key {key} and then to offset {offset} ({})",
                            by(history, *place)
                        ),
                        culprit: *place,
                        against: vec![earlier],
                    });
                }
            }
            Act::Send { .. } => {}
            Act::Poll { key, batch } => {
                for (offset, _) in batch {
                    let before = client.polled.insert(key.clone(), (*offset, *place));
                    let Some((last, earlier)) = before else { continue };
                    let case = |end: String| Case {
                        conflict: format!(
                            "a client polled offset {last} of key {key} and then offset {offset}{end} ({})",
                            by(history, *place)
                        ),
                        culprit: *place,
                        against: vec![earlier],
                    };
                    if *offset <= last {
                        backwards.add(&step(key, last, *offset), || case(String::new()));
                    } else if let Some(entry) = messages.key_named(key).and_then(|key| key.between(last, *offset)) {
                        let value = messages.get(entry.message).value;
                        skipped.add(&step(key, last, *offset), || {
                            case(format!(", past message {value} at offset {}", entry.offset))
                        });
                    }
                }
            }
        }
    }
    [backwards, skipped, falling]
}

/// From one offset to another, as data.
fn step(key: &str, from: i64, to: i64) -> Datum {
    Datum::list([Datum::text(key), Datum::Int(from), Datum::Int(to)])
}
