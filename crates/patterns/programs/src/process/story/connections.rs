//! Follows the packets of each connection, and finds its requests, their answers, and how it ends.

use super::wire::{Decoder, Message};
use super::{Kind, LATE, Outcome, Request, Story, Unconnected, node_of};
use faultlab_core::engine::Time;
use faultlab_report::words;
use std::collections::VecDeque;
use std::net::SocketAddrV4;
use tether::{Content, Packet};

/// The bytes of one direction of a connection.
#[derive(Default)]
struct Flow {
    sent: usize,
    received: usize,
    last_sent: Option<Time>,
    last_received: Option<Time>,
    /// The messages that have not arrived: where each ends, its line, and whether it is an error.
    in_flight: VecDeque<(usize, usize, bool)>,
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
        self.flows.iter().flat_map(|flow| &flow.in_flight).map(|(_, line, _)| *line)
    }
}

impl Story {
    /// The key of a packet's connection, and whether the packet comes from its client.
    fn connection_of(&self, Packet { from, to, .. }: &Packet) -> ((SocketAddrV4, SocketAddrV4), bool) {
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
        for message in messages {
            let line = match is_from_client {
                true => self.finish_request(time, packet, &message, &mut connection),
                false => {
                    let kind = self.answer(time, &mut connection);
                    self.add_message(time, packet, kind, message.text)
                }
            };
            let flow = &mut connection.flows[usize::from(is_from_client)];
            flow.in_flight.push_back((flow.sent, line, message.is_error));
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
        if !request.is_preamble {
            let earlier = self.asked.insert((request.client, text.clone(), *digest), number);
            if earlier.is_some_and(|it| !matches!(self.requests[it].outcome, Outcome::Open | Outcome::Answered)) {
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
            Content::Data(bytes) | Content::Datagram(bytes) => self.receive(time, key, is_from_client, bytes.len()),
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
    fn receive(&mut self, time: Time, key: (SocketAddrV4, SocketAddrV4), is_from_client: bool, length: usize) {
        let Some(connection) = self.connections.get_mut(&key) else { return };
        let flow = &mut connection.flows[usize::from(is_from_client)];
        flow.received += length;
        flow.last_received = Some(time);
        while let Some(&(_, line, is_error)) = flow.in_flight.front().filter(|(end, ..)| *end <= flow.received) {
            flow.in_flight.pop_front();
            let line = &mut self.lines[line];
            if time.since(line.time) > LATE {
                line.remark += &format!(" (read {} later)", words::short(time.since(line.time)));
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
    fn end(&mut self, time: Time, key: (SocketAddrV4, SocketAddrV4), how: Option<&str>) {
        let server = self.name(Some(node_of(key.1))).to_owned();
        let Some(connection) = self.connections.get_mut(&key).filter(|it| !it.has_ended) else { return };
        let first = connection.awaited.first().copied();
        let waited = first.map(|number| time.since(self.requests[number].begun));
        // A client may shut its own direction down right after its request, and still wait.
        let has_just_asked = connection.sending.is_none() && connection.flows[1].last_sent == Some(time);
        if how.is_none() && first.is_some() && has_just_asked {
            return;
        }
        connection.has_ended = true;
        // A client that wants only the status closes as soon as it has that. One that closes later has waited in vain for the rest.
        let flow = &connection.flows[0];
        let is_content =
            |number: &usize| how.is_none() && flow.last_received == Some(time) && self.requests[*number].begun < time;
        if let Some(number) = first.filter(is_content) {
            if let Some(&(_, line, is_error)) = flow.in_flight.front() {
                connection.awaited.remove(0);
                connection.flows[0].in_flight.pop_front();
                return self.requests[number].outcome = Outcome::of(is_error, &self.lines[line].content);
            }
            if let Some(head) = connection.decoder.unfinished_answer() {
                connection.awaited.remove(0);
                self.requests[number].outcome = Outcome::of(head.is_error, &head.text);
                self.requests[number].answered = Some(time);
                let text = format!("stops reading the answer of {server}: {}", head.text);
                return self.add(time, Some(node_of(key.0)), Kind::Answer(number), String::new(), text);
            }
        }
        let missing = if connection.decoder.unfinished_answer().is_some() { "no whole answer" } else { "no answer" };
        connection.awaited.drain(..).for_each(|number| self.requests[number].outcome = Outcome::Unanswered);
        let is_ending = self.ending.contains(&node_of(key.0));
        let (kind, text) = match (first.zip(waited), how) {
            (Some((number, waited)), None) if is_ending => (
                Kind::NoAnswer(number),
                format!("is ending, with {missing} from {server} after {}", words::short(waited)),
            ),
            (None, None) if is_ending => return,
            (Some((number, waited)), None) => {
                (Kind::NoAnswer(number), format!("gives up: {missing} from {server} after {}", words::short(waited)))
            }
            (Some((number, _)), Some(how)) => {
                (Kind::NoAnswer(number), format!("gets {missing}: its connection to {server} {how}"))
            }
            _ if connection.is_open || connection.flows[1].sent > 0 => return,
            (None, Some(how)) => (Kind::Log, format!("cannot connect to {server}: the connection {how}")),
            (None, None) => (Kind::Log, format!("gives up: it cannot connect to {server}")),
        };
        if kind == Kind::Log {
            self.unconnected.push(Unconnected { client: node_of(key.0), server: node_of(key.1), time });
        }
        self.add(time, Some(node_of(key.0)), kind, String::new(), text);
    }
}
