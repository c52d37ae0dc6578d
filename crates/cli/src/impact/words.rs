//! A ranking in words, as the text, the Markdown and the page all have them.

use crate::numbers::{count, short, thousands};
use faultlab_core::engine::{Share, Span};
use faultlab_ops::api::results::impact::{GUESSED, hardest_hit, share_text, unusual_faults};
pub(super) use faultlab_ops::api::results::impact::{cell, percent};
use faultlab_ops::impact::{Comparison, Cure, Difference, Fault, Harm, Loss, Part, Ranking, Row, Tried};

/// What was tried, and what the shares refer to.
pub(super) fn method(ranking: &Ranking) -> String {
    let Ranking { lasts, slow, peak, rows, .. } = ranking;
    let failures = count((rows.len() * Fault::ALL.len()) as u64, "failure");
    let peak = peak.map(|peak| format!(" at the peak of {peak}")).unwrap_or_default();
    let requests = thousands(ranking.requests);
    let objective = if ranking.has_objective { ", the file's objective" } else { "" };
    format!(
        "{failures} of {lasts} each; slow is {slow} times slower. 100% is the {requests} requests of that time{peak}. \
         A request is lost if it fails or takes longer than {}{objective}.",
        short(ranking.late_after)
    )
}

/// What the lines of a row are of: all requests, and then each of the worst endpoints and queues that lost more.
pub(super) fn lines(row: &Row) -> Vec<Option<&Part>> {
    let mut lines: Vec<Option<&Part>> = vec![None];
    for part in row.losses().filter_map(Loss::worst_part) {
        if lines.iter().flatten().all(|other| other.name != part.name) {
            lines.push(Some(part));
        }
    }
    lines
}

/// Whose requests or messages a share is of.
pub(super) fn whose(part: &Part) -> String {
    format!("{} {}", if part.is_queue { "messages in" } else { "requests to" }, part.name)
}

/// The slowest recovery of a row.
pub(super) fn recovery(row: &Row) -> String {
    let lasting: Vec<&str> =
        row.faults().filter(|(_, loss)| loss.is_lasting()).map(|(fault, _)| fault.name()).collect();
    match row.losses().filter_map(|loss| loss.recovery).max() {
        _ if lasting.len() == row.losses().count() => "none".to_owned(),
        _ if !lasting.is_empty() => format!("none after {}", lasting.join(", ")),
        _ if row.losses().any(|loss| !loss.is_complete) => "?".to_owned(),
        Some(Span::ZERO) => "at once".to_owned(),
        Some(slowest) => short(slowest),
        None => "?".to_owned(),
    }
}

/// The single points of failure. Those that only a part of the requests needs, or whose crash does little harm, say so.
pub(super) fn single_points(ranking: &Ranking) -> String {
    let point = |row: &Row| {
        let ways: Vec<&str> = unusual_faults(row).into_iter().map(Fault::verb).collect();
        let details = [(!ways.is_empty()).then(|| format!("if it {}", ways.join(" or "))), needing(row.worst().1)];
        let details: Vec<String> = details.into_iter().flatten().collect();
        let name = &row.target.name;
        if details.is_empty() { name.clone() } else { format!("{name} ({})", details.join(", ")) }
    };
    let points: Vec<String> = ranking.fatal_rows().map(point).collect();
    let unconfirmed = ranking.unconfirmed_points().join(", ");
    let confirmed = match points.is_empty() {
        true if ranking.is_complete() && unconfirmed.is_empty() => "none".to_owned(),
        true => "unknown".to_owned(),
        false => points.join(", "),
    };
    if unconfirmed.is_empty() {
        confirmed
    } else {
        format!("{confirmed}. If the import has guessed right: {unconfirmed}")
    }
}

/// The endpoints and queues that lose more than all requests together, if there are any.
fn needing(loss: &Loss) -> Option<String> {
    const NAMED: usize = 3;
    let parts = hardest_hit(loss);
    let name = |part: &Part| if part.is_queue { format!("the {}", whose(part)) } else { part.name.clone() };
    let mut names: Vec<String> = parts.clone().take(NAMED).map(name).collect();
    names.extend(parts.count().checked_sub(NAMED).filter(|more| *more > 0).map(|more| format!("{more} more")));
    (!names.is_empty()).then(|| format!("for {}", names.join(" and ")))
}

