//! Tendermint's rules. Line numbers are those of Algorithm 1 in "The latest gossip on BFT consensus" (arXiv:1807.04938).

use super::log::Log;
use super::message::{Block, Certificate, Change, Disk, Height, Msg, Polka, Round, Statement, Step, Timer};
use super::signer::{Signer, may_sign};
use super::validator_set::ValidatorSet;
use super::{Bug, CATCH_UPS, Config, NIL_PREVOTES};
use faultlab_core::actor::{Actor, Context, Line};
use faultlab_core::engine::NodeId;
use faultlab_core::engine::digest::Digest;
use faultlab_core::engine::ordered::OrderedSet;
use faultlab_scenario::kit::identity::{Identity, Roster, Signed};
use std::sync::Arc;

/// To how many validators one round of gossip goes.
pub(super) const FANOUT: u32 = 6;
/// How many blocks one `Commit` carries.
const BATCH: usize = 64;

/// One node of a validator.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Validator {
    config: Config,
    set: ValidatorSet,
    roster: Roster,
    identity: Identity,
    signer: Signer,
    log: Log,
    height: Height,
    round: Round,
    /// `None` during the pause after a block.
    step: Option<Step>,
    /// The last block that it has precommitted. It prevotes for another one only after a later polka.
    lock: Option<Polka>,
    /// The last block for which it has seen a polka. It proposes this one, because all locked validators can accept it.
    valid: Option<Polka>,
    /// The timeouts that were started in this round.
    started: OrderedSet<Timer>,
    /// The last request to a remote signer, until it is answered.
    unsigned: Option<Statement>,
    /// The validator that got the last gossip.
    last_peer: u32,
}

impl Validator {
    pub(super) fn new(
        config: &Config,
        set: &ValidatorSet,
        roster: &Roster,
        identity: Identity,
        signer: Signer,
    ) -> Self {
        Self {
            config: config.clone(),
            set: set.clone(),
            roster: roster.clone(),
            identity,
            signer,
            log: Log::default(),
            height: 1,
            round: 0,
            step: None,
            lock: None,
            valid: None,
            started: OrderedSet::new(),
            unsigned: None,
            last_peer: identity.0,
        }
    }

    /// The height that it works on, and its round there.
    pub fn position(&self) -> (Height, Round) {
        (self.height, self.round)
    }

    /// The power of the votes that it has in its present step, if it waits for a quorum of them.
    pub(super) fn power_short_of_quorum(&self) -> Option<u32> {
        let step = self.step.filter(|step| *step != Step::Propose && !self.started.contains(&Timer::Precommit))?;
        let votes = self.log.at((self.height, self.round, step));
        let signers: OrderedSet<_> = votes.iter().map(Signed::signer).collect();
        (!self.set.is_quorum(votes.iter())).then(|| self.set.power(signers))
    }

    /// Lines 11 to 21.
    fn start_round(&mut self, round: Round, ctx: &mut Context<Msg>) {
        if self.step.is_none() {
            ctx.arm(Timer::Gossip, self.config.gossip);
        }
        self.stop_timeouts(ctx);
        self.round = round;
        self.step = Some(Step::Propose);
        self.start_timeout(Timer::Propose, ctx);
        if self.set.proposer(self.height, round) == self.identity {
            let valid = self.valid.filter(|_| !self.config.has(Bug::NoValidValue));
            let block = valid.map_or_else(|| self.new_block(ctx), |valid| valid.block);
            self.sign(Step::Propose, Some(block), valid.map(|valid| valid.round), ctx);
        }
    }

    /// Each node has its own pool of transactions, so twins make different blocks.
    fn new_block(&self, ctx: &mut Context<Msg>) -> Block {
        let transactions = ctx.choose(1 << 16);
        Block(Digest::of(&(self.height, self.round, ctx.id().0, transactions)) as u32 >> 8)
    }

