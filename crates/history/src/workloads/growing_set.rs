//! A set that only grows: `add` an element, `read` all of them. Maelstrom's `g-set` and, with `broadcast` for `add`, `broadcast`.
//!
//! Such a set need not be up to date, but it must not lose anything. [`judge`] asks what Jepsen's `set-full` asks. An element is
//! *known* from the moment when its `add` was acknowledged or the first read that has it ended, whichever came first. If the
//! last read began after that, it must have the element; a known element that is missing there is **lost**. An element
//! that an earlier read did not have, although it was known, is *stale*: that is allowed, and reported.
//!
//! An element is also wrong if a read has it twice (**duplicated**), if nothing ever added it (**unexpected**), or if its
//! `add` certainly failed (**failed**).
//!
//! [`judge_everywhere`] asks more: the last read of *every* process must have everything. Jepsen looks only at the very last one, so a
//! node that never got a message passes if another one is read after it. But there must be a time of peace before the last
//! reads, or a node that is only slow is condemned; see `closing_reads`.
//!
//! [`judge_final`] is Jepsen's simpler `set`: only the last read counts, and it must have what was acknowledged before it.
//!
//! Time is linear in what the reads returned: how many reads *miss* an element follows from how many have it.

use super::findings::{Case, Class, Findings, by, counted};
use super::{NO_CLOSING_READ, closing_reads, each_key, misfit, misshapen};
use crate::history::{BadHistory, Datum, History};
use crate::judgement::Judgement;
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::engine::trace::Outcome;

/// The name of [`judge`].
pub const NAME: &str = "growing-set";
/// The name of [`judge_everywhere`].
pub const EVERYWHERE: &str = "converging-set";
/// The name of [`judge_final`].
pub const FINAL: &str = "final-set";

/// A read that succeeded.
struct Read<'a> {
    place: u32,
    begun: u32,
    ended: u32,
    items: &'a [Datum],
}

/// What the history says about an element.
#[derive(Default)]
struct Element {
    /// The first `add` that may have taken effect.
    tried: Option<u32>,
    failed: Option<u32>,
    /// The first acknowledgement: its moment and its operation.
    added: Option<(u32, u32)>,
    /// The first read that ended with it, likewise.
    seen: Option<(u32, u32)>,
    /// How many reads have it that began after it was known.
    present: usize,
    /// How many of these are last reads.
    kept: usize,
    /// Whether any last read has it.
    is_last: bool,
}

impl Element {
    /// From when on it is known, and which operation tells.
    fn known(&self) -> Option<(u32, u32)> {
        self.added.into_iter().chain(self.seen).min()
    }
}

struct Contents<'a> {
    elements: OrderedMap<&'a Datum, Element>,
    /// By their beginnings.
    reads: Vec<Read<'a>>,
}

/// The elements that a read returned; nil if it returned none.
pub(crate) fn items(answer: &Datum) -> Option<&[Datum]> {
    let inside = ["messages", "value", "elements"].iter().find_map(|name| answer.get(name));
    inside.unwrap_or(answer).items()
}

fn contents<'a>(history: &'a History, model: &str) -> Result<Contents<'a>, BadHistory> {
    let (mut elements, mut reads) = (OrderedMap::<&Datum, Element>::new(), Vec::new());
    for (place, operation) in (0..).zip(&history.operations) {
        let end = operation.completion.as_ref().filter(|end| end.outcome == Outcome::Ok);
        match history.function(operation) {
            "add" | "broadcast" | "insert" => {
                let element = elements.entry(&operation.input).or_default();
                if operation.outcome() == Outcome::Failed {
                    element.failed = element.failed.or(Some(place));
                } else {
                    element.tried = element.tried.or(Some(place));
                }
                let added = end.map(|end| (end.at.order, place));
                element.added = element.added.into_iter().chain(added).min();
            }
            "read" => {
                let Some(end) = end.filter(|end| end.value != Datum::Nil) else { continue };
                let items = items(&end.value)
                    .ok_or_else(|| misshapen(history, operation, "answer", "a set or list of elements", &end.value))?;
                reads.push(Read { place, begun: operation.invoked.order, ended: end.at.order, items });
            }
            // Maelstrom tells the nodes who their neighbours are.
            "topology" => {}
            _ => return Err(misfit(history, operation, model, "`add` and `read`")),
        }
    }
    for read in &reads {
        for item in read.items {
            let element = elements.entry(item).or_default();
            element.seen = element.seen.into_iter().chain([(read.ended, read.place)]).min();
        }
    }
    Ok(Contents { elements, reads })
}

