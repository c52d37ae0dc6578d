//! The scenario that a call names: how it is read, and the command and the link that repeat its run.
//!
//! The server writes no file. It keeps the texts that it is given or makes in memory, under names that later calls can use.

use super::answer::{Answer, LONGEST_FACT};
use super::arguments::{Plan, Scenario};
use super::input::typed;
use super::tools::Call;
use crate::files::{self, carried};
use crate::output::Failure;
use crate::{Context, Result, text};
use base64::prelude::{BASE64_URL_SAFE_NO_PAD, Engine as _};
use faultlab_core::engine::digest::Digest;
use faultlab_ops::{Limits, Loaded, Source};
use faultlab_scenario::{Class, RunReport};
use faultlab_search::explore::parallel;
use flate2::{Compression, write::ZlibEncoder};
use std::collections::VecDeque;
use std::io::Write as _;
use std::path::Path;
use std::sync::{Mutex, PoisonError};

/// How many texts are kept. The one that was used least recently goes first.
const MOST_KEPT: usize = 64;

/// The playground takes no longer text from a link, and no larger seed.
const LARGEST_IN_A_LINK: (usize, u64) = (256 << 10, 999_999_999_999_999);

/// The texts that the server keeps, with their names.
#[derive(Default)]
pub(super) struct Kept(Mutex<VecDeque<(String, String)>>);

impl Kept {
    /// Keeps a text, and returns its name, such as `shrunk-1f0c22ab.toml`. The same text always gets the same name.
    fn insert(&self, kind: &str, text: &str) -> String {
        let name = format!("{kind}-{}.toml", &format!("{:032x}", Digest::of(&text))[..8]);
        let mut all = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        all.retain(|(other, _)| *other != name);
        all.push_front((name.clone(), text.to_owned()));
        all.truncate(MOST_KEPT);
        name
    }

    fn get(&self, name: &str) -> Option<String> {
        let mut all = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let place = all.iter().position(|(other, _)| other == name)?;
        let (name, text) = all.remove(place)?;
        all.push_front((name, text.clone()));
        Some(text)
    }
}

/// The limits of the playground, so that a link gives the same run, but with all cores.
pub(super) fn limits() -> Limits {
    let mut limits = faultlab_ops::api::Limits::default().of_operations();
    limits.threads = parallel::cores();
    limits
}

/// The scenario that the arguments of a call name.
pub(super) fn of(call: &Call, scenario: Scenario, plan: Plan) -> Result<Loaded> {
    let mut source = match (&scenario.scenario, &scenario.text) {
        // A scenario with several lines is a text in the wrong argument.
        (Some(name), None) if !name.contains('\n') => named(call, name)?,
        (None, Some(text)) => in_memory(call, "scenario", text)?,
        _ => {
            let help = "`scenario` is a name such as raft/leader_isolated or a path, and `text` is TOML";
            return Err(Failure::input("give either `scenario` or `text`", help));
        }
    };
    source.variant = scenario.variant.or(source.variant);
    source.changes = scenario.set.unwrap_or_default();
    source.seed = plan.seed;
    if let Some(class) = plan.class {
        source.class = class.parse().map_err(|help| Failure::input(format!("there is no class `{class}`"), help))?;
    }
    load(call.cx(), source)
}

/// A text that is kept, a file of the folder or one that the program carries, or one of its variants as `FILE#VARIANT`.
pub(super) fn named(call: &Call, name: &str) -> Result<Source> {
    let path = Path::new(name);
    let file = files::file_of(path);
    let text =
        call.shared.kept.get(&file.display().to_string()).map_or_else(|| files::read_text(call.cx(), file), Ok)?;
    let mut source = Source::new(files::name_of_source(file), text);
    source.variant = files::name_of(path).map(str::to_owned);
    Ok(source)
}

/// A text that has no file. It is kept under a name that begins with its kind.
pub(super) fn in_memory(call: &Call, kind: &str, text: &str) -> Result<Source> {
    let most = limits().bytes;
    if text.len() > most {
        Err(Failure::TooLarge(most))
    } else {
        Ok(Source::new(call.shared.kept.insert(kind, text), text))
    }
}

pub(super) fn load(cx: &Context, source: Source) -> Result<Loaded> {
    files::load_source(cx, source, &limits()).map_err(|failure| match failure {
        Failure::StartsPrograms(_) => no_programs(),
        _ => failure,
    })
}

