//! Answers in Rust: compiled into a program with the simulator, run as a process of its own, and stopped when it does not come back.

use super::child::{self, Child};
use super::{Chosen, Console, Lab, Result, toolchain};
use crate::answer::{BEGUN, Job, MARK, Reply};
use crate::bridge::{Defect, Source};
use crate::language::Language;
use std::env;
use std::io::{BufRead, BufReader, Write};
use std::path::{Path, PathBuf};
use std::process::{ChildStdin, Command, ExitStatus, Stdio};
use std::sync::mpsc::{self, Receiver, RecvTimeoutError};
use std::thread;
use std::time::{Duration, Instant};

/// How long a single run may take: a hundred times what the longest one takes.
const PATIENCE: Duration = Duration::from_secs(20);

/// How long a single case may take, which needs less than a millisecond.
const MOMENT: Duration = Duration::from_secs(4);

/// How much memory an answer may ask for, in KiB: a loop that only pushes must not take the machine along.
const MEMORY: &str = "8388608";

/// How many lines that the answer prints are passed on.
const LINES: usize = 200;

/// What a path of the reader's program begins with, seen from the lessons.
const DETOUR: &str = "lessons/examples/../../";

impl Lab<'_> {
    /// Compiles the reader's program, and passes on what the compiler has to say.
    pub(super) fn build_rust(&self, chosen: &Chosen, sources: Vec<Source>) -> Result<Program> {
        self.exercises.prepare_program(chosen.lesson)?;
        let profile = profile();
        if profile == "lab" && !self.root.join("target/lab").exists() {
            self.console.note(
                "The first answer in Rust compiles a part of Faultlab. This takes a few minutes, and happens once.",
            );
        }
        let mut command = Command::new(env::var_os("CARGO").unwrap_or_else(|| "cargo".into()));
        command.args(["build", "--quiet", "--message-format", "json-diagnostic-rendered-ansi", "--profile", &profile]);
        command.args(["--example", chosen.name(), "--manifest-path"]).arg(self.root.join("lessons/Cargo.toml"));
        let (is_built, said) =
            child::run(command, None).map_err(|error| toolchain::cannot_run(Language::Rust, "cargo", &error))?;
        let mut executable = None;
        for line in said.lines() {
            let Ok(message) = serde_json::from_str::<serde_json::Value>(line) else {
                self.console.note(line);
                continue;
            };
            if let Some(rendered) = message["message"]["rendered"].as_str() {
                self.console.note(rendered.replace(DETOUR, "").trim_end());
            }
            executable = message["executable"].as_str().map(PathBuf::from).or(executable);
        }
        match executable {
            Some(path) if is_built => Ok(Program { path, sources, running: None }),
            _ => Err(format!("{} does not compile yet: see above", self.places(chosen))),
        }
    }
}

/// The profile for answers. `cargo lab` is an example itself, and takes its own, so that nothing is compiled twice.
fn profile() -> String {
    let own = || {
        let program = env::current_exe().ok()?;
        let examples = program.parent().filter(|folder| folder.ends_with("examples"))?;
        Some(examples.parent()?.file_name()?.to_str()?.replace("debug", "dev"))
    };
    own().unwrap_or_else(|| "lab".to_owned())
}

/// The compiled program, and the process if it runs.
pub(super) struct Program {
    path: PathBuf,
    sources: Vec<Source>,
    running: Option<Running>,
}

struct Running {
    child: Child,
    jobs: ChildStdin,
    lines: Receiver<String>,
}

