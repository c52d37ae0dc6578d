//! What a file tells: the history of its clients, and what happened to the system meanwhile.

use super::{BadHistory, Datum, Format, History, Moment, Recorder, etcd, jepsen, json, jsonl, maps};
use std::sync::Arc;

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Recording {
    /// What clients asked and were answered.
    pub history: History,
    /// What the nemesis did, in the order of the file. It is shown to readers and not judged.
    pub nemesis: Vec<Incident>,
}

/// Something that a nemesis did, such as the beginning or the end of a partition.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Incident {
    /// When; its `order` is that of the next event of a client.
    pub at: Moment,
    /// What: `start-partition`.
    pub function: Arc<str>,
    /// With what argument, or what came of it.
    pub value: Datum,
}

impl Recording {
    /// Reads a recording, in the format given or in the one that the text shows.
    pub fn read(text: &str, format: Option<Format>) -> Result<Self, BadHistory> {
        let format = format.map_or_else(|| Format::detect(text), Ok)?;
        if format == Format::Jsonl && etcd::shows(text) {
            let mut reports = etcd::Reports::default();
            reports.add(text)?;
            return reports.finish();
        }
        let mut recorder = Recorder::default();
        let promise = match format {
            Format::Jsonl if jsonl::has_head(text) => jsonl::take_all(&mut recorder, text).map(Some),
            Format::Jsonl => json::take_all(&mut recorder, text).map(|()| None),
            Format::Jepsen => jepsen::take_all(&mut recorder, text).map(|()| None),
            Format::Edn => maps::take_all(&mut recorder, text).map(|()| None),
        };
        let promise = promise.map_err(|bad| super::explain_mixture(text, format, bad))?;
        let recording = recorder.recording(promise.and_then(|promise| promise.model).map(Arc::from));
        if recording.history.operations.is_empty() && recording.nemesis.is_empty() {
            let message = "the history has no operations";
            return Err(BadHistory::whole(message, "there is nothing to judge, which is not a pass"));
        }
        Ok(recording)
    }
}
