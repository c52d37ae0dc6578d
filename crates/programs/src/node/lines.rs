//! A program that speaks Maelstrom's protocol: messages become lines, and lines become messages.

use super::{Remote, Stop};
use crate::SERVER_MESSAGES;
use crate::message::{Msg, OPERATOR, Timer, surplus};
use faultlab_core::actor::{Context, Protocol};
use faultlab_core::engine::{NodeId, Span};
use faultlab_history::history::Datum;
use serde_json::{Value, json};

/// How long a program has to answer `init`, and then `topology`.
pub(super) const SETUP_TIMEOUT: Span = Span::from_secs(10);

impl Remote {
    fn names(&self) -> Vec<String> {
        self.directory.servers().map(|server| self.directory.name(server)).collect()
    }

    /// Tells a program that has just started who it is.
    pub(super) fn initialise(&mut self, seed: u64, ctx: &mut Context<Msg>) {
        let mut init = json!({ "node_id": self.directory.name(self.node), "node_ids": self.names() });
        if self.is_told {
            init["seed"] = seed.into();
        }
        self.needs_topology = true;
        self.set_up(("init", 1), init, ctx);
    }

    pub(super) fn on_line(&mut self, from: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        let is_ready = self.awaited.is_none() && self.life.after.is_empty();
        if !is_ready && self.directory.is_client(from) {
            return self.held.push(message);
        }
        self.deliver(&self.directory.name(message.src), &message.body, ctx);
    }

    fn deliver(&mut self, src: &str, body: &str, ctx: &mut Context<Msg>) {
        let dest = self.directory.name(self.node);
        // Maelstrom numbers its messages, and some programs demand the number.
        let id = self.seat.session().steps();
        self.step(Some(format!(r#"{{"id":{id},"src":"{src}","dest":"{dest}","body":{body}}}"#)), Vec::new(), ctx);
    }

    pub(super) fn send(&mut self, lines: &[String], ctx: &mut Context<Msg>) {
        let mut to_servers = 0;
        let mut to_operator = Vec::new();
        for line in lines.iter().filter(|line| !line.is_empty()) {
            match Msg::parse(line, self.node, self.directory) {
                Ok((Some(to), message)) => {
                    to_servers += u64::from(!self.directory.is_client(to));
                    ctx.send(to, message);
                }
                Ok((None, answer)) => to_operator.push(answer),
                Err(wrong) => return self.stop(Stop::malformed(line, &wrong)),
            }
        }
        if to_servers > 0 {
            ctx.count(SERVER_MESSAGES, to_servers);
        }
        to_operator.iter().for_each(|answer| self.on_setup_answer(answer, ctx));
    }

    /// Sends a request of the operator.
    fn set_up(&mut self, (kind, id): (&'static str, i64), mut body: Value, ctx: &mut Context<Msg>) {
        body["type"] = kind.into();
        body["msg_id"] = id.into();
        self.awaited = Some((kind, id));
        ctx.arm(Timer::Timeout, SETUP_TIMEOUT);
        self.deliver(OPERATOR, &body.to_string(), ctx);
    }

    fn on_setup_answer(&mut self, answer: &Msg, ctx: &mut Context<Msg>) {
        let in_reply_to = answer.fields().get("in_reply_to").and_then(Datum::int);
        let Some((kind, id)) = self.awaited.filter(|(_, id)| in_reply_to.is_none_or(|other| other == *id)) else {
            return;
        };
        // Maelstrom has a schema for `topology_ok`, and none for `init_ok`.
        let has_surplus = kind == "topology" && surplus(&answer.fields(), None).is_some();
        if in_reply_to.is_none() || has_surplus || answer.kind().strip_suffix("_ok") != Some(kind) {
            return self.stop(Stop::refused(kind, &answer.body));
        }
        if let Some(topology) = self.topology.filter(|_| std::mem::take(&mut self.needs_topology)) {
            return self.set_up(("topology", id + 1), json!({ "topology": topology.of(&self.names()) }), ctx);
        }
        self.awaited = None;
        ctx.disarm(Timer::Timeout);
        self.release_held(ctx);
    }

    pub(super) fn release_held(&mut self, ctx: &mut Context<Msg>) {
        for request in std::mem::take(&mut self.held) {
            self.on_line(request.src, request, ctx);
        }
    }
}
