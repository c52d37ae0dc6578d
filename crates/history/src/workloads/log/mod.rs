//! Logs of messages with offsets: Maelstrom's and Jepsen's `kafka`.
//!
//! There is a log for each key. `send` appends a message and answers with its offset; `poll` returns messages with their offsets,
//! from where the client left off; `assign` or `subscribe` says which keys a client polls. Offsets may have gaps, and a message may
//! be polled late. The history is wrong in these ways, and [`judge`] reports each as a class of its own:
//!
//! | class | what is wrong |
//! |---|---|
//! | `conflicting` | an offset has two messages |
//! | `duplicated` | a message has more offsets than it was sent times |
//! | `unexpected` | a message was polled that nothing sent, or before it was sent |
//! | `failed` | a message was polled whose sending certainly failed |
//! | `uncommitted` | a transaction polled what it sent itself, before it was committed |
//! | `lost` | a message was acknowledged and never polled, although a later one of its key was |
//! | `unseen` | a message was acknowledged and never polled, although its key was polled after that |
//! | `backwards` | a client polled an offset that is not higher than the one before |
//! | `skipped` | a client polled past a message that exists |
//! | `sent backwards` | a client's later message got a lower offset |
//!
//! Clients that `subscribe` get keys given and taken at any moment, so the order of their polls is judged within each answer only. A
//! client that takes other keys begins anew with those that it did not have.
//!
//! Messages are told apart by their values. Transactions that both send and poll may depend on each other in cycles, which this
//! judge does not look for: a history that has such transactions and is otherwise right is `unknown`.
//!
//! Everything is counted by messages and never by offsets, so an offset of a billion costs nothing.

mod acts;
mod clients;
mod messages;

use super::findings::{Case, Class, Findings, by, counted};
use crate::history::{BadHistory, Datum, History};
use crate::judgement::Judgement;
use acts::{Act, acts};
use messages::{Message, Messages};

/// The name of this judge.
pub const NAME: &str = "log";

/// Judges a log.
///
/// # Errors
/// The first operation that means nothing to a log, or that has another shape.
pub fn judge(history: &History) -> Result<Judgement, BadHistory> {
    let acts = acts(history)?;
    let messages = Messages::of(history, &acts);
    if messages.polls == 0 || messages.is_empty() {
        return Ok(Judgement::unknown(match messages.polls {
            0 => "no `poll` succeeded, so it is unknown what the log holds",
            _ => "no message was acknowledged or polled",
        }));
    }
    let [mut duplicated, mut unexpected, mut failed] = ["duplicated", "unexpected", "failed"].map(Class::wrong);
    let [mut lost, mut unseen] = ["lost", "unseen"].map(Class::wrong);
    let mut unpolled = Class::noted("not polled");
    for message in messages.all() {
        let named = name(&messages, message);
        if message.sent == 0 {
            let class = if message.failed.is_some() { &mut failed } else { &mut unexpected };
            class.add(&named, || invented(history, &messages, message));
            continue;
        }
        if message.polled.is_some_and(|(ended, _)| ended < message.begun) {
            unexpected.add(&named, || early(history, &messages, message));
        }
        if message.offsets.len() > message.sent {
            duplicated.add(&named, || twice(history, &messages, message));
        }
        if let (Some(sender), None) = (message.acknowledged, message.polled) {
            match messages.reader_after(message) {
                Some(reader) => {
                    lost.add(&named, || unread(history, &messages, message, sender, reader, "later one was"))
                }
                None => match messages.poll_after(history, message, sender) {
                    Some(reader) => {
                        unseen.add(&named, || unread(history, &messages, message, sender, reader, "key was"))
                    }
                    None => unpolled.count(&named, 1),
                },
            }
        }
    }
    let doubt = match unpolled.len() {
        0 => messages.mixed.then(|| {
            "the log is right, but transactions that both send and poll were not judged for isolation".to_owned()
        }),
        count => {
            let count = counted(count, "message");
            Some(format!("{count} acknowledged and never polled, but nothing polled the key after that"))
        }
    };
    let [count, keys] =
        [(messages.all().count(), "message"), (messages.keys.len(), "key")].map(|(n, what)| counted(n, what));
    let pass = format!("the log is right: {count} in {keys}");
    let uncommitted = uncommitted(history, &messages, &acts);
    let mut classes = vec![conflicting(history, &messages), duplicated, unexpected, failed, uncommitted, lost, unseen];
    classes.extend(clients::judge(history, &messages, &acts));
    classes.push(unpolled);
    Ok(Findings { classes, doubt, pass }.judgement(history))
}

