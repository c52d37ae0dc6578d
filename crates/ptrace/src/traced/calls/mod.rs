//! The system calls that the tracer answers. `filter` has those that run at full speed, and all others are `refused`.

mod addresses;
mod channels;
mod disk;
mod epoll;
mod files;
mod filter;
mod futex;
mod interfaces;
mod limits;
mod locks;
mod options;
mod paths;
mod poll;
mod processes;
mod refused;
mod segments;
mod sockets;
mod system;
mod time;
mod timers;
mod transfer;
mod translate;
mod unix;

pub(super) use disk::take_back_offset;
pub(super) use epoll::can_answer_again;
pub(super) use filter::{makes_descriptor, rules};
pub(super) use limits::{LIMITS, Limits, fix_limits, lacks_descriptors, raise_own_file_limit};
pub(super) use segments::Segment;
pub(super) use time::write_time_left;
pub(super) use timers::Timer;

use super::Tracer;
use super::needs;
use super::shortage::FORKS;
use super::thread::{Resume, State, Thread, Wait};
use crate::Trouble;
use nix::errno::Errno;
use nix::libc::*;

/// Why a call has no result.
enum Failure {
    /// The call fails, and the program goes on.
    Call(Errno),
    Program(Trouble),
}

impl From<Errno> for Failure {
    fn from(error: Errno) -> Self {
        Self::Call(error)
    }
}

impl From<std::io::Error> for Failure {
    fn from(error: std::io::Error) -> Self {
        Self::Program(error.into())
    }
}

type Answer = Result<State, Failure>;
type Handler = fn(&mut Tracer, &mut Thread) -> Answer;

/// The kernel carries the call out.
const PASS: Answer = Ok(State::Ready(Resume::Continue));

fn returns(result: i64) -> Answer {
    Ok(State::Ready(Resume::Return(result)))
}

/// The same as [`PASS`] for a call that cannot block, but the tracer sees whether the real machine has refused it.
fn observe(thread: &mut Thread) -> Answer {
    returns(thread.probe(thread.call(), thread.arguments())?)
}

const HANDLERS: &[(&[i64], Handler)] = &[
    (&[SYS_futex], futex::futex),
    (&[SYS_read, SYS_readv, SYS_recvfrom, SYS_recvmsg], files::read),
    (&[SYS_write, SYS_writev, SYS_sendto, SYS_sendmsg, SYS_sendfile], files::write),
    (&[SYS_close, SYS_close_range, SYS_dup2, SYS_dup3], files::close),
    (&[SYS_epoll_ctl], poll::control),
    (&[SYS_fcntl], files::fcntl),
    (&[SYS_flock], locks::lock),
    (&[SYS_ioctl], files::ioctl),
    (&[SYS_poll, SYS_ppoll, SYS_select, SYS_pselect6, SYS_epoll_wait, SYS_epoll_pwait, SYS_epoll_pwait2], poll::poll),
    (&[SYS_wait4, SYS_waitid], poll::child),
    (&[SYS_pause, SYS_rt_sigsuspend, SYS_rt_sigtimedwait], poll::signal),
    (&[SYS_clock_gettime, SYS_gettimeofday, SYS_time], time::read),
    (&[SYS_nanosleep, SYS_clock_nanosleep], time::sleep),
    (&[SYS_sched_yield], time::yield_now),
    (&[SYS_timerfd_create], timers::create),
    (&[SYS_timerfd_settime, SYS_timerfd_gettime], timers::set),
    (&[SYS_setitimer, SYS_getitimer, SYS_alarm], timers::alarm),
    (&[SYS_timer_create], timers::create_posix),
    (&[SYS_timer_settime, SYS_timer_gettime, SYS_timer_getoverrun, SYS_timer_delete], timers::set),
    (&[SYS_getrandom], system::random),
    (&[SYS_sched_getaffinity], system::cores),
    (&[SYS_getcpu], system::core),
    (&[SYS_uname], system::host_name),
    (&[SYS_socket], sockets::socket),
    (&[SYS_bind], sockets::bind),
    (&[SYS_listen], sockets::listen),
    (&[SYS_accept, SYS_accept4], sockets::accept),
    (&[SYS_connect], sockets::connect),
    (&[SYS_shutdown], sockets::shutdown),
    (&[SYS_getsockname, SYS_getpeername], sockets::name),
    (&[SYS_setsockopt], options::set),
    (&[SYS_getsockopt], options::get),
    (&[SYS_pwrite64, SYS_pwritev], disk::write),
    (&[SYS_pwritev2], disk::write_with_flags),
    (&[SYS_ftruncate, SYS_fallocate], disk::resize),
    (&[SYS_fsync, SYS_fdatasync, SYS_sync, SYS_syncfs, SYS_sync_file_range], disk::sync),
    (&[SYS_mmap], disk::map),
    (&[SYS_mprotect], disk::protect),
    (&[SYS_msync], disk::sync_mapping),
    (&[SYS_getcwd], paths::current_folder),
    (&[SYS_readlink, SYS_readlinkat], paths::read_link),
    (&[SYS_open, SYS_openat, SYS_creat], paths::open),
    (
        &[SYS_mkdir, SYS_mkdirat, SYS_mknod, SYS_mknodat, SYS_link, SYS_linkat, SYS_symlink, SYS_symlinkat],
        paths::change,
    ),
    (&[SYS_unlink, SYS_unlinkat, SYS_rmdir, SYS_rename, SYS_renameat, SYS_renameat2, SYS_truncate], paths::change),
    (&[SYS_chmod, SYS_fchmod, SYS_fchmodat, SYS_chown, SYS_fchown, SYS_lchown, SYS_fchownat], paths::set_attributes),
    (&[SYS_utime, SYS_utimes, SYS_futimesat, SYS_utimensat], paths::set_attributes),
    (&[SYS_setxattr, SYS_lsetxattr, SYS_fsetxattr], paths::set_attributes),
    (&[SYS_removexattr, SYS_lremovexattr, SYS_fremovexattr], paths::set_attributes),
    (&FORKS, processes::fork),
    (&[SYS_getpid, SYS_gettid, SYS_getppid], processes::id),
    (&[SYS_getpgid, SYS_getpgrp, SYS_getsid], processes::group),
    (&[SYS_setsid], processes::new_session),
    (&[SYS_setpgid], processes::join_group),
    (&[SYS_getpriority, SYS_setpriority], processes::priority),
    (&[SYS_kill, SYS_tkill, SYS_tgkill, SYS_rt_sigqueueinfo, SYS_rt_tgsigqueueinfo], processes::signal),
    (&[SYS_prctl], processes::control),
    (&[SYS_getrlimit, SYS_setrlimit, SYS_prlimit64], limits::limit),
    (&[SYS_shmget], segments::get),
    (&[SYS_shmat, SYS_shmctl], segments::access),
    (&[SYS_getrusage, SYS_times, SYS_sysinfo], system::usage),
    (&[SYS_statfs, SYS_fstatfs], system::file_system),
    (&[SYS_fstat, SYS_newfstatat], system::file_status),
    (&[SYS_exit], system::exit),
    // A process stays on its core, and keeps its real priority.
    (&[SYS_sched_setaffinity, SYS_ioprio_set], |_, _| returns(0)),
    (&[SYS_sched_setscheduler, SYS_sched_setparam, SYS_sched_setattr], |_, _| returns(0)),
    // These would bypass the tracer or the journal. Runtimes do without them, as they do on older kernels.
    (&[SYS_io_uring_setup], missing_ring),
    (&[SYS_io_setup, SYS_rseq, SYS_futex_waitv, SYS_tee, SYS_vmsplice], missing),
    (&[SYS_sendmmsg, SYS_recvmmsg, SYS_copy_file_range, SYS_preadv2, SYS_openat2], missing),
    (&[SYS_fchmodat2, SYS_pidfd_send_signal, SYS_seccomp, SYS_landlock_create_ruleset, SYS_mseal], missing),
    // Go copies by itself only if `splice` fails in this way.
    (&[SYS_madvise, SYS_splice], |_, _| Err(Errno::EINVAL.into())),
];

