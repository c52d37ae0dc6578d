//! Runs tasks, each once and after those that it needs, and reports their times.

use crate::task::{Build, Task};
use std::fs::{self, File};
use std::io;
use std::path::PathBuf;
use std::process::{Command, Stdio};
use std::sync::OnceLock;
use std::thread;
use std::time::Instant;

#[derive(Default)]
pub(crate) struct Options {
    pub(crate) sample: bool,
    pub(crate) keep_going: bool,
    /// For the chosen task, and not for those that it needs.
    pub(crate) arguments: Vec<String>,
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) enum Outcome {
    Passed,
    Failed,
    /// Another task has failed first.
    Skipped,
}

struct Step<'t> {
    task: &'t Task,
    /// With its seconds. A thread that needs a step waits here while the other thread runs it.
    outcome: OnceLock<(Outcome, u64)>,
}

pub(crate) struct Run<'t> {
    steps: Vec<Step<'t>>,
    chosen: Vec<&'t str>,
    options: Options,
    logs: PathBuf,
    begun: Instant,
}

impl<'t> Run<'t> {
    pub(crate) fn new(
        tasks: impl Iterator<Item = &'t Task>,
        chosen: Vec<&'t str>,
        options: Options,
        logs: PathBuf,
    ) -> Self {
        let steps = tasks.map(|task| Step { task, outcome: OnceLock::new() }).collect();
        Self { steps, chosen, options, logs, begun: Instant::now() }
    }

    /// Runs the chosen tasks, and returns whether all have passed. Much of the work uses only one
    /// core, so a second thread runs the background tasks meanwhile.
    pub(crate) fn execute(&self) -> io::Result<bool> {
        fs::create_dir_all(&self.logs)?;
        let (background, foreground): (Vec<&Step>, Vec<&Step>) =
            self.chosen.iter().map(|name| self.step(name)).partition(|step| self.is_background(step.task));
        let run_all = |steps: &[&Step]| steps.iter().for_each(|step| _ = self.outcome(step));
        thread::scope(|scope| {
            scope.spawn(|| run_all(&background));
            run_all(&foreground);
        });
        for step in background.iter().filter(|step| self.outcome(step) != Outcome::Skipped) {
            println!("\n== Output of {}", step.task.name);
            io::copy(&mut File::open(self.log(step.task))?, &mut io::stdout())?;
        }
        self.print_table();
        Ok(self.count(Outcome::Failed) == 0)
    }

    fn step(&self, name: &str) -> &Step<'t> {
        self.steps.iter().find(|step| step.task.name == name).expect("only tasks of the table are named")
    }

    fn is_background(&self, task: &Task) -> bool {
        task.build == Build::Background && self.chosen.len() > 1 && self.chosen.contains(&task.name)
    }

    fn log(&self, task: &Task) -> PathBuf {
        self.logs.join(format!("{}.log", task.name))
    }

    fn count(&self, wanted: Outcome) -> usize {
        self.steps.iter().filter(|step| step.outcome.get().is_some_and(|(outcome, _)| *outcome == wanted)).count()
    }

    /// Runs the step, unless that has happened already.
    fn outcome(&self, step: &Step) -> Outcome {
        let has_stopped = || !self.options.keep_going && self.count(Outcome::Failed) > 0;
        let is_ready = || step.task.needs.iter().all(|name| self.outcome(self.step(name)) == Outcome::Passed);
        let run = || if has_stopped() || !is_ready() { (Outcome::Skipped, 0) } else { self.time(step.task) };
        step.outcome.get_or_init(run).0
    }

    fn time(&self, task: &Task) -> (Outcome, u64) {
        let name = task.name;
        let output = if self.is_background(task) { format!(" > {}", self.log(task).display()) } else { String::new() };
        println!("\n== {name}{}: {}{output}", self.extent(task), task.about);
        let begun = Instant::now();
        let outcome = match self.process(task).and_then(|mut process| process.status()) {
            Ok(status) if status.success() => Outcome::Passed,
            Ok(_) => Outcome::Failed,
            Err(error) => {
                eprintln!("error: cannot start {name}, which needs `nice` and `bash`: {error}");
                Outcome::Failed
            }
        };
        let seconds = begun.elapsed().as_secs();
        println!("== {name}: {} after {seconds} s", outcome.as_str());
        (outcome, seconds)
    }

    fn process(&self, task: &Task) -> io::Result<Command> {
        let arguments = if self.chosen.contains(&task.name) { &self.options.arguments[..] } else { &[] };
        if !self.is_background(task) {
            return Ok(task.process(self.options.sample, arguments, 0));
        }
        // It gives way, because tests of real programs have limits in real time.
        let mut process = task.process(self.options.sample, arguments, 10);
        let log = File::create(self.log(task))?;
        process.stdin(Stdio::null()).stdout(log.try_clone()?).stderr(log);
        Ok(process)
    }

    fn extent(&self, task: &Task) -> &'static str {
        if self.options.sample && !task.sample.is_empty() { " (sample)" } else { "" }
    }

    fn print_table(&self) {
        println!();
        for Step { task, outcome } in &self.steps {
            let Some((outcome, seconds)) = outcome.get() else { continue };
            let name = format!("{}{}", task.name, self.extent(task));
            let lane = if self.is_background(task) { ", in the background" } else { "" };
            println!("{name:20}{seconds:6} s  {}{lane}", outcome.as_str());
        }
        println!("{:20}{:6} s", "total", self.begun.elapsed().as_secs());
        let [passed, failed, skipped] = [Outcome::Passed, Outcome::Failed, Outcome::Skipped].map(|it| self.count(it));
        println!("steps: {passed} passed, {failed} failed, {skipped} skipped");
    }
}