/// A message as data: its key and its value.
fn name(messages: &Messages<'_>, message: &Message<'_>) -> Datum {
    Datum::list([Datum::text(&messages.keys[message.key].name), message.value.clone()])
}

/// A message in words.
fn tell(messages: &Messages<'_>, message: &Message<'_>) -> String {
    format!("message {} of key {}", message.value, messages.keys[message.key].name)
}

fn invented(history: &History, messages: &Messages<'_>, message: &Message<'_>) -> Case {
    let reader = message.polled.map_or(0, |(_, place)| place);
    let how = if message.failed.is_some() { "whose sending failed" } else { "which nothing sent" };
    Case {
        conflict: format!("a poll has {}, {how} ({})", tell(messages, message), by(history, reader)),
        culprit: reader,
        against: message.failed.into_iter().collect(),
    }
}

fn early(history: &History, messages: &Messages<'_>, message: &Message<'_>) -> Case {
    let reader = message.polled.map_or(0, |(_, place)| place);
    Case {
        conflict: format!("a poll has {} before it was sent ({})", tell(messages, message), by(history, reader)),
        culprit: reader,
        against: message.acknowledged.into_iter().collect(),
    }
}

fn twice(history: &History, messages: &Messages<'_>, message: &Message<'_>) -> Case {
    let offsets: Vec<String> = message.offsets.iter().take(8).map(|(offset, _)| offset.to_string()).collect();
    let culprit = message.offsets.last().map_or(0, |(_, place)| *place);
    let conflict = format!(
        "{} has the offsets {}, but was sent {} ({})",
        tell(messages, message),
        offsets.join(" and "),
        if message.sent == 1 { "once".to_owned() } else { format!("{} times", message.sent) },
        by(history, culprit)
    );
    Case { conflict, culprit, against: message.offsets.iter().take(2).map(|(_, place)| *place).collect() }
}

fn unread(
    history: &History,
    messages: &Messages<'_>,
    message: &Message<'_>,
    sender: u32,
    reader: u32,
    what: &str,
) -> Case {
    let conflict = format!(
        "{} was acknowledged ({}) and never polled, although {what} polled ({})",
        tell(messages, message),
        by(history, sender),
        by(history, reader)
    );
    Case { conflict, culprit: reader, against: vec![sender] }
}

/// Offsets with several messages.
fn conflicting(history: &History, messages: &Messages<'_>) -> Class {
    let mut class = Class::wrong("conflicting");
    for key in &messages.keys {
        for pair in key.log.windows(2).filter(|pair| pair[0].offset == pair[1].offset) {
            let offset = pair[1].offset;
            let values = pair.iter().map(|entry| messages.get(entry.message).value);
            let element = Datum::list([Datum::text(&key.name), Datum::Int(offset)]);
            class.add(&element, || {
                let values: Vec<String> = values.map(Datum::to_string).collect();
                let (culprit, other) = (pair[0].place.max(pair[1].place), pair[0].place.min(pair[1].place));
                let conflict = format!(
                    "offset {offset} of key {} has the messages {} ({})",
                    key.name,
                    values.join(" and "),
                    by(history, culprit)
                );
                Case { conflict, culprit, against: vec![other] }
            });
        }
    }
    class
}

/// Messages that their own transaction polled.
fn uncommitted(history: &History, messages: &Messages<'_>, acts: &[(u32, Act<'_>)]) -> Class {
    let mut class = Class::wrong("uncommitted");
    for (place, act) in acts {
        let Act::Poll { key, batch } = act else { continue };
        for (_, value) in batch {
            let message = messages.find(key, value).expect("what was polled was collected");
            if message.acknowledged == Some(*place) {
                class.add(&name(messages, message), || Case {
                    conflict: format!(
                        "a transaction polled {}, which it sent itself ({})",
                        tell(messages, message),
                        by(history, *place)
                    ),
                    culprit: *place,
                    against: Vec::new(),
                });
            }
        }
    }
    class
}
