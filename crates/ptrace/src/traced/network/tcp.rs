//! The tracer's end of each connection. Order and retransmission are the host's job.

use super::options::NO_OPTIONS;
use super::{Network, Socket, name};
use crate::traced::private::Private;
use crate::{Content, Packet};
use nix::errno::Errno;
use nix::poll::{PollFd, PollFlags, PollTimeout, poll};
use std::collections::VecDeque;
use std::io::{self, ErrorKind, Read, Write};
use std::net::{Shutdown, SocketAddrV4};
use std::os::fd::AsFd;
use std::os::unix::net::UnixStream;
use std::sync::LazyLock;

/// How many bytes may be on their way to the peer's socket. Then the writer must wait.
const WINDOW: u64 = 256 << 10;

/// The same within a machine, where a single thread may write a large message before it reads it.
const LOCAL_WINDOW: u64 = 2 << 20;

/// The most bytes in a packet. A receiver reports free room in steps of this size.
const SEGMENT: usize = 64 << 10;

/// The longest backlog. Beyond that of the real machine the tracer itself would block.
static LONGEST_BACKLOG: LazyLock<u32> = LazyLock::new(|| {
    let real = std::fs::read_to_string("/proc/sys/net/core/somaxconn").ok();
    real.and_then(|text| text.trim().parse().ok()).unwrap_or(128).min(4_096)
});

/// So many bytes fill the smallest send buffer. The tracer puts them into a socket that must not look writable: one that is
/// connecting, or whose window is full.
pub(in crate::traced) const PLUG: usize = 2_048;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(in crate::traced) enum Phase {
    New,
    Listening,
    Connecting,
    /// It is open, and `connect` has not said so yet.
    Accepted,
    Open,
}

pub(in crate::traced) struct Stream {
    end: UnixStream,
    /// Bytes that have arrived, and for which the socket has had no room yet.
    inbox: VecDeque<u8>,
    /// Bytes that went into the socket since the peer was last told.
    unreported: u64,
    in_flight: u64,
    window: u64,
    pub(in crate::traced) is_plugged: bool,
    /// Whether this side has stopped writing, and whether the peer has.
    pub(in crate::traced) has_closed: bool,
    pub(in crate::traced) has_peer_closed: bool,
    pub(super) reported_options: Content,
}

impl Stream {
    fn new(end: UnixStream) -> io::Result<Self> {
        end.set_nonblocking(true)?;
        Ok(Self {
            end,
            inbox: VecDeque::new(),
            unreported: 0,
            in_flight: 0,
            window: WINDOW,
            is_plugged: false,
            has_closed: false,
            has_peer_closed: false,
            reported_options: NO_OPTIONS,
        })
    }

    /// How many bytes the program may write now.
    pub(in crate::traced) fn room(&self) -> u64 {
        self.window.saturating_sub(self.in_flight)
    }

    fn unplug(&mut self) {
        if std::mem::take(&mut self.is_plugged) {
            let _ = self.end.read(&mut [0; PLUG]);
        }
    }
}

impl Drop for Stream {
    fn drop(&mut self) {
        self.unplug();
        // Closing would not do: a process that another thread of the host is starting has a copy of the descriptor for a moment.
        let _ = self.end.shutdown(Shutdown::Both);
    }
}

impl Socket {
    /// Takes the argument of `listen`. Linux queues one connection more.
    pub(in crate::traced) fn set_backlog(&mut self, length: u32) {
        self.longest_backlog = length.min(*LONGEST_BACKLOG) as usize + 1;
    }
}

impl Network {
    /// Begins a connection for a socket that has just connected to the door.
    pub(in crate::traced) fn open(&mut self, socket: usize, peer: SocketAddrV4) -> io::Result<()> {
        let stream = Stream::new(self.door.accept()?.0)?;
        let mut local = self.source(socket, peer);
        if local.port() == 0 {
            local.set_port(self.free_port());
        }
        self.bound.retain(|other| *other != socket);
        self.attach(socket, stream, local, peer);
        self.sockets[socket].phase = Phase::Connecting;
        self.say(socket, Content::Open);
        self.report_options(socket);
        Ok(())
    }

    fn attach(&mut self, number: usize, mut stream: Stream, local: SocketAddrV4, peer: SocketAddrV4) {
        if self.is_own(*peer.ip()) {
            stream.window = LOCAL_WINDOW;
        }
        let socket = &mut self.sockets[number];
        socket.local = local;
        socket.peer = Some(peer);
        socket.stream = Some(stream);
        self.connections.insert((local, peer), number);
    }

    fn detach(&mut self, number: usize) {
        let socket = &mut self.sockets[number];
        socket.stream = None;
        self.connections.remove(&(socket.local, socket.peer.expect("it has a connection")));
    }

    fn say(&mut self, socket: usize, content: Content) {
        let Socket { local, peer, .. } = self.sockets[socket];
        self.send(Packet::new(local, peer.expect("it has a connection"), content));
    }

    /// Sends bytes of the program. They join those of its last write if these have not left yet.
    pub(in crate::traced) fn write(&mut self, number: usize, mut bytes: Vec<u8>) {
        let socket = &mut self.sockets[number];
        socket.stream.as_mut().expect("it has a connection").in_flight += bytes.len() as u64;
        if let Some(Packet { from, to, content: Content::Data(earlier) }) = self.sent.last()
            && (*from, Some(*to)) == (socket.local, socket.peer)
        {
            bytes.splice(..0, earlier.iter().copied());
            self.sent.pop();
        }
        bytes.chunks(SEGMENT).for_each(|piece| self.say(number, Content::Data(piece.into())));
    }

