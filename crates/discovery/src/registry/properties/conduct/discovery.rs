//! A client's queries: each follows from an answer or a timeout, and only the answer to the latest one changes the list.

use super::{Duties, Numbers, Ruling, Turn};
use crate::registry::client::Client;
use crate::registry::config::Discovery;
use crate::registry::message::{Msg, Timer};
use crate::registry::revision::Mark;
use faultlab_core::actor::{Input, Protocol};
use faultlab_core::engine::{LocalTime, NodeId, Span, SpanRange};

/// The kinds of the messages that a client must send.
type Due = &'static [&'static str];

const NOTHING: Due = &[];
const LIST: Due = &["list"];

/// What a client has asked, and what it was told.
#[derive(Default)]
pub(super) struct Queries {
    /// The query whose answers count.
    query: Option<u32>,
    numbers: Numbers,
    watches: bool,
    /// The registry that it must ask next, or must not ask if that was `silent`.
    registry: Option<NodeId>,
    silent: bool,
    redirected: bool,
    /// When it sent the message that has no answer yet.
    asked: Option<LocalTime>,
    /// Since when it waits, and how long it must.
    pub(super) waits: Option<(LocalTime, SpanRange)>,
    mark: Option<Mark>,
    /// Its list is at least as fresh as this.
    pub(super) confirmed: Option<LocalTime>,
}

impl Queries {
    pub(super) fn look(&mut self, turn: &Turn, client: &Client) -> Ruling {
        let before = std::mem::replace(&mut self.mark, client.cache().mark());
        let (due, mark) = match turn.received() {
            Some((from, message))
                if self.query.is_some() && query_of(message) == self.query && Some(from) == self.registry =>
            {
                self.answered(turn, message, before)
            }
            _ => (self.unprompted(turn)?, before),
        };
        if self.mark.is_none() && !turn.config.keep_last_good {
            self.confirmed = None;
        } else {
            demand!(
                self.mark == mark,
                "has a list as of {:?}, but must have one as of {:?}",
                self.mark.unwrap_or_default(),
                mark.unwrap_or_default()
            );
        }
        let queries = turn.sent.iter().filter(|(_, message)| !matches!(message, Msg::Call { .. }));
        if due.is_empty() && queries.clone().next().is_none() {
            return Ok(());
        }
        let sends = |due: Due| queries.clone().map(|(_, message)| message.kind()).eq(due.iter().copied());
        let new_call = matches!(turn.input, Some(Input::Op { .. })) || !client.transcript.replies.is_empty();
        demand!(
            sends(due) || turn.config.discovery == Discovery::PerCall && new_call && sends(LIST),
            "sends {}, but its next query must be: {}",
            turn.words(turn.sent),
            due.first().unwrap_or(&"none")
        );
        queries.into_iter().try_for_each(|(to, message)| self.asks(turn, *to, message))
    }

    pub(super) fn duties(&self, due: Duties) {
        if let Some((since, wait)) = self.waits {
            due(since + wait.max, "asked for its list again");
        }
    }

