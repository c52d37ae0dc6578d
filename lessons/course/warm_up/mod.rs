//! An editor, and three boards in town that show headlines.
//!
//! The editor sends each headline to all boards. Messages get lost, come twice and overtake each other, and boards crash. Each of the five
//! functions of the lesson's part, [`WarmUp`], meets one of these faults, in a run of a few events.

mod cases;
mod mistakes;
mod reference;
mod watch;

pub use std::collections::BTreeSet;

use crate::Lesson;
use crate::part::{REFERENCE, Version};
use crate::prelude::*;
use cases::cases;
use faultlab_check::Monitor;
use faultlab_core::actor::Line;
use faultlab_core::actor::{Actor, Context};
use faultlab_core::engine::random::Stream;
use faultlab_core::engine::trace::Outcome;
use faultlab_core::sim::{Cluster, workload};
use faultlab_scenario::{Counter, NoSettings, Pattern, SettingProblem};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

exercise! {
    /// Headlines are numbered 1, 2, 3, .. in the order in which they were written.
    pub type Headline = u64;

    /// What a board does with a new headline.
    #[derive(Clone, Copy, Debug, PartialEq, Eq)]
    pub enum Act {
        /// Write the headline to disk.
        Write,
        /// Tell the editor that the board has it. If this comes after `Write`, it waits until the headline is on disk.
        Confirm,
    }

    /// Five exercises, one line each.
    pub trait WarmUp: Sync {
        /// 1. The editor has sent a headline, and a board has not confirmed it for 20 ms. What does the editor send to this board now?
        fn on_silence(&self, headline: Headline) -> Option<Headline>;

        /// 2. A headline arrives at a board that has posted these before. Is it a new one?
        fn is_new(&self, posted: &BTreeSet<Headline>, headline: Headline) -> bool;

        /// 3. A board shows one headline at a time, now `shown` (0 if none). It gets a new one. Does it show the new one instead?
        fn replaces(&self, shown: Headline, headline: Headline) -> bool;

        /// 4. What does a board do with a new headline, and in which order?
        fn on_new(&self) -> [Act; 2];

        /// 5. So many boards have confirmed a headline. A headline is published when more than half of all boards have it. Is it?
        fn is_published(&self, confirmed: usize, boards: usize) -> bool;
    }
}

/// The lesson.
pub static LESSON: Lesson = Lesson::new("warm-up", &Town, &PART);

/// What editor and boards say.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Msg {
    /// The editor sends a headline.
    Headline(Headline),
    /// A board has it.
    Confirmed(Headline),
}

/// The editor's timer for a headline.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Silence(Headline);

/// The editor is to publish a headline.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Publish(Headline);

/// What is on a board's disk.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Disk {
    /// The headlines in the order in which they were posted.
    posted: Vec<Headline>,
}

/// A board posts a headline.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Posted(Headline);

impl Durable for Disk {
    type Write = Posted;

    fn apply(&mut self, Posted(headline): &Posted) {
        self.posted.push(*headline);
    }
}

impl Protocol for Msg {
    type Timer = Silence;
    type Op = Publish;
    type Ret = ();
    type Disk = Disk;

    fn kind(&self) -> &'static str {
        match self {
            Self::Headline(_) => "headline",
            Self::Confirmed(_) => "confirmed",
        }
    }
}

/// `[config]`.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct Settings {
    /// Whose version runs: `reference`, or the name of a mistake.
    version: String,
    /// The only exercise for which it runs. The others get the reference, so that a story has one cause.
    exercise: Option<usize>,
}

impl Default for Settings {
    fn default() -> Self {
        Self { version: REFERENCE.to_owned(), exercise: None }
    }
}

/// Whose line runs for each of the five exercises.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
struct Answers([Version; 5]);

impl Answers {
    fn new(config: &Settings) -> Self {
        Self([1, 2, 3, 4, 5].map(|exercise| {
            let is_asked = config.exercise.is_none_or(|only| only == exercise);
            let name = if is_asked { config.version.as_str() } else { REFERENCE };
            PART.version(name).expect("settings are checked before they are used")
        }))
    }

    fn to(self, exercise: usize) -> &'static dyn WarmUp {
        PART.get(self.0[exercise - 1])
    }
}

/// Shows headlines.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Board {
    answers: Answers,
    shown: Headline,
}

impl Actor<Msg> for Board {
    fn on_message(&mut self, editor: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        let Msg::Headline(headline) = message else { return };
        if !self.answers.to(2).is_new(&ctx.disk().posted.iter().copied().collect(), headline) {
            return ctx.send(editor, Msg::Confirmed(headline));
        }
        if self.answers.to(3).replaces(self.shown, headline) {
            self.shown = headline;
        }
        for act in self.answers.to(4).on_new() {
            match act {
                Act::Write => ctx.write(Posted(headline)),
                Act::Confirm => ctx.send(editor, Msg::Confirmed(headline)),
            }
        }
    }

