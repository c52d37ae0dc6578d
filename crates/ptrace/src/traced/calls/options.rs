//! Options of simulated sockets. Most are only remembered.

use super::{Answer, PASS, addresses, returns, sockets, transfer};
use crate::traced::Tracer;
use crate::traced::clock::SECOND;
use crate::traced::network::{Phase, Socket};
use crate::traced::thread::Thread;
use nix::errno::Errno;
use nix::libc::*;

/// The options that are remembered, by level. They tune a real network, and a correct program works without them.
#[rustfmt::skip]
const KNOWN: [(i32, &[i32]); 3] = [
    (SOL_SOCKET, &[
        SO_REUSEADDR, SO_REUSEPORT, SO_KEEPALIVE, SO_BROADCAST, SO_LINGER, SO_OOBINLINE, SO_PRIORITY, SO_RCVBUF, SO_SNDBUF,
        SO_RCVTIMEO, SO_SNDTIMEO, SO_DONTROUTE,
    ]),
    (IPPROTO_TCP, &[
        TCP_NODELAY, TCP_CORK, TCP_QUICKACK, TCP_KEEPIDLE, TCP_KEEPINTVL, TCP_KEEPCNT, TCP_USER_TIMEOUT, TCP_DEFER_ACCEPT,
        TCP_FASTOPEN, TCP_FASTOPEN_CONNECT, TCP_NOTSENT_LOWAT, TCP_MAXSEG, TCP_LINGER2,
    ]),
    (IPPROTO_IP, &[IP_TOS, IP_TTL, IP_RECVERR, IP_MTU_DISCOVER, IP_MULTICAST_ALL, IP_BIND_ADDRESS_NO_PORT]),
];

/// No value of a known option is longer.
const LONGEST: u32 = 16;

/// The level and the name of the option in a call.
fn option(thread: &Thread) -> (i32, i32) {
    let [_, level, name, ..] = thread.arguments();
    (level as i32, name as i32)
}

fn is_known((level, name): (i32, i32)) -> bool {
    KNOWN.iter().any(|(known, names)| *known == level && names.contains(&name))
}

/// Checks a value as Linux does, and returns what `getsockopt` will answer.
fn normalize(option: (i32, i32), value: Vec<u8>) -> nix::Result<Vec<u8>> {
    let number = match (option, value.first_chunk()) {
        (_, Some(bytes)) => i32::from_le_bytes(*bytes),
        ((IPPROTO_IP, _), None) => value.first().copied().unwrap_or(0).into(),
        _ => return Err(Errno::EINVAL),
    };
    let number = match option {
        (SOL_SOCKET, SO_LINGER) => return value.get(..size_of::<linger>()).map(Vec::from).ok_or(Errno::EINVAL),
        (SOL_SOCKET, SO_RCVTIMEO | SO_SNDTIMEO) if value.len() < size_of::<timeval>() => return Err(Errno::EINVAL),
        (SOL_SOCKET, SO_RCVTIMEO | SO_SNDTIMEO) => return Ok(value),
        (SOL_SOCKET, SO_RCVBUF | SO_SNDBUF) => number.saturating_mul(2),
        (SOL_SOCKET, SO_REUSEADDR | SO_REUSEPORT | SO_KEEPALIVE | SO_BROADCAST | SO_OOBINLINE)
        | (IPPROTO_TCP, TCP_NODELAY | TCP_CORK) => (number != 0).into(),
        (IPPROTO_TCP, TCP_KEEPIDLE | TCP_KEEPINTVL) if !(1..=32_767).contains(&number) => return Err(Errno::EINVAL),
        (IPPROTO_TCP, TCP_KEEPCNT) if !(1..=127).contains(&number) => return Err(Errno::EINVAL),
        (IPPROTO_TCP, TCP_USER_TIMEOUT) if number < 0 => return Err(Errno::EINVAL),
        _ => number,
    };
    Ok(number.to_le_bytes().into())
}