    /// Applies the rules until none applies any more.
    fn apply_rules(&mut self, ctx: &mut Context<Msg>) {
        while self.decide(ctx) || self.skip_rounds(ctx) || self.prevote(ctx) || self.precommit(ctx) {}
        let has_voted = |step| self.set.is_quorum(self.log.at((self.height, self.round, step)).iter());
        let prevoted = self.step == Some(Step::Prevote) && has_voted(Step::Prevote);
        let precommitted = self.step.is_some() && has_voted(Step::Precommit);
        // Lines 34 and 47. A timeout starts only after a quorum of votes, so a minority waits in its round.
        if prevoted {
            self.start_timeout(Timer::Prevote, ctx);
        }
        if precommitted {
            self.start_timeout(Timer::Precommit, ctx);
        }
    }

    /// Lines 22 to 33: prevote for the proposal, unless the lock forbids it.
    fn prevote(&mut self, ctx: &mut Context<Msg>) -> bool {
        if self.step != Some(Step::Propose) {
            return false;
        }
        let is_proven = |proposal: &&Signed<Statement>| {
            proposal.valid_round.is_none_or(|round| self.has_polka(round, proposal.block))
        };
        let Some(proposal) = self.proposals(self.round).iter().find(is_proven) else { return false };
        let allows = |lock: Polka| Some(lock.block) == proposal.block || Some(lock.round) <= proposal.valid_round;
        let accepts = self.lock.is_none_or(allows) || self.config.has(Bug::IgnoresLock);
        self.vote(Step::Prevote, proposal.block.filter(|_| accepts), ctx);
        true
    }

    /// Lines 36 to 46: after a polka for the proposal, lock it and precommit.
    fn precommit(&mut self, ctx: &mut Context<Msg>) -> bool {
        if self.step < Some(Step::Prevote) {
            return false;
        }
        let mut proposed = self.proposals(self.round).iter().filter_map(|proposal| proposal.block);
        let block = proposed.find(|block| self.has_polka(self.round, Some(*block)));
        let polka = block.map(|block| Polka { round: self.round, block });
        // A polka that comes too late for the lock still makes the block the valid value.
        self.valid = polka.or(self.valid);
        if self.step != Some(Step::Prevote) || polka.is_none() && !self.has_polka(self.round, None) {
            return false;
        }
        self.lock = polka.or(self.lock);
        self.vote(Step::Precommit, block, ctx);
        true
    }

    /// Lines 49 to 54: a quorum of precommits from any round commits its proposal.
    fn decide(&mut self, ctx: &mut Context<Msg>) -> bool {
        let height = self.height;
        let slots = self.log.slots(height, 0).filter(|(slot, _)| slot.2 == Step::Propose);
        let certificate = slots.flat_map(|(_, proposals)| proposals).find_map(|proposal| {
            let precommits = || self.log.votes((height, proposal.round, Step::Precommit), proposal.block);
            let block = proposal.block.filter(|_| self.set.is_quorum(precommits()))?;
            Some(Certificate { height, round: proposal.round, block, precommits: precommits().copied().collect() })
        });
        let Some(certificate) = certificate else { return false };
        self.commit(certificate, ctx);
        ctx.arm(Timer::Commit, self.config.timeout_commit);
        true
    }

    /// Lines 55 and 56: more than a third of the power in a later round includes a correct validator, so follow it there.
    fn skip_rounds(&mut self, ctx: &mut Context<Msg>) -> bool {
        let is_followed = |round: &Round| {
            let steps = self.log.slots(self.height, *round).take_while(|(slot, _)| slot.1 == *round);
            let signers: OrderedSet<_> = steps.flat_map(|(_, statements)| statements).map(Signed::signer).collect();
            self.set.power(signers.iter().copied()) * 3 > self.set.total()
        };
        let later = self.log.slots(self.height, self.round + 1).map(|(slot, _)| slot.1);
        let Some(round) = later.filter(is_followed).last() else { return false };
        self.start_round(round, ctx);
        true
    }

