//! A ranking and a comparison as documents.

use super::{PAGE, words};
use crate::layout::{self, Block, Cell, Document, FACT, Table, WIDEST, broken, fact};
use crate::numbers::{count, short, thousands};
use crate::output::BAD;
use crate::{Context, text};
use faultlab_check::Verdict;
use faultlab_core::engine::Share;
use faultlab_ops::impact::{Comparison, Fault, Loss, Part, Ranking, Row, Scope};
use std::fmt::Write as _;
use std::path::Path;

/// How many rows and events a comment on a pull request shows, and how many rows and cures fit on a screen.
const SHOWN: usize = 10;
const ROWS_ON_SCREEN: usize = 8;
const CURES_ON_SCREEN: usize = 3;

/// The ranking for a terminal. `folder` has the files that were written.
pub(super) fn text(cx: &Context, ranking: &Ranking, folder: Option<&Path>, is_verbose: bool) -> String {
    let document = if is_verbose { detailed(ranking, usize::MAX, layout::width()) } else { screen(ranking) };
    let mut out = document.terminal(layout::width());
    if let (Some(folder), Some(worst)) = (folder, ranking.rows.first()) {
        out.extend((!matches!(document.0.last(), Some(Block::Fact(..)))).then_some('\n'));
        out += &fact("Details", &folder.join(PAGE).display().to_string());
        out += &fact("Run a row", &text::replay_written(cx, &folder.join(&worst.target.file)));
    }
    out
}

/// The same for an assistant, followed by the lines of each cure and the notes. It cannot ask for `--verbose`.
pub(crate) fn with_cures(ranking: &Ranking) -> String {
    let width = layout::width();
    let mut rest = vec![Block::Cards(cures(ranking, 1, width))];
    rest.extend(facts(words::remarks(ranking).into_iter().filter(is_aside).collect()));
    screen(ranking).terminal(width) + "\n" + &Document(rest).terminal(width)
}

/// Whether a remark leaves the meaning of the numbers as it is.
fn is_aside((about, _): &(&str, String)) -> bool {
    ["Assumed", "Note"].contains(about)
}

pub(super) fn markdown(ranking: &Ranking, is_verbose: bool) -> String {
    detailed(ranking, if is_verbose { usize::MAX } else { SHOWN }, WIDEST).markdown()
}

/// The worst rows with the best cure of each, and only those remarks that change what the numbers mean.
fn screen(ranking: &Ranking) -> Document {
    let mut blocks = vec![
        Block::Heading(ranking.title.clone()),
        Block::Note(words::method(ranking)),
        failures(ranking, ROWS_ON_SCREEN),
        single_points(ranking),
    ];
    let card = |row: &Row| {
        let best = row.helpful().next().map(|tried| format!("{}: {}", tried.cure.name, words::effect(row, tried)));
        let item = Block::Item(Some(best.is_some()), best.unwrap_or_else(|| "no cure that was tried helps".into()));
        Document(vec![Block::Heading(words::failure(row)), item])
    };
    let tried = ranking.rows.iter().filter(|row| !row.cures.is_empty());
    blocks.push(Block::Cards(tried.take(CURES_ON_SCREEN).map(card).collect()));
    let (others, mut remarks): (Vec<_>, Vec<_>) = words::remarks(ranking).into_iter().partition(is_aside);
    remarks.extend(ranking.missed.iter().map(|missed| ("Objective", format!("Even without a fault, {missed}."))));
    let notes = count(others.len() as u64, "note");
    remarks.push(("More", format!("--verbose adds rollouts and peaks, the lines of each cure, and {notes}.")));
    blocks.extend(facts(remarks));
    Document(blocks)
}

/// The first `shown` rows and events, and their cures.
fn detailed(ranking: &Ranking, shown: usize, width: usize) -> Document {
    let mut blocks = vec![
        Block::Heading(ranking.title.clone()),
        Block::Note(words::method(ranking)),
        failures(ranking, shown),
        single_points(ranking),
        events(ranking, shown),
        Block::Cards(cures(ranking, 1, width)),
    ];
    blocks.extend(facts(words::remarks(ranking)));
    Document(blocks)
}

/// The whole ranking, with the lines of every cure and a key to its numbers.
pub(super) fn page(ranking: &Ranking) -> String {
    let cures = cures(ranking, usize::MAX, WIDEST);
    let mut blocks = vec![
        Block::Heading(ranking.title.clone()),
        Block::Note(format!("What every single failure costs, the worst first. {}", words::method(ranking))),
        single_points(ranking),
        failures(ranking, usize::MAX),
        events(ranking, usize::MAX),
        Block::Heading("Cures".into()),
        if cures.is_empty() { Block::Note("None was tried.".into()) } else { Block::Cards(cures) },
        Block::Heading("How to read this".into()),
    ];
    blocks.extend(facts(words::remarks(ranking)));
    let key = format!(include_str!("key.txt"), watched = ranking.watched);
    blocks.extend(key.split("\n\n").map(|paragraph| Block::Note(paragraph.into())));
    Document(blocks).html(&format!("{}: the impact of every single failure", ranking.title), "en")
}

