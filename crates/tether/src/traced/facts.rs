//! What the machine says about itself in `/etc`, and about its processes in `/proc`. The tracer writes each file when it is asked for.

use super::Tracer;
use super::thread::Thread;
use nix::libc::SYS_openat;
use nix::unistd::Pid;
use std::path::{Path, PathBuf};

const FIXED: &[(&str, &str)] =
    &[("/etc/resolv.conf", ""), ("/etc/nsswitch.conf", "passwd: files\ngroup: files\nhosts: files\n")];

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
            "/etc/hostname" => format!("{}\n", self.machine.name),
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
        let real = std::fs::read_to_string(format!("/proc/{id}/status")).ok()?;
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
            let name = real.lines().next()?.strip_prefix("Name:\t")?;
            let family = format!("{} {parent} {} {}", &state[..1], known.group, known.session);
            return Some(format!("{id} ({name}) {family}{} {threads}{}\n", " 0".repeat(13), " 0".repeat(32)));
        }
        let kept = real.split_inclusive('\n').filter(|line| STATUS.iter().any(|label| line.starts_with(label)));
        let ids = format!("Tgid:\t{}\nPid:\t{id}\nPPid:\t{parent}\nTracerPid:\t0", self.shown_id(process));
        let memory = "VmSize:\t0 kB\nVmHWM:\t0 kB\nVmRSS:\t0 kB";
        Some(format!("{}State:\t{state}\n{ids}\n{memory}\nThreads:\t{threads}\n", String::from_iter(kept)))
    }
}
