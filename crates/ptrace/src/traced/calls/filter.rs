//! The system calls that reach the kernel without a stop. They concern only the caller, its memory and the files that it has open.
//!
//! All other calls stop the thread. The tracer answers those that it knows, and refuses the rest. So a program that runs as root
//! cannot rename the real machine, set its clock or mount a file system, and a call that Linux adds later is refused too.

use super::lacks_descriptors;
use nix::libc::*;
use seccompiler::{BackendError, SeccompCmpArgLen, SeccompCmpOp, SeccompCondition, SeccompRule};
use std::collections::BTreeMap;

#[rustfmt::skip]
pub(super) const HARMLESS: &[i64] = &[
    // Memory.
    SYS_brk, SYS_munmap, SYS_mremap, SYS_mincore, SYS_mlock, SYS_mlock2, SYS_munlock, SYS_mlockall,
    SYS_munlockall, SYS_mbind, SYS_set_mempolicy, SYS_get_mempolicy, SYS_membarrier, SYS_shmdt,
    SYS_pkey_alloc, SYS_pkey_free, SYS_pkey_mprotect,
    // The caller's thread and process.
    SYS_exit_group, SYS_set_tid_address, SYS_set_robust_list,
    SYS_arch_prctl, SYS_restart_syscall, SYS_umask, SYS_fchdir,
    SYS_sched_get_priority_max, SYS_sched_get_priority_min, SYS_clock_getres,
    // The caller's user.
    SYS_getuid, SYS_geteuid, SYS_getgid, SYS_getegid, SYS_getresuid, SYS_getresgid, SYS_getgroups, SYS_setuid,
    SYS_setgid, SYS_setreuid, SYS_setregid, SYS_setresuid, SYS_setresgid, SYS_setgroups, SYS_setfsuid, SYS_setfsgid,
    SYS_capget, SYS_capset,
    // What it does with its signals.
    SYS_rt_sigaction, SYS_rt_sigprocmask, SYS_rt_sigreturn, SYS_rt_sigpending, SYS_sigaltstack,
    // What it has open.
    SYS_lseek, SYS_pread64, SYS_preadv, SYS_getdents, SYS_getdents64, SYS_readahead,
    SYS_fadvise64, SYS_fgetxattr, SYS_flistxattr, SYS_inotify_rm_watch,
];

/// New descriptors that lead nowhere else.
#[rustfmt::skip]
pub(super) const NEW_DESCRIPTORS: &[i64] = &[
    SYS_dup, SYS_pipe, SYS_pipe2, SYS_socketpair, SYS_eventfd, SYS_eventfd2, SYS_epoll_create, SYS_epoll_create1,
    SYS_inotify_init, SYS_inotify_init1, SYS_signalfd, SYS_signalfd4, SYS_memfd_create,
];

/// The commands of `fcntl` that make such a descriptor, and its other harmless ones.
const DUPLICATES: &[i32] = &[F_DUPFD, F_DUPFD_CLOEXEC];
const COMMANDS: &[i32] = &[F_GETFD, F_SETFD, F_GETFL, F_GETPIPE_SZ, F_SETPIPE_SZ, F_GET_SEALS, F_ADD_SEALS];

/// The harmless options of `prctl`.
#[rustfmt::skip]
const OPTIONS: &[i32] = &[
    PR_SET_NAME, PR_GET_NAME, PR_GET_PDEATHSIG, PR_GET_DUMPABLE, PR_SET_KEEPCAPS, PR_GET_KEEPCAPS,
    PR_CAPBSET_READ, PR_CAPBSET_DROP, PR_CAP_AMBIENT, PR_SET_SECUREBITS, PR_GET_SECUREBITS, PR_SET_TIMERSLACK,
    PR_GET_TIMERSLACK, PR_SET_CHILD_SUBREAPER, PR_GET_CHILD_SUBREAPER, PR_SET_NO_NEW_PRIVS, PR_GET_NO_NEW_PRIVS,
    PR_SET_THP_DISABLE, PR_GET_THP_DISABLE, PR_SET_VMA,
];

/// The harmless requests of `ioctl`.
const REQUESTS: &[Ioctl] = &[TCGETS, TCGETS2, TIOCGWINSZ, TIOCGPGRP, FIOCLEX, FIONCLEX];

/// Whether a call is harmless, but stops where the real machine [may refuse it](lacks_descriptors).
pub(in crate::traced) fn makes_descriptor(call: &user_regs_struct) -> bool {
    let number = call.orig_rax as i64;
    NEW_DESCRIPTORS.contains(&number) || number == SYS_fcntl && DUPLICATES.contains(&(call.rsi as i32))
}

/// The calls that pass, some of them only with certain arguments.
pub(in crate::traced) fn rules() -> Result<BTreeMap<i64, Vec<SeccompRule>>, BackendError> {
    let condition = |index, test, value: i32| SeccompCondition::new(index, SeccompCmpArgLen::Dword, test, value as u64);
    let bits =
        |index, mask: i32, value| SeccompRule::new(vec![condition(index, SeccompCmpOp::MaskedEq(mask as u64), value)?]);
    let is = |index, value| SeccompRule::new(vec![condition(index, SeccompCmpOp::Eq, value)?]);

    let calls = HARMLESS.iter().chain(NEW_DESCRIPTORS.iter().filter(|_| !lacks_descriptors()));
    let mut rules: BTreeMap<_, _> = calls.map(|call| (*call, Vec::new())).collect();
    let commands = COMMANDS.iter().chain(DUPLICATES.iter().filter(|_| !lacks_descriptors()));
    rules.insert(SYS_fcntl, commands.map(|command| is(1, *command)).collect::<Result<_, _>>()?);
    rules.insert(SYS_prctl, OPTIONS.iter().map(|option| is(0, *option)).collect::<Result<_, _>>()?);
    rules.insert(SYS_ioctl, REQUESTS.iter().map(|request| is(1, *request as i32)).collect::<Result<_, _>>()?);
    rules.insert(SYS_mmap, vec![bits(3, MAP_SHARED, 0)?, bits(3, MAP_ANONYMOUS, MAP_ANONYMOUS)?]);
    rules.insert(SYS_mprotect, vec![bits(2, PROT_WRITE, 0)?, bits(2, PROT_EXEC, PROT_EXEC)?]);
    // Go's scheduler asks for 128 events without a timeout or a mask whenever it runs out of work, and then waits in another call. The
    // same question of other runtimes must stop, since they may ask it in a loop.
    let of_go = [(2, 128), (3, 0), (4, 0)].map(|(index, value)| condition(index, SeccompCmpOp::Eq, value));
    rules.insert(SYS_epoll_pwait, vec![SeccompRule::new(of_go.into_iter().collect::<Result<_, _>>()?)?]);
    // With higher numbers root can take pages of the real machine out of service.
    rules.insert(SYS_madvise, vec![SeccompRule::new(vec![condition(2, SeccompCmpOp::Lt, MADV_HWPOISON)?])?]);
    Ok(rules)
}
