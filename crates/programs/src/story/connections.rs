//! Follows the packets of each connection, and finds its requests, their answers, and how it ends.

use super::datagrams::Datagrams;
use super::{Kind, LATE, Outcome, Request, Story, Unconnected, node_of};
use crate::wire::{CANCEL, Decoder, Message};
use faultlab_core::engine::{NodeId, Time};
use faultlab_ptrace::{Content, Packet};
use faultlab_report::words;
use std::collections::VecDeque;
use std::net::SocketAddrV4;

/// The addresses of a connection's client and server.
pub(super) type Key = (SocketAddrV4, SocketAddrV4);

/// A message that has not arrived.
#[derive(Clone, Copy)]
struct Sent {
    line: usize,
    is_error: bool,
}

/// The bytes of one direction of a connection.
#[derive(Default)]
struct Flow {
    sent: usize,
    received: usize,
    last_sent: Option<Time>,
    last_received: Option<Time>,
    /// Its messages in a stream, each with the place where it ends, or else those of each datagram.
    in_flight: VecDeque<(usize, Sent)>,
    datagrams: Datagrams<Vec<Sent>>,
}

#[derive(Default)]
pub(super) struct Connection {
    decoder: Decoder,
    /// From the server, and from the client.
    flows: [Flow; 2],
    /// Requests to which the server has sent no answer, and those for which the client still waits.
    unanswered: VecDeque<usize>,
    awaited: Vec<usize>,
    /// The line of the request that the client is still sending. A server may answer it early, or never read on.
    sending: Option<usize>,
    is_open: bool,
    pub(super) has_ended: bool,
}

impl Connection {
    /// The lines of the messages that have not reached their reader.
    pub(super) fn unread(&self) -> impl Iterator<Item = usize> {
        let of_streams = self.flows.iter().flat_map(|flow| &flow.in_flight).map(|(_, sent)| sent);
        let of_datagrams = self.flows.iter().flat_map(|flow| flow.datagrams.unread()).flatten();
        of_streams.chain(of_datagrams).map(|sent| sent.line)
    }
}

impl Story {
    /// The key of a packet's connection, and whether the packet comes from its client.
    fn connection_of(&self, Packet { from, to, .. }: &Packet) -> (Key, bool) {
        let is_from_client = !self.connections.contains_key(&(*to, *from));
        (if is_from_client { (*from, *to) } else { (*to, *from) }, is_from_client)
    }

    /// A program has sent a packet.
    pub(super) fn leave(&mut self, time: Time, packet: &Packet) {
        let (key, is_from_client) = self.connection_of(packet);
        match &packet.content {
            Content::Open => return drop(self.connections.insert(key, Connection::default())),
            Content::Close | Content::Reset if is_from_client => return self.end(time, key, None),
            Content::Data(_) | Content::Datagram(_) | Content::Close => {}
            _ => return,
        }
        let mut connection = self.connections.remove(&key).unwrap_or_default();
        let messages = match &packet.content {
            Content::Data(bytes) | Content::Datagram(bytes) => {
                let flow = &mut connection.flows[usize::from(is_from_client)];
                flow.sent += bytes.len();
                flow.last_sent = Some(time);
                connection.decoder.read(is_from_client, bytes)
            }
            _ => Vec::from_iter(connection.decoder.close()),
        };
        let mut sent = Vec::new();
        for message in messages {
            let line = match is_from_client {
                true => self.finish_request(time, packet, &message, &mut connection),
                false => {
                    let kind = self.answer(time, &mut connection);
                    self.add_message(time, packet, kind, message.text)
                }
            };
            sent.push(Sent { line, is_error: message.is_error });
        }
        let flow = &mut connection.flows[usize::from(is_from_client)];
        match &packet.content {
            Content::Datagram(bytes) => flow.datagrams.send(bytes.clone(), sent),
            _ => flow.in_flight.extend(sent.into_iter().map(|message| (flow.sent, message))),
        }
        if connection.sending.is_none()
            && let Some(text) = connection.decoder.unfinished_request()
        {
            connection.sending = Some(self.begin_request(time, packet, text, &mut connection));
        }
        self.connections.insert(key, connection);
    }

