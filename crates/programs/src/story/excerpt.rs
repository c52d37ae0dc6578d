//! Chooses the few lines of a story that explain a finding.
//!
//! A finding usually names what it is about, as in "order 17 was charged twice". The requests that mention that word are its story,
//! together with their answers, the requests that their servers made meanwhile, and the faults.

use super::{Kind, Line, Request, Story};
use crate::application::FINALLY;
use crate::node::LOST;
use faultlab_core::engine::{Span, Time};
use std::collections::{BTreeMap, BTreeSet};

/// The most lines of an excerpt.
const MOST_LINES: usize = 36;

/// So many answers are shown for mentioning the subject of a finding.
const MOST_ANSWERS: usize = 3;

/// An incident may be a cause if it is at most so long before a line.
const CAUSE: Span = Span::from_secs(2);

/// One that comes so soon after a line may have cut short what was to follow.
const AFTERMATH: Span = Span::from_millis(200);

/// A number behind one of these words, or beside one of these operators, is a value and no id.
const COMPARISONS: [&str; 6] = ["expected", "got", "want", "wanted", "actual", "status"];
const OPERATORS: [&str; 8] = ["==", "===", "!=", "!==", "<", "<=", ">", ">="];

/// The parts of a text that may name something. A hyphen or a dot within one belongs to it, and `$2` in SQL is not `2`.
pub(super) fn words(text: &str) -> impl Iterator<Item = &str> {
    let parts = text.split(|character: char| !character.is_alphanumeric() && !"-_.$".contains(character));
    parts.map(|part| part.trim_matches(['.', '_'])).filter(|part| !part.is_empty())
}

/// Whether a finding has this word only as a number that it compares.
fn is_compared(word: &str, finding: &str) -> bool {
    let parts: Vec<&str> = finding.split_whitespace().collect();
    let part = |index: usize| parts.get(index).map_or("", |part| part.trim_end_matches(':'));
    let mut places = (0..parts.len()).filter(|index| words(parts[*index]).any(|it| it == word));
    word.parse::<f64>().is_ok()
        && places.all(|index| {
            let (before, behind) = (part(index.wrapping_sub(1)).to_lowercase(), part(index + 1));
            COMPARISONS.contains(&&*before) || OPERATORS.contains(&&*before) || OPERATORS.contains(&behind)
        })
}

pub(super) fn request_of(line: &Line) -> Option<usize> {
    match line.kind {
        Kind::Request(number) | Kind::Answer(number) | Kind::NoAnswer(number) => Some(number),
        Kind::Operation | Kind::Result | Kind::Log | Kind::Role | Kind::Incident => None,
    }
}

impl Story {
    /// The lines for a finding that was made at this time. The first says how they were chosen.
    pub(crate) fn excerpt(&self, finding: &str, time: Time) -> Vec<String> {
        let past = &self.lines[..self.lines.partition_point(|line| line.time <= time)];
        let subject = self.subject(finding, past);
        let ((mut chosen, left_out), mut rule) = match (self.about_operations(finding, past), subject) {
            (Some(lines), _) => ((lines, 0), "the operations behind the finding, faults and new roles".into()),
            (None, Some(word)) => (self.about(word, past), format!("lines about `{word}`, and the faults near them")),
            (None, None) => return self.last_lines(past, self.is_from_check(finding)),
        };
        let all = chosen.len() + left_out;
        thin_out(&mut chosen, past, &self.requests, subject);
        if chosen.len() < all {
            rule += &format!(", without {} of them", all - chosen.len());
        }
        let mut told = vec![format!("({rule}; the run's story.txt has all)")];
        told.extend(chosen.into_iter().map(|index| self.tell(&past[index])));
        told
    }

    /// These lines seem to follow each other, so a gap among them is marked.
    fn last_lines(&self, past: &[Line], is_final: bool) -> Vec<String> {
        let rule =
            "(no id in the finding singles out requests, so these are the last lines; the run's story.txt has all)";
        let mut told = vec![rule.to_owned()];
        let mut next = None;
        for index in around_end(past, is_final) {
            if let Some(gap @ 1..) = next.replace(index + 1).map(|next| index - next) {
                told.push(format!("({gap} more between these)"));
            }
            told.push(self.tell(&past[index]));
        }
        told
    }

    fn is_from_check(&self, finding: &str) -> bool {
        words(finding).next() == Some(FINALLY)
    }

