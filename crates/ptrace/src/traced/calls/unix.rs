//! The names of Unix sockets, and the guard that keeps a program from the sockets of the real machine.
//!
//! All programs of the real machine share the abstract names. So each that the program uses stands for one that is unique.

use super::{Answer, Failure, PASS, addresses, files, paths, returns};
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

/// Places for an address that the kernel writes, for its length, and for the copy of a `msghdr`.
const NAME: u64 = vdso::SCRATCH;
const NAME_LENGTH: u64 = vdso::SCRATCH + 0x80;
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

/// The real file of that address, if it has one.
fn file(thread: &Thread) -> nix::Result<Option<PathBuf>> {
    let name = name(thread).filter(|name| name.first().is_some_and(|byte| *byte != 0));
    name.map(|name| paths::resolve(thread, AT_FDCWD, as_path(&name), true)).transpose()
}

impl Tracer {
    /// Replaces the address in the arguments of a call with the real one.
    pub(super) fn translate_address(&mut self, thread: &Thread, arguments: &mut [u64; 6]) -> nix::Result<()> {
        let Some(name) = name(thread) else { return Ok(()) };
        let real = match name.first() {
            Some(0) => self.real_abstract_name(name),
            // The kernel is to choose a name.
            None if thread.call() == SYS_bind => {
                self.real_abstract_name(format!("\0{:05x}", self.abstract_names.len()).into())
            }
            _ => match self.real_path(thread, as_path(&name)) {
                Some(path) => path.as_os_str().as_bytes().into(),
                None => return Ok(()),
            },
        };
        let address = [&FAMILY, &real[..]].concat();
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

    fn abstract_prefix(&self) -> String {
        format!("\0{}-", self.private.unique_name().display())
    }

    fn real_abstract_name(&mut self, name: Vec<u8>) -> Vec<u8> {
        let index = self.abstract_names.iter().position(|known| *known == name).unwrap_or_else(|| {
            self.abstract_names.push(name);
            self.abstract_names.len() - 1
        });
        format!("{}{index}", self.abstract_prefix()).into()
    }

    /// The address that the program knows for a real one.
    fn shown_address(&self, address: &[u8]) -> Option<Vec<u8>> {
        let name = address.strip_prefix(&FAMILY)?;
        if let Some(index) = name.strip_prefix(self.abstract_prefix().as_bytes()) {
            let index: usize = str::from_utf8(index).ok()?.parse().ok()?;
            return Some([&FAMILY, &self.abstract_names.get(index)?[..]].concat());
        }
        Some([&FAMILY, self.places.shown(as_path(name))?.as_os_str().as_bytes(), &[0]].concat())
    }
}

pub(super) fn bind(tracer: &mut Tracer, thread: &mut Thread) -> Answer {
    let Some(path) = file(thread)? else { return PASS };
    if path.symlink_metadata().is_ok() {
        return Err(Errno::EADDRINUSE.into());
    }
    paths::create(tracer, thread, &path, "create")
}

/// A program may use only the Unix sockets of its machine.
pub(super) fn guard(tracer: &mut Tracer, thread: &Thread) -> Result<(), Failure> {
    let Some(path) = file(thread)? else { return Ok(()) };
    if tracer.places.shown(&path).is_some() {
        return Ok(());
    }
    let text = path.display().to_string();
    if path.exists() && !OPTIONAL.iter().any(|name| text.ends_with(name)) {
        tracer
            .doubt(format!("could not reach the socket {text}, which is outside the run; start its server on a node"));
    }
    Err(Errno::ENOENT.into())
}

/// Makes a call that does not block, and corrects the address and the process id that it returns.
pub(super) fn call_with_names(tracer: &mut Tracer, thread: &mut Thread) -> Answer {
    let mut arguments = files::without_waiting(thread);
    let index = match thread.call() {
        SYS_recvmsg => return receive_message(tracer, thread, arguments),
        SYS_recvfrom => 4,
        SYS_read | SYS_readv => return PASS,
        _ => 1,
    };
    let place = [arguments[index], arguments[index + 1]];
    if place[0] == 0 {
        return returns(thread.probe(thread.call(), arguments)?);
    }
    arguments[index..index + 2].copy_from_slice(&[NAME, NAME_LENGTH]);
    thread.write_words(NAME_LENGTH, [LONGEST as u64])?;
    let result = thread.attempt(thread.call(), arguments)?;
    write_name(tracer, thread, place, NAME_LENGTH)?;
    returns(result as i64)
}

fn write_name(tracer: &Tracer, thread: &Thread, place: [u64; 2], length: u64) -> nix::Result<()> {
    let real = thread.read(NAME, LONGEST.min(thread.read_int(length)? as usize))?;
    addresses::write_sized(thread, place, &tracer.shown_address(&real).unwrap_or(real))
}

fn receive_message(tracer: &mut Tracer, thread: &mut Thread, mut arguments: [u64; 6]) -> Answer {
    let header = std::mem::replace(&mut arguments[1], HEADER);
    let [name, _, buffers, count, control, room] = thread.read_words(header)?;
    thread.write_words(HEADER, [NAME, LONGEST as u64, buffers, count, control, room, 0])?;
    let result = thread.attempt(SYS_recvmsg, arguments)?;
    write_name(tracer, thread, [name, header + addresses::NAME_LENGTH], HEADER + addresses::NAME_LENGTH)?;
    let [control_length, flags] = thread.read_words(HEADER + addresses::CONTROL_LENGTH)?;
    thread.write_words(header + addresses::CONTROL_LENGTH, [control_length, flags])?;
    // Credentials come before all other control messages.
    let is_credentials = |[_, kind]: [u64; 2]| kind == SOL_SOCKET as u64 | (SCM_CREDENTIALS as u64) << 32;
    if control_length > size_of::<cmsghdr>() as u64 && is_credentials(thread.read_words(control)?) {
        tracer.show_id_at(thread, control + size_of::<cmsghdr>() as u64)?;
    }
    returns(result as i64)
}
