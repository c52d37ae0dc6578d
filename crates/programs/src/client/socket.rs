//! What a client has of its node: the lines of its input and output, a deadline, and one TCP connection at a time.

use super::Error;
use crate::node::lock;
use faultlab_core::engine::Span;
use faultlab_ptrace::{Content, Packet, Step};
use std::collections::VecDeque;
use std::future::poll_fn;
use std::net::{Ipv4Addr, SocketAddrV4};
use std::ops::Range;
use std::sync::{Arc, Mutex};
use std::task::Poll;

/// The ports that Linux gives to clients.
const PORTS: Range<u16> = 32_768..61_000;

/// The server learns of new room after so many bytes.
const WINDOW_UPDATE: u64 = 32 << 10;

/// A longer answer is given up, so that a server that never ends one cannot fill the memory.
const LONGEST_ANSWER: usize = 16 << 20;

struct Connection {
    peer: SocketAddrV4,
    is_open: bool,
    unread: Vec<u8>,
    unreported: u64,
    /// The packet after which the peer sends no more.
    end: Option<Content>,
}

struct State {
    /// The address of the last connection.
    local: SocketAddrV4,
    connection: Option<Connection>,
    /// Nanoseconds of the steady clock.
    now: u64,
    deadline: u64,
    lines: VecDeque<String>,
    step: Step,
}

impl State {
    fn send(&mut self, content: Content) {
        let peer = self.connection.as_ref().map(|connection| connection.peer);
        self.step.packets.extend(peer.map(|peer| Packet::new(self.local, peer, content)));
    }

    fn close(&mut self) {
        match &self.connection {
            Some(Connection { is_open: false, end: None, .. }) => self.send(Content::Reset),
            Some(Connection { end: None | Some(Content::Close), .. }) => self.send(Content::Close),
            _ => {}
        }
        self.connection = None;
    }
}

/// The client and its node share it.
#[derive(Clone)]
pub(crate) struct Socket(Arc<Mutex<State>>);

/// The side of the node.
impl Socket {
    /// After a restart the seed is another one, and so the ports are.
    pub(crate) fn new(address: Ipv4Addr, seed: u64) -> Self {
        let local = SocketAddrV4::new(address, PORTS.start + (seed % PORTS.len() as u64) as u16);
        let state =
            State { local, connection: None, now: 0, deadline: 0, lines: VecDeque::new(), step: Step::default() };
        Self(Arc::new(Mutex::new(state)))
    }

    pub(super) fn deliver(&self, Packet { from, to, content, .. }: &Packet) {
        let state = &mut *lock(&self.0);
        let Some(connection) = state.connection.as_mut().filter(|it| it.peer == *from && state.local == *to) else {
            if matches!(content, Content::Open | Content::Accept | Content::Data(_)) {
                state.step.packets.push(Packet::new(*to, *from, Content::Reset));
            }
            return;
        };
        match content {
            Content::Accept => connection.is_open = true,
            Content::Close | Content::Reset | Content::Timeout => connection.end = Some(content.clone()),
            Content::Data(bytes) => {
                connection.unread.extend_from_slice(bytes);
                connection.unreported += bytes.len() as u64;
                if connection.unreported >= WINDOW_UPDATE && connection.unread.len() <= LONGEST_ANSWER {
                    let room = std::mem::take(&mut connection.unreported);
                    state.send(Content::Window(room));
                }
            }
            _ => {}
        }
    }

    pub(super) fn begin_step(&self, now: u64, line: Option<&str>) {
        let mut state = lock(&self.0);
        state.now = now;
        state.lines.extend(line.map(String::from));
    }

    pub(super) fn end_step(&self) -> Step {
        std::mem::take(&mut lock(&self.0).step)
    }
}

/// The side of the client.
impl Socket {
    pub(super) async fn next_line(&self) -> String {
        poll_fn(|_| lock(&self.0).lines.pop_front().map_or(Poll::Pending, Poll::Ready)).await
    }