impl Program {
    /// Has a job done. The outer error is a mistake of the job, and the inner one a defect of the answer.
    pub(super) fn ask(&mut self, job: &Job, console: &Console) -> Result<std::result::Result<Reply, Defect>> {
        if let Some(defect) = self.sources.iter().find_map(Source::rust_state) {
            return Ok(Err(defect));
        }
        if self.running.is_none() {
            self.running = Some(start(&self.path).map_err(|error| format!("your program cannot be run: {error}"))?);
        }
        let running = self.running.as_mut().expect("it was started");
        // A program that is gone is noticed below.
        let _ = writeln!(running.jobs, "{}", serde_json::to_string(job).expect("jobs are plain data"));
        let (mut printed, mut begun) = (0, String::new());
        let patience = if matches!(job, Job::Trial(trial) if !trial.cases.is_empty()) { MOMENT } else { PATIENCE };
        let mut deadline = Instant::now() + patience;
        loop {
            // An endless loop that prints always has a next line.
            let left = deadline.checked_duration_since(Instant::now()).ok_or(RecvTimeoutError::Timeout);
            let mut defect = match left.and_then(|left| running.lines.recv_timeout(left)) {
                Ok(line) => {
                    // The answer may have printed without ending its line.
                    let (text, marked) = line.split_at(line.find('\u{1e}').unwrap_or(line.len()));
                    if !text.is_empty() || marked.is_empty() {
                        printed += 1;
                        pass_on(text, printed, &self.sources, console);
                    }
                    if let Some(place) = marked.strip_prefix(BEGUN) {
                        begun = place.to_owned();
                        deadline = Instant::now() + patience;
                    }
                    let Some(reply) = marked.strip_prefix(MARK) else { continue };
                    let reply: Result<Reply> =
                        serde_json::from_str(reply).map_err(|error| format!("a broken reply: {error}"))?;
                    return reply.map(Ok);
                }
                Err(RecvTimeoutError::Timeout) => {
                    self.stop();
                    let has_loop = |source: &&Source| source.text.contains("loop {") || source.text.contains("while ");
                    self.sources.iter().find(has_loop).unwrap_or(&self.sources[0]).endless(None)
                }
                Err(RecvTimeoutError::Disconnected) => {
                    let how = how(self.stop());
                    self.sources[0].ended(&how)
                }
            };
            defect.story += &format!("\n\nThis was the last that it got: {begun}.");
            return Ok(Err(defect));
        }
    }

    fn stop(&mut self) -> Option<ExitStatus> {
        let mut running = self.running.take()?;
        // It may have ended by itself, and then how it did counts.
        thread::sleep(Duration::from_millis(50));
        running.child.stop().ok()
    }
}

fn pass_on(line: &str, printed: usize, sources: &[Source], console: &Console) {
    if printed == 1 {
        console.note(sources.iter().find(|source| source.text.contains("print")).unwrap_or(&sources[0]).prints(None));
    }
    match printed {
        ..=LINES => console.note(format!("  | {line}")),
        _ if printed == LINES + 1 => console.note("  | .. and more"),
        _ => {}
    }
}

fn start(program: &Path) -> std::io::Result<Running> {
    let mut command = if cfg!(unix) {
        let mut shell = Command::new("sh");
        shell.args(["-c", &format!("ulimit -v {MEMORY} 2>/dev/null; exec \"$0\"")]).arg(program);
        shell
    } else {
        Command::new(program)
    };
    let mut child = Child::spawn(command.stdin(Stdio::piped()).stdout(Stdio::piped()), None)?;
    let (jobs, out) = (child.process.stdin.take().expect("piped"), child.process.stdout.take().expect("piped"));
    let (sender, lines) = mpsc::sync_channel(LINES);
    thread::Builder::new().spawn(move || {
        let _ = BufReader::new(out).lines().map_while(std::result::Result::ok).try_for_each(|line| sender.send(line));
    })?;
    Ok(Running { child, jobs, lines })
}

/// How a program ended itself, for people.
fn how(status: Option<ExitStatus>) -> String {
    let Some(status) = status else { return "for an unknown reason".into() };
    #[cfg(unix)]
    if let Some(signal) = std::os::unix::process::ExitStatusExt::signal(&status) {
        return match signal {
            6 | 11 => "it ran out of stack or memory; does something call itself, or grow, without end?".into(),
            _ => format!("by signal {signal}"),
        };
    }
    format!("with {status}; does it call `exit`?")
}