    fn proposals(&self, round: Round) -> &[Signed<Statement>] {
        self.log.at((self.height, round, Step::Propose))
    }

    fn has_polka(&self, round: Round, block: Option<Block>) -> bool {
        self.log.has_quorum(&self.set, (self.height, round, Step::Prevote), block)
    }

    fn commit(&mut self, certificate: Certificate, ctx: &mut Context<Msg>) {
        ctx.write(Change::Commit(certificate));
        ctx.disarm(Timer::Gossip);
        self.stop_timeouts(ctx);
        self.height += 1;
        self.round = 0;
        self.step = None;
        self.lock = None;
        self.valid = None;
        self.log.forget_below(self.height);
    }

    fn start_timeout(&mut self, timer: Timer, ctx: &mut Context<Msg>) {
        if self.started.insert(timer) {
            ctx.arm(timer, self.config.timeout(timer, self.round));
        }
    }

    fn stop_timeouts(&mut self, ctx: &mut Context<Msg>) {
        while let Some(timer) = self.started.pop_first() {
            ctx.disarm(timer);
        }
    }

    fn vote(&mut self, step: Step, block: Option<Block>, ctx: &mut Context<Msg>) {
        if step == Step::Prevote && block.is_none() {
            ctx.count(NIL_PREVOTES, 1);
        }
        self.step = Some(step);
        self.sign(step, block, None, ctx);
    }

    fn sign(&mut self, step: Step, block: Option<Block>, valid_round: Option<Round>, ctx: &mut Context<Msg>) {
        let statement = Statement { height: self.height, round: self.round, step, block, valid_round };
        match &self.signer {
            Signer::Local(key) if may_sign(ctx.disk(), &statement) => {
                let signed = key.sign(statement);
                // The signature is durable before it leaves. The same sync saves the statements that justify it.
                match self.config.has(Bug::SignatureNotDurable) {
                    true => ctx.write_lazily(Change::Sign(signed)),
                    false => ctx.write(Change::Sign(signed)),
                }
                self.log.insert(signed);
                self.roster.broadcast(ctx, Msg::Says(signed));
            }
            Signer::Local(_) => {}
            Signer::Remote(signer) => {
                self.unsigned = Some(statement);
                ctx.send(*signer, Msg::Sign(statement));
            }
        }
    }

    /// Keeps a statement about this height or the next, which other validators may have begun already.
    fn receive(&mut self, signed: &Signed<Statement>, ctx: &mut Context<Msg>) {
        let is_current = (self.height..=self.height + 1).contains(&signed.height);
        let is_new = !self.log.contains(signed) || self.config.has(Bug::CountsMessages);
        let in_turn = signed.step != Step::Propose || signed.signer() == self.set.proposer(signed.height, signed.round);
        if is_current && is_new && in_turn {
            ctx.write_lazily(Change::Log(*signed));
            self.log.insert(*signed);
        }
    }

    /// The paper assumes that what one correct validator has seen reaches all. This provides it.
    fn gossip(&mut self, ctx: &mut Context<Msg>) {
        let seen: OrderedSet<_> = self.log.of_height(self.height).copied().collect();
        let seen: Arc<[_]> = seen.iter().copied().collect();
        let validators = self.config.validators;
        for _ in 0..FANOUT.min(validators) {
            self.last_peer = (self.last_peer + 1) % validators;
            for node in self.roster.nodes(Identity(self.last_peer)) {
                if node != ctx.id() {
                    ctx.send(node, Msg::Gossip(self.height, seen.clone()));
                }
            }
        }
        if let (Signer::Remote(signer), Some(statement)) = (&self.signer, self.unsigned) {
            ctx.send(*signer, Msg::Sign(statement));
        }
        ctx.arm(Timer::Gossip, self.config.gossip);
    }

