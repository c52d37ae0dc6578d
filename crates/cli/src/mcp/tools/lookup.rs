//! `search`, `explain` and `diagnose`: what the program knows without a run.

use super::Call;
use crate::files::{self, carried};
use crate::layout::fact;
use crate::mcp::answer::Answer;
use crate::mcp::arguments;
use crate::mcp::input::typed;
use crate::mcp::source::{self, link_to};
use crate::{Result, explain, text};
use faultlab_core::engine::ordered::Sorting;
use faultlab_ops::book::search::Kind;
use std::fmt::Write as _;
use std::path::Path;

/// Each kind of result with its heading, and how many are shown.
const SECTIONS: [(Kind, &str, usize); 4] = [
    (Kind::Page, "Patterns and products, for `explain`", 4),
    (Kind::Symptom, "Symptoms, for `diagnose`", 2),
    (Kind::Scenario, "Scenarios, for `run`", 6),
    (Kind::Setting, "Settings, for `set`", 5),
];

pub(super) fn search(call: &Call, given: arguments::Search) -> Result<Answer> {
    let mut found = call.cx().index().search(&given.query);
    if found.is_empty() {
        return Ok(Answer::new(
            "Nothing was found. Try other words, or `explain` without a name, which lists all topics.",
        ));
    }
    let page = found.iter().copied().find(|one| one.kind == Kind::Page);
    // Most patterns have a timeout and a retry. Those of the best page are the ones that were meant.
    let patterns = page.map_or(&[][..], |page| &page.patterns);
    found.order_by_key(|one| one.kind == Kind::Setting && !one.patterns.iter().any(|own| patterns.contains(own)));
    let mut out = String::new();
    for (kind, heading, most) in SECTIONS {
        for (place, one) in found.iter().filter(|one| one.kind == kind).take(most).enumerate() {
            if place == 0 {
                let _ = writeln!(out, "\n{heading}");
            }
            let shown: String = one.scenarios.iter().map(|name| format!(" Scenario: {name}")).collect();
            let _ = writeln!(out, "- {}: {}{shown}", one.name, one.about);
        }
    }
    let command = page.map(|page| format!("{} explain {}", call.cx().program, page.name));
    let link = page.and_then(|page| page.scenarios.first()).map(|name| link_to(&call.shared.site, name));
    let address = page.map(|page| format!("{}catalogue/{}/", call.shared.site, page.name));
    Ok(Answer::new(&out)
        .with("Command", &command.unwrap_or_default())
        .with("Book", &address.unwrap_or_default())
        .with("Playground", &link.unwrap_or_default()))
}

pub(super) fn explain(call: &Call, given: arguments::Explain) -> Result<Answer> {
    let name = given.name.as_deref().unwrap_or_default();
    let page = given.page.unwrap_or(1);
    let file = files::file_of(Path::new(name));
    if carried::text(call.cx(), file).is_some() || file.extension().is_some_and(|extension| extension == "toml") {
        return show(call, name, page);
    }
    let names = Vec::from_iter(given.name.clone());
    let options = call.input.options(&["full"]);
    let text = explain::text(call.cx(), &explain::Arguments::about(name, given.full.unwrap_or_default()));
    let text = text.map_err(|unknown| unknown.or("use `search`"))?;
    let command = format!("{} explain{}{}", call.cx().program, typed(&names), typed(&options));
    Ok(Answer::page(&text, page)?.with("Command", &command))
}

/// The text of a scenario. Other files of the folder are none of the assistant's business, so it must be a valid one.
fn show(call: &Call, name: &str, page: u64) -> Result<Answer> {
    let loaded = source::load(call.cx(), source::named(call, name)?)?;
    let text: String =
        loaded.source().text.split_inclusive('\n').skip_while(|line| line.starts_with("#:schema")).collect();
    let answer = Answer::page(&text, page)?.with("Command", &source::command(call.cx(), &loaded, "run", &[]));
    // The link of a long text would leave no room for its page.
    Ok(if carried::text(call.cx(), Path::new(&loaded.source().name)).is_some() {
        source::attest(call, &loaded, answer, None)
    } else {
        answer
    })
}

pub(super) fn diagnose(call: &Call, given: arguments::Diagnose) -> Result<Answer> {
    const OTHER_CAUSES: &str =
        "These are the causes that Faultlab can show. There are others, so name one only if its check holds.";
    let said = given.symptom.as_str();
    let best = call.cx().index().symptoms().find(|one| one.name == said).or_else(|| call.cx().index().symptom(said));
    let mut out = match best {
        Some(best) => format!("The symptom with the closest words is {}: {}\n{OTHER_CAUSES}\n", best.name, best.about),
        None => "No known symptom matches this description, so no cause is named.\n".to_owned(),
    };
    for [cause, check, cure, page, scenario] in best.iter().flat_map(|best| call.cx().index().causes(&best.name)) {
        out.push('\n');
        out += &fact("Cause", &cause);
        out += &fact("Check", &check);
        out += &fact("Cure", &format!("{cure} (explain {page})"));
        out += &fact("See it", &text::replay(call.cx(), Path::new(&scenario), ""));
        out += &fact("Playground", &link_to(&call.shared.site, &scenario));
    }
    // An assistant understands a description better than a count of words does, so it gets the choice.
    if best.is_none_or(|best| best.name != said) {
        out += "\nIf one of these fits better, call again with its name:\n";
        for symptom in call.cx().index().symptoms() {
            let _ = writeln!(out, "- {}: {}", symptom.name, symptom.about);
        }
    }
    let command = best.map(|best| format!("{} explain {} --full", call.cx().program, best.name));
    Ok(Answer::new(&out).with("Command", &command.unwrap_or_default()))
}
