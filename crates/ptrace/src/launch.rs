//! How a program is started.
//!
//! A process must set its own limits and ask to be traced before it executes the program. Code between `fork` and `exec` is unsafe
//! in Rust. So the host starts its own executable again, and [`init`] turns that process into a launcher.

use crate::piped::group;
use crate::{Folder, Limits, Trouble};
use std::env;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::sync::atomic::{AtomicBool, Ordering};

/// The first argument of the host's executable in each of its roles.
#[cfg(unix)]
pub(crate) const TRACED: &str = "--ptrace-traced";
pub(crate) const PIPED: &str = "--ptrace-piped";
pub(crate) const KEEPER: &str = "--ptrace-keeper";
pub(crate) const JANITOR: &str = "--ptrace-janitor";

/// `HOME` in simulated time. It must hide no real folder.
#[cfg(unix)]
pub(crate) const USER_HOME: &str = "/faultlab-home";

/// The variables that a program inherits. Windows programs do not start without the last one.
const INHERITED: [&str; 4] = ["PATH", "HOME", "LANG", "SystemRoot"];

static IS_HOST: AtomicBool = AtomicBool::new(false);

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Launch {
    /// The executable, as an absolute path or a name in `PATH`, and its arguments.
    pub command: Vec<String>,
    /// Environment variables besides `PATH`, `HOME`, `LANG` and `TZ=UTC`.
    pub env: Vec<(String, String)>,
    pub limits: Limits,
}

impl Launch {
    /// Finds the executable. The current folder is never searched.
    pub fn executable(&self) -> Result<PathBuf, Trouble> {
        let name = Path::new(self.command.first().map_or("", String::as_str));
        let spellings = |path: PathBuf| {
            let mut suffixed = path.clone().into_os_string();
            suffixed.push(env::consts::EXE_SUFFIX);
            [suffixed.into(), path].into_iter().find(|path: &PathBuf| is_executable(path))
        };
        if name.is_absolute() {
            let why = if name.exists() { "it is not an executable file" } else { "there is no such file" };
            return spellings(name.into()).ok_or_else(|| Trouble::NotRun(why.into()));
        }
        let own = self.env.iter().find(|(name, _)| name == "PATH").map(|(_, path)| path.into());
        let path = own.or_else(|| env::var_os("PATH")).unwrap_or_default();
        let mut folders = env::split_paths(&path).filter(|folder| folder.is_absolute());
        folders
            .find_map(|folder| spellings(folder.join(name)))
            .ok_or_else(|| Trouble::NotRun("it is not in PATH".into()))
    }

    /// The `PATH` of a program in simulated time that has none in its `env`: those folders of the host's that exist, each once.
    pub fn inherited_path() -> String {
        let mut folders: Vec<PathBuf> = Vec::new();
        for folder in env::split_paths(&env::var_os("PATH").unwrap_or_default()) {
            if folder.is_absolute() && folder.is_dir() && !folders.contains(&folder) {
                folders.push(folder);
            }
        }
        env::join_paths(folders).unwrap_or_default().to_string_lossy().into()
    }

    /// The command that starts the program with pipes for its input and output.
    pub(crate) fn prepare(&self, role: &str, folder: &Folder) -> Result<Command, Trouble> {
        let executable = self.executable()?;
        let mut command = if cfg!(unix) { host(role)? } else { Command::new(&executable) };
        command.args(cfg!(unix).then(|| std::process::id().to_string()));
        command.args(cfg!(unix).then_some(executable)).args(&self.command[1..]).current_dir(folder.path());
        let inherited = INHERITED.iter().filter_map(|name| Some((name, env::var_os(name)?)));
        command.env_clear().envs(inherited).env("TZ", "UTC");
        #[cfg(unix)]
        if role == TRACED {
            command.env("LANG", "C.UTF-8").env("PATH", Self::inherited_path()).env("HOME", USER_HOME);
        }
        command.envs(self.env.iter().cloned());
        command.stdin(Stdio::piped()).stdout(Stdio::piped());
        Ok(command)
    }
}

fn is_executable(path: &Path) -> bool {
    #[cfg(unix)]
    if path.metadata().is_ok_and(|file| std::os::unix::fs::MetadataExt::mode(&file) & 0o111 == 0) {
        return false;
    }
    path.is_file()
}

/// The host's executable in one of its roles.
pub(crate) fn host(role: &str) -> Result<Command, Trouble> {
    if !IS_HOST.load(Ordering::Relaxed) {
        return Err(Trouble::NotRun("`main` has not called `init`".into()));
    }
    // The link still works after a build has replaced the file.
    let mut command =
        Command::new(if cfg!(target_os = "linux") { "/proc/self/exe".into() } else { env::current_exe()? });
    command.arg(role);
    Ok(command)
}

/// Lets the janitor or a keeper survive the signals that end its host. A supervisor may send them to all processes, and a group that
/// loses its parent while it is stopped gets `SIGHUP`.
pub(crate) fn outlast_host() {
    #[cfg(unix)]
    {
        use nix::sys::signal::{SigSet, Signal};
        let _ = SigSet::from_iter([Signal::SIGHUP, Signal::SIGINT, Signal::SIGTERM]).thread_block();
    }
}

/// Lets this executable start programs. Call it first in `main`: it does not return in a process that was started as a launcher.
pub fn init() {
    match env::args_os().nth(1).as_ref().and_then(|role| role.to_str()) {
        Some(KEEPER) => group::keep(),
        Some(JANITOR) => crate::folder::clean_up(),
        #[cfg(unix)]
        Some(role @ (TRACED | PIPED)) => {
            let Err(error) = execute(role);
            eprintln!("{error}");
            std::process::exit(127)
        }
        _ => IS_HOST.store(true, Ordering::Relaxed),
    }
}

/// Becomes the program.
#[cfg(unix)]
fn execute(role: &str) -> std::io::Result<std::convert::Infallible> {
    use nix::sys::resource::{Resource, setrlimit};
    use std::os::unix::process::CommandExt;

    for (resource, most) in [(Resource::RLIMIT_CORE, 0), (Resource::RLIMIT_FSIZE, 1 << 30)] {
        // This fails only if the limit is lower already.
        let _ = setrlimit(resource, most, most);
    }
    let mut arguments = env::args_os().skip(2);
    let host = arguments.next().and_then(|id| id.to_str()?.parse().ok()).unwrap_or_default();
    let mut command = Command::new(arguments.next().unwrap_or_default());
    command.args(arguments);
    if role == TRACED {
        crate::traced::submit(host)?;
    }
    Err(command.exec())
}