    /// Commits the blocks that it has missed. Their certificates prove them, so the sender needs no trust.
    fn catch_up(&mut self, from: NodeId, certificates: Vec<Certificate>, ctx: &mut Context<Msg>) {
        let before = self.height;
        let has_more = certificates.len() == BATCH;
        for certificate in certificates {
            let slot = (self.height, certificate.round, Step::Precommit);
            let fits = |vote: &&Signed<Statement>| vote.slot() == slot && vote.block == Some(certificate.block);
            if self.set.is_quorum(certificate.precommits.iter().filter(fits)) {
                ctx.count(CATCH_UPS, 1);
                self.commit(certificate, ctx);
            }
        }
        if self.height > before {
            self.start_round(0, ctx);
            if has_more {
                ctx.send(from, Msg::Gossip(self.height, Arc::default()));
            }
        }
    }
}

impl Actor<Msg> for Validator {
    /// Replays the write-ahead log, and continues at the last signature.
    fn on_start(&mut self, ctx: &mut Context<Msg>) {
        let disk = ctx.disk();
        self.height = disk.chain.len() as Height + 1;
        self.lock = disk.lock;
        self.valid = disk.lock;
        let last = disk.last_signed.filter(|last| last.height == self.height);
        for signed in &disk.log {
            if Some(signed) != last.as_ref() || !self.config.has(Bug::VoteNotRepeated) {
                self.log.insert(*signed);
            }
        }
        self.start_round(last.as_ref().map_or(0, |last| last.round), ctx);
        if let Some(last) = last {
            self.step = Some(last.step);
        }
        self.apply_rules(ctx);
    }

    fn on_message(&mut self, from: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        match message {
            Msg::Says(signed) => self.receive(&signed, ctx),
            Msg::Gossip(height, _) if height < self.height => {
                let missed = ctx.disk().chain.iter().skip(height as usize - 1).take(BATCH).cloned().collect();
                ctx.send(from, Msg::Commit(missed));
            }
            Msg::Gossip(_, statements) => statements.iter().for_each(|signed| self.receive(signed, ctx)),
            Msg::Commit(certificates) => self.catch_up(from, certificates, ctx),
            Msg::Signature(signed) => {
                self.unsigned.take_if(|statement| statement.slot() <= signed.slot());
                if !self.log.contains(&signed) {
                    self.receive(&signed, ctx);
                    self.roster.broadcast(ctx, Msg::Says(signed));
                }
            }
            Msg::Sign(_) => {}
        }
        self.apply_rules(ctx);
    }

    /// Lines 57 to 67.
    fn on_timer(&mut self, timer: Timer, ctx: &mut Context<Msg>) {
        match (timer, self.step) {
            (Timer::Propose, Some(Step::Propose)) => self.vote(Step::Prevote, None, ctx),
            (Timer::Prevote, Some(Step::Prevote)) => self.vote(Step::Precommit, None, ctx),
            (Timer::Precommit, Some(_)) => self.start_round(self.round + 1, ctx),
            (Timer::Commit, None) => self.start_round(0, ctx),
            (Timer::Gossip, _) => self.gossip(ctx),
            _ => {}
        }
        self.apply_rules(ctx);
    }

    fn role(&self) -> &'static str {
        match self.lock {
            Some(_) => "locked",
            None if self.set.proposer(self.height, self.round) == self.identity => "proposer",
            None => "voter",
        }
    }

    fn show(&self, _: &Disk) -> Vec<Line> {
        let step = self.step.map_or("pause", Step::word);
        let polka =
            |polka: Option<Polka>| polka.map_or("none".into(), |it| format!("{:?} from r{}", it.block, it.round));
        vec![
            Line::new("at", format!("h{} r{} {step}", self.height, self.round)),
            Line::new("lock", polka(self.lock)),
            Line::new("valid value", polka(self.valid)),
        ]
    }
}