    /// The first word of the finding that looks like an id, and that a request mentions. A bare number comes last: it may be a count.
    fn subject<'a>(&self, finding: &'a str, past: &[Line]) -> Option<&'a str> {
        let finding = finding
            .split_once("(exit status: ")
            .map_or(finding, |(_, rest)| rest.split_once(')').map_or(rest, |it| it.1));
        let is_id = |word: &&str| word.contains(char::is_numeric) && self.names.values().all(|name| name != word);
        // A test may poll for just the thing that is lost, so equal requests count once.
        let requests = past.iter().filter(|line| matches!(line.kind, Kind::Request(_)));
        let requests: BTreeSet<&str> = requests.map(|line| line.content.as_str()).collect();
        let mentions = |word: &str| requests.iter().filter(|request| words(request).any(|it| it == word)).count();
        // A word that many requests have tells none from the others.
        let is_telling = |word: &&str| (1..=MOST_LINES.max(requests.len() / 4)).contains(&mentions(word));
        let ids = words(finding).filter(is_id).take(8).filter(|word| !is_compared(word, finding));
        ids.filter(is_telling).min_by_key(|word| word.parse::<f64>().is_ok())
    }

    /// What follows a statement on its connection, up to its `COMMIT` or `ROLLBACK`. Without one it was a transaction of its own.
    fn rest_of_transaction(&self, number: usize, past: &[Line]) -> Vec<usize> {
        let is_later = |other: usize| other > number && self.requests[other].socket == self.requests[number].socket;
        let later = past.iter().filter(|line| matches!(line.kind, Kind::Request(other) if is_later(other)));
        let begins_with =
            |line: &Line, word: &str| line.content.get(..word.len()).is_some_and(|it| it.eq_ignore_ascii_case(word));
        let own: Vec<&Line> = later.take(MOST_LINES).take_while(|line| !begins_with(line, "begin")).collect();
        let end = own.iter().position(|line| begins_with(line, "commit") || begins_with(line, "rollback"));
        own.into_iter().take(end.map_or(0, |end| end + 1)).filter_map(request_of).collect()
    }

    /// The lines, and how many more would belong to them if there were room.
    fn about(&self, word: &str, past: &[Line]) -> (BTreeSet<usize>, usize) {
        let mentions = |line: &Line| words(&line.content).any(|it| it == word);
        let asks = past.iter().filter(|line| matches!(line.kind, Kind::Request(_)) && mentions(line));
        let mut requests: BTreeSet<usize> = asks.filter_map(request_of).collect();
        let rests: Vec<usize> = requests.iter().flat_map(|number| self.rest_of_transaction(*number, past)).collect();
        requests.extend(rests);
        // A worker learns of a job from an answer. Lists may have the word in all later answers, so only the first few count.
        let answers = past.iter().filter(|line| matches!(line.kind, Kind::Answer(_)) && mentions(line));
        requests.extend(answers.filter_map(request_of).take(MOST_ANSWERS));
        let lines_of = |requests: &BTreeSet<usize>| -> BTreeSet<usize> {
            let is_meant = |line: &Line| request_of(line).map_or(mentions(line), |number| requests.contains(&number));
            (0..past.len()).filter(|index| is_meant(&past[*index])).collect()
        };
        let mut unconnected = BTreeSet::new();
        let mut wanted = requests.clone();
        // What a server asked others while it worked on one of these, as far as there is room.
        for outer in requests.clone().into_iter().map(|number| &self.requests[number]) {
            let end = outer.answered.unwrap_or(outer.begun + CAUSE);
            let mut failures = self.unconnected.iter().filter(|it| (outer.begun..=end).contains(&it.time));
            unconnected.extend(failures.find(|it| it.client == outer.server).map(|it| (Some(it.client), it.time)));
            let is_within = |number: &usize| {
                let inner = &self.requests[*number];
                inner.client == outer.server && (outer.begun..=end).contains(&inner.begun)
            };
            let inner: BTreeSet<usize> = (0..self.requests.len()).filter(is_within).collect();
            if requests.len() < MOST_LINES && lines_of(&(&requests | &inner)).len() + 6 <= MOST_LINES {
                requests.extend(&inner);
            }
            wanted.extend(inner);
        }
        let mut chosen = lines_of(&requests);
        let left_out = lines_of(&wanted).len() - chosen.len();
        let is_unconnected = |line: &Line| line.kind == Kind::Log && unconnected.contains(&(line.node, line.time));
        chosen.extend((0..past.len()).filter(|index| is_unconnected(&past[*index])));
        let times: Vec<Time> = chosen.iter().map(|index| past[*index].time).collect();
        let is_near =
            |line: &Line| times.iter().any(|time| line.time <= *time + AFTERMATH && *time <= line.time + CAUSE);
        let is_loss = |line: &Line| line.content.starts_with(LOST) && times.first() <= Some(&line.time);
        let incidents = (0..past.len()).filter(|index| past[*index].kind == Kind::Incident);
        chosen.extend(incidents.filter(|index| is_near(&past[*index]) || is_loss(&past[*index])));
        // A restart may be near enough although its fault is not.
        let first = chosen.iter().find(|index| past[**index].kind == Kind::Incident);
        chosen.extend(first.and_then(|first| past[..=*first].iter().rposition(Line::is_fault)));
        // What a fault has waited for stands right before it, at the same time.
        let is_cue = |index: &usize| past[*index].kind != Kind::Incident && past[*index].time == past[*index + 1].time;
        let cues: Vec<usize> = chosen
            .iter()
            .filter(|index| past[**index].is_fault())
            .filter_map(|index| index.checked_sub(1))
            .filter(is_cue)
            .collect();
        chosen.extend(cues);
        (chosen, left_out)
    }
}