fn missing(_: &mut Tracer, _: &mut Thread) -> Answer {
    Err(Errno::ENOSYS.into())
}

fn missing_ring(tracer: &mut Tracer, thread: &mut Thread) -> Answer {
    tracer.unmet_need = Some("io_uring");
    missing(tracer, thread)
}

fn handler_of(call: i64) -> Option<Handler> {
    // The other calls that take a path or an id only read.
    let is_translated = || translate::PATHS.iter().chain(translate::IDS).any(|(_, calls)| calls.contains(&call));
    let handler = HANDLERS.iter().find(|(calls, _)| calls.contains(&call)).map(|(_, handler)| *handler);
    handler.or_else(|| is_translated().then_some(|_, _| PASS))
}

impl Tracer {
    /// Answers the call before which a thread stands.
    pub(super) fn answer(&mut self, thread: &mut Thread) -> Result<State, Trouble> {
        let answer = self.dispatch(thread);
        thread.translated = None;
        // A signal that came during a probe interrupts the wait.
        if matches!(answer, Ok(State::Parked(Wait::Files))) && !thread.postponed.is_empty() {
            return Ok(State::Ready(Resume::Repeat));
        }
        let state = answer.or_else(|failure| match failure {
            Failure::Call(error) => Ok(State::Ready(Resume::error(error))),
            Failure::Program(trouble) => Err(trouble),
        })?;
        if let State::Ready(Resume::Return(result)) = state {
            self.check_result(thread, result)?;
        }
        self.private.failure.take().map_or(Ok(state), |error| Err(error.into()))
    }

    fn dispatch(&mut self, thread: &mut Thread) -> Answer {
        self.unmet_need.take_if(|_| needs::does_without(thread));
        self.translate(thread)?;
        let state = handler_of(thread.call()).unwrap_or(refused::refuse)(self, thread)?;
        let Some(arguments) = thread.translated.filter(|_| state == State::Ready(Resume::Continue)) else {
            return Ok(state);
        };
        if [SYS_execve, SYS_execveat].contains(&thread.call()) {
            // If it succeeds it does not return.
            nix::sys::ptrace::setregs(thread.id, thread.with(arguments))?;
            return PASS;
        }
        // A program expects its registers back as they were, which a probe sees to.
        observe(thread)
    }
}
