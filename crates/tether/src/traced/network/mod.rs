//! The sockets of a program. No real network socket ever exists.
//!
//! Each TCP socket is a Unix stream socket whose other end the tracer holds. So the kernel still takes care of descriptors, reading,
//! `epoll` and `fork`. What the program writes never enters that socket: the tracer copies it from the program's memory into packets.
//!
//! Each UDP socket is a Unix datagram socket. It holds one byte while the tracer has datagrams for it, so that it is readable.

mod options;
mod tcp;
#[cfg(test)]
mod tests;

pub(super) use tcp::{PLUG, Phase, Stream};

use super::private::Private;
use crate::{Content, Machine, Packet};
use nix::errno::Errno;
use std::collections::{BTreeMap, VecDeque};
use std::io;
use std::net::{Ipv4Addr, SocketAddrV4};
use std::ops::Range;
use std::os::unix::net::UnixListener;
use std::sync::Arc;

/// The name of the listener to which all sockets of the program connect.
pub(super) const DOOR: &str = "door";

/// The ports that Linux gives to sockets which ask for none.
const EPHEMERAL: Range<u16> = 32_768..61_000;

/// Further datagrams are dropped while so many wait to be read.
const MOST_DATAGRAMS: usize = 256;

pub(super) const UNBOUND: SocketAddrV4 = SocketAddrV4::new(Ipv4Addr::UNSPECIFIED, 0);

pub(super) struct Socket {
    pub(super) is_udp: bool,
    /// The inode of the Unix socket.
    pub(super) inode: u64,
    pub(super) local: SocketAddrV4,
    pub(super) peer: Option<SocketAddrV4>,
    pub(super) phase: Phase,
    /// The error that its next call reports.
    pub(super) error: Option<Errno>,
    /// The values of its options, by level and name.
    pub(super) options: BTreeMap<(i32, i32), Vec<u8>>,
    pub(super) stream: Option<Stream>,
    /// The sockets of a listener that the program has yet to accept.
    pub(super) backlog: VecDeque<usize>,
    pub(super) datagrams: VecDeque<(SocketAddrV4, Arc<[u8]>)>,
}

pub(super) struct Network {
    /// All sockets that the program ever had. Their places are their numbers.
    pub(super) sockets: Vec<Socket>,
    /// The listeners and the bound UDP sockets. The program may have closed some.
    pub(super) bound: Vec<usize>,
    /// The socket of each connection, by its own address and that of its peer.
    connections: BTreeMap<(SocketAddrV4, SocketAddrV4), usize>,
    /// The connections with bytes for which their socket has had no room yet.
    backed_up: Vec<usize>,
    /// Whether the program may have closed a socket since the tracer last looked.
    pub(super) may_have_closed: bool,
    /// Packets for this machine, and for others.
    pub(super) arrived: VecDeque<Packet>,
    pub(super) sent: Vec<Packet>,
    door: UnixListener,
    address: Ipv4Addr,
    hosts: Vec<Ipv4Addr>,
    last_port: u16,
}

/// The name of a socket in the tracer's folder.
pub(super) fn name(socket: usize) -> String {
    format!("socket-{socket}")
}

impl Network {
    /// `random` chooses the first port, so that a restarted program does not take the ports of its old connections.
    pub(super) fn new(machine: &Machine, private: &Private, random: u64) -> io::Result<Self> {
        let door = UnixListener::bind(private.path(DOOR))?;
        private.share(DOOR)?;
        Ok(Self {
            sockets: Vec::new(),
            bound: Vec::new(),
            connections: BTreeMap::new(),
            backed_up: Vec::new(),
            may_have_closed: false,
            arrived: VecDeque::new(),
            sent: Vec::new(),
            door,
            address: machine.address,
            hosts: machine.hosts.iter().map(|(_, address)| *address).collect(),
            last_port: EPHEMERAL.start + (random % EPHEMERAL.len() as u64) as u16,
        })
    }

    /// Adds a socket, and returns its number.
    pub(super) fn add(&mut self, is_udp: bool) -> usize {
        self.sockets.push(Socket {
            is_udp,
            inode: 0,
            local: UNBOUND,
            peer: None,
            phase: Phase::New,
            error: None,
            options: BTreeMap::new(),
            stream: None,
            backlog: VecDeque::new(),
            datagrams: VecDeque::new(),
        });
        self.sockets.len() - 1
    }

    pub(super) fn is_own(&self, address: Ipv4Addr) -> bool {
        address == self.address || address.is_loopback() || address.is_unspecified()
    }

    pub(super) fn can_reach(&self, address: Ipv4Addr) -> bool {
        self.is_own(address) || self.hosts.contains(&address)
    }

    pub(super) fn free_port(&mut self) -> u16 {
        for _ in EPHEMERAL {
            let port = if EPHEMERAL.contains(&(self.last_port + 1)) { self.last_port + 1 } else { EPHEMERAL.start };
            self.last_port = port;
            if self.bound.iter().chain(self.connections.values()).all(|other| self.sockets[*other].local.port() != port)
            {
                break;
            }
        }
        self.last_port
    }

    /// The address under which a socket appears to a peer.
    pub(super) fn source(&self, socket: usize, peer: SocketAddrV4) -> SocketAddrV4 {
        let mut local = self.sockets[socket].local;
        if local.ip().is_unspecified() {
            local.set_ip(if peer.ip().is_loopback() { Ipv4Addr::LOCALHOST } else { self.address });
        }
        local
    }

    /// The listener or UDP socket that took this address last.
    pub(super) fn owner(&self, is_udp: bool, address: SocketAddrV4) -> Option<usize> {
        self.bound.iter().rev().copied().find(|socket| {
            let Socket { local, is_udp: other, .. } = &self.sockets[*socket];
            let is_any = local.ip().is_unspecified() || address.ip().is_unspecified();
            *other == is_udp && local.port() == address.port() && (is_any || local.ip() == address.ip())
        })
    }

    pub(super) fn send(&mut self, packet: Packet) {
        if self.is_own(*packet.to.ip()) { self.arrived.push_back(packet) } else { self.sent.push(packet) }
    }

    /// Brings the sockets up to date. Returns whether one of them may have become ready.
    pub(super) fn work(&mut self, private: &Private) -> io::Result<bool> {
        if std::mem::take(&mut self.may_have_closed) {
            self.find_closed();
        }
        let mut has_changed = false;
        for socket in std::mem::take(&mut self.backed_up) {
            has_changed |= self.flush(socket);
        }
        while let Some(Packet { from, to, content }) = self.arrived.pop_front() {
            match content {
                Content::Datagram(bytes) => self.receive_datagram(from, to, bytes, private),
                Content::Open => self.receive_open(from, to, private)?,
                content => self.receive(from, to, content),
            }
            has_changed = true;
        }
        Ok(has_changed)
    }

    fn receive_datagram(&mut self, from: SocketAddrV4, to: SocketAddrV4, bytes: Arc<[u8]>, private: &Private) {
        let Some(number) = self.owner(true, to) else { return };
        let socket = &mut self.sockets[number];
        let is_wanted = socket.peer.is_none_or(|peer| peer == from) && socket.datagrams.len() < MOST_DATAGRAMS;
        if is_wanted && (!socket.datagrams.is_empty() || private.ring(&name(number))) {
            socket.datagrams.push_back((from, bytes));
        }
    }
}