    /// Returns the number of the new line.
    fn add_message(&mut self, time: Time, packet: &Packet, kind: Kind, text: String) -> usize {
        let lead = format!("→ {}: ", self.name(Some(node_of(packet.to))));
        self.add(time, Some(node_of(packet.from)), kind, lead, text);
        self.lines.len() - 1
    }

    /// Returns the number of its line.
    fn begin_request(&mut self, time: Time, packet: &Packet, text: String, connection: &mut Connection) -> usize {
        let number = self.requests.len();
        let [client, server] = [packet.from, packet.to].map(node_of);
        self.requests.push(Request {
            client,
            server,
            method: connection.decoder.method(&text),
            socket: packet.from,
            is_preamble: false,
            is_blocking: false,
            is_decoded: true,
            begun: time,
            answered: None,
            outcome: Outcome::Open,
        });
        connection.unanswered.push_back(number);
        connection.awaited.push(number);
        self.add_message(time, packet, Kind::Request(number), text)
    }

    /// A client has sent the last byte of a request. Returns the number of its line.
    fn finish_request(&mut self, time: Time, packet: &Packet, message: &Message, connection: &mut Connection) -> usize {
        let Message { text, digest, .. } = message;
        let index = connection.sending.take();
        let index = index.unwrap_or_else(|| self.begin_request(time, packet, text.clone(), connection));
        let line = &mut self.lines[index];
        let Kind::Request(number) = line.kind else { return index };
        line.content.clone_from(text);
        let request = &mut self.requests[number];
        request.is_preamble = connection.decoder.is_preamble(text);
        request.is_blocking = connection.decoder.is_blocking(text);
        request.is_decoded = connection.decoder.understands();
        if text == CANCEL {
            request.outcome = Outcome::Answered;
            connection.awaited.clear();
        }
        if !request.is_preamble && !self.drivers.contains(&request.client) {
            let earlier = self.asked.insert((request.client, text.clone(), *digest), number);
            if earlier.is_some_and(|earlier| self.requests[earlier].has_failed()) {
                line.remark += " (a retry)";
            }
        }
        index
    }

    fn answer(&mut self, time: Time, connection: &mut Connection) -> Kind {
        let count = if connection.decoder.answers_each() { 1 } else { usize::MAX };
        let answered = connection.unanswered.drain(..count.min(connection.unanswered.len()));
        let last = answered.inspect(|number| self.requests[*number].answered = Some(time)).last();
        // A server may also send what nobody has asked for, such as the messages of a subscription.
        last.map_or(Kind::Log, Kind::Answer)
    }

    /// A program has got a packet.
    pub(super) fn arrive(&mut self, time: Time, packet: &Packet) {
        let (key, is_from_client) = self.connection_of(packet);
        let Some(connection) = self.connections.get_mut(&key) else { return };
        match &packet.content {
            Content::Data(bytes) => self.receive(time, key, is_from_client, bytes.len()),
            Content::Datagram(bytes) => {
                let datagrams = &mut connection.flows[usize::from(is_from_client)].datagrams;
                let (messages, is_certain) = datagrams.receive(bytes).unwrap_or_default();
                self.deliver(time, key, is_from_client, messages, is_certain);
            }
            _ if is_from_client => {}
            Content::Accept => connection.is_open = true,
            Content::Close => {
                // An answer of HTTP may end with its connection.
                self.receive(time, key, false, 0);
                self.end(time, key, Some("is closed"));
            }
            Content::Reset if connection.is_open => self.end(time, key, Some("is reset")),
            Content::Reset => self.end(time, key, Some("is refused")),
            Content::Timeout => self.end(time, key, Some("times out")),
            _ => {}
        }
    }

    /// Counts bytes that have arrived, and notes the messages that they complete.
    fn receive(&mut self, time: Time, key: Key, is_from_client: bool, length: usize) {
        let Some(connection) = self.connections.get_mut(&key) else { return };
        let flow = &mut connection.flows[usize::from(is_from_client)];
        flow.received += length;
        let whole = flow.in_flight.partition_point(|(end, _)| *end <= flow.received);
        let messages = flow.in_flight.drain(..whole).map(|(_, sent)| sent).collect();
        self.deliver(time, key, is_from_client, messages, true);
    }

