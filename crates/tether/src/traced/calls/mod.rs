//! The system calls that the tracer answers. All others run at full speed.

mod files;
mod futex;
mod poll;
mod system;
mod time;

pub(super) use files::Streams;

use super::Tracer;
use super::thread::{Resume, State, Thread};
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

type Answer = Result<State, Failure>;
type Handler = fn(&mut Tracer, &mut Thread) -> Answer;

/// The kernel carries the call out.
const PASS: Answer = Ok(State::Ready(Resume::Continue));

fn returns(result: i64) -> Answer {
    Ok(State::Ready(Resume::Return(result)))
}

/// Both the filter and the dispatch are made from this table.
const HANDLERS: &[(&[i64], Handler)] = &[
    (&[SYS_futex], futex::futex),
    (&[SYS_read, SYS_readv, SYS_recvfrom, SYS_recvmsg, SYS_accept, SYS_accept4], files::read),
    (&[SYS_write, SYS_writev], files::write),
    (&[SYS_close, SYS_close_range, SYS_dup2, SYS_dup3], files::close),
    (&[SYS_epoll_ctl, SYS_sendto, SYS_sendmsg, SYS_connect, SYS_shutdown], files::change),
    (&[SYS_poll, SYS_ppoll, SYS_select, SYS_pselect6, SYS_epoll_wait, SYS_epoll_pwait, SYS_epoll_pwait2], poll::poll),
    (&[SYS_wait4, SYS_waitid], poll::child),
    (&[SYS_pause, SYS_rt_sigsuspend, SYS_rt_sigtimedwait], poll::signal),
    (&[SYS_clock_gettime, SYS_gettimeofday, SYS_time], time::read),
    (&[SYS_nanosleep, SYS_clock_nanosleep], time::sleep),
    (&[SYS_sched_yield], time::yield_now),
    (&[SYS_timerfd_settime, SYS_timer_settime, SYS_setitimer, SYS_alarm], time::kernel_timer),
    (&[SYS_getrandom], system::random),
    (&[SYS_sched_getaffinity], system::cores),
    (&[SYS_getcpu], system::core),
    (&[SYS_socket], system::socket),
    (&[SYS_kill, SYS_tkill, SYS_tgkill], system::signal),
    (&[SYS_exit], system::exit),
    // A process stays in its group and on its core.
    (&[SYS_setsid, SYS_setpgid, SYS_sched_setaffinity], |_, _| returns(0)),
    // These would bypass the tracer. Runtimes do without them, as they do on older kernels.
    (&[SYS_io_uring_setup, SYS_rseq, SYS_futex_waitv, SYS_splice], |_, _| Err(Errno::ENOSYS.into())),
];

/// The calls at which a thread must stop.
pub(super) fn numbers() -> impl Iterator<Item = i64> {
    HANDLERS.iter().flat_map(|(calls, _)| calls.iter().copied())
}

impl Tracer {
    /// Answers the call before which a thread stands.
    pub(super) fn answer(&mut self, thread: &mut Thread) -> Result<State, Trouble> {
        let handler = HANDLERS.iter().find(|(calls, _)| calls.contains(&thread.call()));
        handler.map_or(PASS, |(_, handler)| handler(self, thread)).or_else(|failure| match failure {
            Failure::Call(error) => Ok(State::Ready(Resume::error(error))),
            Failure::Program(trouble) => Err(trouble),
        })
    }
}