/// A loss in words: `37% lost, no recovery`.
pub(super) fn outcome(loss: &Loss) -> String {
    let lost = match loss.leading_part() {
        _ if !loss.is_complete => return "unknown".to_owned(),
        Some(part) => format!("{} of the {}", share_text(loss, Some(&part.name)), whose(part)),
        None if loss.of_all == Share::NEVER => "nothing".to_owned(),
        None => share_text(loss, None),
    };
    let how = if loss.late * 10 > loss.lost * 9 { "too late" } else { "lost" };
    format!("{lost} {how}{}", if loss.is_lasting() { ", no recovery" } else { "" })
}

/// What happens in an event: `the load is 2 times as high`.
pub(super) fn event(ranking: &Ranking, row: &Row) -> String {
    match row.worst().0 {
        Fault::Peak => format!("the load is {} times as high", ranking.peak_factor),
        Fault::LongPeak => format!("the load is {} times as high for {}", ranking.peak_factor, ranking.long_lasts),
        Fault::LongCrash => format!("{} stays down for {}", row.target.name, ranking.long_lasts),
        Fault::Growth => format!("the load grows slowly to {} times", ranking.peak_factor),
        fault => row.target.happening(fault),
    }
}

/// The worst failure of a row, as a sentence without its end.
pub(crate) fn failure(row: &Row) -> String {
    let (fault, loss) = row.worst();
    format!("If {}: {}", row.target.happening(fault), outcome(loss))
}

/// What a cure achieves in its row, what it leaves, and what it makes worse.
pub(super) fn effect(row: &Row, tried: &Tried) -> String {
    let mut text = outcome(&tried.loss);
    if row.worst().1.is_lasting() && tried.loss.is_harmful() {
        text += ", and the system recovers";
    }
    let uncured = row.worst().1;
    if uncured.is_longer_outage_than(&tried.loss) && tried.loss.lost > 0 {
        text += &format!(
            ", with a quicker recovery ({} in place of {})",
            count(tried.loss.lost, "request"),
            thousands(uncured.lost)
        );
    }
    text.extend(tried.remains.iter().map(|(fault, loss)| format!("; but if it {}, {}", fault.verb(), outcome(loss))));
    text.extend(tried.harm.iter().map(|it| format!(". It has a price: {}", harm(it))));
    text
}

fn harm(Harm { target, fault, before, after, .. }: &Harm) -> String {
    let lasting = if after.is_lasting() { ", with no recovery" } else { "" };
    let is_longer = after.is_longer_outage_than(before);
    let leading = after.leading_part().filter(|_| !is_longer);
    let part = leading.map(|part| format!(" of {}", whose(part))).unwrap_or_default();
    let sides = [before, after].map(|loss| (loss, leading.or(loss.leading_part()).map(|part| &*part.name)));
    // Two ranges may overlap, and would then hide the price.
    let has_range = sides.iter().any(|(loss, part)| loss.range_of(*part).is_some());
    let loss = if has_range { "mean loss" } else { "loss" };
    let [before, after] = sides
        .map(|(loss, part)| if is_longer { count(loss.lost, "request").into() } else { percent(loss.share_of(part)) });
    let growth = if before == after { format!("stays {after}") } else { format!("goes from {before} to {after}") };
    // It need not be the assumed machine or the fault that the table shows.
    let is_assumed = target.assumed.is_some() && !target.is_service();
    let what =
        if is_assumed { format!("one {} {}", target.scope.name(), fault.verb()) } else { target.happening(*fault) };
    format!("if {what}, the {loss}{part} {growth}{lasting}")
}

/// The cures that do more harm than good, each with its harm.
pub(super) fn harmful(row: &Row) -> impl Iterator<Item = String> {
    let refused = row.cures.iter().filter(|tried| !tried.helps);
    refused.filter_map(|tried| {
        Some(format!("{}: it helps here, but {}", with_timeout(&tried.cure), harm(tried.harm.as_ref()?)))
    })
}

/// The name of a cure whose lines are not shown. Most also set a timeout, which their names do not tell.
pub(super) fn with_timeout(cure: &Cure) -> String {
    let timeout = cure.timeout().map(|time| format!(" (each attempt gets {time})")).unwrap_or_default();
    format!("{}{timeout}", cure.name)
}

