//! The calls that the tracer neither answers nor lets pass.

use super::Answer;
use crate::traced::Tracer;
use crate::traced::thread::Thread;
use nix::errno::Errno;
use nix::libc::*;

macro_rules! named {
    ($($call:ident),* $(,)?) => { &[$(($call, stringify!($call))),*] };
}

/// These would change the real machine or other processes. They fail as they do for a user without privileges.
#[rustfmt::skip]
const PRIVILEGED: &[(i64, &str)] = named![
    SYS_sethostname, SYS_setdomainname, SYS_clock_settime, SYS_settimeofday, SYS_adjtimex, SYS_clock_adjtime, SYS_reboot,
    SYS_mount, SYS_umount2, SYS_pivot_root, SYS_chroot, SYS_swapon, SYS_swapoff, SYS_unshare, SYS_setns, SYS_acct,
    SYS_init_module, SYS_finit_module, SYS_delete_module, SYS_syslog, SYS_bpf, SYS_ptrace, SYS_personality,
    SYS_process_vm_readv, SYS_process_vm_writev, SYS_add_key, SYS_request_key, SYS_keyctl,
];

/// These would share something with other programs on the real machine.
#[rustfmt::skip]
const SHARED: &[(i64, &str)] = named![
    SYS_semget, SYS_semop, SYS_semtimedop, SYS_semctl, SYS_msgget, SYS_msgsnd, SYS_msgrcv, SYS_msgctl, SYS_mq_open,
    SYS_mq_unlink, SYS_fanotify_init, SYS_perf_event_open, SYS_userfaultfd,
];

pub(super) fn refuse(tracer: &mut Tracer, thread: &mut Thread) -> Answer {
    let name = |table: &[(i64, &'static str)]| {
        table.iter().find(|(call, _)| *call == thread.call()).map(|(_, name)| name.trim_start_matches("SYS_"))
    };
    let (doubt, error) = match (name(PRIVILEGED), name(SHARED)) {
        (Some(name), _) => (format!("was refused `{name}`, which would reach the real machine"), Errno::EPERM),
        (_, Some(name)) => (format!("was refused `{name}`, which is not simulated"), Errno::ENOSYS),
        _ => (format!("was refused system call {}, which is not simulated", thread.call()), Errno::ENOSYS),
    };
    tracer.doubt(doubt);
    Err(error.into())
}

#[cfg(test)]
mod tests {
    use super::super::{filter, handler_of};
    use super::*;

    /// The test reads the tables. Making these calls would be the very harm that it guards against.
    #[test]
    fn no_call_that_changes_the_real_machine_passes_the_filter_or_has_a_handler() {
        let rules = filter::rules().unwrap();
        let newer = [SYS_open_tree, SYS_move_mount, SYS_fsmount, SYS_mount_setattr, SYS_kexec_load, SYS_iopl, 999];
        for call in PRIVILEGED.iter().chain(SHARED).map(|(call, _)| *call).chain(newer) {
            assert!(!rules.contains_key(&call) && handler_of(call).is_none(), "system call {call}");
        }
    }

    #[test]
    fn no_handler_is_bypassed_by_the_filter() {
        assert_eq!(
            filter::HARMLESS.iter().chain(filter::NEW_DESCRIPTORS).find(|call| handler_of(**call).is_some()),
            None
        );
    }
}
