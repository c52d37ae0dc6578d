//! The sockets of a program. No real network socket ever exists.
//!
//! Each TCP socket is a Unix stream socket whose other end the tracer holds. So the kernel still takes care of descriptors, reading,
//! `epoll` and `fork`. What the program writes never enters that socket: the tracer copies it from the program's memory into packets.
//!
//! Each UDP socket is a Unix datagram socket. It gets a byte for each datagram that the tracer has for it, so that it is readable.

mod options;
mod splits;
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

/// A Unix socket may hold only ten datagrams.
const MOST_RINGS: usize = 8;

pub(super) const UNBOUND: SocketAddrV4 = SocketAddrV4::new(Ipv4Addr::UNSPECIFIED, 0);

pub(super) struct Socket {
    pub(super) is_udp: bool,
    /// Whether it is a netlink socket, which is a UDP socket in all other respects.
    pub(super) is_netlink: bool,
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
    /// Until this time a thread that begins to read it gets no processor. See `suspension`.
    pub(super) read_from: u64,
    /// The sockets of a listener that the program has yet to accept.
    pub(super) backlog: VecDeque<usize>,
    longest_backlog: usize,
    pub(super) datagrams: VecDeque<(SocketAddrV4, Arc<[u8]>)>,
    /// How many bytes its Unix socket holds for them.
    pub(super) rings: usize,
}

impl Socket {
    fn is_at(&self, is_udp: bool, address: SocketAddrV4) -> bool {
        let is_any = self.local.ip().is_unspecified() || address.ip().is_unspecified();
        self.is_udp == is_udp && self.local.port() == address.port() && (is_any || self.local == address)
    }
}

pub(super) struct Network {
    /// All sockets that the program ever had. Their places are their numbers.
    pub(super) sockets: Vec<Socket>,
    /// The sockets that have an address and no TCP connection. The program may have closed some.
    pub(super) bound: Vec<usize>,
    /// The socket of each connection, by its own address and that of its peer.
    connections: BTreeMap<(SocketAddrV4, SocketAddrV4), usize>,
    /// The connections with bytes for which their socket has had no room yet.
    backed_up: Vec<usize>,
    /// Whether the program may have closed a socket since the tracer last looked.
    pub(super) may_have_closed: bool,
    /// The connections that are to be opened when their listener has room.
    overflow: VecDeque<Packet>,
    /// Packets from the host, which may be split before they arrive.
    pub(super) incoming: VecDeque<Packet>,
    splits: splits::Splits,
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
            overflow: VecDeque::new(),
            incoming: VecDeque::new(),
            splits: splits::Splits::new(machine.splits_per_million, random),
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
            is_netlink: false,
            inode: 0,
            local: UNBOUND,
            peer: None,
            phase: Phase::New,
            error: None,
            options: BTreeMap::new(),
            stream: None,
            read_from: 0,
            backlog: VecDeque::new(),
            longest_backlog: 0,
            datagrams: VecDeque::new(),
            rings: 0,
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

    /// The sockets that keep this one from taking an address. The program may have closed some.
    pub(super) fn rivals(&self, number: usize, address: SocketAddrV4) -> Vec<usize> {
        let socket = &self.sockets[number];
        let is_rival = |other: &Socket| other.is_at(socket.is_udp, address) && !socket.may_share_with(other);
        let others = self.bound.iter().chain(self.connections.values()).copied();
        others.filter(|other| *other != number && is_rival(&self.sockets[*other])).collect()
    }

    /// The listener or UDP socket that gets a packet.
    pub(super) fn owner(&self, is_udp: bool, from: SocketAddrV4, to: SocketAddrV4) -> Option<usize> {
        let accepts = |(_, socket): &(usize, &Socket)| match is_udp {
            true => socket.peer.is_none_or(|peer| peer == from),
            false => socket.phase == Phase::Listening,
        };
        let bound = self.bound.iter().map(|number| (*number, &self.sockets[*number]));
        let owners: Vec<_> = bound.filter(|(_, socket)| socket.is_at(is_udp, to)).filter(accepts).collect();
        let (last, socket) = *owners.last()?;
        let shares = socket.has(nix::libc::SO_REUSEPORT);
        Some(if shares { owners[usize::from(from.port()) % owners.len()].0 } else { last })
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
        self.admit();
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
        while let Some(owner) = self.owner(true, from, to) {
            if self.queue_datagram(owner, from, bytes.clone(), private) {
                return;
            }
            self.bound.retain(|other| *other != owner);
        }
        // So a resolver learns at once that its machine has no name server.
        let sender = self.owner(true, to, from).filter(|sender| self.sockets[*sender].peer.is_some());
        if let Some(sender) = sender.filter(|_| self.is_own(*from.ip())) {
            self.sockets[sender].error = Some(Errno::ECONNREFUSED);
            self.ring(sender, private);
        }
    }

    /// Returns whether the socket is still open.
    pub(super) fn queue_datagram(
        &mut self,
        number: usize,
        from: SocketAddrV4,
        bytes: Arc<[u8]>,
        private: &Private,
    ) -> bool {
        let is_open = self.ring(number, private);
        let socket = &mut self.sockets[number];
        if is_open && socket.datagrams.len() < MOST_DATAGRAMS {
            socket.datagrams.push_back((from, bytes));
        }
        is_open
    }

    /// Makes a datagram socket readable, which is a new edge for `epoll`. Returns whether it is still open.
    fn ring(&mut self, number: usize, private: &Private) -> bool {
        let rings = &mut self.sockets[number].rings;
        if *rings == MOST_RINGS {
            return true;
        }
        let is_open = private.ring(&name(number));
        *rings += usize::from(is_open);
        is_open
    }
}
