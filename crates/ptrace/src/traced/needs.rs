//! What Linux has and the simulation lacks: IPv6 and `io_uring`. Most runtimes ask for these and then do without, so a refusal alone
//! raises no doubt. A program that fails before it has shown that it does without may have failed because of us.

use super::thread::Thread;
use nix::libc::*;

/// Whether a call shows that a program carries on with its network, by IPv4 and ordinary polling.
pub(super) fn does_without(thread: &Thread) -> bool {
    let [first, second, ..] = thread.arguments().map(|argument| argument as i32);
    let call = thread.call();
    [SYS_listen, SYS_accept, SYS_accept4, SYS_select, SYS_pselect6].contains(&call)
        || call == SYS_socket && first == AF_INET
        || call == SYS_epoll_ctl && second == EPOLL_CTL_ADD
}
