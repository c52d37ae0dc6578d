//! An instance of the service: learns of revisions, takes them over, and reports which one it runs.
//!
//! It accepts only revisions that are newer than its own. Answers overtake each other, and after a change of servers the next one may lag
//! behind. A revision is taken over as a whole, and only if it can be read. Once it has proved good it goes into a file, with which the
//! instance starts if no server answers.

use super::bugs::Bug;
use super::config::{Config, Follow};
use super::disk::{Disk, Write};
use super::message::{Msg, Timer};
use super::release::{Quality, Release, Version};
use super::{APPLIED, FAILURES, FROM_FILE, QUESTIONS, STRANDED, TIMEOUTS, UNREADABLE};
use faultlab_core::actor::{Actor, Context, Line};
use faultlab_core::engine::{NodeId, Span};
use std::sync::Arc;

/// How long the parts of an instance take to refresh one after the other: see [`Bug::AppliesInSteps`].
const STEP: Span = Span::from_millis(50);

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Instance {
    config: Arc<Config>,
    servers: Arc<[NodeId]>,
    /// The place of the server that it asks.
    server: usize,
    /// The number of its last question.
    question: u64,
    /// Whether it needs the settings themselves, and not only news.
    fetches: bool,
    /// Whether no server has answered since it started, and it has no settings.
    stranded: bool,
    /// The newest revision that it has received.
    held: Option<Arc<Release>>,
    /// The settings that it runs with.
    running: Option<Arc<Release>>,
    /// Whether they have stopped it.
    failing: bool,
}

impl Instance {
    /// Instance number `number`, counted from 0.
    pub fn new(number: u32, servers: &Arc<[NodeId]>, config: &Arc<Config>) -> Self {
        Self {
            config: Arc::clone(config),
            servers: Arc::clone(servers),
            server: number as usize % servers.len(),
            question: 0,
            fetches: true,
            stranded: false,
            held: None,
            running: None,
            failing: false,
        }
    }

    /// The settings that it runs with.
    pub fn running(&self) -> Option<&Release> {
        self.running.as_deref()
    }

    /// The number of the newest revision that it has received.
    pub fn newest(&self) -> Version {
        self.held.as_ref().map(|held| held.version).unwrap_or_default()
    }

    /// Whether it runs the newest revision that it has received, and works.
    pub fn is_well(&self) -> bool {
        !self.failing && self.running.as_ref().is_some_and(|running| running.version == self.newest())
    }

    /// Whether it serves its users, with whatever settings.
    pub fn serves(&self) -> bool {
        !self.failing && self.running.is_some()
    }

    /// Whether it has tried to get settings since its start, and has none that it can read.
    pub(super) fn is_blank(&self) -> bool {
        self.running.is_none() && (self.stranded || self.held.is_some())
    }

    fn ask(&mut self, ctx: &mut Context<Msg>) {
        // A second question could overtake this one, and the server would keep the older one.
        ctx.disarm(Timer::Ask);
        self.question += 1;
        ctx.count(QUESTIONS, 1);
        let by = self.config.follow;
        let server = self.servers[self.server];
        let fetches = self.fetches || by == Follow::Poll;
        let held = if fetches || by == Follow::Watch { Span::ZERO } else { self.config.wait };
        ctx.arm(Timer::Timeout, held + self.config.request_timeout);
        ctx.send(server, if fetches { Msg::Get(self.question) } else { Msg::Await(self.question, self.newest(), by) });
    }

    /// An answer has come.
    fn proceed(&mut self, ctx: &mut Context<Msg>) {
        ctx.disarm(Timer::Timeout);
        let pause = match self.config.follow {
            Follow::Poll => self.config.poll_every,
            // Only pings wait. After it has fetched the settings, it watches at once.
            Follow::Watch if !self.fetches => self.config.ping_every,
            _ => Span::ZERO,
        };
        self.fetches = false;
        if pause.is_zero() { self.ask(ctx) } else { ctx.arm(Timer::Ask, pause) }
    }

    /// Asks for the settings themselves.
    fn fetch(&mut self, ctx: &mut Context<Msg>) {
        self.fetches = true;
        self.ask(ctx);
    }

    /// The server has not answered, or has no settings: the next one is asked after a pause.
    fn turn_away(&mut self, ctx: &mut Context<Msg>) {
        ctx.disarm(Timer::Timeout);
        self.server = (self.server + 1) % self.servers.len();
        ctx.arm(Timer::Ask, self.config.reconnect);
        // The file is only for a start. It may be older than the settings that run.
        if self.running.is_some() {
            return;
        }
        match ctx.disk().file.clone().filter(|_| self.config.file) {
            Some(file) => {
                ctx.count(FROM_FILE, 1);
                self.receive(file, ctx);
            }
            None => {
                ctx.count(STRANDED, u64::from(!self.stranded));
                self.stranded = true;
            }
        }
    }