    /// The program writes no more.
    pub(in crate::traced) fn close(&mut self, socket: usize) {
        if self.sockets[socket].stream.as_mut().is_some_and(|stream| !std::mem::replace(&mut stream.has_closed, true)) {
            self.say(socket, Content::Close);
            self.flush(socket);
        }
    }

    /// Only the kernel knows whether a closed descriptor was the last one of its socket.
    pub(super) fn find_closed(&mut self) {
        let hang_up = PollFlags::empty();
        let streams =
            self.connections.values().filter_map(|socket| Some((*socket, self.sockets[*socket].stream.as_ref()?)));
        let (sockets, mut ends): (Vec<usize>, Vec<PollFd>) =
            streams.map(|(socket, stream)| (socket, PollFd::new(stream.end.as_fd(), hang_up))).unzip();
        while poll(&mut ends, PollTimeout::ZERO) == Err(Errno::EINTR) {}
        let events: Vec<PollFlags> = ends.iter().map(|end| end.revents().unwrap_or(hang_up)).collect();
        for (number, events) in sockets.into_iter().zip(events).filter(|(_, events)| *events != hang_up) {
            let socket = &self.sockets[number];
            let is_aborted = socket.aborts() && socket.stream.as_ref().is_some_and(|stream| !stream.has_closed);
            // The kernel reports an error if the socket had unread bytes, or if its listener closed before it was accepted.
            if events.contains(PollFlags::POLLERR) || is_aborted || socket.phase == Phase::Connecting {
                self.bound.retain(|listener| !self.sockets[*listener].backlog.contains(&number));
                self.reset(number);
                self.retry_opens();
            } else {
                self.close(number);
            }
        }
    }

    /// A listener may have room again, or be gone.
    pub(in crate::traced) fn retry_opens(&mut self) {
        // They are older than all else that has arrived.
        self.overflow.append(&mut self.arrived);
        std::mem::swap(&mut self.overflow, &mut self.arrived);
    }

    fn reset(&mut self, socket: usize) {
        self.say(socket, Content::Reset);
        self.detach(socket);
    }

    pub(super) fn receive_open(&mut self, from: SocketAddrV4, to: SocketAddrV4, private: &Private) -> io::Result<()> {
        let Some(listener) = self.owner(false, from, to) else {
            self.send(Packet::new(to, from, Content::Reset));
            return Ok(());
        };
        // Linux ignores the request, and the client repeats it.
        if self.sockets[listener].backlog.len() >= self.sockets[listener].longest_backlog {
            self.overflow.push_back(Packet::new(from, to, Content::Open));
            return Ok(());
        }
        let end = match UnixStream::connect(private.path(&name(listener))) {
            Err(error) if error.kind() == ErrorKind::ConnectionRefused => {
                // The program has closed it. Another listener may share its port.
                self.bound.retain(|other| *other != listener);
                return self.receive_open(from, to, private);
            }
            end => end?,
        };
        let socket = self.add(false);
        self.attach(socket, Stream::new(end)?, to, from);
        self.sockets[socket].phase = Phase::Open;
        self.sockets[listener].backlog.push_back(socket);
        self.sockets[socket].options = self.sockets[listener].options.clone();
        self.say(socket, Content::Accept);
        self.report_options(socket);
        Ok(())
    }

    pub(super) fn receive(&mut self, from: SocketAddrV4, to: SocketAddrV4, content: Content) {
        let Some(&number) = self.connections.get(&(to, from)) else {
            self.overflow.retain(|open| (open.from, open.to) != (from, to) || content != Content::Reset);
            // The connection was that of a program which ran on this machine before.
            if matches!(content, Content::Data(_) | Content::Accept) {
                self.send(Packet::new(to, from, Content::Reset));
            }
            return;
        };
        let socket = &mut self.sockets[number];
        let stream = socket.stream.as_mut().expect("it has a connection");
        match content {
            Content::Accept => socket.phase = Phase::Accepted,
            Content::Data(bytes) => stream.inbox.extend(&*bytes),
            Content::Window(bytes) => stream.in_flight = stream.in_flight.saturating_sub(bytes),
            Content::Options { .. } => {}
            Content::Close => stream.has_peer_closed = true,
            // The program may still read all that the peer wrote.
            Content::Reset if stream.has_peer_closed => stream.has_closed = true,
            ending => {
                socket.error = Some(match ending {
                    Content::Timeout => Errno::ETIMEDOUT,
                    _ if socket.phase == Phase::Connecting => Errno::ECONNREFUSED,
                    _ => Errno::ECONNRESET,
                });
                return self.detach(number);
            }
        }
        if stream.room() > 0 {
            stream.unplug();
        }
        self.flush(number);
    }

    /// Moves what has arrived into the program's socket. Returns whether it moved anything.
    pub(super) fn flush(&mut self, socket: usize) -> bool {
        let Some(stream) = &mut self.sockets[socket].stream else { return false };
        let mut moved = 0;
        if !stream.inbox.is_empty() {
            match stream.end.write(stream.inbox.make_contiguous()) {
                Ok(written) => moved = written,
                Err(error) if error.kind() == ErrorKind::WouldBlock => {}
                // The program has closed its socket.
                Err(_) => {
                    self.reset(socket);
                    return true;
                }
            }
        }
        stream.inbox.drain(..moved);
        stream.unreported += moved as u64;
        let is_finished = stream.inbox.is_empty() && stream.has_peer_closed;
        if is_finished {
            let _ = stream.end.shutdown(Shutdown::Write);
        }
        if !stream.inbox.is_empty() && !self.backed_up.contains(&socket) {
            self.backed_up.push(socket);
        }
        if is_finished && stream.has_closed {
            self.detach(socket);
        } else if stream.unreported >= SEGMENT as u64 && !stream.has_peer_closed {
            let room = std::mem::take(&mut stream.unreported);
            self.say(socket, Content::Window(room));
        }
        moved > 0
    }
}