pub(super) fn set(tracer: &mut Tracer, thread: &mut Thread) -> Answer {
    let Some(socket) = sockets::simulated(tracer, thread) else {
        tracer.has_unix_timeouts |= matches!(option(thread), (SOL_SOCKET, SO_RCVTIMEO | SO_SNDTIMEO));
        return PASS;
    };
    if !is_known(option(thread)) {
        let (level, name) = option(thread);
        // Linux too refuses the options of IPv6 on a socket of IPv4.
        if !tracer.network.sockets[socket].is_netlink && level != IPPROTO_IPV6 {
            tracer.doubt(format!(
                "was refused socket option {name} of level {level}, which is not simulated; switch it off if the program needs it"
            ));
        }
        return Err(Errno::ENOPROTOOPT.into());
    }
    let [_, _, _, address, length, _] = thread.arguments();
    let value = thread.read(address, (length as u32).min(LONGEST) as usize)?;
    let value = normalize(option(thread), value)?;
    tracer.network.sockets[socket].options.insert(option(thread), value);
    tracer.network.report_options(socket);
    returns(0)
}

pub(super) fn get(tracer: &mut Tracer, thread: &mut Thread) -> Answer {
    let [_, _, _, address, length, _] = thread.arguments();
    let Some(index) = sockets::simulated(tracer, thread) else {
        if option(thread) != (SOL_SOCKET, SO_PEERCRED) {
            return PASS;
        }
        thread.attempt(thread.call(), thread.arguments())?;
        tracer.show_id_at(thread, address)?;
        return returns(0);
    };
    let socket = &tracer.network.sockets[index];
    let number = |value: i32| value.to_le_bytes().to_vec();
    let value = match option(thread) {
        option if socket.options.contains_key(&option) => socket.options[&option].clone(),
        (SOL_SOCKET, SO_ERROR) => number(transfer::take_error(tracer, thread, index)?.map_or(0, |error| error as i32)),
        (SOL_SOCKET, SO_DOMAIN) => number(if socket.is_netlink { AF_NETLINK } else { AF_INET }),
        (SOL_SOCKET, SO_TYPE) => number(if socket.is_udp { SOCK_DGRAM } else { SOCK_STREAM }),
        (SOL_SOCKET, SO_PROTOCOL) => number(if socket.is_udp { IPPROTO_UDP } else { IPPROTO_TCP }),
        (SOL_SOCKET, SO_ACCEPTCONN) => number((socket.phase == Phase::Listening).into()),
        (IPPROTO_TCP, TCP_INFO) => tcp_info(socket),
        (SOL_SOCKET, SO_LINGER) => vec![0; size_of::<linger>()],
        (SOL_SOCKET, SO_RCVTIMEO | SO_SNDTIMEO) => vec![0; size_of::<timeval>()],
        (level, name) if is_known((level, name)) => number(socket.option(level, name)),
        // Runtimes ask to find out what the kernel has, so this needs no warning.
        _ => return Err(Errno::ENOPROTOOPT.into()),
    };
    let room = thread.read_int(length)? as usize;
    addresses::write_sized(thread, [address, length], &value[..value.len().min(room)])?;
    returns(0)
}

/// A `tcp_info` with the state, in the numbers of Linux, and without measurements.
fn tcp_info(socket: &Socket) -> Vec<u8> {
    let mut info = vec![0; 104];
    info[0] = match (socket.phase, &socket.stream) {
        (Phase::Listening, _) => 10,
        (_, None) => 7,
        (Phase::Connecting, _) => 2,
        (_, Some(stream)) if stream.has_peer_closed => 8,
        _ => 1,
    };
    info
}

/// The nanoseconds of `SO_RCVTIMEO` or `SO_SNDTIMEO`, if the socket has that timeout.
pub(super) fn timeout(socket: &Socket, name: i32) -> Option<u64> {
    let &[seconds, micros] = socket.options.get(&(SOL_SOCKET, name))?.as_chunks().0 else { return None };
    let [seconds, micros] = [seconds, micros].map(u64::from_le_bytes);
    Some(seconds.saturating_mul(SECOND).saturating_add(micros.saturating_mul(1_000))).filter(|timeout| *timeout > 0)
}
