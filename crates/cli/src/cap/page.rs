//! The page: the picture, the numbers, and links to the scenario and the run of each store.

use super::table::table;
use crate::layout::{Block, Document};
use faultlab_ops::api::cap::{Experiment, OpOutcome, Run, Store, give_up};

pub(super) fn html(it: &Experiment, runs: &[Run], picture: &str) -> String {
    let text = format!(
        include_str!("page.txt"),
        latency = it.latency,
        slot = it.slot(),
        give_up = give_up(it),
        detection = it.detection,
        command = it.command()
    );
    let mut paragraphs = text.split("\n\n").map(|paragraph| Block::Note(paragraph.into()));
    let heading = |text: &str| Block::Heading(text.into());
    let mut blocks = vec![heading("What a store gives up in a partition")];
    blocks.extend(paragraphs.next());
    blocks.extend([
        Block::Picture(picture.into()),
        heading("In numbers"),
        Block::Table(table(it, runs, |store| store.title)),
    ]);
    blocks.extend(OpOutcome::COSTS.map(|outcome| Block::Statement(outcome.word().into(), outcome.meaning().into())));
    let cards = runs.iter().map(|run| card(run.store)).collect();
    blocks.extend([heading("The stores"), Block::Cards(cards), heading("The experiment")]);
    blocks.extend(paragraphs);
    Document(blocks).html(&it.headline(), "en")
}

fn card(&Store { name, title, about, .. }: &Store) -> Document {
    let scenario = format!("{name}.toml");
    let links = vec![("Explore the run".into(), format!("{name}.html")), (scenario.clone(), scenario)];
    Document(vec![Block::Heading(title.into()), Block::Note(about.into()), Block::Links(links)])
}
