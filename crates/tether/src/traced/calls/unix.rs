//! The names of Unix sockets, and the guard that keeps a program from the sockets of the real machine.

use super::{Answer, Failure, PASS, addresses, paths};
use crate::traced::thread::Thread;
use crate::traced::{Tracer, vdso};
use nix::errno::Errno;
use nix::libc::*;
use std::ffi::OsStr;
use std::os::unix::ffi::OsStrExt;
use std::path::{Path, PathBuf};

const FAMILY: [u8; 2] = (AF_UNIX as u16).to_le_bytes();
const LONGEST: usize = size_of::<sockaddr_un>();

/// The C library asks this cache before it reads files, and logs to this socket. It does without both.
const OPTIONAL: [&str; 3] = ["/nscd/socket", "/dev/log", "/journal/dev-log"];

/// A place for the copy of a `msghdr`.
const HEADER: u64 = vdso::PATHS[1];

/// What follows the family in the address that a call names, if that is the address of a Unix socket.
fn name(thread: &Thread) -> Option<Vec<u8>> {
    let [address @ (1..), length] = addresses::receiver(thread).ok()? else { return None };
    let length = Some(length as u32 as usize).filter(|length| *length <= LONGEST)?;
    Some(thread.read(address, length).ok()?.strip_prefix(&FAMILY)?.into())
}

fn as_path(name: &[u8]) -> &Path {
    Path::new(OsStr::from_bytes(name.split(|byte| *byte == 0).next().unwrap_or_default()))
}

/// The real file of that address. An abstract name begins with `@`.
fn file(thread: &Thread) -> nix::Result<Option<PathBuf>> {
    match name(thread).as_deref() {
        None | Some([]) => Ok(None),
        Some([0, name @ ..]) => Ok(Some(format!("@{}", name.escape_ascii()).into())),
        Some(name) => paths::resolve(thread, AT_FDCWD, as_path(name), true).map(Some),
    }
}

impl Tracer {
    /// Replaces the address in the arguments of a call with the real one.
    pub(super) fn translate_address(&mut self, thread: &Thread, arguments: &mut [u64; 6]) -> nix::Result<()> {
        let Some(name) = name(thread) else { return Ok(()) };
        let Some(real) = self.real_path(thread, as_path(&name)) else { return Ok(()) };
        let address = [&FAMILY, real.as_os_str().as_bytes()].concat();
        if address.len() > LONGEST {
            return Err(Errno::ENAMETOOLONG);
        }
        let place = [vdso::PATHS[0], address.len() as u64];
        match thread.call() {
            SYS_sendto => arguments[4..].copy_from_slice(&place),
            SYS_sendmsg => {
                thread.write_words(HEADER, thread.read_words::<7>(arguments[1])?)?;
                thread.write_words(HEADER, place)?;
                arguments[1] = HEADER;
            }
            _ => arguments[1..3].copy_from_slice(&place),
        }
        thread.write(place[0], &address)
    }
}

pub(super) fn bind(tracer: &mut Tracer, thread: &mut Thread) -> Answer {
    // The kernel refuses a file that exists, and it must not count as the program's.
    let Some(path) = file(thread)?.filter(|path| path.symlink_metadata().is_err()) else { return PASS };
    let answer = match path.is_absolute() {
        true => paths::create(tracer, thread, &path, "create")?,
        false => super::returns(thread.attempt(thread.call(), thread.arguments())? as i64)?,
    };
    tracer.unix_names.push(path);
    Ok(answer)
}

/// A program may use only the Unix sockets that it has made itself.
pub(super) fn guard(tracer: &mut Tracer, thread: &Thread) -> Result<(), Failure> {
    let Some(path) = file(thread)? else { return Ok(()) };
    if tracer.places.shown(&path).is_some() || tracer.unix_names.contains(&path) {
        return Ok(());
    }
    let text = path.display().to_string();
    if (path.is_relative() || path.exists()) && !OPTIONAL.iter().any(|name| text.ends_with(name)) {
        tracer.warn(format!("could not reach the socket {text}, which is outside the run; start its server on a node"));
    }
    Err(Errno::ENOENT.into())
}
