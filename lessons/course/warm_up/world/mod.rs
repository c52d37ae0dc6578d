//! The editor and the boards.

mod watch;

use super::*;

/// What editor and boards say.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) enum Msg {
    /// The editor sends a headline.
    Headline(Headline),
    /// A board has it.
    Confirmed(Headline),
}

/// The editor's timer for a headline.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct Silence(Headline);

/// The editor is to publish a headline.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) struct Publish(Headline);

/// What is on a board's disk.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Disk {
    /// The headlines in the order in which they were posted.
    posted: Vec<Headline>,
}

/// A board posts a headline.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) struct Posted(Headline);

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

settings! {
    /// `[config]`.
    pub(super) struct Config {
        /// Whose version runs: `reference`, or the name of a mistake.
        version: String = REFERENCE.into();
        /// The only exercise for which it runs. The others get the reference, so that a story has one cause.
        exercise: Option<usize> = None;
    }
}

/// Whose line runs for each of the five exercises.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
struct Answers([Version; 5]);

impl Answers {
    fn new(config: &Config) -> Self {
        Self([1, 2, 3, 4, 5].map(|exercise| {
            let is_asked = config.exercise.is_none_or(|only| only == exercise);
            PART.checked(if is_asked { &config.version } else { REFERENCE })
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
    confirmed: OrderedSet<NodeId>,
}

/// Sends headlines to all boards.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Editor {
    answers: Answers,
    open: OrderedMap<Headline, Open>,
}

fn boards() -> impl Iterator<Item = NodeId> {
    (0..BOARDS).map(NodeId)
}

impl Actor<Msg> for Editor {
    fn on_op(&mut self, op: OpId, Publish(headline): Publish, ctx: &mut Context<Msg>) {
        self.open.insert(headline, Open { op: Some(op), confirmed: OrderedSet::new() });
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

/// An editor and three boards, as scenarios run them.
pub(super) struct Town;

impl Small for Town {
    type Protocol = Msg;
    type Config = Config;

    const NAME: &'static str = "warm-up";
    const ROLES: &'static [&'static str] = &["board"];

    fn problems(config: &Config) -> Vec<SettingProblem> {
        PART.problems(&config.version)
    }

    fn cluster(config: &Config) -> Cluster<Msg> {
        let answers = Answers::new(config);
        let mut cluster = Cluster::new();
        for number in 1..=BOARDS {
            cluster.server(format!("b{number}"), Board { answers, shown: 0 });
        }
        cluster.client("editor", Editor { answers, open: OrderedMap::new() });
        cluster
    }

    fn monitors(_: &Config) -> Vec<AnyMonitor> {
        vec![watch::Reader::default().boxed()]
    }

    fn read_op(text: &str) -> Result<Publish, String> {
        let headline = text.strip_prefix("Publish(").and_then(|rest| rest.strip_suffix(')')?.parse().ok());
        headline.map(Publish).ok_or_else(|| "write a headline as `Publish(1)`".into())
    }
}
