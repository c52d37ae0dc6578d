//! A host as a process of its own, so that no answer can take the lab down.

use super::child::Child;
use crate::bridge::{Program, Stopped};
use std::io::{self, BufRead, BufReader, PipeReader, Read, Write};
use std::process::{ChildStdin, Command, Stdio};
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Arc, Mutex, Weak};
use std::thread;
use std::time::Duration;

/// What a reply begins with: no text that a person prints has it.
const MARK: u8 = 0x1e;

/// A call is stopped after so many looks, a tenth of a second apart. Hosts stop it after two seconds themselves if they can, and
/// know the line. This limit also has to cover the start of a virtual machine on a busy computer.
const LOOKS: u32 = 100;

/// How many bytes of a call's output are kept.
const OUTPUT: u64 = 1 << 20;

/// A command, and its process if it runs. After a call that it did not survive, it is started again.
pub(super) struct Process {
    command: Command,
    running: Option<Running>,
}

struct Running {
    requests: ChildStdin,
    output: BufReader<PipeReader>,
    watched: Arc<Watched>,
}

/// What the watchdog shares with the caller.
struct Watched {
    child: Mutex<Child>,
    /// Odd during a call.
    progress: AtomicU64,
    overdue: AtomicBool,
}

impl Watched {
    fn stop(&self) {
        if let Ok(mut child) = self.child.lock() {
            let _ = child.stop();
        }
    }
}

impl Drop for Running {
    fn drop(&mut self) {
        self.watched.stop();
    }
}

/// Stops the process if one call takes too long. The caller itself reads the replies, since a thread between them would cost time.
fn watch(watched: &Weak<Watched>) {
    let (mut seen, mut looks) = (0, 0);
    while let Some(watched) = watched.upgrade() {
        let progress = watched.progress.load(Ordering::Relaxed);
        looks = if progress == seen && progress % 2 == 1 { looks + 1 } else { 0 };
        seen = progress;
        if looks == LOOKS {
            watched.overdue.store(true, Ordering::Relaxed);
            return watched.stop();
        }
        thread::sleep(Duration::from_millis(100));
    }
}

impl Process {
    pub(super) fn start(mut command: Command) -> io::Result<Self> {
        let running = Some(Running::start(&mut command)?);
        Ok(Self { command, running })
    }
}

impl Running {
    fn start(command: &mut Command) -> io::Result<Self> {
        let (output, writer) = io::pipe()?;
        let child = Child::spawn(command.stdin(Stdio::piped()).stdout(writer.try_clone()?).stderr(writer), None);
        // The command must let go of the pipe, or its end would never be seen.
        command.stdout(Stdio::null()).stderr(Stdio::null());
        let mut child = child?;
        let requests = child.process.stdin.take().expect("it is piped");
        let watched = Arc::new(Watched { child: Mutex::new(child), progress: 0.into(), overdue: false.into() });
        let weak = Arc::downgrade(&watched);
        thread::Builder::new().spawn(move || watch(&weak))?;
        Ok(Self { requests, output: BufReader::new(output), watched })
    }

    fn call(&mut self, request: &str) -> Result<String, Stopped> {
        self.watched.progress.fetch_add(1, Ordering::Relaxed);
        // A process that is gone is noticed below.
        let _ = self.requests.write_all(format!("{request}\n").as_bytes());
        let mut printed = String::new();
        loop {
            let mut line = Vec::new();
            if !matches!(self.output.by_ref().take(OUTPUT).read_until(b'\n', &mut line), Ok(1..)) {
                let overdue = self.watched.overdue.load(Ordering::Relaxed);
                return Err(if overdue { Stopped::Endless } else { Stopped::Died(printed) });
            }
            let mark = line.iter().position(|byte| *byte == MARK).filter(|place| line.get(place + 1) == Some(&b'{'));
            let (text, reply) = line.split_at(mark.unwrap_or(line.len()));
            if !text.is_empty() && (printed.len() as u64) < OUTPUT {
                printed += String::from_utf8_lossy(text).trim_end();
                printed.push('\n');
            }
            if mark.is_some() {
                self.watched.progress.fetch_add(1, Ordering::Relaxed);
                return Ok(printed + String::from_utf8_lossy(&reply[1..]).trim_end());
            }
        }
    }
}

impl Program for Process {
    fn call(&mut self, request: &str) -> Result<String, Stopped> {
        let mut running = match self.running.take() {
            Some(running) => running,
            None => Running::start(&mut self.command).map_err(|error| Stopped::Died(error.to_string()))?,
        };
        let output = running.call(request)?;
        // After a problem a host may have ended, or its answer may have state.
        if !output.rsplit('\n').next().is_some_and(|reply| reply.contains("\"problem\":")) {
            self.running = Some(running);
        }
        Ok(output)
    }
}
