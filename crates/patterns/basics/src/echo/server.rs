//! The server: executes requests, and with `exactly-once` remembers which ones.

use super::bugs::Bug;
use super::message::{Memory, Msg, RequestId, Write};
use super::{Config, DUPLICATES_ANSWERED, Delivery, EXECUTIONS};
use faultlab_core::actor::{Actor, Context, Line};
use faultlab_core::engine::NodeId;

/// The server's memory: its guarantee, and how many requests it has executed since it started.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Server {
    delivery: Delivery,
    bug: Option<Bug>,
    /// The last request that was executed, and how many there were since the start: for properties, not for decisions.
    last_executed: Option<(NodeId, RequestId)>,
    executions: u64,
}

impl Server {
    /// A server with the guarantee of these settings.
    pub fn new(config: &Config) -> Self {
        Self { delivery: config.delivery, bug: config.bug, last_executed: None, executions: 0 }
    }

    /// How many requests were executed since the start.
    pub fn executions(&self) -> u64 {
        self.executions
    }

    /// Answers from memory if this request was executed already, and executes it otherwise.
    fn on_request(&mut self, client: NodeId, id: RequestId, text: u64, ctx: &mut Context<Msg>) {
        if self.delivery == Delivery::ExactlyOnce {
            let forgotten =
                self.bug == Some(Bug::RememberOneClient) && self.last_executed.is_none_or(|(last, _)| last != client);
            match ctx.disk().last.get(&client).filter(|_| !forgotten) {
                // The reply was lost, or the request arrived twice: repeat the reply and nothing else.
                Some((last, reply)) if *last == id => {
                    let text = *reply;
                    ctx.count(DUPLICATES_ANSWERED, 1);
                    return ctx.send(client, Msg::Reply { id, text });
                }
                // A copy of an older request came late. Its client has its reply, or has given up.
                Some((last, _)) if *last > id && self.bug != Some(Bug::LateCopyAgain) => return,
                _ => {}
            }
        }
        self.last_executed = Some((client, id));
        self.executions += 1;
        ctx.count(EXECUTIONS, 1);
        // The reply waits until the effect is durable, so no crash can undo what a client was told.
        ctx.write(Write::Executed { client, id, text });
        ctx.send(client, Msg::Reply { id, text });
    }
}

impl Actor<Msg> for Server {
    fn on_message(&mut self, from: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        match message {
            Msg::Request { id, text } => self.on_request(from, id, text, ctx),
            Msg::Reply { .. } => unreachable!("servers receive no replies"),
        }
    }

    fn role(&self) -> &'static str {
        "server"
    }

    fn show(&self, disk: &Memory) -> Vec<Line> {
        let last = self
            .last_executed
            .map_or_else(|| "nothing yet".into(), |(client, id)| format!("request {} of {client}", id.0));
        let since = [Line::new("executed", self.executions.to_string()), Line::new("last request", last)];
        let remembered = disk
            .last
            .iter()
            .map(|(client, (id, _))| Line::new(format!("last of {client}"), format!("request {}", id.0)));
        since.into_iter().chain(remembered).collect()
    }
}
