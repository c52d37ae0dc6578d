//! The options of a socket that have an effect.

use super::{Network, Phase, Socket};
use crate::traced::clock::SECOND;
use crate::{Content, Packet};
use nix::libc::*;

/// What the host assumes for a new connection.
pub(super) const NO_OPTIONS: Content = Content::Options { keep_alive: None, user_timeout: None };

impl Socket {
    /// The value of an option that is a number, with the default of Linux if it was not set.
    pub(in crate::traced) fn option(&self, level: i32, name: i32) -> i32 {
        if let Some(bytes) = self.options.get(&(level, name)).and_then(|value| value.first_chunk()) {
            return i32::from_le_bytes(*bytes);
        }
        match (level, name) {
            (SOL_SOCKET, SO_RCVBUF | SO_SNDBUF) => 212_992,
            (IPPROTO_TCP, TCP_KEEPIDLE) => 7_200,
            (IPPROTO_TCP, TCP_KEEPINTVL) => 75,
            (IPPROTO_TCP, TCP_KEEPCNT) => 9,
            (IPPROTO_TCP, TCP_MAXSEG) => 1_448,
            (IPPROTO_IP, IP_TTL) => 64,
            _ => 0,
        }
    }

    /// Whether this option of `SOL_SOCKET` is switched on.
    pub(in crate::traced) fn has(&self, name: i32) -> bool {
        self.option(SOL_SOCKET, name) != 0
    }

    /// Whether `SO_LINGER` asks for a reset in place of an orderly end.
    pub(super) fn aborts(&self) -> bool {
        self.has(SO_LINGER) && self.options[&(SOL_SOCKET, SO_LINGER)].ends_with(&[0; 4])
    }

    /// Whether it may take an address that the other one has.
    pub(super) fn may_share_with(&self, other: &Self) -> bool {
        let both = |name| self.has(name) && other.has(name);
        both(SO_REUSEPORT) || both(SO_REUSEADDR) && other.phase != Phase::Listening
    }

    fn options_for_host(&self) -> Content {
        let tcp = |name| self.option(IPPROTO_TCP, name) as u64;
        let keep_alive = [tcp(TCP_KEEPIDLE) * SECOND, tcp(TCP_KEEPINTVL) * SECOND, tcp(TCP_KEEPCNT)];
        Content::Options {
            keep_alive: self.has(SO_KEEPALIVE).then_some(keep_alive),
            user_timeout: Some(tcp(TCP_USER_TIMEOUT) * 1_000_000).filter(|timeout| *timeout > 0),
        }
    }
}

impl Network {
    /// Tells the host the options of a connection to another machine, if they have changed.
    pub(in crate::traced) fn report_options(&mut self, number: usize) {
        let Some(peer) = self.sockets[number].peer.filter(|peer| !self.is_own(*peer.ip())) else { return };
        let socket = &mut self.sockets[number];
        let options = socket.options_for_host();
        if let Some(stream) = socket.stream.as_mut().filter(|stream| stream.reported_options != options) {
            stream.reported_options = options.clone();
            self.sent.push(Packet::new(socket.local, peer, options));
        }
    }
}