/// Judges whether everything that is known to be in the set is in the last read.
///
/// # Errors
/// The first operation that means nothing to a set, or a read that returned no elements but something else.
pub fn judge(history: &History) -> Result<Judgement, BadHistory> {
    each_key(history, |history| {
        let contents = contents(history, NAME)?;
        let last = contents.reads.last().map(|read| read.place);
        let doubt = "no read succeeded, so it is unknown what the set holds";
        Ok(kept(history, contents, last.as_slice(), doubt))
    })
}

/// Judges whether everything that is known to be in the set is in the last read of every process.
pub fn judge_everywhere(history: &History) -> Result<Judgement, BadHistory> {
    each_key(history, |history| {
        let mut last = closing_reads(history);
        last.sort_unstable();
        Ok(kept(history, contents(history, EVERYWHERE)?, &last, NO_CLOSING_READ))
    })
}

/// Counts for each element the reads that have it, those of `last` apart, and reports what is in a read twice.
fn count(history: &History, elements: &mut OrderedMap<&Datum, Element>, reads: &[Read<'_>], last: &[u32]) -> Class {
    let mut duplicated = Class::wrong("duplicated");
    for read in reads {
        let is_last = last.binary_search(&read.place).is_ok();
        let mut items: Vec<&Datum> = read.items.iter().collect();
        items.sort_unstable();
        for twice in items.windows(2).filter(|pair| pair[0] == pair[1]) {
            duplicated.add(twice[0], || Case {
                conflict: format!("a read has {} more than once ({})", twice[0], by(history, read.place)),
                culprit: read.place,
                against: elements[twice[0]].tried.into_iter().collect(),
            });
        }
        items.dedup();
        for item in items {
            let element = elements.get_mut(item).expect("what was read was collected");
            let is_due = element.known().is_some_and(|(known, _)| known < read.begun);
            element.present += usize::from(is_due);
            element.kept += usize::from(is_due && is_last);
            element.is_last |= is_last;
        }
    }
    duplicated
}

/// Judges whether the reads `last`, in order, have all elements that were known when they began.
fn kept(history: &History, contents: Contents<'_>, last: &[u32], doubt: &str) -> Judgement {
    let Contents { mut elements, reads } = contents;
    if last.is_empty() {
        return Judgement::unknown(doubt);
    }
    let duplicated = count(history, &mut elements, &reads, last);
    let last: Vec<&Read<'_>> = reads.iter().filter(|read| last.binary_search(&read.place).is_ok()).collect();
    let [mut lost, mut unexpected, mut failed] = ["lost", "unexpected", "failed"].map(Class::wrong);
    let [mut stale, mut never_read] = ["stale", "never read"].map(Class::noted);
    let mut stable = 0;
    for (value, element) in &elements {
        if let Some(case) = invented(history, value, element) {
            let class = if element.failed.is_some() { &mut failed } else { &mut unexpected };
            class.add(value, || case);
            continue;
        }
        let Some((known, teller)) = element.known() else {
            if element.tried.is_some() {
                never_read.count(value, 1);
            }
            continue;
        };
        if element.kept < last.len() - last.partition_point(|read| read.begun < known) {
            lost.add(value, || {
                let lacks = |read: &&&Read<'_>| read.begun > known && !read.items.contains(value);
                let culprit = last.iter().find(lacks).map_or(teller, |read| read.place);
                missing(history, value, element, teller, culprit)
            });
        } else if element.is_last {
            stable += 1;
            if element.present < reads.len() - reads.partition_point(|read| read.begun < known) {
                stale.count(value, 1);
            }
        } else {
            never_read.count(value, 1);
        }
    }
    let doubt = (stable == 0).then(|| "no element is known to be in the set and to stay there".to_owned());
    let doubt = doubt.or_else(|| blank_closing_read(history));
    let late = if stale.len() > 0 { format!("; earlier reads lack {} of them", stale.len()) } else { String::new() };
    let (reads, have) = if last.len() == 1 { ("read", "has") } else { ("reads", "have") };
    let known = counted(stable, "element");
    let pass = format!("the last {reads} {have} everything that is known to be in the set, {known}{late}");
    let classes = vec![lost, duplicated, unexpected, failed, stale, never_read];
    Findings { classes, doubt, pass }.judgement(history)
}

/// Judges whether the last read has everything that was acknowledged before it, and nothing that was not added.
pub fn judge_final(history: &History) -> Result<Judgement, BadHistory> {
    each_key(history, judge_final_one)
}

fn judge_final_one(history: &History) -> Result<Judgement, BadHistory> {
    let Contents { elements, reads } = contents(history, FINAL)?;
    let Some(last) = reads.iter().max_by_key(|read| read.ended) else {
        return Ok(Judgement::unknown("no read succeeded, so it is unknown what the set holds"));
    };
    let mut kept: Vec<&Datum> = last.items.iter().collect();
    kept.sort_unstable();
    kept.dedup();
    let [mut lost, mut unexpected, mut failed] = ["lost", "unexpected", "failed"].map(Class::wrong);
    let [mut recovered, mut unread] = ["recovered", "added after the last read"].map(Class::noted);
    for (value, element) in &elements {
        let is_kept = kept.binary_search(value).is_ok();
        match (element.added, is_kept) {
            (None, true) => match invented(history, value, element) {
                None => recovered.count(value, 1),
                Some(case) if element.failed.is_some() => failed.add(value, || case),
                Some(case) => unexpected.add(value, || case),
            },
            (Some((known, teller)), false) if known < last.begun => {
                lost.add(value, || missing(history, value, element, teller, last.place));
            }
            (Some(_), false) => unread.count(value, 1),
            _ => {}
        }
    }
    let late = unread.len();
    let after = || format!("{} acknowledged only after the last read had begun", counted(late, "element"));
    let doubt = (late > 0).then(after).or_else(|| blank_closing_read(history));
    let pass = format!("the last read has everything that was acknowledged, {} in all", counted(kept.len(), "element"));
    Ok(Findings { classes: vec![lost, unexpected, failed, recovered, unread], doubt, pass }.judgement(history))
}

/// Reads of nil are left out, which must not hide that the set was empty in the end.
fn blank_closing_read(history: &History) -> Option<String> {
    let is_blank = |place: &u32| {
        let read = &history.operations[*place as usize];
        history.function(read) == "read" && read.completion.as_ref().is_some_and(|end| end.value == Datum::Nil)
    };
    let place = closing_reads(history).into_iter().find(is_blank)?;
    Some(format!("a last read is nil, which can mean an empty set or no answer ({})", by(history, place)))
}

/// What is wrong with an element that was read although no `add` can have put it there.
fn invented(history: &History, value: &Datum, element: &Element) -> Option<Case> {
    let (_, reader) = element.seen.filter(|_| element.tried.is_none())?;
    let conflict = match element.failed {
        None => format!("a read has {value}, which nothing added ({})", by(history, reader)),
        Some(_) => format!("a read has {value}, whose `add` failed ({})", by(history, reader)),
    };
    Some(Case { conflict, culprit: reader, against: element.failed.into_iter().collect() })
}

/// Why an element is lost.
fn missing(history: &History, value: &Datum, element: &Element, teller: u32, last: u32) -> Case {
    let is_read = element.added.is_none_or(|(_, place)| place != teller);
    let how = if is_read { "was read" } else { "was acknowledged" };
    let conflict =
        format!("{value} {how} ({}), and the last read does not have it ({})", by(history, teller), by(history, last));
    Case { conflict, culprit: last, against: element.tried.into_iter().chain([teller]).collect() }
}
