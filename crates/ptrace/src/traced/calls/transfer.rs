//! Sending and receiving on simulated sockets.

use super::addresses::{CONTROL_LENGTH, NAME_LENGTH};
use super::{Answer, Failure, PASS, addresses, files, interfaces, options, returns, sockets};
use crate::traced::network::{PLUG, Phase, UNBOUND};
use crate::traced::thread::Thread;
use crate::traced::{Tracer, vdso};
use crate::{Content, Packet, Trouble};
use nix::errno::Errno;
use nix::libc;
use std::fs::File;
use std::os::unix::fs::FileExt;

/// The most bytes of a datagram.
const LONGEST_DATAGRAM: u64 = 65_507;

/// Where a `msghdr` has its flags.
const FLAGS: u64 = CONTROL_LENGTH + 8;

/// Parks a thread whose socket is not ready, unless it does not block or the timeout of this name has passed.
pub(super) fn wait(tracer: &mut Tracer, thread: &mut Thread, socket: usize, timeout: i32) -> Answer {
    files::wait(tracer, thread, options::timeout(&tracer.network.sockets[socket], timeout), 0)
}

/// Makes a socket look full until the tracer reads from its own end.
pub(super) fn plug(tracer: &mut Tracer, thread: &mut Thread, socket: usize) -> nix::Result<()> {
    let Some(stream) = tracer.network.sockets[socket].stream.as_mut().filter(|stream| !stream.is_plugged) else {
        return Ok(());
    };
    stream.is_plugged = true;
    let file = thread.descriptor().into();
    thread.attempt(libc::SYS_setsockopt, [file, libc::SOL_SOCKET as u64, libc::SO_SNDBUF as u64, vdso::ZEROS, 4, 0])?;
    thread.attempt(libc::SYS_sendto, [file, vdso::CODE, PLUG as u64, libc::MSG_DONTWAIT as u64, 0, 0]).map(drop)
}

/// The next bytes that a call writes.
fn gather(thread: &mut Thread, written: u64, most: u64) -> Result<Vec<u8>, Failure> {
    if thread.call() == libc::SYS_sendfile {
        return read_file(thread, most.min(files::length(thread)? - written));
    }
    let mut bytes = Vec::new();
    for [address, length] in files::buffers_behind(thread, written)? {
        bytes.extend(thread.read(address, length.min(most - bytes.len() as u64) as usize)?);
    }
    Ok(bytes)
}

/// The same for `sendfile`, which also moves an offset.
fn read_file(thread: &mut Thread, most: u64) -> Result<Vec<u8>, Failure> {
    let [_, source, place, count, ..] = thread.arguments();
    let path = format!("/proc/{}/fd/{}", thread.id, source as u32);
    let size = std::fs::metadata(&path).ok().filter(|file| file.is_file()).ok_or(Errno::EINVAL)?.len();
    let offset = match place {
        0 => thread.attempt(libc::SYS_lseek, [source, 0, libc::SEEK_CUR as u64, 0, 0, 0])?,
        _ => thread.read_words::<1>(place)?[0],
    };
    if (offset as i64) < 0 {
        return Err(Errno::EINVAL.into());
    }
    let mut bytes = vec![0; count.min(most).min(size.saturating_sub(offset)) as usize];
    File::open(path).and_then(|file| file.read_exact_at(&mut bytes, offset)).map_err(|_| Errno::EINVAL)?;
    let end = offset + bytes.len() as u64;
    match place {
        0 => drop(thread.attempt(libc::SYS_lseek, [source, end, libc::SEEK_SET as u64, 0, 0, 0])?),
        _ => thread.write_words(place, [end])?,
    }
    Ok(bytes)
}

