//! Making, naming and connecting sockets. [`network`](crate::traced::network) says what they really are.

use super::{Answer, Failure, PASS, addresses, files, interfaces, returns, transfer, unix};
use crate::Notice;
use crate::traced::Tracer;
use crate::traced::descriptors::{self, Target};
use crate::traced::network::{self, DOOR, Phase, UNBOUND};
use crate::traced::thread::{Resume, State, Thread};
use nix::errno::Errno;
use nix::libc;
use std::net::SocketAddrV4;

/// The bits of a socket's type that are no flags.
const TYPE: i32 = 0xf;

/// The simulated socket that a call is about.
pub(super) fn simulated(tracer: &mut Tracer, thread: &Thread) -> Option<usize> {
    if let Target::Socket(socket) = tracer.descriptors.target(thread) { Some(socket) } else { None }
}

pub(super) fn socket(tracer: &mut Tracer, thread: &mut Thread) -> Answer {
    let [family, kind, protocol, ..] = thread.arguments();
    let is_udp = match (family as i32, kind as i32 & TYPE, protocol as i32) {
        (libc::AF_UNIX, ..) => return PASS,
        (libc::AF_NETLINK, _, libc::NETLINK_ROUTE) => true,
        // Libraries do without these.
        (libc::AF_NETLINK, ..) => return Err(Errno::EAFNOSUPPORT.into()),
        (libc::AF_INET6, ..) => {
            tracer.unmet_need = Some("IPv6");
            return Err(Errno::EAFNOSUPPORT.into());
        }
        (libc::AF_INET, libc::SOCK_STREAM, 0 | libc::IPPROTO_TCP) => false,
        (libc::AF_INET, libc::SOCK_DGRAM, 0 | libc::IPPROTO_UDP) => true,
        (libc::AF_INET, libc::SOCK_STREAM, libc::IPPROTO_MPTCP) => return Err(Errno::EPROTONOSUPPORT.into()),
        (libc::AF_INET, libc::SOCK_STREAM | libc::SOCK_DGRAM, libc::IPPROTO_TCP | libc::IPPROTO_UDP) => {
            return Err(Errno::EPROTONOSUPPORT.into());
        }
        _ => {
            tracer.doubt("was refused a socket that is neither TCP nor UDP over IPv4; use one of these".into());
            return Err(Errno::EACCES.into());
        }
    };
    let kind = kind as i32 & !TYPE | if is_udp { libc::SOCK_DGRAM } else { libc::SOCK_STREAM };
    let file = thread.attempt(libc::SYS_socket, [libc::AF_UNIX as u64, kind as u64, 0, 0, 0, 0])?;
    let socket = tracer.network.add(is_udp);
    tracer.network.sockets[socket].is_netlink = family as i32 == libc::AF_NETLINK;
    if is_udp {
        addresses::call_private(tracer, thread, libc::SYS_bind, file, &network::name(socket))?;
    }
    hand_over(tracer, thread, file, socket)
}

/// Returns the descriptor of a new socket.
fn hand_over(tracer: &mut Tracer, thread: &Thread, descriptor: u64, socket: usize) -> Answer {
    let file = descriptors::file(thread, descriptor as u32).ok_or(Errno::EBADF)?;
    tracer.descriptors.add(&file, Target::Socket(socket));
    tracer.network.sockets[socket].inode = file.st_ino;
    returns(descriptor as i64)
}

pub(super) fn bind(tracer: &mut Tracer, thread: &mut Thread) -> Answer {
    let [_, address, length, ..] = thread.arguments();
    let Some(socket) = simulated(tracer, thread) else { return unix::bind(tracer, thread) };
    if tracer.network.sockets[socket].is_netlink {
        return returns(0);
    }
    let local = addresses::read(thread, [address, length])?;
    if tracer.network.sockets[socket].local != UNBOUND {
        return Err(Errno::EINVAL.into());
    }
    if !tracer.network.is_own(*local.ip()) {
        let text = format!("could not listen on {local}, which is not its address; use 0.0.0.0 or {{address}}");
        tracer.report(Notice::Remark(text));
        return Err(Errno::EADDRNOTAVAIL.into());
    }
    take_address(tracer, thread, socket, local)?;
    tracer.output.step.listens.extend((tracer.network.sockets[socket].is_udp && local.port() != 0).then_some(local));
    returns(0)
}

