//! Resource limits. A program sizes its tables by them, so it sees the same ones in every shell. The real limits follow as far as the
//! shell's hard limits allow.

use super::{Answer, returns};
use crate::traced::thread::Thread;
use crate::traced::{Tracer, vdso};
use nix::errno::Errno;
use nix::libc::*;
use rustix::process::{Resource, Rlimit, getrlimit, setrlimit};
use std::sync::LazyLock;

/// The soft and the hard limit of each resource.
pub(in crate::traced) type Limits = [[u64; 2]; 16];

pub(in crate::traced) const LIMITS: Limits = {
    let mut limits = [[RLIM_INFINITY; 2]; 16];
    limits[RLIMIT_FSIZE as usize] = [1 << 30; 2];
    limits[RLIMIT_STACK as usize] = [8 << 20, RLIM_INFINITY];
    limits[RLIMIT_CORE as usize] = [0; 2];
    limits[RLIMIT_NOFILE as usize] = [16_384; 2];
    limits[RLIMIT_MEMLOCK as usize] = [8 << 20; 2];
    limits[RLIMIT_NICE as usize] = [0; 2];
    limits[RLIMIT_RTPRIO as usize] = [0; 2];
    limits
};

/// Gives the launcher these limits. The size of the stack moves all addresses of a program.
pub(in crate::traced) fn fix_limits() {
    use Resource::*;
    for resource in [Cpu, Data, Stack, Nproc, Nofile, Memlock, As, Sigpending] {
        let [soft, _] = LIMITS[resource as usize];
        let hard = getrlimit(resource).maximum;
        let _ = setrlimit(resource, Rlimit { current: Some(soft.min(hard.unwrap_or(soft))), maximum: hard });
    }
}

/// Whether the real machine allows fewer open files than programs see.
pub(in crate::traced) fn lacks_descriptors() -> bool {
    static LACKS: LazyLock<bool> = LazyLock::new(|| {
        getrlimit(Resource::Nofile).maximum.is_some_and(|real| real < LIMITS[RLIMIT_NOFILE as usize][0])
    });
    *LACKS
}

/// The tracer needs a descriptor for each connection of its programs.
pub(in crate::traced) fn raise_own_file_limit() {
    let hard = getrlimit(Resource::Nofile).maximum;
    let _ = setrlimit(Resource::Nofile, Rlimit { current: hard, maximum: hard });
}

/// `getrlimit`, `setrlimit` and `prlimit`.
pub(super) fn limit(tracer: &mut Tracer, thread: &mut Thread) -> Answer {
    let [id, resource, new, old] = match (thread.call(), thread.arguments()) {
        (SYS_getrlimit, [resource, old, ..]) => [0, resource, 0, old],
        (SYS_setrlimit, [resource, new, ..]) => [0, resource, new, 0],
        (_, [id, resource, new, old, ..]) => [id, resource, new, old],
    };
    let real = tracer.find(thread, id)?.0.as_raw() as u64;
    let limit = tracer.process(thread, id)?.limits.get_mut(resource as u32 as usize).ok_or(Errno::EINVAL)?;
    let before = *limit;
    if new != 0 {
        let [soft, hard] = thread.read_words(new)?;
        if soft > hard {
            return Err(Errno::EINVAL.into());
        }
        if hard > before[1] {
            return Err(Errno::EPERM.into());
        }
        thread.attempt(SYS_prlimit64, [real, resource, 0, vdso::SCRATCH, 0, 0])?;
        let [_, real_hard] = thread.read_words(vdso::SCRATCH)?;
        thread.write_words(vdso::SCRATCH, [soft.min(real_hard), real_hard])?;
        thread.attempt(SYS_prlimit64, [real, resource, vdso::SCRATCH, 0, 0, 0])?;
        *limit = [soft, hard];
    }
    thread.write_words(old, before)?;
    returns(0)
}
