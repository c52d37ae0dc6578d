//! `--report`: the page of a history.

use super::{Result, write};
use crate::{Context, output};
use faultlab_history::history::{History, Incident};
use faultlab_history::judgement::{Assessment, Judged, Request, Subject};
use faultlab_ops::judge::severity;
use faultlab_render::history_page::{self, MOST_OPERATIONS, Shown};
use std::path::Path;

/// The page to be written, and the history that it shows: the first one in violation, or else the first one in doubt, or else the
/// first one.
pub(super) struct Report<'a> {
    to: &'a Path,
    found: Option<Found<'a>>,
}

struct Found<'a> {
    path: &'a Path,
    judged: Judged,
    history: History,
    nemesis: Vec<Incident>,
    request: Request,
}

impl<'a> Report<'a> {
    /// A page that shows no history yet.
    pub(super) fn new(to: &'a Path) -> Self {
        Self { to, found: None }
    }

    /// Takes over the history of an assessment if it is the one to be shown.
    pub(super) fn consider(&mut self, path: &'a Path, assessment: &mut Assessment, request: &Request) {
        let is_better = self.found.as_ref().is_none_or(|found| severity(&assessment.judged) > severity(&found.judged));
        let history = assessment.history.take_if(|history| is_better && !history.operations.is_empty());
        if let Some(history) = history {
            let nemesis = std::mem::take(&mut assessment.nemesis);
            self.found =
                Some(Found { path, judged: assessment.judged.clone(), history, nemesis, request: request.clone() });
        }
    }

    /// Writes the page.
    pub(super) fn write(self, cx: &Context) -> Result<()> {
        let to = self.to.display();
        let Some(Found { path, judged, history, nemesis, request }) = self.found else {
            output::note(&format!("There is no history to show, so {to} was not written"));
            return Ok(());
        };
        if history.operations.len() > MOST_OPERATIONS {
            let (path, count) = (path.display(), history.operations.len());
            output::note(&format!(
                "{to} was not written: {path} has {count} operations, and a page can show {MOST_OPERATIONS}"
            ));
            return Ok(());
        }
        let orders = Subject::named(judged.model).map_or_else(Vec::new, |subject| subject.orders(&history, &request));
        let title = path.file_name().unwrap_or(path.as_os_str()).to_string_lossy();
        let page = history_page::page(&Shown {
            title: &title,
            history: &history,
            judged: &judged,
            orders: &orders,
            nemesis: &nemesis,
        });
        write(cx, self.to, page.as_bytes())
    }
}
