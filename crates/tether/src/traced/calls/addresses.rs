//! Socket addresses in the memory of a program, and the guard that keeps the program within its run.

use super::{Failure, paths};
use crate::traced::thread::Thread;
use crate::traced::{Tracer, vdso};
use nix::errno::Errno;
use nix::libc;
use std::net::{Ipv4Addr, SocketAddrV4};
use std::os::unix::ffi::OsStrExt;
use std::path::{Path, PathBuf};

/// The C library asks this cache before it reads files. It does without it.
const NAME_CACHE: &str = "/nscd/socket";

/// The sizes of `sockaddr_in` and `sockaddr_un`.
const INET_SIZE: u32 = 16;
const UNIX_SIZE: u32 = 110;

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
    let family = (libc::AF_INET as u16).to_le_bytes();
    let bytes = [&family[..], &address.port().to_be_bytes(), &address.ip().octets(), &[0; 8]].concat();
    write_sized(thread, place, &bytes)
}

/// Writes as much of a result as fits the buffer, and its length.
pub(super) fn write_sized(thread: &Thread, [buffer, length]: [u64; 2], bytes: &[u8]) -> nix::Result<()> {
    if buffer == 0 {
        return Ok(());
    }
    let room = u32::from_le_bytes(thread.read(length, 4)?.as_chunks().0[0]);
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
    tracer
        .warn(format!("could not reach {peer}, which is outside the run; name a node, such as n0, or switch this off"));
    Err(Errno::ENETUNREACH.into())
}

/// Lets a thread call `bind` or `connect` on a Unix socket, with a name in the tracer's folder.
pub(super) fn call_private(tracer: &Tracer, thread: &mut Thread, call: i64, file: u64, name: &str) -> nix::Result<()> {
    let address = [&(libc::AF_UNIX as u16).to_le_bytes(), tracer.private.path(name).as_bytes(), &[0]].concat();
    thread.write(vdso::SCRATCH, &address)?;
    thread.attempt(call, [file, vdso::SCRATCH, address.len() as u64, 0, 0, 0]).map(drop)
}

/// The name in the address of a Unix socket, if it is one. An abstract name begins with `@`.
pub(super) fn unix_name(thread: &Thread, [address, length]: [u64; 2]) -> nix::Result<Option<PathBuf>> {
    if address == 0 {
        return Ok(None);
    }
    let bytes = thread.read(address, (length as u32).min(UNIX_SIZE) as usize)?;
    Ok(match bytes.strip_prefix(&(libc::AF_UNIX as u16).to_le_bytes()) {
        None | Some([]) => None,
        Some([0, name @ ..]) => Some(format!("@{}", name.escape_ascii()).into()),
        Some(path) => {
            let path = path.split(|byte| *byte == 0).next().unwrap_or_default();
            Some(paths::resolve(thread, libc::AT_FDCWD, Path::new(std::ffi::OsStr::from_bytes(path)), true)?)
        }
    })
}

/// A program may use only the Unix sockets that it has made itself.
pub(super) fn guard_unix(tracer: &mut Tracer, thread: &Thread, place: [u64; 2]) -> Result<(), Failure> {
    let Some(name) = unix_name(thread, place)? else { return Ok(()) };
    if tracer.places.shown(&name).is_some() || tracer.unix_names.contains(&name) {
        return Ok(());
    }
    let text = name.display().to_string();
    if (name.is_relative() || name.exists()) && !text.ends_with(NAME_CACHE) {
        tracer.warn(format!("could not reach the socket {text}, which is outside the run; start its server on a node"));
    }
    Err(Errno::ENOENT.into())
}