    fn is_news(&self, version: Version) -> bool {
        let Some(held) = &self.held else { return true };
        match self.config.bug {
            Some(Bug::TakesWhatDiffers) => version != held.version,
            Some(Bug::IgnoresHistory) => version.revision > held.version.revision,
            _ => version > held.version,
        }
    }

    fn receive(&mut self, release: Arc<Release>, ctx: &mut Context<Msg>) {
        if !self.is_news(release.version) {
            return;
        }
        if self.config.file && self.config.has(Bug::SavesUnread) {
            ctx.write(Write::File(Arc::clone(&release)));
        }
        self.held = Some(Arc::clone(&release));
        if release.quality() == Quality::Malformed && self.config.keep_last_good {
            return ctx.count(UNREADABLE, 1);
        }
        self.apply(release, ctx);
    }

    /// Takes the settings over.
    fn apply(&mut self, release: Arc<Release>, ctx: &mut Context<Msg>) {
        ctx.count(APPLIED, 1);
        for timer in [Timer::Harm, Timer::Keep] {
            ctx.disarm(timer);
        }
        self.failing = release.quality() == Quality::Malformed;
        match release.quality() {
            Quality::Malformed => ctx.count(FAILURES, 1),
            Quality::Harmful => ctx.arm(Timer::Harm, self.config.shows_after),
            Quality::Good => {}
        }
        if self.config.file && !self.failing {
            ctx.arm(Timer::Keep, self.config.trial);
        }
        let old = self.running.replace(Arc::clone(&release));
        if let Some(old) = old.filter(|_| self.config.has(Bug::AppliesInSteps)) {
            let first: Vec<_> = release.since(&old).into_iter().take(1).collect();
            self.running = Some(Arc::new(old.with(release.version, &first)));
            ctx.arm(Timer::Rest, STEP);
        }
    }
}

impl Actor<Msg> for Instance {
    fn on_start(&mut self, ctx: &mut Context<Msg>) {
        ctx.arm(Timer::Ask, self.config.startup);
        if let Some(every) = self.config.pull_every {
            ctx.arm(Timer::Pull, every);
        }
    }

    fn on_message(&mut self, from: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        match message {
            Msg::Settings(question, Some(release)) => {
                self.receive(release, ctx);
                if question == self.question {
                    self.proceed(ctx);
                }
            }
            Msg::Settings(question, None) if question == self.question => {
                if self.config.has(Bug::BelievesEmpty) {
                    self.held = None;
                    self.running = None;
                }
                self.turn_away(ctx);
            }
            Msg::Changes(question, after, version, changes) => {
                match self.held.clone().filter(|held| held.version == after) {
                    Some(held) => self.receive(Arc::new(held.with(version, &changes)), ctx),
                    // An earlier message was lost. To begin a fetch again would put off its timeout, and so the change to another server.
                    None if version > self.newest() && !self.fetches => return self.fetch(ctx),
                    None => {}
                }
                if question == self.question {
                    self.proceed(ctx);
                }
            }
            Msg::Unchanged(question) if question == self.question => self.proceed(ctx),
            Msg::Changed(question) | Msg::Compacted(question) if question == self.question => self.fetch(ctx),
            Msg::Probe(round) => ctx.send(from, Msg::Health(round, self.newest(), self.is_well())),
            _ => {}
        }
    }

    fn on_timer(&mut self, timer: Timer, ctx: &mut Context<Msg>) {
        match timer {
            Timer::Ask => self.ask(ctx),
            Timer::Timeout => {
                ctx.count(TIMEOUTS, 1);
                self.turn_away(ctx);
            }
            Timer::Pull => {
                // No question has this number, so the answer changes nothing but the settings.
                ctx.send(self.servers[self.server], Msg::Get(0));
                ctx.arm(Timer::Pull, self.config.pull_every.unwrap_or_default());
            }
            Timer::Harm => {
                self.failing = true;
                ctx.count(FAILURES, 1);
            }
            Timer::Keep => {
                if let Some(running) = self.running.clone().filter(|_| !self.failing) {
                    ctx.write(Write::File(running));
                }
            }
            Timer::Rest => self.running = self.held.clone(),
            _ => {}
        }
    }

    fn role(&self) -> &'static str {
        "instance"
    }

    fn show(&self, disk: &Disk) -> Vec<Line> {
        let shown = |release: &Option<Arc<Release>>| release.as_ref().map_or("none".into(), |it| format!("{it:?}"));
        let mut lines = vec![Line::new("runs", shown(&self.running))];
        if self.failing {
            lines.push(Line::new("state", "its settings have stopped it"));
        }
        if self.running.as_ref().map(|it| it.version) != self.held.as_ref().map(|it| it.version) {
            lines.push(Line::new("has received", shown(&self.held)));
        }
        lines.push(Line::new("file", shown(&disk.file)));
        lines
    }
}