fn facts(remarks: Vec<(&str, String)>) -> impl Iterator<Item = Block> {
    remarks.into_iter().map(|(about, remark)| Block::Fact(about.into(), remark))
}

fn single_points(ranking: &Ranking) -> Block {
    Block::Statement("Single points of failure".into(), words::single_points(ranking))
}

/// The first of some items, each of which may take several lines.
fn table<T>(head: &[&str], items: &[T], most: usize, lines: impl Fn(&T) -> Vec<Vec<Cell>>) -> Block {
    let table = Table::new(head.iter().copied()).gap(3).left_out(items.len().saturating_sub(most));
    Block::Table(table.rows(items.iter().take(most).flat_map(lines)))
}

fn failures(ranking: &Ranking, most: usize) -> Block {
    let head = ["Requests lost if"].into_iter().chain(Fault::ALL.iter().map(|fault| fault.name())).chain(["recovery"]);
    table(&Vec::from_iter(head), &ranking.rows, most, |row| {
        let badge = row.is_single_point().then_some("single point of failure");
        lines(row, Cell { badge, ..row.target.label().into() }, None)
    })
}

fn events(ranking: &Ranking, most: usize) -> Block {
    table(&["In an ordinary week", "lost", "requests", "recovery"], &ranking.events, most, |row| {
        lines(row, words::event(ranking, row).into(), Some(thousands(row.worst().1.lost).into()))
    })
}

fn lines(row: &Row, label: Cell, requests: Option<Cell>) -> Vec<Vec<Cell>> {
    let label = Cell { link: Some(row.target.file.clone()), ..label };
    let recovery = Cell { style: row.losses().any(Loss::is_lasting).then_some(BAD), ..words::recovery(row).into() };
    let line = |part: Option<&Part>| {
        let cells = row.losses().map(|loss| cell(loss, part.map(|part| &*part.name)));
        match part {
            Some(part) => [format!("  {}", words::whose(part)).into()].into_iter().chain(cells).collect(),
            None => {
                [label.clone()].into_iter().chain(cells).chain(requests.clone()).chain([recovery.clone()]).collect()
            }
        }
    };
    words::lines(row).into_iter().map(line).collect()
}

fn cell(loss: &Loss, part: Option<&str>) -> Cell {
    let [lost, late] = [loss.lost, loss.late].map(thousands);
    let p99 = loss.p99.map_or("none".to_owned(), short);
    let mut hint = format!("{lost} requests lost, {late} of them late; p99 of all answers {p99}");
    if !loss.guessed.is_empty() {
        hint += &format!("; guessed: {}", loss.guessed.join(", "));
    }
    Cell { bar: Some((loss.share_of(part).as_ppm().div_ceil(10_000), hint)), ..words::cell(loss, part).into() }
}

/// A card for each row whose cures were tried. So many of its best cures come with their lines.
fn cures(ranking: &Ranking, detailed: usize, width: usize) -> Vec<Document> {
    let card = |row: &Row| {
        let mut blocks = vec![Block::Heading(words::failure(row))];
        for (number, tried) in row.helpful().enumerate() {
            let cure = &tried.cure;
            let name = if number < detailed { cure.name.to_owned() } else { words::with_timeout(cure) };
            blocks.push(Block::Item(Some(true), format!("{name}: {}", words::effect(row, tried))));
            if number < detailed {
                // As a comment, the caveat may be pasted with the rest.
                let caveat =
                    cure.caveat.iter().map(|caveat| format!("# {}", broken(caveat, FACT, width).replace(FACT, "# ")));
                let code = cure.pasted().lines().map(str::to_owned).chain(caveat).collect::<Vec<_>>();
                blocks.push(Block::Code("", code.join("\n")));
                let manifests = Vec::from_iter(cure.manifests.iter().flat_map(|change| change.lines()));
                blocks.extend((!manifests.is_empty()).then(|| Block::Code("In your own files:", manifests.join("\n"))));
            }
        }
        let useless = Some(words::useless(row)).filter(|names| !names.is_empty() && row.helpful().count() < detailed);
        let failed = words::harmful(row).chain(useless.map(|names| format!("no help: {names}")));
        blocks.extend(failed.map(|text| Block::Item(Some(false), text)));
        Document(blocks)
    };
    ranking.rows.iter().chain(&ranking.events).filter(|row| !row.cures.is_empty()).map(card).collect()
}

/// What has become worse, and what better. The verdict comes last, where the eye is when the command ends.
pub(super) fn comparison(comparison: &Comparison, is_verbose: bool) -> String {
    let mut blocks = vec![Block::Heading(comparison.title.clone())];
    blocks.extend(method(comparison));
    blocks.extend(differences(comparison, "Worse even without a fault", is_verbose));
    blocks.extend(causes(comparison).flat_map(|(fault, cause)| [Block::Heading(fault), Block::Item(None, cause)]));
    blocks.extend(facts(words::remarks_on(comparison)));
    let text = Document(blocks).terminal(layout::width());
    format!("{text}\n{} {}\n", text::verdict(comparison.verdict()), summary(comparison))
}