/// A blocking call may have `written` some of its bytes before it was parked.
pub(super) fn send(tracer: &mut Tracer, thread: &mut Thread, number: usize, mut written: u64) -> Answer {
    if tracer.network.sent.len() as u64 > tracer.output.limits.lines {
        return Err(Failure::Program(Trouble::Flood));
    }
    let socket = &mut tracer.network.sockets[number];
    if socket.is_udp {
        return send_datagram(tracer, thread, number);
    }
    if files::message_flags(thread) & libc::MSG_OOB != 0 {
        tracer.doubt("was refused urgent data of TCP, which is not simulated".into());
        return Err(Errno::EOPNOTSUPP.into());
    }
    let room = match socket.stream.as_ref().filter(|stream| !stream.has_closed) {
        Some(stream) => stream.room(),
        None if written > 0 => return returns(written as i64),
        None => return Err(socket.error.take().map_or_else(|| broken_pipe(thread), Ok)?.into()),
    };
    let timeout = options::timeout(socket, libc::SO_SNDTIMEO);
    if room > 0 && socket.phase != Phase::Connecting {
        let bytes = gather(thread, written, room)?;
        let is_full = bytes.len() as u64 == room;
        written += bytes.len() as u64;
        tracer.network.write(number, bytes);
        if is_full {
            plug(tracer, thread, number)?;
        }
        if !is_full || written == files::length(thread)? {
            return returns(written as i64);
        }
    }
    files::wait(tracer, thread, timeout, written)
}

/// Sends `SIGPIPE` unless the call forbids it, and returns the error that goes with it.
fn broken_pipe(thread: &mut Thread) -> nix::Result<Errno> {
    if files::message_flags(thread) & libc::MSG_NOSIGNAL == 0 {
        thread.probe(libc::SYS_tkill, [thread.id.as_raw() as u64, libc::SIGPIPE as u64, 0, 0, 0, 0])?;
    }
    Ok(Errno::EPIPE)
}

fn send_datagram(tracer: &mut Tracer, thread: &mut Thread, socket: usize) -> Answer {
    let bytes = gather(thread, 0, LONGEST_DATAGRAM + 1)?;
    if tracer.network.sockets[socket].is_netlink {
        return interfaces::request(tracer, socket, &bytes);
    }
    if let Some(error) = take_error(tracer, thread, socket)? {
        return Err(error.into());
    }
    let connected = tracer.network.sockets[socket].peer;
    let to = match addresses::receiver(thread)? {
        [0, _] => connected.ok_or(Errno::EDESTADDRREQ)?,
        place => addresses::peer(tracer, thread, place)?,
    };
    let length = bytes.len() as u64;
    if length > LONGEST_DATAGRAM {
        return Err(Errno::EMSGSIZE.into());
    }
    if tracer.network.sockets[socket].local == UNBOUND {
        sockets::take_address(tracer, thread, socket, UNBOUND)?;
    }
    let from = tracer.network.source(socket, to);
    tracer.network.send(Packet::new(from, to, Content::Datagram(bytes.into())));
    returns(length as i64)
}

/// Where a call wants the address of the sender, and its length. The first may be null.
fn sender(thread: &Thread) -> nix::Result<[u64; 2]> {
    match (thread.call(), thread.arguments()) {
        (libc::SYS_recvfrom, [.., address, length]) => Ok([address, length]),
        (libc::SYS_recvmsg, [_, header, ..]) => Ok([thread.read_words::<1>(header)?[0], header + NAME_LENGTH]),
        _ => Ok([0, 0]),
    }
}

pub(super) fn receive(tracer: &mut Tracer, thread: &mut Thread, number: usize) -> Answer {
    let socket = &tracer.network.sockets[number];
    if socket.is_udp {
        return receive_datagram(tracer, thread, number);
    }
    if socket.peer.is_none() {
        return Err(Errno::ENOTCONN.into());
    }
    let has_error = socket.error.is_some();
    let is_open = socket.stream.is_some();
    let [address, length] = sender(thread)?;
    if files::is_blocking(tracer, thread) {
        let wants_all = files::message_flags(thread) & (libc::MSG_WAITALL | libc::MSG_PEEK) == libc::MSG_WAITALL;
        if wants_all && (is_open || thread.written > 0) {
            addresses::write_sized(thread, [address, length], &[])?;
            return receive_all(tracer, thread, number);
        }
        if !files::is_ready(thread, libc::POLLIN)? {
            return wait(tracer, thread, number, libc::SO_RCVTIMEO);
        }
    } else if !has_error && address == 0 {
        return PASS;
    }
    let read = thread.attempt(thread.call(), files::without_waiting(thread))?;
    // TCP names no sender.
    addresses::write_sized(thread, [address, length], &[])?;
    match tracer.network.sockets[number].error.take_if(|_| read == 0) {
        Some(error) => Err(error.into()),
        None => returns(read as i64),
    }
}