/// Gives a socket its address, with a free port in place of 0.
pub(super) fn take_address(
    tracer: &mut Tracer,
    thread: &Thread,
    socket: usize,
    mut local: SocketAddrV4,
) -> Result<(), Failure> {
    if local.port() == 0 {
        local.set_port(tracer.network.free_port());
    }
    for owner in tracer.network.rivals(socket, local) {
        if is_open(tracer, thread, owner) {
            return Err(Errno::EADDRINUSE.into());
        }
        tracer.network.bound.retain(|other| *other != owner);
    }
    tracer.network.sockets[socket].local = local;
    tracer.network.bound.retain(|other| *other != socket);
    tracer.network.bound.push(socket);
    Ok(())
}

/// Whether a process of the program has a descriptor for the socket.
fn is_open(tracer: &Tracer, thread: &Thread, socket: usize) -> bool {
    let name = format!("socket:[{}]", tracer.network.sockets[socket].inode);
    let tables = tracer.threads.iter().chain([thread]).map(|thread| format!("/proc/{}/fd", thread.id));
    let mut descriptors = tables.flat_map(std::fs::read_dir).flatten().flatten();
    descriptors.any(|descriptor| descriptor.path().read_link().is_ok_and(|target| target.as_os_str() == &*name))
}

pub(super) fn listen(tracer: &mut Tracer, thread: &mut Thread) -> Answer {
    let Some(socket) = simulated(tracer, thread) else { return PASS };
    tracer.network.sockets[socket].set_backlog(thread.arguments()[1] as u32);
    match &tracer.network.sockets[socket] {
        known if known.is_udp => return Err(Errno::EOPNOTSUPP.into()),
        known if known.phase == Phase::Listening => return returns(0),
        known if known.phase != Phase::New => return Err(Errno::EINVAL.into()),
        known => take_address(tracer, thread, socket, known.local)?,
    }
    let file = thread.descriptor().into();
    addresses::call_private(tracer, thread, libc::SYS_bind, file, &network::name(socket))?;
    thread.attempt(libc::SYS_listen, [file, libc::SOMAXCONN as u64, 0, 0, 0, 0])?;
    let listener = &mut tracer.network.sockets[socket];
    listener.phase = Phase::Listening;
    tracer.output.step.listens.push(listener.local);
    returns(0)
}

pub(super) fn accept(tracer: &mut Tracer, thread: &mut Thread) -> Answer {
    let Some(listener) = simulated(tracer, thread) else { return files::read(tracer, thread) };
    if tracer.network.sockets[listener].is_udp {
        return Err(Errno::EOPNOTSUPP.into());
    }
    if tracer.network.sockets[listener].phase != Phase::Listening {
        return Err(Errno::EINVAL.into());
    }
    let Some(&socket) = tracer.network.sockets[listener].backlog.front() else {
        return transfer::wait(tracer, thread, listener, libc::SO_RCVTIMEO);
    };
    let [file, address, length, flags, ..] = thread.arguments();
    let flags = if thread.call() == libc::SYS_accept4 { flags } else { 0 };
    let accepted = thread.attempt(libc::SYS_accept4, [file, 0, 0, flags, 0, 0])?;
    tracer.network.sockets[listener].backlog.pop_front();
    tracer.network.retry_opens();
    addresses::write(thread, [address, length], tracer.network.sockets[socket].peer.unwrap_or(UNBOUND))?;
    hand_over(tracer, thread, accepted, socket)
}

