//! Socket addresses in the memory of a program, and the guard that keeps the program within its run.

use super::Failure;
use crate::traced::thread::Thread;
use crate::traced::{Tracer, vdso};
use nix::errno::Errno;
use nix::libc;
use std::net::{Ipv4Addr, SocketAddrV4};

const INET_SIZE: u32 = 16;

/// Where a `msghdr` has the length of its address, and that of its control data with its flags behind it.
pub(super) const NAME_LENGTH: u64 = 8;
pub(super) const CONTROL_LENGTH: u64 = 40;

/// Where the address lies that a call names, and its length. The first may be null.
pub(super) fn receiver(thread: &Thread) -> nix::Result<[u64; 2]> {
    match (thread.call(), thread.arguments()) {
        (libc::SYS_sendto, [.., address, length]) | (libc::SYS_bind | libc::SYS_connect, [_, address, length, ..]) => {
            Ok([address, length])
        }
        (libc::SYS_sendmsg, [_, header, ..]) => thread.read_words(header),
        _ => Ok([0, 0]),
    }
}

pub(super) fn read(thread: &Thread, [address, length]: [u64; 2]) -> nix::Result<SocketAddrV4> {
    if (length as u32) < INET_SIZE {
        return Err(Errno::EINVAL);
    }
    let [family, _, high, low, a, b, c, d] = thread.read_words::<1>(address)?[0].to_le_bytes();
    if i32::from(family) != libc::AF_INET {
        return Err(Errno::EAFNOSUPPORT);
    }
    Ok(SocketAddrV4::new(Ipv4Addr::new(a, b, c, d), u16::from_be_bytes([high, low])))
}

/// Writes an address to a buffer whose length lies at `length`.
pub(super) fn write(thread: &Thread, place: [u64; 2], address: SocketAddrV4) -> nix::Result<()> {
    write_sized(thread, place, &encode(address))
}

pub(super) fn encode(address: SocketAddrV4) -> Vec<u8> {
    let family = (libc::AF_INET as u16).to_le_bytes();
    [&family[..], &address.port().to_be_bytes(), &address.ip().octets(), &[0; 8]].concat()
}

/// Writes as much of a result as fits the buffer, and its length.
pub(super) fn write_sized(thread: &Thread, [buffer, length]: [u64; 2], bytes: &[u8]) -> nix::Result<()> {
    if buffer == 0 {
        return Ok(());
    }
    let room = thread.read_int(length)?;
    thread.write(buffer, &bytes[..bytes.len().min(room as usize)])?;
    thread.write(length, &(bytes.len() as u32).to_le_bytes())
}

/// Reads the address of a peer, which must be a machine of the run.
pub(super) fn peer(tracer: &mut Tracer, thread: &Thread, place: [u64; 2]) -> Result<SocketAddrV4, Failure> {
    let mut peer = read(thread, place)?;
    if peer.ip().is_unspecified() {
        peer.set_ip(Ipv4Addr::LOCALHOST);
    }
    if tracer.network.can_reach(*peer.ip()) {
        return Ok(peer);
    }
    let cure = "name a node, such as n0, or switch this off";
    tracer.doubt(format!("could not reach {peer}, which is outside the run; {cure}"));
    Err(Errno::ENETUNREACH.into())
}

/// Lets a thread call `bind` or `connect` on a Unix socket, with a name in the tracer's folder.
pub(super) fn call_private(tracer: &Tracer, thread: &mut Thread, call: i64, file: u64, name: &str) -> nix::Result<()> {
    let address = [&(libc::AF_UNIX as u16).to_le_bytes(), tracer.private.path(name).as_bytes(), &[0]].concat();
    thread.write(vdso::SCRATCH, &address)?;
    thread.attempt(call, [file, vdso::SCRATCH, address.len() as u64, 0, 0, 0]).map(drop)
}