/// The last lines before the finding. A final check finds old damage, so for it these are the lines around the last fault too.
fn around_end(past: &[Line], is_final: bool) -> BTreeSet<usize> {
    let fault = past.iter().rposition(Line::is_fault).filter(|_| is_final);
    let Some(fault) = fault else { return (past.len().saturating_sub(MOST_LINES * 2 / 3)..past.len()).collect() };
    let around = fault.saturating_sub(MOST_LINES / 4)..past.len().min(fault + MOST_LINES / 2);
    around.chain(past.len().saturating_sub(MOST_LINES / 6)..past.len()).collect()
}

/// Drops the requests with which a client polls, but for the last of each row. One with another answer than the next has had an effect.
fn drop_polls(chosen: &mut BTreeSet<usize>, past: &[Line], requests: &[Request]) {
    let lines = || chosen.iter().map(|index| &past[*index]);
    let answers = lines().filter(|line| matches!(line.kind, Kind::Answer(_)));
    let answers: BTreeMap<_, _> = answers.map(|line| (request_of(line), &line.content)).collect();
    let answer_to = |line: &Line| answers.get(&request_of(line));
    // Equal statements on two connections to a database may be the race that is sought. A client of HTTP may open one for each poll.
    let session_of = |line: &Line| {
        let request = request_of(line).map(|number| &requests[number]);
        (line.node, request.filter(|it| it.method.is_none()).map(|it| it.socket))
    };
    let mut previous = BTreeMap::new();
    let mut polls = BTreeSet::new();
    for line in lines().filter(|line| matches!(line.kind, Kind::Request(_))) {
        let is_same = |it: &&Line| it.content == line.content && answer_to(it) == answer_to(line);
        let repeated = previous.insert(session_of(line), line).filter(|it| is_same(it) && line.remark.is_empty());
        polls.extend(repeated.filter(|it| it.remark.is_empty()).and_then(request_of));
    }
    chosen.retain(|index| request_of(&past[*index]).is_none_or(|number| !polls.contains(&number)));
}

/// Of too many lines the most telling kinds stay, and of one kind those nearest to a request without an answer or to a fault.
fn thin_out(chosen: &mut BTreeSet<usize>, past: &[Line], requests: &[Request], subject: Option<&str>) {
    if chosen.len() > MOST_LINES {
        drop_polls(chosen, past, requests);
    }
    let is_trouble = |line: &Line| matches!(line.kind, Kind::NoAnswer(_)) || line.is_fault();
    let rank = |line: &Line| match line.kind {
        _ if is_trouble(line) || line.content.starts_with(LOST) => 0,
        Kind::Request(_) if words(&line.content).any(|word| Some(word) == subject) => 1,
        Kind::Operation | Kind::Result => 1,
        Kind::Request(_) | Kind::Log | Kind::Role => 2,
        Kind::Answer(_) => 3,
        _ => 4,
    };
    let all: Vec<usize> = chosen.iter().copied().collect();
    let anchors: Vec<usize> = (0..all.len()).filter(|at| is_trouble(&past[all[*at]]) || at + 1 == all.len()).collect();
    let mut order: Vec<usize> = (0..all.len()).collect();
    order.sort_by_cached_key(|at| (rank(&past[all[*at]]), anchors.iter().map(|anchor| anchor.abs_diff(*at)).min()));
    *chosen = order.into_iter().take(MOST_LINES).map(|at| all[at]).collect();
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_number_that_is_compared_is_no_id() {
        for (finding, expected) in [
            ("expected 200, got 404 for order 196", vec!["196"]),
            ("assert 2 == 1", vec![]),
            ("order 2: Expected: 2 Actual: 3", vec!["2", "2"]),
            ("assert 7 in shipped", vec!["7"]),
        ] {
            let numbers = words(finding).filter(|word| word.parse::<u32>().is_ok());
            assert_eq!(Vec::from_iter(numbers.filter(|word| !is_compared(word, finding))), expected);
        }
    }
}