/// `MSG_WAITALL`. The socket may not hold all that the call asks for, so the bytes are taken as they come.
fn receive_all(tracer: &mut Tracer, thread: &mut Thread, socket: usize) -> Answer {
    let mut done = std::mem::take(&mut thread.written);
    while let [[address, length], ..] = files::buffers_behind(thread, done)?[..] {
        let arguments = [thread.descriptor().into(), address, length, libc::MSG_DONTWAIT as u64, 0, 0];
        match thread.attempt(libc::SYS_recvfrom, arguments) {
            Ok(0) => break,
            Err(Errno::EAGAIN) => {
                let timeout = options::timeout(&tracer.network.sockets[socket], libc::SO_RCVTIMEO);
                return files::wait(tracer, thread, timeout, done);
            }
            read => done += read?,
        }
    }
    returns(done as i64)
}

fn receive_datagram(tracer: &mut Tracer, thread: &mut Thread, socket: usize) -> Answer {
    if let Some(error) = take_error(tracer, thread, socket)? {
        return Err(error.into());
    }
    let Some((from, bytes)) = tracer.network.sockets[socket].datagrams.front().cloned() else {
        return wait(tracer, thread, socket, libc::SO_RCVTIMEO);
    };
    let mut rest = &bytes[..];
    for [address, length] in files::buffers(thread)? {
        let (piece, behind) = rest.split_at(rest.len().min(length as usize));
        thread.write(address, piece)?;
        rest = behind;
    }
    let is_netlink = tracer.network.sockets[socket].is_netlink;
    let from = if is_netlink { interfaces::netlink_address(0) } else { addresses::encode(from) };
    addresses::write_sized(thread, sender(thread)?, &from)?;
    if let (libc::SYS_recvmsg, [_, header, ..]) = (thread.call(), thread.arguments()) {
        thread.write_words(header + CONTROL_LENGTH, [0])?;
        thread.write(header + FLAGS, &(if rest.is_empty() { 0 } else { libc::MSG_TRUNC }).to_le_bytes())?;
    }
    let flags = files::message_flags(thread);
    if flags & libc::MSG_PEEK == 0 {
        tracer.network.sockets[socket].datagrams.pop_front();
        settle(tracer, thread, socket)?;
    }
    returns(if flags & libc::MSG_TRUNC == 0 { bytes.len() - rest.len() } else { bytes.len() } as i64)
}

/// Takes the error that the next call on a socket reports.
pub(super) fn take_error(tracer: &mut Tracer, thread: &mut Thread, socket: usize) -> nix::Result<Option<Errno>> {
    let error = tracer.network.sockets[socket].error.take();
    if error.is_some() {
        settle(tracer, thread, socket)?;
    }
    Ok(error)
}

/// Leaves a datagram socket with one byte if it has more to read, and else with none.
fn settle(tracer: &mut Tracer, thread: &mut Thread, socket: usize) -> nix::Result<()> {
    let socket = &mut tracer.network.sockets[socket];
    while socket.rings > usize::from(!socket.datagrams.is_empty()) {
        socket.rings -= 1;
        silence(thread)?;
    }
    Ok(())
}

/// Takes away a byte that made a datagram socket readable.
pub(super) fn silence(thread: &mut Thread) -> nix::Result<()> {
    let arguments = [thread.descriptor().into(), vdso::SCRATCH, 1, libc::MSG_DONTWAIT as u64, 0, 0];
    thread.probe(libc::SYS_recvfrom, arguments).map(drop)
}