/// The command that does the same as a tool.
pub(super) fn command(cx: &Context, loaded: &Loaded, verb: &str, options: &[String]) -> String {
    let Source { name, variant, changes, seed, class, .. } = loaded.source();
    // Commands run all variants of a file, unless a `#` follows its name.
    let path = match loaded.variants() {
        [] => name.clone(),
        _ => format!("{name}#{}", variant.as_deref().unwrap_or_default()),
    };
    let mut words: Vec<String> = changes.iter().flat_map(|change| ["--set".to_owned(), change.clone()]).collect();
    words.extend(seed.iter().flat_map(|seed| ["--seed".to_owned(), seed.to_string()]));
    if *class != Class::Written {
        words.extend(["--class".to_owned(), class.to_string()]);
    }
    text::command(cx, verb, Path::new(&path), &(typed(&words) + &typed(options)))
}

/// Adds what lets a user check a run: its digest, and the link that opens it.
pub(super) fn attest(call: &Call, loaded: &Loaded, answer: Answer, run: Option<&RunReport>) -> Answer {
    let digest = run.map(|run| run.digest.to_string()).unwrap_or_default();
    let link = match fragment(call.cx(), loaded, &digest) {
        _ if call.cx().is_own(loaded.pattern().name()) => String::new(),
        Some(fragment) => format!("{}playground.html#{fragment}", call.shared.site),
        None => "the scenario is too large for a link; open its file in the playground".to_owned(),
    };
    let file = &loaded.source().name;
    let note = call.shared.kept.get(file).map(|_| {
        format!("{file} is only in the server's memory. Tools take it as `scenario`, and `explain` shows its text.")
    });
    answer.with("Digest", &digest).with("Playground", &link).with("File", &note.unwrap_or_default())
}

/// The source for the playground. It has no files, so the data that a scenario names must be in its text.
fn portable(loaded: &Loaded) -> Source {
    let source = loaded.source();
    if source.seed.is_some_and(|seed| seed > LARGEST_IN_A_LINK.1) {
        return Source::new(&source.name, loaded.plan().document().text(&[]));
    }
    let mut source = source.clone();
    if source.changes.iter().chain([&source.text]).any(|text| text.to_ascii_lowercase().contains(".csv")) {
        source.text = loaded.scenario().document().text(&[]);
        source.variant = None;
        source.changes.clear();
    }
    source
}

/// The fragment of a link, as the guide to the playground describes it.
fn fragment(cx: &Context, loaded: &Loaded, digest: &str) -> Option<String> {
    let Source { name, text, variant, changes, seed, class, .. } = portable(loaded);
    let mut pairs = vec![("version", env!("CARGO_PKG_VERSION").to_owned())];
    pairs.extend((!digest.is_empty()).then(|| ("digest", digest.to_owned())));
    pairs.extend(variant.map(|variant| ("variant", variant)));
    pairs.extend(changes.into_iter().map(|change| ("set", change)));
    pairs.extend(seed.map(|seed| ("seed", seed.to_string())));
    pairs.extend((class != Class::Written).then(|| ("class", class.to_string())));
    // The site has the shipped scenarios. A file of the folder may have the name of one, and another text.
    let shipped = cx.scenarios().iter().find(|(_, shipped)| *shipped == text);
    pairs.push(match shipped.filter(|_| carried::text(cx, Path::new(&name)).is_some()) {
        Some((name, _)) => ("scenario", name.trim_end_matches(".toml").to_owned()),
        None if text.len() > LARGEST_IN_A_LINK.0 => return None,
        None => ("toml", packed(&text)?),
    });
    let pairs: Vec<String> = pairs.iter().map(|(key, value)| format!("{key}={}", escaped(value))).collect();
    Some(pairs.join("&")).filter(|fragment| fragment.len() <= LONGEST_FACT)
}

/// The link to a shipped scenario, or to a variant of it.
pub(super) fn link_to(site: &str, run: &str) -> String {
    let (name, variant) = run.split_once('#').unwrap_or((run, ""));
    let variant = if variant.is_empty() { String::new() } else { format!("&variant={}", escaped(variant)) };
    format!("{site}playground.html#scenario={name}{variant}")
}

fn packed(text: &str) -> Option<String> {
    let mut packer = ZlibEncoder::new(Vec::new(), Compression::best());
    packer.write_all(text.as_bytes()).ok()?;
    Some(BASE64_URL_SAFE_NO_PAD.encode(packer.finish().ok()?))
}

/// A value as a URL may have it.
fn escaped(value: &str) -> String {
    let byte = |byte: u8| match byte.is_ascii_alphanumeric() || b"-_./".contains(&byte) {
        true => char::from(byte).to_string(),
        false => format!("%{byte:02X}"),
    };
    value.bytes().map(byte).collect()
}

fn no_programs() -> Failure {
    let help =
        "choose a simulated pattern, or ask the user to read the file's commands and to run it with `faultlab run`";
    Failure::input("the pattern `process` starts programs, which this server never does", help)
}
