//! Scenario files: the cluster, its workload, its faults, and what must hold.
//!
//! A scenario is a TOML file. [`load`] parses it, finds its pattern and reads it with the settings of that pattern. This
//! is the only layer that reads TOML, and it names no concrete pattern: patterns implement [`Pattern`], and the caller passes a
//! [`Catalogue`] of them.
//!
//! The folder has rooms. Each uses only those above it in this list, which `tests/library/tidy.rs` checks:
//!
//! 1. `reading`: from text to values, and what is wrong with the text
//! 2. `tables`: the tables of nodes, disks, clocks, links and expectations
//! 3. `faults`: what a `[[fault]]` and a `[nemesis]` can be
//! 4. `file`: the whole file, read and written
//! 5. `pattern`: what a pattern must offer
//! 6. `running`: from a file to a run and its report, or to a check of every order
//! 7. `validate`: what the types cannot rule out
//! 8. `plans`: other scenarios made from one, as sweeps need them
//! 9. `catalogue`, `schema` and `load`: the interface for everything that runs scenarios
//! 10. [`kit`]: what a pattern need not write itself

mod catalogue;
mod faults;
mod file;
pub mod kit;
mod load;
mod pattern;
mod plans;
mod reading;
mod running;
mod schema;
mod tables;
mod validate;

pub use catalogue::DearRuns;
pub use catalogue::{AnyPattern, AnyScenario, Catalogue, Group};
pub use faultlab_report::drawing;
pub use faultlab_report::words;
pub use faults::info::{
    FaultInfo, FaultSetting, faults, nemesis as nemesis_info, order as order_info, timetable, whom,
};
pub use faults::nemesis::{Kind as NemesisKind, NemesisTable, PhaseTable, Spread};
pub use faults::table::FaultTable;
pub use faults::times::MOST_FAULTS;
pub use file::FOUND_BY_TEST;
pub use file::LimitsTable;
pub use file::OperationTable;
pub use file::timetable::Timetable;
pub use file::write::Document;
pub use load::load;
pub use load::locate;
pub use pattern::added::Added;
pub use pattern::class::Class;
pub use pattern::gauge::{Gauge, GaugeReport};
pub use pattern::headline::{Headline, Reading};
pub use pattern::narrator::Narrator;
pub use pattern::narrator::{finished_exchange, has_drifted, has_wrong_clock};
pub use pattern::notation::read_debug;
pub use pattern::observer::Observer;
pub use pattern::pace::Pace;
pub use pattern::premises::Premises;
pub use pattern::profile::{ProfileInfo, ProfileRule, ProfileValue, Upstream};
pub use pattern::purpose::Purpose;
pub use pattern::settings::{
    MAX_CLIENTS, MAX_SERVERS, NoSettings, SettingInfo, SettingProblem, SettingTable, Settings, settings_of,
};
pub use pattern::system::{System, SystemPattern};
pub use pattern::tradeoff::{Hazard, Tradeoff};
pub use pattern::{Bug, Counter, Pattern, Tolerance, study};
pub use plans::order::Orders;
pub use reading::diagnostic::help_for;
pub use reading::diagnostic::{MOST_PROBLEMS, nearest};
pub use reading::diagnostic::{Problem, ScenarioError};
pub use reading::encoding::{MOST_BYTES, decode, read_text, text_of};
pub use reading::excerpt::Excerpt;
pub use reading::reader::made;
pub use reading::sandbox;
pub use reading::syntax::MOST_LEVELS;
pub use reading::variants::apply_changes;
pub use running::checking::{CheckError, CheckReport, CheckStage, Counterexample};
pub use running::cutoff::{Awaited, Cutoff};
pub use running::effects::EVERY_FAULT;
pub use running::effects::{DrawnFault, FaultReport};
pub use running::expectations::{Expectation, PropertyReport, Status};
pub use running::hangs::NO_HANG;
pub use running::run::{RunOptions, RunReport};
pub use running::story::{Misfit, Story};
pub use running::summary::{MachineSummary, Summary};
pub use running::troubles;
pub use running::weak::WeakSetting;
pub use schema::catalogue_schema;
pub use tables::expect::{Bound, Expect, Limit, SettleTable};
pub use tables::latency::Latency;
pub use tables::machines::DiskTable;
pub use tables::measure::Measure;
pub use tables::network::{LinkTable, NetworkTable};
pub use tables::order::{OrderTable, Rule};
pub use tables::select::Selector;
