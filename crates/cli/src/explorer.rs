//! The run explorer's page: made for a run, opened in a browser.

use super::files::Sibling;
use super::output::{self, Failure};
use crate::Context;
use faultlab_core::engine::trace::RecordId;
use faultlab_core::engine::{SpanRange, Time};
use faultlab_render::explorer::{self, Extent, Shown};
use faultlab_render::text::Locale;
use faultlab_report::states::States;
use faultlab_report::timeline::Interval;
use faultlab_scenario::{AnyScenario, RunOptions, RunReport};
use std::cell::LazyCell;
use std::path::Path;
use std::process::{Command, Stdio};

/// A stretch of a run's time, as `10s..12s`.
pub(super) fn window(text: &str) -> Result<Interval, String> {
    let hint = "a window of time is written 10s..12s";
    let range: SpanRange = text.parse().map_err(|error| format!("{error}; {hint}"))?;
    if range.min >= range.max {
        return Err(hint.into());
    }
    Ok(Interval { from: Time::ZERO + range.min, to: Time::ZERO + range.max })
}

/// A run with all that its page needs.
pub(super) struct Ready<'a> {
    cx: &'a Context,
    report: &'a RunReport,
    about: &'a str,
    extent: Extent,
    states: LazyCell<States, Box<dyn FnOnce() -> States + 'a>>,
    summary: serde_json::Value,
}

/// Runs the scenario to record the states of its nodes. This takes longer than the run itself and therefore starts in parallel with it,
/// when the length of the run is not known yet. The states of a very long run are of no use, so recording stops at a limit.
pub(super) fn states(scenario: &dyn AnyScenario, options: &RunOptions, window: Option<Interval>) -> States {
    let all = Interval { from: Time::ZERO, to: Time::MAX };
    scenario.states(options, window.unwrap_or(all), Extent::LAST)
}

impl<'a> Ready<'a> {
    /// Waits for the states that are recorded beside the run when they are needed, or runs the scenario once more if the page needs
    /// others; the report must have its trace.
    pub(super) fn new(
        cx: &'a Context,
        scenario: &'a dyn AnyScenario,
        options: &'a RunOptions,
        report: &'a RunReport,
        window: Option<Interval>,
        beside: impl FnOnce() -> Option<States> + 'a,
    ) -> Option<Self> {
        let trace = report.trace.as_ref()?;
        let extent = Extent::of(trace, window);
        let fits = Extent::is_known_before(trace, window);
        let states = move || match beside().filter(|states| states.complete && fits) {
            Some(states) => States { window: extent.states, ..states },
            None => scenario.states(options, extent.states, RecordId(u64::MAX)),
        };
        let mut summary = super::text::summary(cx, report).for_explorer(report);
        faultlab_ops::api::results::run::explain(&mut summary, scenario, report);
        if let Some(blame) = super::text::first_blame(cx, scenario, report) {
            summary["blame"] = blame.into();
        }
        if let Some(logs) = super::programs::logs(scenario, report) {
            summary["logs"] = logs;
        }
        Some(Self { cx, report, about: scenario.about(), extent, states: LazyCell::new(Box::new(states)), summary })
    }

    /// The page leads to these runs of the same file.
    pub(super) fn beside(mut self, siblings: &[Sibling]) -> Self {
        if !siblings.is_empty() {
            self.summary["variants"] = serde_json::to_value(siblings).expect("names and paths are plain data");
        }
        self
    }

    /// The run as pages show it.
    pub(super) fn shown(&self) -> Shown<'_> {
        let Self { report, about, extent, states, summary, .. } = self;
        let trace = report.trace.as_ref().expect("it was there when this was made");
        Shown { trace, states, extent: *extent, about, summary }
    }

    /// The page of this run alone.
    pub(super) fn page(&self) -> String {
        explorer::page(&self.shown())
    }

    /// The same in a language.
    pub(super) fn page_in(&self, locale: Locale) -> String {
        if locale != Locale::Chinese {
            return self.page();
        }
        let files = Vec::from_iter(self.cx.chinese());
        explorer::in_chinese(&self.page(), &files, self.about, &self.summary)
    }
}

/// Opens a page in the browser. That there is none, as on a server, is no failure of the run.
pub(super) fn open(page: &Path) {
    let path = std::path::absolute(page).unwrap_or_else(|_| page.to_path_buf());
    let begun = opener(&path).stdin(Stdio::null()).stdout(Stdio::null()).stderr(Stdio::null()).spawn();
    if let Err(error) = begun {
        let said = super::files::said(&error);
        output::note(&format!("No browser could be started ({said}); open {} in one", path.display()));
    }
}

/// The program of the system that opens files; on Linux `$BROWSER` comes first.
#[allow(clippy::disallowed_methods, reason = "the command may read the environment")]
fn opener(path: &Path) -> Command {
    if cfg!(target_os = "windows") {
        let mut command = Command::new("explorer.exe");
        command.arg(path);
        return command;
    }
    let named = std::env::var("BROWSER").ok().filter(|name| !name.is_empty());
    let system = if cfg!(target_os = "macos") { "open" } else { "xdg-open" };
    let mut command = Command::new(named.as_deref().unwrap_or(system));
    command.arg(path);
    command
}

/// A window of time lies within the run.
pub(super) fn check_window(window: Option<Interval>, scenario: &dyn AnyScenario) -> super::Result<()> {
    let end = Time::ZERO + scenario.duration();
    match window {
        Some(window) if window.from >= end => {
            let message = format!("the window begins at {}, but the run ends at {end}", window.from);
            Err(Failure::input(message, "choose an earlier one with --window FROM..TO"))
        }
        _ => Ok(()),
    }
}
