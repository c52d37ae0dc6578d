//! What the machine says about itself in `/etc`, `/proc` and `/sys`. Nothing in it depends on the real machine's size or load.
//!
//! The tracer writes each file when the program asks for it. A file of `/proc` or `/sys` that is not known here does not exist.

use super::Tracer;
use super::clock::SECOND;
use super::thread::Thread;
use crate::launch::USER_HOME;
use nix::libc::{CLOCK_MONOTONIC, SYS_openat};
use nix::unistd::Pid;
use rand_chacha::rand_core::Rng;
use std::path::{Path, PathBuf};

/// The bytes of memory of a machine. Half of them are free.
pub(super) const MEMORY: u64 = 4 << 30;

const FIXED: &[(&str, &str)] = &[
    ("/etc/resolv.conf", ""),
    // Otherwise the C library gives only the first address of a name.
    ("/etc/host.conf", "multi on\n"),
    ("/etc/nsswitch.conf", "passwd: files\ngroup: files\nhosts: files\n"),
    ("/proc/loadavg", "0.00 0.00 0.00 1/1 1\n"),
    ("/proc/stat", "cpu  0 0 0 0 0 0 0 0 0 0\ncpu0 0 0 0 0 0 0 0 0 0 0\ncpu1 0 0 0 0 0 0 0 0 0 0\nbtime 1735688600\n"),
    ("/proc/sys/kernel/random/boot_id", "00000000-0000-4000-8000-000000000000\n"),
    ("/proc/sys/net/core/somaxconn", "4096\n"),
    ("/proc/sys/net/ipv4/ip_local_port_range", "32768\t60999\n"),
    ("/proc/sys/vm/max_map_count", "65530\n"),
    ("/proc/sys/vm/overcommit_memory", "1\n"),
    ("/sys/devices/system/cpu/online", "0-1\n"),
    ("/sys/devices/system/cpu/possible", "0-1\n"),
    ("/sys/devices/system/cpu/present", "0-1\n"),
];

/// What the kernel may say itself, because it changes only with the kernel.
const REAL: [&str; 5] = [
    "/proc/filesystems",
    "/proc/mounts",
    "/proc/version",
    "/proc/sys/kernel/osrelease",
    "/proc/sys/kernel/ngroups_max",
];

/// The lines of a process's real status that are the same in each run.
const STATUS: [&str; 10] = ["Name", "Umask", "Uid", "Gid", "Groups", "SigPnd", "SigBlk", "SigIgn", "SigCgt", "Cap"];

impl Tracer {
    /// Where a path leads that describes the machine or a process, if that is not where the kernel would look.
    pub(super) fn fact_file(&self, thread: &Thread, path: &Path) -> Option<PathBuf> {
        let parts: Vec<&str> = path.iter().skip(1).map(|part| part.to_str()).collect::<Option<_>>()?;
        let text = match parts[..] {
            ["etc", ..] => Some(self.machine_fact(&parts)?),
            ["proc"] if thread.call() == SYS_openat => {
                let all = self.processes_where(|_| true).into_iter();
                let links = all.map(|id| (self.shown_id(id).to_string(), format!("/proc/{id}").into()));
                return self.private.folder_of_links(path, links.chain([("self".into(), "/proc/self".into())])).ok();
            }
            ["proc", "self" | "thread-self"] => return None,
            ["proc", id, ..] if id.ends_with("self") || id.parse::<u32>().is_ok() => {
                let real = self.process_file(thread, &parts).unwrap_or_else(|| self.private.file(path, None));
                return Some(real).filter(|real| real != path);
            }
            _ if REAL.iter().any(|real| path == Path::new(real)) => return None,
            ["proc" | "sys", _, ..] => self.machine_fact(&parts),
            _ => return None,
        };
        Some(self.private.file(path, text))
    }

