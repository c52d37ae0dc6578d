//! A small TCP: it delivers the packets of each connection once and in order, over a network that does neither.
//!
//! So a lost message becomes a delay, and a partition a stall. A segment for a node that has restarted gets a reset. The times are
//! those of Linux. There is no congestion control.

#[cfg(test)]
mod tests;

use crate::SERVER_MESSAGES;
use crate::message::{Directory, Msg, Timer};
use crate::segment::{Segment, Signal};
use faultlab_core::actor::Context;
use faultlab_core::engine::Span;
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_ptrace::{Content, Packet};
use std::collections::VecDeque;
use std::net::SocketAddrV4;

/// An acknowledgement waits so long for a segment to travel with.
const ACK_DELAY: Span = Span::from_millis(40);

/// When a segment is first sent again, and when its connection is given up. The wait doubles each time.
const DATA: (Span, Span) = (Span::from_millis(200), Span::from_secs(15 * 60));
const OPENING: (Span, Span) = (Span::from_secs(1), Span::from_secs(127));
const LONGEST_WAIT: Span = Span::from_secs(120);

/// The address of this end of a connection, and that of the other.
type Ends = (SocketAddrV4, SocketAddrV4);

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
struct Connection {
    tag: u64,
    peer_tag: u64,
    /// How many of its segments the peer has acknowledged, and the others.
    acknowledged: u64,
    unacknowledged: VecDeque<Content>,
    retry: Option<Retry>,
    /// How many segments have arrived in order, and those that came too early.
    received: u64,
    early: OrderedMap<u64, Content>,
    ack_at: Option<u64>,
    has_closed: bool,
    has_peer_closed: bool,
    keep_alive: Option<KeepAlive>,
    /// `TCP_USER_TIMEOUT`: how long the peer may leave something unacknowledged.
    user_timeout: Option<u64>,
    /// When the last segment of the peer came, and how many probes were sent since.
    heard_at: u64,
    probes: u64,
}

/// After `idle` without a segment a probe is sent each `interval`. When `count` of them have got no answer, the peer is gone.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
struct KeepAlive {
    idle: u64,
    interval: u64,
    count: u64,
}

/// Times are nanoseconds of the steady clock.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
struct Retry {
    at: u64,
    wait: u64,
    give_up_at: u64,
    has_repeated: bool,
}

impl Connection {
    fn new(ctx: &mut Context<Msg>) -> Self {
        Self { tag: 1 + ctx.choose(1 << 32), heard_at: ctx.steady().as_nanos(), ..Self::default() }
    }

    /// Sends the unacknowledged segment at this place, or else an acknowledgement.
    fn transmit(&mut self, (from, to): Ends, place: usize, directory: Directory, ctx: &mut Context<Msg>) {
        self.ack_at = None;
        let segment = Segment {
            from,
            to,
            from_tag: self.tag,
            to_tag: self.peer_tag,
            number: self.acknowledged + place as u64,
            ack: self.received,
            content: self.unacknowledged.get(place).cloned(),
        };
        emit(segment, directory, ctx);
    }

    fn begin_waiting(&mut self, now: u64) {
        let (wait, patience) = if self.acknowledged == 0 { OPENING } else { DATA };
        let wait = wait.as_nanos();
        let give_up_at = now.saturating_add(self.user_timeout.unwrap_or(patience.as_nanos()));
        let retry = Retry { at: now + wait, wait, give_up_at, has_repeated: false };
        self.retry = (!self.unacknowledged.is_empty()).then_some(retry);
    }

    /// When it repeats a segment or gives up. Only a user timeout cuts the wait for a repetition short.
    fn retry_at(&self) -> Option<u64> {
        self.retry.map(|retry| if self.user_timeout.is_some() { retry.at.min(retry.give_up_at) } else { retry.at })
    }

    /// When it sends the next probe. A connection that repeats segments needs none.
    fn probe_at(&self) -> Option<u64> {
        let KeepAlive { idle, interval, .. } =
            self.keep_alive.filter(|_| self.retry.is_none() && self.acknowledged > 0)?;
        Some(self.heard_at.saturating_add(idle).saturating_add(interval.saturating_mul(self.probes)))
    }

    /// Sends a probe, unless the peer counts as gone. As in Linux, a user timeout takes the place of the count.
    fn probe(&mut self, (from, to): Ends, now: u64, directory: Directory, ctx: &mut Context<Msg>) -> bool {
        let is_gone = match self.user_timeout {
            Some(timeout) => self.probes > 0 && now - self.heard_at >= timeout,
            None => self.keep_alive.is_some_and(|keep_alive| self.probes >= keep_alive.count),
        };
        if !is_gone {
            self.probes += 1;
            // It has the number of a segment that the peer has got, so the peer only acknowledges it.
            let empty = single((from, to), self.peer_tag, Content::Window(0));
            emit(
                Segment { from_tag: self.tag, number: self.acknowledged - 1, ack: self.received, ..empty },
                directory,
                ctx,
            );
        }
        !is_gone
    }