pub(super) fn connect(tracer: &mut Tracer, thread: &mut Thread) -> Answer {
    let [file, address, length, ..] = thread.arguments();
    let Some(number) = simulated(tracer, thread) else {
        unix::guard(tracer, thread)?;
        return files::change(tracer, thread);
    };
    let socket = &mut tracer.network.sockets[number];
    if let Some(error) = socket.error.take_if(|_| !socket.is_udp) {
        return Err(error.into());
    }
    let unfinished = match socket.phase {
        _ if socket.is_netlink => return returns(0),
        _ if socket.is_udp => return connect_udp(tracer, thread, number),
        Phase::New => {
            let peer = addresses::peer(tracer, thread, [address, length])?;
            if peer.ip().is_loopback() && tracer.network.owner(false, UNBOUND, peer).is_none() {
                tracer.report(Notice::Remark(format!(
                    "found no listener on {peer}; loopback stays within the node, so name a node such as n0"
                )));
            }
            addresses::call_private(tracer, thread, libc::SYS_connect, file, DOOR)?;
            tracer.network.open(number, peer)?;
            transfer::plug(tracer, thread, number)?;
            Errno::EINPROGRESS
        }
        Phase::Connecting if socket.stream.is_none() => {
            renew(tracer, thread, number)?;
            return Ok(State::Ready(Resume::Repeat));
        }
        Phase::Connecting => Errno::EALREADY,
        Phase::Accepted => {
            socket.phase = Phase::Open;
            return returns(0);
        }
        Phase::Listening | Phase::Open => return Err(Errno::EISCONN.into()),
    };
    transfer::wait(tracer, thread, number, libc::SO_SNDTIMEO).map_err(|_| unfinished.into())
}

/// Gives a socket whose `connect` has failed a new Unix socket under the same descriptor, so that it can try again.
fn renew(tracer: &mut Tracer, thread: &mut Thread, socket: usize) -> Result<(), Failure> {
    let descriptor = thread.descriptor().into();
    let [_, flags] = thread.position_and_flags().ok_or(Errno::EBADF)?;
    let kind = libc::SOCK_STREAM as u64 | flags & libc::O_NONBLOCK as u64;
    let file = thread.attempt(libc::SYS_socket, [libc::AF_UNIX as u64, kind, 0, 0, 0, 0])?;
    thread.attempt(libc::SYS_dup3, [file, descriptor, flags & libc::O_CLOEXEC as u64, 0, 0, 0])?;
    thread.attempt(libc::SYS_close, [file, 0, 0, 0, 0, 0])?;
    tracer.network.sockets[socket].phase = Phase::New;
    hand_over(tracer, thread, descriptor, socket).map(drop)
}

fn connect_udp(tracer: &mut Tracer, thread: &Thread, socket: usize) -> Answer {
    let [_, address, length, ..] = thread.arguments();
    if thread.read(address, 2)? == (libc::AF_UNSPEC as u16).to_le_bytes() {
        tracer.network.sockets[socket].peer = None;
        return returns(0);
    }
    let peer = addresses::peer(tracer, thread, [address, length])?;
    if tracer.network.sockets[socket].local == UNBOUND {
        take_address(tracer, thread, socket, tracer.network.source(socket, peer))?;
    }
    tracer.network.sockets[socket].peer = Some(peer);
    returns(0)
}

pub(super) fn shutdown(tracer: &mut Tracer, thread: &mut Thread) -> Answer {
    let Some(number) = simulated(tracer, thread) else { return files::change(tracer, thread) };
    let socket = &mut tracer.network.sockets[number];
    match thread.arguments()[1] as i32 {
        ..libc::SHUT_RD | 3.. => return Err(Errno::EINVAL.into()),
        libc::SHUT_WR if socket.phase == Phase::Listening => return returns(0),
        // Servers wake a thread in `accept` this way.
        _ if socket.phase == Phase::Listening => socket.phase = Phase::New,
        _ if socket.peer.is_none() || socket.stream.is_none() && !socket.is_udp => return Err(Errno::ENOTCONN.into()),
        libc::SHUT_RD => {}
        _ => tracer.network.close(number),
    }
    files::change(tracer, thread)
}

/// `getsockname` and `getpeername`.
pub(super) fn name(tracer: &mut Tracer, thread: &mut Thread) -> Answer {
    let Some(number) = simulated(tracer, thread) else { return unix::call_with_names(tracer, thread) };
    let socket = &tracer.network.sockets[number];
    let is_connected = socket.is_udp || socket.stream.is_some() && socket.phase != Phase::Connecting;
    let name = match thread.call() {
        _ if socket.is_netlink => interfaces::netlink_address(number + 1),
        libc::SYS_getsockname => addresses::encode(socket.local),
        _ => addresses::encode(socket.peer.filter(|_| is_connected).ok_or(Errno::ENOTCONN)?),
    };
    let [_, address, length, ..] = thread.arguments();
    addresses::write_sized(thread, [address, length], &name)?;
    returns(0)
}