    fn machine_fact(&self, parts: &[&str]) -> Option<String> {
        let path = format!("/{}", parts.join("/"));
        Some(match &*path {
            "/etc/hosts" => {
                let hosts = self.machine.hosts.iter().map(|(name, address)| format!("{address} {name}\n"));
                format!("127.0.0.1 localhost\n{}", String::from_iter(hosts))
            }
            // Java takes the home folder from here.
            "/etc/passwd" => {
                let real = format!(":{}:", self.places.real_home.as_ref()?.display());
                std::fs::read_to_string(&path).ok()?.replace(&real, &format!(":{USER_HOME}:"))
            }
            "/etc/hostname" | "/proc/sys/kernel/hostname" => format!("{}\n", self.machine.name),
            "/proc/uptime" => format!("{}.00 0.00\n", self.clock.read(CLOCK_MONOTONIC) / SECOND),
            "/proc/sys/kernel/random/uuid" => {
                let mut random = self.entropy.clone();
                random.set_stream(self.clock.read(CLOCK_MONOTONIC));
                let hex = format!("{:016x}{:016x}", random.next_u64(), random.next_u64());
                format!("{}-{}-4{}-8{}-{}\n", &hex[..8], &hex[8..12], &hex[13..16], &hex[17..20], &hex[20..])
            }
            "/proc/meminfo" => {
                let sizes = [("MemTotal", MEMORY), ("MemFree", MEMORY / 2), ("MemAvailable", MEMORY / 2)];
                let unused = ["Buffers", "Cached", "SwapTotal", "SwapFree"].map(|name| (name, 0));
                sizes.iter().chain(&unused).map(|(name, bytes)| format!("{name}: {} kB\n", bytes >> 10)).collect()
            }
            "/proc/cpuinfo" => {
                // A program can ask the CPU itself for its features.
                let real = std::fs::read_to_string(&path).unwrap_or_default();
                let flags = real.lines().find(|line| line.starts_with("flags")).unwrap_or("flags\t\t:");
                let model = "model name\t: Simulated CPU\ncpu MHz\t\t: 1000.000\nphysical id\t: 0\ncpu cores\t: 2";
                (0..2).map(|cpu| format!("processor\t: {cpu}\n{model}\ncore id\t\t: {cpu}\n{flags}\n\n")).collect()
            }
            _ => FIXED.iter().find(|(name, _)| *name == path)?.1.into(),
        })
    }

    /// Where a path within the folder of a process leads; `None` if it does not exist.
    fn process_file(&self, caller: &Thread, parts: &[&str]) -> Option<PathBuf> {
        let find = |id: &str| match id {
            "self" => Some((caller.process, caller.process)),
            "thread-self" => Some((caller.id, caller.process)),
            _ => self.find(caller, id.parse().ok().filter(|id| *id != 0)?).ok(),
        };
        let ((id, process), rest) = match parts {
            [_, _, "task", id, rest @ ..] | [_, id, rest @ ..] => (find(id)?, rest),
            _ => return None,
        };
        let is_task = parts.len() - rest.len() > 2 || id != process;
        let folder = PathBuf::from(if is_task { format!("/proc/{process}/task/{id}") } else { format!("/proc/{id}") });
        let text = match rest {
            ["stat" | "status"] => self.status(caller, id, process, rest[0] == "stat")?,
            ["statm"] => "0 0 0 0 0 0 0\n".into(),
            ["cgroup"] => "0::/\n".into(),
            ["smaps" | "smaps_rollup" | "numa_maps"] => String::new(),
            ["io" | "sched" | "schedstat" | "limits" | "net", ..] => return None,
            ["task"] => {
                let threads = self.threads.iter().chain([caller]).filter(|thread| thread.process == process);
                let link = |thread: &Thread| {
                    (self.shown_id(thread.id).to_string(), folder.join(format!("task/{}", thread.id)))
                };
                return self.private.folder_of_links(&folder, threads.map(link)).ok();
            }
            _ if parts[1] == "self" && !is_task => return Some(Path::new("/").join(parts.join("/"))),
            _ => return Some(rest.iter().fold(folder, |path, part| path.join(part))),
        };
        Some(self.private.file(&folder.join(rest[0]), Some(text)))
    }

    /// The file `status` of a thread, or its short form `stat`. Servers report their memory and CPU time to their peers.
    fn status(&self, caller: &Thread, id: Pid, process: Pid, is_short: bool) -> Option<String> {
        // The short form needs only the name, and the kernel takes long to write a status.
        let real = std::fs::read_to_string(format!("/proc/{id}/{}", if is_short { "comm" } else { "status" })).ok()?;
        let known = self.processes.get(&process)?;
        let parent = known.parent.map_or(1, |parent| self.shown_id(parent));
        let threads = self.threads.iter().chain([caller]).filter(|thread| thread.process == process).count();
        let state = match id == caller.id {
            true => "R (running)",
            false if known.has_ended => "Z (zombie)",
            false => "S (sleeping)",
        };
        let id = self.shown_id(id);
        if is_short {
            let name = real.strip_suffix('\n')?;
            let family = format!("{} {parent} {} {}", &state[..1], known.group, known.session);
            return Some(format!("{id} ({name}) {family}{} {threads}{}\n", " 0".repeat(13), " 0".repeat(32)));
        }
        let kept = real.split_inclusive('\n').filter(|line| STATUS.iter().any(|label| line.starts_with(label)));
        let ids = format!("Tgid:\t{}\nPid:\t{id}\nPPid:\t{parent}\nTracerPid:\t0", self.shown_id(process));
        let memory = "VmSize:\t0 kB\nVmHWM:\t0 kB\nVmRSS:\t0 kB";
        Some(format!("{}State:\t{state}\n{ids}\n{memory}\nThreads:\t{threads}\n", String::from_iter(kept)))
    }
}