    fn on_ack(&mut self, ends: Ends, ack: u64, directory: Directory, ctx: &mut Context<Msg>) {
        if ack <= self.acknowledged {
            return;
        }
        self.unacknowledged.drain(..(ack - self.acknowledged) as usize);
        self.acknowledged = ack;
        // The link works again, and the rest was probably lost too.
        if self.retry.is_some_and(|retry| retry.has_repeated) {
            (0..self.unacknowledged.len()).for_each(|place| self.transmit(ends, place, directory, ctx));
        }
        self.begin_waiting(ctx.steady().as_nanos());
    }

    fn is_over(&self) -> bool {
        self.has_closed && self.has_peer_closed && self.unacknowledged.is_empty()
    }
}

fn emit(segment: Segment, directory: Directory, ctx: &mut Context<Msg>) {
    let to = Directory::node_at(*segment.to.ip());
    if segment.content.is_some() && !directory.is_driver(to) && !directory.is_driver(ctx.id()) {
        ctx.count(SERVER_MESSAGES, 1);
    }
    ctx.send(to, Msg::signal(ctx.id(), Signal::Segment(segment)));
}

/// A segment that is sent once and belongs to no connection of this node.
fn single((from, to): Ends, to_tag: u64, content: Content) -> Segment {
    Segment { from, to, from_tag: 0, to_tag, number: 0, ack: 0, content: Some(content) }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Transport {
    directory: Directory,
    connections: OrderedMap<Ends, Connection>,
    /// When its timer fires.
    timer: Option<u64>,
}

impl Transport {
    pub(super) fn new(directory: Directory) -> Self {
        Self { directory, connections: OrderedMap::new(), timer: None }
    }

    /// How many connections there are, and how many of them wait for a segment that was sent again.
    pub(super) fn counts(&self) -> (usize, usize) {
        let stalled = self.connections.values().filter(|open| open.retry.is_some_and(|retry| retry.has_repeated));
        (self.connections.len(), stalled.count())
    }

    /// When the last of those connections will try again.
    pub(super) fn last_repetition(&self) -> u64 {
        let retries = self.connections.values().filter_map(|open| open.retry).filter(|retry| retry.has_repeated);
        retries.map(|retry| retry.at).max().unwrap_or(0)
    }

    /// Sends a packet of the program.
    pub(super) fn send(&mut self, packet: &Packet, ctx: &mut Context<Msg>) {
        let ends = (packet.from, packet.to);
        match packet.content {
            Content::Datagram(_) => return emit(single(ends, 0, packet.content.clone()), self.directory, ctx),
            Content::Reset => {
                let Some(connection) = self.connections.remove(&ends) else { return };
                return emit(single(ends, connection.peer_tag, Content::Reset), self.directory, ctx);
            }
            Content::Options { keep_alive, user_timeout } => {
                let Some(connection) = self.connections.get_mut(&ends) else { return };
                connection.keep_alive = keep_alive.map(|[idle, interval, count]| KeepAlive { idle, interval, count });
                connection.user_timeout = user_timeout;
                if let Some((retry, timeout)) = connection.retry.as_mut().zip(user_timeout) {
                    retry.give_up_at = ctx.steady().as_nanos().saturating_add(timeout);
                }
                return;
            }
            Content::Open => drop(self.connections.insert(ends, Connection::new(ctx))),
            _ => {}
        }
        self.enqueue(ends, packet.content.clone(), ctx);
    }

    /// Sends the next segment of a connection, and keeps it until it is acknowledged.
    fn enqueue(&mut self, ends: Ends, content: Content, ctx: &mut Context<Msg>) {
        let Some(connection) = self.connections.get_mut(&ends) else { return };
        connection.has_closed |= matches!(content, Content::Close | Content::Reset);
        connection.unacknowledged.push_back(content);
        connection.transmit(ends, connection.unacknowledged.len() - 1, self.directory, ctx);
        if connection.retry.is_none() {
            connection.begin_waiting(ctx.steady().as_nanos());
        }
    }

    /// Resets the connections between some addresses, its own first. Returns what the program gets.
    pub(super) fn reset(
        &mut self,
        is_meant: &dyn Fn(SocketAddrV4, SocketAddrV4) -> bool,
        ctx: &mut Context<Msg>,
    ) -> Vec<Packet> {
        let meant: Vec<Ends> = self.connections.keys().copied().filter(|(own, other)| is_meant(*own, *other)).collect();
        meant.iter().for_each(|(own, other)| self.send(&Packet::new(*own, *other, Content::Reset), ctx));
        meant.into_iter().map(|(own, other)| Packet::new(other, own, Content::Reset)).collect()
    }

    /// Resets a connection behind all that its program has written, as a kernel does on a network that keeps the order.
    pub(super) fn abort(&mut self, ends: Ends, ctx: &mut Context<Msg>) {
        match self.connections.get(&ends) {
            Some(connection) if connection.unacknowledged.contains(&Content::Reset) => {}
            Some(connection) if connection.peer_tag != 0 && !connection.unacknowledged.is_empty() => {
                self.enqueue(ends, Content::Reset, ctx);
            }
            _ => self.send(&Packet::new(ends.0, ends.1, Content::Reset), ctx),
        }
    }

    /// The program has ended. What it has written is still delivered, and the connections that it has left open are closed or reset.
    pub(super) fn end_all(&mut self, resets: bool, ctx: &mut Context<Msg>) {
        let open: Vec<Ends> = self.connections.iter().filter(|(_, it)| !it.has_closed).map(|(ends, _)| *ends).collect();
        for ends in open {
            if resets { self.abort(ends, ctx) } else { self.enqueue(ends, Content::Close, ctx) }
        }
    }

    /// Takes a segment from the network. Returns what the program gets.
    pub(super) fn receive(&mut self, segment: &Segment, ctx: &mut Context<Msg>) -> Vec<Packet> {
        let ends = (segment.to, segment.from);
        let packet = |content| Packet::new(segment.from, segment.to, content);
        let mut packets = Vec::new();
        let known = self.connections.get(&ends);
        let is_from_peer = known.is_some_and(|known| known.peer_tag == segment.from_tag);
        let is_for_this = known.is_some_and(|known| known.tag == segment.to_tag);
        let is_first_answer = known.is_some_and(|known| known.peer_tag == 0);
        match &segment.content {
            Some(datagram @ Content::Datagram(_)) => return vec![packet(datagram.clone())],
            // A reset with a tag has its place among the segments of its connection.
            Some(Content::Reset) if is_for_this && segment.from_tag == 0 => {
                self.connections.remove(&ends);
                return vec![packet(Content::Reset)];
            }
            Some(Content::Reset) if segment.from_tag == 0 => return packets,
            Some(Content::Open) if is_from_peer => {}
            Some(Content::Open) => {
                let connection = Connection { peer_tag: segment.from_tag, ..Connection::new(ctx) };
                packets.extend(self.connections.insert(ends, connection).map(|_| packet(Content::Reset)));
            }
            _ if is_for_this && (is_from_peer || is_first_answer) => {}
            None => return packets,
            Some(_) => {
                emit(single(ends, segment.from_tag, Content::Reset), self.directory, ctx);
                return packets;
            }
        }
        let connection = self.connections.get_mut(&ends).expect("it was found or made above");
        connection.peer_tag = segment.from_tag;
        connection.heard_at = ctx.steady().as_nanos();
        connection.probes = 0;
        if let Some(content) = &segment.content {
            if segment.number >= connection.received {
                connection.early.insert(segment.number, content.clone());
            }
            connection.ack_at.get_or_insert(ctx.steady().as_nanos() + ACK_DELAY.as_nanos());
        }
        while let Some(content) = connection.early.remove(&connection.received) {
            connection.received += 1;
            connection.has_peer_closed |= content == Content::Close;
            packets.push(packet(content));
        }
        if packets.last().is_some_and(|packet| packet.content == Content::Reset) {
            self.connections.remove(&ends);
            return packets;
        }
        connection.on_ack(ends, segment.ack, self.directory, ctx);
        if connection.is_over() {
            if connection.ack_at.is_some() {
                connection.transmit(ends, 0, self.directory, ctx);
            }
            self.connections.remove(&ends);
        }
        packets
    }

    /// Repeats and acknowledges what is due. Returns a packet for each connection that is given up.
    pub(super) fn on_timer(&mut self, ctx: &mut Context<Msg>) -> Vec<Packet> {
        // A clock that drifts may fire the timer a nanosecond early.
        let now = self.timer.take().unwrap_or(0).max(ctx.steady().as_nanos());
        let directory = self.directory;
        let mut packets = Vec::new();
        self.connections.retain(|ends, connection| {
            if connection.probe_at().is_some_and(|at| at <= now) && !connection.probe(*ends, now, directory, ctx) {
                packets.push(Packet::new(ends.1, ends.0, Content::Timeout));
                return false;
            }
            let is_due = connection.retry_at().is_some_and(|at| at <= now);
            if let Some(retry) = connection.retry.as_mut().filter(|_| is_due) {
                if retry.give_up_at <= now {
                    packets.push(Packet::new(ends.1, ends.0, Content::Timeout));
                    return false;
                }
                retry.wait = LONGEST_WAIT.as_nanos().min(2 * retry.wait);
                retry.at = now + retry.wait;
                retry.has_repeated = true;
                connection.transmit(*ends, 0, directory, ctx);
            }
            if connection.ack_at.is_some_and(|at| at <= now) {
                connection.transmit(*ends, connection.unacknowledged.len(), directory, ctx);
            }
            true
        });
        packets
    }

    /// Sets the timer for what is due next. Each input ends with this.
    pub(super) fn arm(&mut self, ctx: &mut Context<Msg>) {
        let times = self.connections.values().flat_map(|open| [open.ack_at, open.retry_at(), open.probe_at()]);
        let next = times.flatten().min();
        if std::mem::replace(&mut self.timer, next) != next {
            match next {
                Some(at) => ctx.arm(Timer::Transport, Span::from_nanos(at.saturating_sub(ctx.steady().as_nanos()))),
                None => ctx.disarm(Timer::Transport),
            }
        }
    }
}
