//! What a pattern says about its own run: tables of its state, its events in plain sentences, and the nodes that are unwell.
//!
//! Times are nanoseconds of the run. A sentence has the number of a record instead, so that a player tells it at its step.

use super::Ink;
use faultlab_check::violation::named;
use faultlab_core::engine::trace::RecordId;
use faultlab_core::engine::{NodeId, Text, Time};
use serde::Serialize;
use std::collections::BTreeMap;

/// A page loads so many cells and sentences without delay. The narration ends where it has that many.
const MOST_ENTRIES: usize = 60_000;

/// Of a longer row, only the beginning and a count are kept.
const MOST_CELLS: usize = 60;

/// A run in the words of its pattern.
#[derive(Clone, Debug, Default, PartialEq, Serialize)]
#[non_exhaustive]
pub struct Narration {
    /// From top to bottom.
    pub tables: Vec<Table>,
    /// In the order of the run.
    pub events: Vec<Event>,
    /// In the order of the run.
    pub troubles: Vec<Trouble>,
    /// The first moment that it does not cover, if the run was too long for it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub ends_at: Option<u64>,
    #[serde(skip)]
    entries: usize,
    /// What is wrong with each node at present.
    #[serde(skip)]
    unwell: BTreeMap<NodeId, Text>,
}

/// Things of one kind, such as accounts, with a row for each.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[non_exhaustive]
pub struct Table {
    /// What they are.
    pub title: &'static str,
    /// In the order in which they were first shown.
    pub rows: Vec<Row>,
    #[serde(skip)]
    places: BTreeMap<String, usize>,
}

/// The state of one thing over the run.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[non_exhaustive]
pub struct Row {
    /// What it is called.
    pub name: Text,
    /// Its cells from each of these times on. While it has none, it is not shown.
    pub states: Vec<(u64, Vec<Cell>)>,
}

/// A few words in a coloured box: a value, a step of a saga, an entry of a list.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[non_exhaustive]
pub struct Cell {
    /// What is written in it.
    pub text: Text,
    /// Its colour.
    pub ink: Ink,
    /// When it runs out, in nanoseconds of the run.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub expires: Option<u64>,
}

impl Cell {
    /// A cell that lasts until its row changes.
    pub fn new(text: impl Into<Text>, ink: Ink) -> Self {
        Self { text: text.into(), ink, expires: None }
    }

    /// The same with a bar that runs out at this moment, as for a lease.
    pub fn expiring(self, time: Time) -> Self {
        Self { expires: Some(time.as_nanos()), ..self }
    }
}

/// What one step meant.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[non_exhaustive]
pub struct Event {
    /// The last record of the step.
    pub record: u64,
    /// One or two whole sentences.
    pub text: Text,
    /// How much it matters.
    pub weight: Weight,
}

/// How much an event matters to a reader.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "lowercase")]
#[non_exhaustive]
pub enum Weight {
    /// It happens all the time in a healthy system. Only short runs list it among their key events.
    Routine,
    /// It is part of a failure or of a recovery.
    Key,
    /// Damage is done.
    Harm,
}

/// A node runs, but does not do its job: it lies, or a bad setting has stopped it.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[non_exhaustive]
pub struct Trouble {
    /// From when on.
    pub since: u64,
    /// The number of the node.
    pub node: u32,
    /// What is wrong with it, in a few words; empty if it is well again.
    pub text: Text,
}

impl Table {
    fn new(title: &'static str) -> Self {
        Self { title, rows: Vec::new(), places: BTreeMap::new() }
    }
}

impl Narration {
    /// A narration whose first tables have these titles.
    pub fn new(titles: &[&'static str]) -> Self {
        Self { tables: titles.iter().copied().map(Table::new).collect(), ..Self::default() }
    }

    /// Whether it says nothing.
    pub fn is_empty(&self) -> bool {
        self.entries == 0
    }

    /// What adds to it for the step that ends with this record; `None` once it is full.
    pub fn at(&mut self, time: Time, RecordId(record): RecordId) -> Option<Step<'_>> {
        if self.entries >= MOST_ENTRIES {
            self.ends_at.get_or_insert(time.as_nanos());
            return None;
        }
        Some(Step { narration: self, time: time.as_nanos(), record })
    }

    /// The names of its rows, its cells and its sentences.
    pub fn texts(&self) -> impl Iterator<Item = &Text> {
        let rows = || self.tables.iter().flat_map(|table| &table.rows);
        let cells = rows().flat_map(|row| &row.states).flat_map(|(_, cells)| cells);
        (rows().map(|row| &row.name))
            .chain(cells.map(|cell| &cell.text))
            .chain(self.events.iter().map(|event| &event.text))
            .chain(self.troubles.iter().map(|trouble| &trouble.text))
    }

