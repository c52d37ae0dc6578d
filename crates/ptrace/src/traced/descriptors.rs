//! What the descriptors of a program point to.
//!
//! A descriptor counts by what it points to and not by its number, because a wrapper script gives its children other streams. Asking
//! `/proc` takes longer than the stop itself, so the answers are kept until the descriptor is closed.

use super::thread::Thread;
use nix::unistd::Pid;
use rustix::fs::{FileType, Stat, major, minor, stat};
use rustix::process::{self, PidfdFlags, PidfdGetfdFlags, pidfd_getfd, pidfd_open};
use std::collections::BTreeMap;
use std::os::fd::OwnedFd;

/// What a descriptor points to.
#[derive(Clone, Copy)]
pub(super) enum Target {
    Input,
    Output,
    Log,
    /// `/dev/random` or `/dev/urandom`.
    Random,
    /// The simulated socket with this number.
    Socket(usize),
    /// The simulated `timerfd` with this number.
    Timer(usize),
    Channel(Channel),
    /// Anything that never blocks.
    File,
}

/// A file of the kernel on which a thread may wait for another.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Channel {
    Pipe,
    Unix,
    /// A `signalfd`.
    Signals,
    /// An event counter or the like.
    Other,
}

#[derive(Default)]
pub(super) struct Descriptors {
    /// The files that the tracer knows, by device and inode.
    special: BTreeMap<(u64, u64), Target>,
    targets: BTreeMap<(Pid, u32), Target>,
    flags: BTreeMap<(Pid, u32), i32>,
    /// The tracer's copies of the descriptors of `epoll` sets.
    sets: BTreeMap<(Pid, u32), Option<OwnedFd>>,
}

/// The file behind a descriptor of a thread.
pub(super) fn file(thread: &Thread, descriptor: u32) -> Option<Stat> {
    stat(format!("/proc/{}/fd/{descriptor}", thread.id)).ok()
}

/// Whether the first argument of a thread's call is such a file of the kernel, as `signalfd`.
fn is_anonymous(thread: &Thread, kind: &str) -> bool {
    let name = std::fs::read_link(format!("/proc/{}/fd/{}", thread.id, thread.descriptor()));
    name.is_ok_and(|name| name.ends_with(format!("anon_inode:[{kind}]")))
}

impl Descriptors {
    pub(super) fn add(&mut self, file: &Stat, target: Target) {
        self.special.insert((file.st_dev, file.st_ino), target);
    }

    /// What the first argument of a thread's call points to.
    pub(super) fn target(&mut self, thread: &Thread) -> Target {
        let key = (thread.process, thread.descriptor());
        if let Some(target) = self.targets.get(&key) {
            return *target;
        }
        let Some(file) = file(thread, thread.descriptor()) else { return Target::File };
        let target = match (self.special.get(&(file.st_dev, file.st_ino)), FileType::from_raw_mode(file.st_mode)) {
            (Some(target), _) => *target,
            (_, FileType::CharacterDevice) if matches!((major(file.st_rdev), minor(file.st_rdev)), (1, 8 | 9)) => {
                Target::Random
            }
            (_, FileType::Fifo) => Target::Channel(Channel::Pipe),
            (_, FileType::Socket) => Target::Channel(Channel::Unix),
            (_, FileType::Unknown) if is_anonymous(thread, "signalfd") => Target::Channel(Channel::Signals),
            (_, FileType::Unknown) => Target::Channel(Channel::Other),
            _ => Target::File,
        };
        self.targets.insert(key, target);
        target
    }

    /// The inode of the pipe behind a descriptor, if the program has made that pipe.
    pub(super) fn own_pipe(&self, thread: &Thread, descriptor: u32) -> Option<u64> {
        let file = file(thread, descriptor).filter(|file| FileType::from_raw_mode(file.st_mode) == FileType::Fifo)?;
        (!self.special.contains_key(&(file.st_dev, file.st_ino))).then_some(file.st_ino)
    }

    /// The flags of that descriptor, as `open` takes them.
    pub(super) fn flags(&mut self, thread: &Thread) -> i32 {
        *self
            .flags
            .entry((thread.process, thread.descriptor()))
            .or_insert_with(|| thread.position_and_flags().map_or(nix::libc::O_NONBLOCK, |[_, flags]| flags as i32))
    }

    /// A copy of that descriptor, if it is an `epoll` set. Old kernels and some containers give none.
    pub(super) fn epoll_set(&mut self, thread: &Thread) -> Option<&OwnedFd> {
        let copy = || {
            let owner =
                process::Pid::from_raw(thread.process.as_raw()).filter(|_| is_anonymous(thread, "eventpoll"))?;
            let owner = pidfd_open(owner, PidfdFlags::empty()).ok()?;
            pidfd_getfd(owner, thread.descriptor() as i32, PidfdGetfdFlags::empty()).ok()
        };
        self.sets.entry((thread.process, thread.descriptor())).or_insert_with(copy).as_ref()
    }

    /// The flags of a file change, and other descriptors may share them.
    pub(super) fn forget_flags(&mut self) {
        self.flags.clear();
    }

    /// One descriptor of a process, or all of them, may have another meaning from now on.
    pub(super) fn forget(&mut self, process: Pid, descriptor: Option<u32>) {
        if let Some(descriptor) = descriptor {
            self.targets.remove(&(process, descriptor));
            self.flags.remove(&(process, descriptor));
            self.sets.remove(&(process, descriptor));
        } else {
            self.targets.retain(|(owner, _), _| *owner != process);
            self.sets.retain(|(owner, _), _| *owner != process);
            self.forget_flags();
        }
    }
}
