//! `faultlab reproduce`: published results beside those measured here.
//!
//! There are two kinds. A [`Study`] has a fixed list of cases; a [`Model`] has parameters, which `--set` changes. Both become a [`Sheet`].

mod charts;
mod sheet;

use super::output::{self, BOLD, DIM, Failure};
use super::{Context, Exit, progress};
use crate::layout::{Cell, Table, width};
use crate::numbers::jobs;
use faultlab_core::engine::ordered::OrderedSet;
use faultlab_ops::api::results::study::Sheet;
use faultlab_scenario::nearest;
use faultlab_scenario::study::{Model, Study, Values};

use std::path::PathBuf;

/// Repeat published measurements, and compare the results
///
/// Each study runs many small simulations. For every published or computed number it prints the measured number with its 95 % confidence
/// interval. Studies of durations also write a chart of the distributions. Some other studies write a chart of a probability as a
/// function of a setting. Studies with parameters compute the expected numbers for the values that you choose.
#[derive(clap::Args)]
pub(super) struct Arguments {
    /// The name of the study [default: list all studies]
    #[arg(value_name = "STUDY")]
    name: Option<String>,

    /// Parameters of the study to change, as in busy=80% servers=50
    #[arg(value_name = "NAME=VALUE")]
    parameters: Vec<String>,

    /// The same as NAME=VALUE without the option; can be given several times
    #[arg(long, value_name = "NAME=VALUE", requires = "name")]
    set: Vec<String>,

    /// Number of trials per case, instead of the study's number
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u32).range(1..))]
    trials: Option<u32>,

    /// Number of threads [default: the number of cores]
    #[arg(long, value_name = "N", value_parser = jobs, allow_negative_numbers = true)]
    jobs: Option<u32>,

    /// Folder for the charts: DIR/studies/
    #[arg(long, value_name = "DIR", default_value = "out")]
    out: PathBuf,

    /// Also write the charts as PNG
    #[arg(long)]
    png: bool,

    /// Print JSON
    #[arg(long)]
    json: bool,
}

impl Arguments {
    /// All parameters that were given, in either way.
    fn changes(&self) -> impl Iterator<Item = &str> {
        self.set.iter().chain(&self.parameters).map(String::as_str)
    }
}

/// A result of either kind.
#[derive(Clone, Copy)]
enum Known {
    Study(&'static Study),
    Model(&'static Model),
}

impl Known {
    fn name(self) -> &'static str {
        match self {
            Self::Study(study) => study.name,
            Self::Model(model) => model.name,
        }
    }

    fn about(self) -> &'static str {
        match self {
            Self::Study(study) => study.about,
            Self::Model(model) => model.about,
        }
    }
}

fn models(cx: &Context) -> impl Iterator<Item = &'static Model> {
    cx.patterns.iter().flat_map(|pattern| pattern.models()).chain(cx.build.models)
}

/// Every result once, in the order of the patterns.
fn all(cx: &Context) -> Vec<Known> {
    let of_pattern = |pattern: &&'static dyn faultlab_scenario::AnyPattern| {
        let studies = pattern.studies().iter().map(Known::Study);
        studies.chain(pattern.models().iter().map(Known::Model)).collect::<Vec<_>>()
    };
    let mut seen = OrderedSet::new();
    let known = cx.patterns.iter().flat_map(of_pattern).chain(cx.build.models.iter().map(Known::Model));
    known.filter(|known| seen.insert(known.name())).collect()
}

pub(super) fn run(cx: &Context, arguments: &Arguments) -> super::Result {
    let Some(name) = &arguments.name else {
        match arguments.json {
            true => output::data(&list_json(cx))?,
            false => output::result(&list(cx))?,
        }
        return Ok(Exit::Passed);
    };
    crate::files::check_results(cx, &arguments.out.join(charts::FOLDER), |file| file.starts_with(name.as_str()))?;
    let jobs = progress::threads(arguments.jobs);
    let sheet = match find(cx, name, arguments.changes().next().is_some())? {
        Known::Study(study) => Sheet::of_study(study, arguments.trials, jobs),
        Known::Model(model) => {
            let values = model.at(arguments.changes());
            let values = values.map_err(|mistake| Failure::input(mistake.message, mistake.help))?;
            Sheet::of_model(model, &values, arguments.trials, jobs)
        }
    };
    match arguments.json {
        true => output::data(&crate::json::pretty(&crate::json::value(sheet.summary())))?,
        false => output::result(&sheet::table(&sheet))?,
    }
    if !sheet.figures.is_empty() || sheet.law.is_some() {
        charts::draw(cx, &arguments.out, arguments.png, &sheet)?;
    }
    Ok(if sheet.agrees() { Exit::Passed } else { Exit::Violated })
}

/// The result of this name. A study and a model may share it: the one has chosen cases, the other parameters.
fn find(cx: &Context, name: &str, with_parameters: bool) -> super::Result<Known> {
    if let Some(model) = models(cx).find(|model| with_parameters && model.name == name) {
        return Ok(Known::Model(model));
    }
    let all = all(cx);
    let Some(known) = all.iter().find(|known| known.name() == name) else {
        let names: Vec<_> = all.iter().map(|known| known.name()).collect();
        let help = match nearest(name, names.iter().copied()) {
            Some(best) => format!("did you mean `{best}`?"),
            None => format!("the studies are: {}", names.join(", ")),
        };
        return Err(Failure::input(format!("there is no study `{name}`"), help));
    };
    if with_parameters {
        let names: Vec<_> = models(cx).map(|model| model.name).collect();
        let help = format!("leave the parameters out; these studies have parameters: {}", names.join(", "));
        return Err(Failure::input(format!("`{name}` has no parameters"), help));
    }
    Ok(*known)
}

/// The defaults of the parameters of a result, as `--set` takes them.
fn defaults(cx: &Context, name: &str) -> Vec<String> {
    let model = models(cx).find(|model| model.name == name);
    let values = model.map(|model| Values::of(model.parameters));
    let write =
        |(parameter, value): (&faultlab_scenario::study::Parameter, String)| format!("{}={value}", parameter.name);
    values.iter().flat_map(Values::written).map(write).collect()
}

fn list(cx: &Context) -> String {
    let mut rows = Vec::new();
    for known in all(cx) {
        rows.push([Cell::styled(BOLD, known.name()), known.about().into()]);
        let defaults = defaults(cx, known.name());
        rows.extend(
            (!defaults.is_empty()).then(|| ["".into(), Cell::styled(DIM, format!("--set {}", defaults.join(" ")))]),
        );
    }
    Table::list().wrap(width()).rows(rows).to_string()
}

fn list_json(cx: &Context) -> String {
    let row = |known: &Known| {
        let source = match known {
            Known::Study(study) => study.source,
            Known::Model(model) => model.source,
        };
        serde_json::json!({ "study": known.name(), "about": known.about(), "source": source, "parameters": defaults(cx, known.name()) })
    };
    serde_json::Value::from(all(cx).iter().map(row).collect::<Vec<_>>()).to_string() + "\n"
}
