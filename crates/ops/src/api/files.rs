//! Requests about a user's files. A file is an object with its `name` and its `text`.
//!
//! | `do` | other fields | the answer |
//! |---|---|---|
//! | `recognise` | `file` | its `kind`: `import`, `history` or `scenario` |
//! | `import` | `files` | the `text` of a scenario, the number of its `services`, `notes`, `guesses`, and the fields that were `ignored` |
//! | `judge` | `file`, `model`, `page` | `summary`, the explanation as `text`, and if asked for the history's `page` |

use crate::api::answers::{Imported, Judged};
use crate::api::refusal::{self, Result};
use crate::api::results;
use crate::judge::{self, Ruling};
use crate::{self as ops, Control};
use faultlab_history::judgement::{self, Assessment, Subject};
use faultlab_render::history_page::{self, MOST_OPERATIONS, Shown};
use serde::Deserialize;
use serde_json::json;

#[derive(Deserialize)]
#[serde(tag = "do", rename_all = "lowercase")]
enum Request {
    Recognise {
        file: File,
    },
    Import {
        files: Vec<File>,
    },
    Judge {
        file: File,
        model: Option<String>,
        #[serde(default)]
        page: bool,
    },
}

#[derive(Deserialize)]
struct File {
    name: String,
    text: String,
}

/// The answer to a request, as a line of JSON.
pub fn answer(request: &str) -> String {
    refusal::answer(request, |request| match request {
        Request::Recognise { file } => Ok(json!({ "kind": recognise(&file) })),
        Request::Import { files } => import(&files),
        Request::Judge { file, model, page } => judge(file, model, page),
    })
}

/// A broken file is recognised too, so that its reader can name the mistake.
fn recognise(File { name, text }: &File) -> &'static str {
    let extension = name.rsplit('.').next().unwrap_or_default().to_ascii_lowercase();
    let has_operations = text.contains(":invoke") || text.contains("\"invoke\"");
    match extension.as_str() {
        "toml" => "scenario",
        _ if faultlab_import::recognised(text).is_some() => "import",
        "edn" => "history",
        _ if has_operations => "history",
        "yaml" | "yml" | "json" | "jsonl" | "prom" => "import",
        _ => "scenario",
    }
}

fn import(files: &[File]) -> Result {
    // A compose file reads the variables that lie beside it.
    let described = files.iter().filter(|file| files.len() == 1 || !file.name.ends_with(".env"));
    let beside = |_: &str, path: &str| {
        files.iter().find(|file| file.name == path.trim_start_matches("./")).map(|file| Ok(file.text.clone()))
    };
    let options = ops::import::Options { beside: Some(&beside), ..Default::default() };
    let described = described.map(|file| Ok(ops::import::File::new(&file.name, &file.text)));
    let imported = ops::import(described, &options, &mut Control::default())?.imported;
    let guesses: Vec<String> = imported.guesses().into_iter().map(|guess| guess.assumed).collect();
    Ok(json!(Imported {
        text: &imported.scenario,
        services: imported.services(),
        notes: imported.notes(),
        guesses,
        ignored: imported.ignored().iter().map(|field| field.name()).collect()
    }))
}

fn judge(File { name, text }: File, model: Option<String>, with_page: bool) -> Result {
    let options = judge::Options { model, keeps_history: with_page, ..Default::default() };
    let Ruling { assessment, request, .. } =
        judge::judge(judge::Input::new(&name, text), &options, &mut Control::default())?;
    Ok(json!(Judged {
        summary: results::judge::summary(&name, &assessment, &request),
        text: &assessment.judged.judgement.text,
        page: page(&name, &assessment, &request)
    }))
}

fn page(title: &str, assessment: &Assessment, request: &judgement::Request) -> Option<String> {
    let Assessment { judged, history, nemesis, .. } = assessment;
    let history = history
        .as_ref()
        .filter(|history| request.history && (1..=MOST_OPERATIONS).contains(&history.operations.len()))?;
    let orders = Subject::named(judged.model).map_or_else(Vec::new, |subject| subject.orders(history, request));
    Some(history_page::page(&Shown { title, history, judged, orders: &orders, nemesis }))
}
