//! The program that holds what a reader wrote: reads jobs, does them, says what came of them.
//!
//! Each job is a line of JSON on standard input, each reply a line on standard output behind a mark. Whatever else the answer prints is
//! the reader's own: `println!` works as ever.

use crate::Lesson;
use crate::job::{Finding, Showing, Shown, Trial};
use serde::{Deserialize, Serialize};
use std::io::{self, BufRead, IsTerminal};
use std::panic;
use std::process::ExitCode;
use std::sync::Mutex;
use std::sync::atomic::{AtomicBool, Ordering};

/// What replies begin with: no text that a person prints does.
pub const MARK: &str = "\u{1e}faultlab:";

/// What a line begins with that says which case or run begins now, so that an endless loop has a place.
pub const BEGUN: &str = "\u{1e}faultlab-begun:";

/// What a program can be asked.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Job {
    /// Many runs.
    Trial(Trial),
    Showing(Showing),
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Reply {
    /// To [`Job::Trial`].
    Finding(Finding),
    /// To [`Job::Showing`].
    Shown(Shown),
}

impl Job {
    /// Does the job with a version that this process has.
    ///
    /// # Errors
    /// If the lesson's scenario has a mistake, or something cannot be written.
    pub fn run(&self, lesson: &Lesson) -> Result<Reply, String> {
        match self {
            Self::Trial(trial) => trial.run(lesson).map(Reply::Finding),
            Self::Showing(showing) => showing.run(lesson).map(Reply::Shown),
        }
    }
}

/// Does the jobs that come in, until no more do.
pub fn main(lesson: &Lesson) -> ExitCode {
    if io::stdin().is_terminal() {
        eprintln!("This program holds your answer. `faultlab lab check {}` runs it.", lesson.name());
        return ExitCode::from(2);
    }
    ANSWERS.store(true, Ordering::Relaxed);
    // A panic in a handler is caught by the simulator, which says what was said; where it was is known only here.
    panic::set_hook(Box::new(|info| {
        if let Ok(mut last) = LAST_PANIC.lock() {
            // The reader's file is reached by a detour.
            *last = info.location().map(|place| place.to_string().rsplit("../").next().unwrap_or_default().to_owned());
        }
    }));
    for line in io::stdin().lock().lines().map_while(Result::ok) {
        let job = serde_json::from_str::<Job>(&line).map_err(|error| error.to_string());
        let reply = job.and_then(|job| job.run(lesson)).map(say_where);
        println!("{MARK}{}", serde_json::to_string(&reply).expect("replies are plain data"));
    }
    ExitCode::SUCCESS
}

static LAST_PANIC: Mutex<Option<String>> = Mutex::new(None);

/// Whether this process holds a reader's answer, and another one listens.
static ANSWERS: AtomicBool = AtomicBool::new(false);

/// Says which case or run begins now.
pub(crate) fn begin(case: &str) {
    if ANSWERS.load(Ordering::Relaxed) {
        println!("{BEGUN}{}", case.replace('\n', " "));
    }
}

/// Where this process panicked last, if it is the reader's.
pub(crate) fn place_of_panic() -> Option<String> {
    LAST_PANIC.lock().ok().and_then(|mut last| last.take())
}

/// Adds to the story of a panic the line of code.
fn say_where(mut reply: Reply) -> Reply {
    if let Reply::Finding(Finding { broke: Some(broke), .. }) = &mut reply
        && broke.what == "no-panic"
        && let Some(place) = place_of_panic()
    {
        broke.story = format!("It panicked at {place}.\n\n{}", broke.story).into();
    }
    reply
}