/// The cures that did not help, by name.
pub(super) fn useless(row: &Row) -> String {
    let useless = row.cures.iter().filter(|tried| !tried.helps && tried.harm.is_none());
    useless.map(|tried| tried.cure.name).collect::<Vec<_>>().join("; ")
}

/// What the reader of a comparison should know.
pub(super) fn remarks_on(comparison: &Comparison) -> Vec<(&'static str, String)> {
    let renamed = comparison.renamed.iter().map(|(old, new)| ("Assumed", format!("{new} is what was called {old}.")));
    let mended = comparison
        .mended
        .iter()
        .map(|how| ("Note", format!("No failures were compared, because the old version was broken. {how}.")));
    let of_ranking =
        comparison.ranking.iter().flat_map(|it| it.undecided.iter().chain(&it.notes)).map(ToString::to_string);
    let notes = comparison.notes.iter().cloned().chain(of_ranking).map(|note| ("Note", note));
    let rollouts = comparison.worse.iter().filter(|it| it.fault == Fault::Rollout).map(|it| &it.target);
    let rollouts =
        rollouts.filter_map(|it| Some(("Assumed", format!("For a rollout of {}: {}.", it.name, it.assumed.as_ref()?))));
    let undecided = comparison.undecided.iter().map(|what| ("Unknown", what.clone()));
    undecided.chain(renamed).chain(rollouts).chain(mended).chain(notes).collect()
}

/// What the reader should know beside the numbers, each with a word for what it is.
pub(super) fn remarks(ranking: &Ranking) -> Vec<(&'static str, String)> {
    let mut remarks = Vec::new();
    let losses = || ranking.rows.iter().chain(&ranking.events).flat_map(Row::losses);
    if losses().any(|loss| !loss.is_complete) {
        let stopped = "Runs with a ? reached their limit of events. Raise it with --set limits.events=100000000.";
        remarks.push(("Unknown", stopped.to_owned()));
    }
    remarks.extend(ranking.undecided.iter().map(|what| ("Unknown", what.to_string())));
    let mut guessed: Vec<&str> = Vec::new();
    for guess in losses().flat_map(|loss| &loss.guessed) {
        guessed.extend((!guessed.contains(guess)).then_some(guess));
    }
    if !guessed.is_empty() {
        let text = format!("A number with {GUESSED} rests on what the import has guessed: {}.", guessed.join(", "));
        remarks.push(("Guessed", text + " Correct a guess, and take it out of `guessed`."));
    }
    let rollouts = || ranking.events.iter().map(|row| &row.target).filter(|target| target.is_service());
    for Row { target, .. } in &ranking.events {
        let Some(assumed) = &target.assumed else { continue };
        let alike: Vec<&str> = rollouts().filter(|it| it.assumed == target.assumed).map(|it| &*it.name).collect();
        let what = match target.is_service() {
            true if alike.len() < rollouts().count() => format!("rollout of {}", alike.join(", ")),
            true => "rollout".to_owned(),
            false => target.scope.name().to_owned(),
        };
        let remark = ("Assumed", format!("For a {what}: {assumed}."));
        remarks.extend((!remarks.contains(&remark)).then_some(remark));
    }
    remarks.extend(ranking.notes.iter().map(|note| ("Note", note.to_string())));
    remarks
}

/// The failure of a difference, and its cost before and now.
pub(super) fn difference(difference: &Difference) -> [String; 3] {
    let cost = |(share, recovers): (Share, bool)| percent(share) + if recovers { "" } else { ", no recovery" };
    let part = difference.part.as_ref().map(|part| format!(", for {part}")).unwrap_or_default();
    let what = difference.happening() + &part + if difference.is_of_destroyed { " (never delivered)" } else { "" };
    let [before, now] = difference.recovery.map_or([String::new(), String::new()], |times| {
        times.map(|time| {
            if time.is_zero() { ", recovers at once".to_owned() } else { format!(", recovers in {}", short(time)) }
        })
    });
    [what, difference.old.map_or("new".to_owned(), cost) + &before, cost(difference.new) + &now]
}