    /// Gives nodes their names in all texts: `#3` becomes `n4`.
    pub fn name_nodes(&mut self, name: &dyn Fn(NodeId) -> Option<String>) {
        let rename = |text: &mut Text| {
            if text.contains('#') {
                *text = text.map_values(&|value| named(value, name));
            }
        };
        for row in self.tables.iter_mut().flat_map(|table| &mut table.rows) {
            rename(&mut row.name);
            row.states.iter_mut().flat_map(|(_, cells)| cells).for_each(|cell| rename(&mut cell.text));
        }
        self.events.iter_mut().for_each(|event| rename(&mut event.text));
        self.troubles.iter_mut().for_each(|trouble| rename(&mut trouble.text));
    }
}

/// Adds to a [`Narration`] for one step of the run. Texts may contain a [`NodeId`], which is later replaced by the node's name.
#[derive(Debug)]
pub struct Step<'n> {
    narration: &'n mut Narration,
    time: u64,
    record: u64,
}

impl Step<'_> {
    /// From now on a row has these cells; without any it is hidden. Showing the same cells again adds nothing.
    pub fn show(&mut self, title: &'static str, row: impl Into<Text>, cells: Vec<Cell>) {
        self.show_row(title, row.into(), cells);
    }

    fn show_row(&mut self, title: &'static str, row: Text, mut cells: Vec<Cell>) {
        if cells.len() > MOST_CELLS {
            let more = cells.split_off(MOST_CELLS - 1);
            let ink = if more.iter().any(|cell| cell.ink == Ink::Wrong) { Ink::Wrong } else { Ink::Quiet };
            cells.push(Cell::new(format!("+{}", more.len()), ink));
        }
        let Narration { tables, entries, .. } = self.narration;
        let place = tables.iter().position(|table| table.title == title).unwrap_or_else(|| {
            tables.push(Table::new(title));
            tables.len() - 1
        });
        let Table { rows, places, .. } = &mut tables[place];
        let index = places.get(row.as_str()).copied().unwrap_or(rows.len());
        if index == rows.len() {
            places.insert(row.to_string(), index);
            rows.push(Row { name: row, states: Vec::new() });
        }
        let states = &mut rows[index].states;
        if states.last().map_or(&[][..], |(_, last)| last) != cells {
            *entries += cells.len().max(1);
            states.push((self.time, cells));
        }
    }

    /// Tells something that happens all the time in a healthy system.
    pub fn routine(&mut self, sentence: impl Into<Text>) {
        self.tell(Weight::Routine, sentence.into());
    }

    /// Tells a part of a failure or of a recovery.
    pub fn key(&mut self, sentence: impl Into<Text>) {
        self.tell(Weight::Key, sentence.into());
    }

    /// Tells of damage.
    pub fn harm(&mut self, sentence: impl Into<Text>) {
        self.tell(Weight::Harm, sentence.into());
    }

    fn tell(&mut self, weight: Weight, text: Text) {
        self.narration.entries += 1;
        self.narration.events.push(Event { record: self.record, text, weight });
    }

    /// From now on a node is drawn as unwell, with these words; with `None` no longer. Saying the same again adds nothing.
    pub fn trouble(&mut self, node: NodeId, text: Option<impl Into<Text>>) {
        let text = text.map(Into::into).unwrap_or_default();
        let known = self.narration.unwell.entry(node).or_default();
        if *known != text {
            known.clone_from(&text);
            self.narration.entries += 1;
            self.narration.troubles.push(Trouble { since: self.time, node: node.0, text });
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn show(narration: &mut Narration, record: u64, texts: &[&str]) {
        if let Some(mut step) = narration.at(Time::from_nanos(record), RecordId(record)) {
            step.show("Lock", "#0", texts.iter().map(|text| Cell::new(*text, Ink::Plain)).collect());
        }
    }

    #[test]
    fn a_row_keeps_only_its_changes_and_names_its_nodes() {
        let mut narration = Narration::default();
        for (record, texts) in [&[][..], &["held by #1"], &["held by #1"], &[]].into_iter().enumerate() {
            show(&mut narration, record as u64, texts);
        }
        narration.name_nodes(&|node| Some(format!("n{}", node.0 + 1)));
        let row = &narration.tables[0].rows[0];
        assert_eq!(row.name, "n1");
        assert_eq!(row.states, [(1, vec![Cell::new("held by n2", Ink::Plain)]), (3, Vec::new())]);
    }

    #[test]
    fn a_long_run_says_where_its_narration_ends() {
        let mut narration = Narration::default();
        for record in 0..2 * MOST_ENTRIES as u64 {
            show(&mut narration, record, &[&record.to_string()]);
        }
        assert_eq!(narration.ends_at, Some(MOST_ENTRIES as u64));
    }

    #[test]
    fn a_long_row_does_not_hide_that_something_is_wrong() {
        let mut cells = vec![Cell::new("ok", Ink::Plain); 99];
        cells.push(Cell::new("lost", Ink::Wrong));
        let mut narration = Narration::default();
        narration.at(Time::ZERO, RecordId(1)).unwrap().show("Log", "n1", cells);
        let (_, kept) = &narration.tables[0].rows[0].states[0];
        assert_eq!(kept.last(), Some(&Cell::new("+41", Ink::Wrong)));
    }
}
