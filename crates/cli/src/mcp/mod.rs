//! `faultlab mcp`: the commands as tools for AI assistants, by the Model Context Protocol.
//!
//! | file | its job |
//! |---|---|
//! | `lines` | reads messages from standard input, at any size |
//! | `protocol` | tells what a message asks, and writes replies |
//! | `server` | starts calls on threads, and ends them when they are cancelled or reach a limit |
//! | `tools/` | the list of tools, and what each does |
//! | `arguments`, `input` | the arguments of each tool, and how those of a call are checked |
//! | `source` | the scenario that a call names, with its command and its link |
//! | `answer` | a text that fits the limit |

mod answer;
mod arguments;
mod input;
mod lines;
mod protocol;
mod server;
mod source;
mod tools;

use super::output::Failure;
use super::{Context, Exit, Result, files};
use faultlab_scenario::sandbox;
use std::path::PathBuf;
use std::time::Duration;

/// Where `book/serve` serves the site.
const LOCAL_SITE: &str = "http://127.0.0.1:8000/faultlab/";

/// Serve the commands as tools for AI assistants, by the Model Context Protocol
///
/// An assistant starts this command, and talks to it on standard input and output. The tools are search, explain, diagnose, validate,
/// run, sweep, shrink, import, impact, capacity and judge. The server starts no program, writes no file, and reads only files in FOLDER.
#[derive(clap::Args)]
#[command(after_help = "Example:\n  claude mcp add faultlab -- faultlab mcp")]
pub(super) struct Arguments {
    /// The folder whose files the assistant may name
    #[arg(default_value = ".")]
    folder: PathBuf,

    /// The address of the site, for links to the playground [default: the published site, or else that of `book/serve`]
    #[arg(long, value_name = "URL", value_parser = address)]
    site: Option<String>,

    /// Maximum time of a call in seconds
    #[arg(long, value_name = "SECONDS", default_value_t = 25, value_parser = clap::value_parser!(u64).range(1..=86_400))]
    within: u64,

    /// A simulation is stopped when the server has this much memory, in MiB (on Linux)
    #[arg(long, value_name = "MIB", default_value_t = 1024, value_parser = clap::value_parser!(u32).range(64..))]
    memory: u32,
}

/// What holds for all calls.
struct Shared {
    cx: Context,
    kept: source::Kept,
    /// It ends with a slash.
    site: String,
    time: Duration,
    /// In bytes.
    memory: u64,
}

pub(super) fn run(cx: &Context, arguments: &Arguments) -> Result {
    let folder = arguments.folder.canonicalize().map_err(|error| files::unreadable(&arguments.folder, &error))?;
    // The paths in calls, and those in the commands of answers, begin here.
    std::env::set_current_dir(&folder).map_err(|error| {
        let message = format!("{}: {}", arguments.folder.display(), files::said(&error));
        Failure::input(message, "name the folder that has your scenarios")
    })?;
    sandbox::confine(folder);
    let site = arguments.site.clone().or_else(published_site).unwrap_or_else(|| LOCAL_SITE.to_owned());
    let time = Duration::from_secs(arguments.within);
    server::serve(Shared {
        cx: cx.clone(),
        kept: source::Kept::default(),
        site,
        time,
        memory: u64::from(arguments.memory) << 20,
    })?;
    Ok(Exit::Passed)
}

fn address(text: &str) -> std::result::Result<String, String> {
    let is_address = text.starts_with("https://") || text.starts_with("http://");
    if !is_address || text.len() > 200 || text.contains(['#', '?', ' ']) {
        return Err("give the address of the site's first page, such as https://example.org/faultlab/".into());
    }
    Ok(format!("{}/", text.trim_end_matches('/')))
}

/// Where GitHub Pages has the site of the repository that Cargo.toml names.
fn published_site() -> Option<String> {
    let (owner, name) = env!("CARGO_PKG_REPOSITORY").strip_prefix("https://github.com/")?.split_once('/')?;
    Some(format!("https://{owner}.github.io/{}/", name.trim_end_matches('/').trim_end_matches(".git")))
}
