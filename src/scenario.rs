//! Patterns, which scenario files can name, and the reports of their runs.
//!
//! A [`Pattern`] joins nodes, load, properties and bugs under a name, and takes its settings from a file. A [`System`] is a value
//! whose fields are its settings.

pub use faultlab_report::failure::Failure;
pub use faultlab_scenario::{
    AnyPattern, AnyScenario, Bug, CheckReport, Class, Counter, Counterexample, Document, Expectation, Gauge, Headline,
    Narrator, NoSettings, Observer, Orders, Pace, Pattern, Premises, Problem, PropertyReport, RunOptions, RunReport,
    ScenarioError, SettingProblem, Settings, Status, System, Tolerance, Tradeoff, drawing, read_debug,
};

/// Published results that a pattern is compared with.
pub mod study {
    pub use faultlab_scenario::study::{By, Case, Figure, Law, Line, Measurement, Published, Statistic, Study};
}