/// The same for a pull request, whose reader begins at the top.
pub(super) fn comment(comparison: &Comparison, is_verbose: bool) -> Document {
    let mut blocks = vec![Block::Heading(format!("{}: {}", comparison.title, summary(comparison)))];
    blocks.extend(differences(comparison, "Even without a fault", is_verbose));
    blocks.extend(causes(comparison).map(|(fault, cause)| Block::Statement(fault, cause)));
    blocks.extend(method(comparison));
    blocks.extend(facts(words::remarks_on(comparison)));
    Document(blocks)
}

fn method(comparison: &Comparison) -> Option<Block> {
    comparison.ranking.as_ref().map(|ranking| Block::Note(words::method(ranking)))
}

fn differences(comparison: &Comparison, without_faults: &str, is_verbose: bool) -> Vec<Block> {
    let most = if is_verbose { usize::MAX } else { SHOWN };
    let decline = comparison.without_faults.clone().map(|decline| Block::Statement(without_faults.into(), decline));
    let tables = [("More is lost if", &comparison.worse), ("Less is lost if", &comparison.better)];
    let tables = tables.into_iter().filter(|(_, all)| !all.is_empty()).map(|(head, all)| {
        table(&[head, "before", "now"], all, most, |it| vec![words::difference(it).map(Cell::from).into()])
    });
    decline.into_iter().chain(tables).collect()
}

/// The worst differences, each with its cause.
fn causes(comparison: &Comparison) -> impl Iterator<Item = (String, String)> {
    comparison.worse.iter().filter_map(|it| Some((format!("If {}", it.happening()), it.cause.clone()?))).take(3)
}

fn summary(comparison: &Comparison) -> String {
    match comparison.worse.len() as u64 {
        _ if comparison.without_faults.is_some() => "it is worse even without a fault".to_owned(),
        0 if !comparison.undecided.is_empty() => "the runs could not decide whether it is worse".to_owned(),
        0 if comparison.is_complete && comparison.mended.is_some() => "it works again".to_owned(),
        0 if comparison.is_complete => "no failure costs more than before".to_owned(),
        0 => "some runs reached their limit of events".to_owned(),
        1 => "1 failure costs more than before".to_owned(),
        several => format!("{} cost more than before", count(several, "failure")),
    }
}

/// The verdict and its reason if the user has said what loss to tolerate.
pub(super) fn tolerance(ranking: &Ranking, tolerated: Share) -> (Verdict, String) {
    let worse: Vec<&str> = ranking.exceeding(tolerated).map(|row| &*row.target.name).collect();
    let by_chance: Vec<&str> = ranking.exceeding_by_chance(tolerated).map(|row| &*row.target.name).collect();
    let verdict = ranking.verdict(tolerated);
    let reason = match verdict {
        Verdict::Pass => {
            let has_zones = ranking.rows.iter().any(|row| row.target.scope == Scope::Zone);
            let who = if has_zones { "no instance or zone" } else { "no instance" };
            let mut reason = format!("{who} loses more than {tolerated} in a fault of {}", ranking.lasts);
            for row in ranking.events.iter().filter(|row| row.target.assumed.is_some() && row.exceeds(tolerated)) {
                let place = row.target.scope.name();
                let lost = words::percent(row.worst().1.share());
                let _ =
                    write!(reason, ". A {place} may lose {lost}, which counts only if the file has several `{place}s`");
            }
            reason
        }
        Verdict::Unknown if !worse.is_empty() => format!(
            "more than {tolerated} is lost only by what the import has guessed: {}; check that, and take it out of `unconfirmed`",
            worse.join(", ")
        ),
        Verdict::Unknown if !by_chance.is_empty() => format!(
            "more than {tolerated} lost, or no recovery, only under some seeds: {}; leave more room there, or tolerate more",
            by_chance.join(", ")
        ),
        Verdict::Unknown if ranking.meets_breakdown() => {
            "under some seeds the system breaks down without any fault; fix that first".to_owned()
        }
        Verdict::Unknown if !ranking.untested().is_empty() => {
            format!("too few requests go to {} to show a failure; choose a longer --for", ranking.untested().join(", "))
        }
        Verdict::Unknown if ranking.is_complete() => format!(
            "a loss below {} cannot be told from the failures that the system has anyway; tolerate that much, or choose a longer --for",
            words::percent(ranking.resolution)
        ),
        Verdict::Unknown => "some runs were stopped".to_owned(),
        Verdict::Fail if worse.is_empty() => "the objective is missed even without a fault".to_owned(),
        Verdict::Fail => format!("more than {tolerated} lost, or no recovery: {}", worse.join(", ")),
    };
    (verdict, reason)
}
