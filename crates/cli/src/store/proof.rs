//! `faultlab store prove`: all stages, a long sweep, and a page that says what the store has survived.

use super::check::{Checker, save};
use crate::files::{Batch, Place};
use crate::layout::{Block, Document, Table, fact};
use crate::numbers::thousands;
use crate::output::{self, GOOD, styled};
use crate::{Exit, Result, files};
use faultlab_core::engine::Time;
use faultlab_ops::store::{PROOF_SEEDS, counted};

use faultlab_render::text::Dictionary;
use faultlab_search::explore::outcome::Outcome;
use std::collections::BTreeMap;
use std::path::Path;

const FOLDER: &str = "out/store/proof";
const PAGE: &str = "index.html";

pub(super) fn prove(checker: &Checker, wanted: u64) -> Result {
    let Checker { track, words, .. } = *checker;
    let place = Path::new(FOLDER).join(PAGE);
    files::check_results(checker.cx, Path::new(FOLDER), |_| true)?;
    // The page of an earlier version must not outlast a failure of this one.
    if place.exists() {
        let mut batch = Batch::new(checker.cx, Path::new(FOLDER))?;
        batch.without(PAGE);
        batch.finish()?;
    }
    let mut stages = Vec::new();
    for stage in &track.stages {
        match checker.run_stage(stage, stage.sweep.seeds)? {
            Ok(runs) => stages.push([stage.title(words), thousands(runs.len() as u64)]),
            Err(exit) => return Ok(exit),
        }
    }
    let stage = track.last();
    output::result(&format!(
        "\n{}\n",
        words.fill("Running until there have been {1} crashes and partitions.", &[&thousands(wanted)])
    ))?;
    let mut survived = 0;
    let mut is_enough = |outcome: &Outcome| {
        survived += counted(outcome);
        survived >= wanted
    };
    let runs = match checker.run_seeds(stage, &stage.sweep, PROOF_SEEDS, &mut is_enough)? {
        Ok(runs) => runs,
        Err(exit) => return Ok(exit),
    };
    let hardest = runs.iter().max_by_key(|outcome| counted(outcome)).expect("at least one fault was wanted");
    save(
        checker.cx,
        &*checker.store.load(stage, &stage.sweep, hardest.class, hardest.seed)?.plan(),
        Path::new(FOLDER),
        Time::ZERO,
    )?;

    let numbers = [survived, runs.len() as u64].map(thousands);
    let headline =
        words.fill("This store has survived {1} crashes and partitions in {2} runs.", &[&numbers[0], &numbers[1]]);
    files::write_at(checker.cx, &place, Place::Results, page(&headline, stages, &runs, wanted, words))?;
    output::result(&format!(
        "\n{}\n{}",
        styled(GOOD, &headline),
        fact(&words.tr("Page"), &place.display().to_string())
    ))?;
    Ok(Exit::Passed)
}

fn page(headline: &str, stages: Vec<[String; 2]>, runs: &[Outcome], wanted: u64, words: &Dictionary) -> String {
    let mut faults = BTreeMap::<&str, u64>::new();
    for (kind, count) in runs.iter().flat_map(|outcome| &outcome.troubles) {
        *faults.entry(kind).or_default() += count;
    }
    let meaning =  words.tr(
            "In each run its servers followed Raft's rules, its clients got linearizable answers, each write took effect once, \
             and it recovered when the faults were over. That is strong evidence, but other seeds may still find a mistake."
        );
    let repeat =  words.fill(
            "With Faultlab {1} and the same program, this command repeats all runs. The summary has the digests of the program's files.",
            &[env!("CARGO_PKG_VERSION")]
        );
    let faults = faults.into_iter().map(|(kind, count)| [kind.to_owned(), thousands(count)]);
    let links = [
        (words.tr("Play the run with the most crashes and partitions"), "report.html#cluster"),
        ("summary.json".into(), "summary.json"),
    ];
    let page = Document(vec![
        Block::Heading(headline.into()),
        Block::Note(meaning),
        Block::Table(Table::new([words.tr("Kind of fault"), words.tr("Times")]).rows(faults)),
        Block::Table(Table::new([words.tr("Stage"), words.tr("Runs passed")]).rows(stages)),
        Block::Heading(format!("faultlab store prove --faults {wanted}")),
        Block::Note(repeat),
        Block::Links(links.map(|(label, address)| (label, address.into())).into()),
    ]);
    page.html(headline, if words.is_empty() { "en" } else { "zh-CN" })
}