    /// Notes messages that have arrived. If it is not certain which they are, then neither is how long they took.
    fn deliver(&mut self, time: Time, key: Key, is_from_client: bool, messages: Vec<Sent>, is_certain: bool) {
        let Some(connection) = self.connections.get_mut(&key) else { return };
        connection.flows[usize::from(is_from_client)].last_received = Some(time);
        for Sent { line, is_error } in messages {
            let line = &mut self.lines[line];
            if is_certain && time.since(line.time) > LATE {
                // Nobody reads what comes to a client that has closed its connection.
                let verb = if connection.has_ended && !is_from_client { "arrives" } else { "read" };
                line.remark += &format!(" ({verb} {} later)", words::short(time.since(line.time)));
            }
            let Kind::Answer(last) = line.kind else { continue };
            if connection.has_ended {
                line.remark += " (too late)";
            }
            for number in connection.awaited.extract_if(.., |number| *number <= last) {
                self.requests[number].outcome = Outcome::of(is_error, &line.content);
            }
        }
    }

    /// The client's end of a connection is over: in this way, or because the client has closed it.
    fn end(&mut self, time: Time, key: Key, how: Option<&str>) {
        let Some(mut connection) = self.connections.remove(&key) else { return };
        // A client may shut its own direction down right after its request, and still wait.
        let has_just_asked = connection.sending.is_none() && connection.flows[1].last_sent == Some(time);
        let still_waits = how.is_none() && !connection.awaited.is_empty() && has_just_asked;
        if !connection.has_ended && !still_waits {
            connection.has_ended = true;
            let ends = [key.0, key.1].map(node_of);
            if how.is_some() || !self.take_begun_answer(time, ends, &mut connection) {
                self.tell_loss(time, ends, how, &mut connection);
            }
        }
        self.connections.insert(key, connection);
    }

    /// A client that wants only the status closes as soon as it has that. One that closes later has waited in vain for the rest.
    ///
    /// Returns whether it is the first kind.
    fn take_begun_answer(&mut self, time: Time, [client, server]: [NodeId; 2], connection: &mut Connection) -> bool {
        let Some(&number) = connection.awaited.first() else { return false };
        if connection.flows[0].last_received != Some(time) || self.requests[number].begun >= time {
            return false;
        }
        if let Some((_, Sent { line, is_error })) = connection.flows[0].in_flight.pop_front() {
            self.requests[number].outcome = Outcome::of(is_error, &self.lines[line].content);
        } else if let Some(head) = connection.decoder.unfinished_answer() {
            self.requests[number].outcome = Outcome::of(head.is_error, &head.text);
            self.requests[number].answered = Some(time);
            let text = format!("stops reading the answer of {}: {}", self.name(Some(server)), head.text);
            self.add(time, Some(client), Kind::Answer(number), String::new(), text);
        } else {
            return false;
        }
        connection.awaited.remove(0);
        true
    }

    /// Tells what the client of a connection that has ended did not get: an answer, or the connection itself.
    fn tell_loss(&mut self, time: Time, [client, server]: [NodeId; 2], how: Option<&str>, connection: &mut Connection) {
        let name = self.name(Some(server)).to_owned();
        let first = connection.awaited.first().copied();
        connection.awaited.drain(..).for_each(|number| self.requests[number].outcome = Outcome::Unanswered);
        let missing = if connection.decoder.unfinished_answer().is_some() { "no whole answer" } else { "no answer" };
        let is_ending = self.ending.contains(&client);
        let text = match (first, how) {
            (Some(number), None) => {
                let lead = if is_ending { "is ending, with" } else { "gives up:" };
                let waited = words::short(time.since(self.requests[number].begun));
                format!("{lead} {missing} from {name} after {waited}")
            }
            (Some(_), Some(how)) => format!("gets {missing}: its connection to {name} {how}"),
            (None, None) if is_ending => return,
            _ if connection.is_open || connection.flows[1].sent > 0 => return,
            (None, Some(how)) => format!("cannot connect to {name}: the connection {how}"),
            (None, None) => format!("gives up: it cannot connect to {name}"),
        };
        if first.is_none() {
            self.unconnected.push(Unconnected { client, server, time });
        }
        self.add(time, Some(client), first.map_or(Kind::Log, Kind::NoAnswer), String::new(), text);
    }
}