    pub(super) fn print(&self, line: String) {
        lock(&self.0).step.output.push(line);
    }

    pub(crate) fn log(&self, line: String) {
        lock(&self.0).step.log.push(line);
    }

    /// Nanoseconds of the steady clock.
    pub(crate) fn now(&self) -> u64 {
        lock(&self.0).now
    }

    pub(crate) async fn sleep(&self, time: Span) {
        let end = self.now() + time.as_nanos();
        poll_fn(|_| {
            let mut state = lock(&self.0);
            state.step.wake = Some(end).filter(|end| state.now < *end);
            if state.step.wake.is_some() { Poll::Pending } else { Poll::Ready(()) }
        })
        .await;
    }

    pub(super) fn warn(&self, warning: String) {
        lock(&self.0).step.notices.push(faultlab_ptrace::Notice::Remark(warning));
    }

    /// All waits from now on must end within this time.
    pub(crate) fn allow(&self, time: Span) {
        let mut state = lock(&self.0);
        state.deadline = state.now.saturating_add(time.as_nanos());
    }

    /// Whether there is a connection that can take a request. Bytes that nobody has asked for would pass for its answer.
    pub(super) fn is_connected(&self) -> bool {
        lock(&self.0).connection.as_ref().is_some_and(|it| it.is_open && it.end.is_none() && it.unread.is_empty())
    }

    pub(super) fn peer(&self) -> Option<SocketAddrV4> {
        Some(lock(&self.0).connection.as_ref()?.peer)
    }

    pub(super) fn close(&self) {
        lock(&self.0).close();
    }

    /// Replaces the connection.
    pub(super) async fn connect(&self, peer: SocketAddrV4) -> Result<(), Error> {
        {
            let mut state = lock(&self.0);
            state.close();
            let port = Some(state.local.port() + 1).filter(|port| PORTS.contains(port)).unwrap_or(PORTS.start);
            state.local.set_port(port);
            state.connection = Some(Connection { peer, is_open: false, unread: Vec::new(), unreported: 0, end: None });
            state.send(Content::Open);
        }
        let opened = self.wait(|connection| connection.is_open.then_some(())).await;
        opened.map_err(|why| Error::refused(format!("cannot connect to {peer}: {why}")))
    }

    /// Sends a request, and waits until `read` finds a whole answer. That also learns whether the server has closed the connection.
    pub(super) async fn exchange<T>(
        &self,
        request: &[u8],
        read: fn(&mut &[u8], bool) -> Option<T>,
    ) -> Result<T, Error> {
        lock(&self.0).send(Content::Data(request.into()));
        let answer = self.wait(|connection| {
            let mut rest = &connection.unread[..];
            let answer = read(&mut rest, connection.end == Some(Content::Close))?;
            connection.unread.drain(..connection.unread.len() - rest.len());
            Some(answer)
        });
        answer.await.map_err(|why| Error::unknown(format!("no answer: {why}")))
    }

    /// After a wait in vain the connection is closed: its answer may still come, and must not be taken for that of the next request.
    async fn wait<T>(&self, look: impl Fn(&mut Connection) -> Option<T>) -> Result<T, &'static str> {
        poll_fn(|_| {
            let state = &mut *lock(&self.0);
            let connection = state.connection.as_mut().expect("a client connects before it waits");
            if let Some(found) = look(connection) {
                return Poll::Ready(Ok(found));
            }
            let why = match connection.end {
                Some(Content::Close) => "the server closed the connection",
                Some(Content::Reset) if connection.is_open => "the connection was reset",
                Some(Content::Reset) => "the connection was refused",
                None if connection.unread.len() > LONGEST_ANSWER => "it has more than 16 MiB",
                None if state.now < state.deadline => {
                    state.step.wake = Some(state.deadline);
                    return Poll::Pending;
                }
                _ if connection.unread.is_empty() => "timed out",
                _ => "timed out, and what came is no whole answer in this protocol",
            };
            state.close();
            Poll::Ready(Err(why))
        })
        .await
    }
}