    fn role(&self) -> &'static str {
        "board"
    }

    fn show(&self, disk: &Disk) -> Vec<Line> {
        vec![Line::new("shows", self.shown.to_string()), Line::new("on disk", format!("{:?}", disk.posted))]
    }
}

const SILENCE: Span = Span::from_millis(20);
const BOARDS: u32 = 3;

/// A headline that not all boards have confirmed.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Open {
    /// The operation, until the headline is published.
    op: Option<OpId>,
    confirmed: BTreeSet<NodeId>,
}

/// Sends headlines to all boards.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Editor {
    answers: Answers,
    open: BTreeMap<Headline, Open>,
}

fn boards() -> impl Iterator<Item = NodeId> {
    (0..BOARDS).map(NodeId)
}

impl Actor<Msg> for Editor {
    fn on_op(&mut self, op: OpId, Publish(headline): Publish, ctx: &mut Context<Msg>) {
        self.open.insert(headline, Open { op: Some(op), confirmed: BTreeSet::new() });
        boards().for_each(|board| ctx.send(board, Msg::Headline(headline)));
        ctx.arm(Silence(headline), SILENCE);
    }

    fn on_message(&mut self, board: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        let Msg::Confirmed(headline) = message else { return };
        let Some(open) = self.open.get_mut(&headline) else { return };
        open.confirmed.insert(board);
        let confirmed = open.confirmed.len();
        if self.answers.to(5).is_published(confirmed, BOARDS as usize)
            && let Some(op) = open.op.take()
        {
            ctx.reply(op, ());
        }
        if confirmed == BOARDS as usize && open.op.is_none() {
            self.open.remove(&headline);
            ctx.disarm(Silence(headline));
        }
    }

    fn on_timer(&mut self, Silence(headline): Silence, ctx: &mut Context<Msg>) {
        let Some(open) = self.open.get(&headline) else { return };
        for board in boards().filter(|board| !open.confirmed.contains(board)) {
            if let Some(headline) = self.answers.to(1).on_silence(headline) {
                ctx.send(board, Msg::Headline(headline));
            }
        }
        ctx.arm(Silence(headline), SILENCE);
    }

    fn role(&self) -> &'static str {
        "editor"
    }

    fn show(&self, _: &Disk) -> Vec<Line> {
        let open = |(headline, open): (&Headline, &Open)| {
            Line::new(format!("headline {headline}"), format!("{} boards have confirmed", open.confirmed.len()))
        };
        self.open.iter().map(open).collect()
    }
}

/// Scenarios say what is published.
struct Nothing;

impl workload::Workload<Msg> for Nothing {
    fn next(&mut self, _: usize, _: u64, _: &mut Stream) -> Option<Publish> {
        None
    }

    fn outcome(&self, (): &()) -> Outcome {
        Outcome::Ok
    }
}

/// An editor and three boards, as scenarios run them.
pub struct Town;

impl Pattern for Town {
    type Protocol = Msg;
    type Config = Settings;
    type Load = NoSettings;

    const NAME: &'static str = "warm-up";
    const ROLES: &'static [&'static str] = &["board"];

    fn problems(config: &Settings, _: &NoSettings) -> Vec<SettingProblem> {
        PART.problems(&config.version)
    }

    fn cluster(config: &Settings, _: &NoSettings) -> Cluster<Msg> {
        let answers = Answers::new(config);
        let mut cluster = Cluster::new();
        for number in 1..=BOARDS {
            cluster.server(format!("b{number}"), Board { answers, shown: 0 });
        }
        cluster.client("editor", Editor { answers, open: BTreeMap::new() });
        cluster
    }

    fn load(_: &Settings, _: &NoSettings) -> (Box<dyn workload::Workload<Msg>>, workload::Pace) {
        (Box::new(Nothing), workload::Pace::Closed { think: Span::ZERO.into() })
    }

    fn read_op(text: &str) -> Result<Publish, String> {
        let headline = text.strip_prefix("Publish(").and_then(|rest| rest.strip_suffix(')')?.parse().ok());
        headline.map(Publish).ok_or_else(|| "write a headline as `Publish(1)`".into())
    }

    fn monitors(_: &Settings, _: &NoSettings) -> Vec<Box<dyn Monitor<Msg>>> {
        vec![Box::new(watch::Reader::default())]
    }

    fn counters() -> &'static [Counter] {
        &[]
    }
}