    /// What an answer calls for, and as of when the list is then.
    fn answered(&mut self, turn: &Turn, message: &Msg, own: Option<Mark>) -> (Due, Option<Mark>) {
        let config = turn.config;
        match (message, own) {
            (Msg::Listed { .. } | Msg::Pong { .. }, _) if self.asked.is_none() => (NOTHING, own),
            (Msg::Listed { mark, .. }, Some(newer)) if newer.origin == mark.origin && newer > *mark => {
                (self.goes_on(turn), own)
            }
            (Msg::Listed { held, .. } | Msg::Unchanged { held, .. }, _) => {
                self.confirmed = self.confirmed.max(self.asked.map(|asked| asked + *held));
                (self.goes_on(turn), if let Msg::Listed { mark, .. } = message { Some(*mark) } else { own })
            }
            // If it skips a gap instead, `lists-follow-the-history` judges the result.
            (Msg::Events { after, .. } | Msg::Pong { after, .. }, Some(mark))
                if mark.revision < *after && self.mark == own =>
            {
                (self.goes_on(turn), own)
            }
            (Msg::Events { after, upto, .. }, Some(mark)) if mark.revision <= *after => {
                (NOTHING, Some(Mark { revision: *upto, ..mark }))
            }
            (Msg::Pong { upto, .. }, Some(mark)) => {
                self.confirmed = self.confirmed.max(self.asked.take());
                self.waits = Some((turn.now, config.ping_every.into()));
                (NOTHING, own.max(Some(Mark { revision: *upto, ..mark })))
            }
            (Msg::NoWatch { .. }, _) => (self.goes_on(turn), own),
            (Msg::Stale { .. } | Msg::Compacted { .. } | Msg::Pong { .. }, _) => (LIST, own),
            (Msg::Elsewhere { .. }, _) if self.watches => (NOTHING, own),
            (Msg::Elsewhere { leader: Some(leader), .. }, _) if !self.redirected => {
                (self.registry, self.redirected) = (Some(*leader), true);
                (LIST, own)
            }
            (Msg::Elsewhere { .. }, _) => {
                (self.query, self.asked) = (None, Some(turn.clock()));
                self.waits = Some((turn.now, SpanRange::new(config.request_timeout / 2, config.request_timeout)));
                (NOTHING, own)
            }
            _ => (NOTHING, own),
        }
    }

    /// What follows a query in this kind of discovery.
    fn goes_on(&mut self, turn: &Turn) -> Due {
        let discovery = turn.config.discovery;
        (self.asked, self.redirected) = (None, false);
        self.waits = (discovery == Discovery::Poll).then_some((turn.now, turn.config.poll_every.into()));
        match discovery {
            Discovery::PerCall | Discovery::Poll => NOTHING,
            _ if self.mark.is_none() => LIST,
            Discovery::LongPoll | Discovery::Blocking => &["await"],
            Discovery::Watch => &["watch", "ping"],
        }
    }

    /// What is due without an answer: at the start, and when a wait is over.
    fn unprompted(&mut self, turn: &Turn) -> Result<Due, String> {
        let list = if turn.config.discovery == Discovery::PerCall { NOTHING } else { LIST };
        let timer = if self.watches { Timer::Ping } else { Timer::Refresh };
        let Some((since, wait)) = self.waits.take_if(|_| turn.fires(timer)) else {
            return Ok(if turn.starts() { list } else { NOTHING });
        };
        turn.after(since, wait.min, "asks again")?;
        if self.asked.is_none() {
            return Ok(if self.watches { &["ping"] } else { list });
        }
        self.redirected = false;
        if turn.config.registries > 1 && turn.config.automation.is_none() {
            (self.silent, self.query) = (true, None);
        }
        Ok(if self.watches { self.goes_on(turn) } else { list })
    }

    fn asks(&mut self, turn: &Turn, to: NodeId, message: &Msg) -> Ruling {
        let before = self.registry.replace(to).unwrap_or(to);
        if std::mem::take(&mut self.silent) {
            turn.fails_over(before, to)?;
        } else {
            demand!(to == before, "asks {} instead of {}", turn.name(to), turn.name(before));
        }
        if let Msg::List { query, .. } | Msg::Await { query, .. } | Msg::Watch { query, .. } = *message {
            self.numbers.take(0, query)?;
            (self.query, self.watches) = (Some(query), matches!(message, Msg::Watch { .. }));
        }
        let held = if let Msg::Await { wait, .. } = message { *wait } else { Span::ZERO };
        self.asked = Some(turn.clock());
        self.waits = Some((turn.now, (held + turn.config.request_timeout).into()));
        Ok(())
    }
}

/// The query that a message answers.
fn query_of(message: &Msg) -> Option<u32> {
    match *message {
        Msg::Listed { query, .. }
        | Msg::Unchanged { query, .. }
        | Msg::Stale { query }
        | Msg::Events { query, .. }
        | Msg::Pong { query, .. }
        | Msg::NoWatch { query }
        | Msg::Compacted { query }
        | Msg::Elsewhere { query, .. } => Some(query),
        _ => None,
    }
}