impl Outcome {
    fn as_str(self) -> &'static str {
        match self {
            Self::Passed => "passed",
            Self::Failed => "FAILED",
            Self::Skipped => "skipped",
        }
    }
}

#[cfg(test)]
mod tests {
    use super::Outcome::{Failed, Passed, Skipped};
    use super::*;
    use crate::task::{target, task};

    const TASKS: &[Task] = &[
        task("setup", "").runs("[ $# = 0 ]"),
        task("broken", "").runs("false | true; true"),
        task("dependent", "").needs(&["broken"]),
        task("two-words", "").needs(&["setup"]).runs(r#"[ "$#:$*" = "2:a b c" ]"#).sample("a 'b c'"),
        task("lint", "").background().runs("echo wrong >&2; false"),
        task("after-lint", "").needs(&["lint"]),
    ];

    /// Whether the run passes, and the outcomes of its steps.
    fn run(folder: &str, chosen: &[&'static str], options: Options) -> (bool, Vec<(&'static str, Outcome)>) {
        let run = Run::new(TASKS.iter(), chosen.to_vec(), options, target().join("tmp/xtask").join(folder));
        let has_passed = run.execute().unwrap();
        (has_passed, run.steps.iter().filter_map(|step| Some((step.task.name, step.outcome.get()?.0))).collect())
    }

    #[test]
    fn a_failure_stops_the_run() {
        let outcomes = vec![("setup", Skipped), ("broken", Failed)];
        assert_eq!(run("stops", &["broken", "setup"], Options::default()), (false, outcomes));
    }

    #[test]
    fn keep_going_skips_only_what_needs_the_failed_task() {
        let options = Options { keep_going: true, ..Options::default() };
        let outcomes = vec![("setup", Passed), ("broken", Failed), ("dependent", Skipped)];
        assert_eq!(run("goes-on", &["broken", "dependent", "setup"], options), (false, outcomes));
    }

    #[test]
    fn a_sample_or_arguments_reach_only_their_task() {
        let passed = (true, vec![("setup", Passed), ("two-words", Passed)]);
        assert_eq!(run("sample", &["two-words"], Options { sample: true, ..Options::default() }), passed);
        let arguments = vec!["a".into(), "b c".into()];
        assert_eq!(run("sample", &["two-words"], Options { arguments, ..Options::default() }), passed);
        assert!(!run("sample", &["two-words"], Options::default()).0);
    }

    #[test]
    fn a_failure_in_the_background_fails_the_run_and_leaves_its_log() {
        let outcomes = vec![("lint", Failed), ("after-lint", Skipped)];
        assert_eq!(run("background", &["lint", "after-lint"], Options::default()), (false, outcomes));
        assert_eq!(fs::read_to_string(target().join("tmp/xtask/background/lint.log")).unwrap(), "wrong\n");
    }
}
