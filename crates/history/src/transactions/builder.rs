//! From events to a history: pairs invocations with completions, and refuses what does not fit.
//!
//! Every reader of a file format ends here, so that the same mistakes get the same words whatever the format. Nothing
//! is repaired: a history with a hole in it would give a verdict about something that did not happen.
//!
//! One thing is not a mistake: an invocation that the history ends without completing. Its outcome is unknown, exactly
//! as if its client had given up.

use super::history::{Action, History, Key, Moment, Op, Status, Transaction, Workload};
use crate::history::BadHistory;
use faultlab_core::engine::ordered::OrderedMap;

/// What an event says about its transaction.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Phase {
    Invoke,
    /// The client learns that it committed.
    Ok,
    /// The client learns that it aborted.
    Fail,
    /// The client will never know.
    Info,
}

/// The process of events that name none.
pub const NO_PROCESS: i64 = -1;

/// One event of a history, as a reader found it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Event {
    /// Its line, counted from 1.
    pub line: u32,
    /// What it says.
    pub phase: Phase,
    /// Whose it is.
    pub process: i64,
    /// Its number, if the file says.
    pub index: Option<i64>,
    /// When it happened in nanoseconds, if the file says.
    pub time: Option<i64>,
    /// The operations. A read that has no result yet is [`Action::Unread`]. A completion that is not ok may leave
    /// them out.
    pub ops: Vec<Op>,
}

/// Collects events into a history.
#[derive(Clone, Debug, Default)]
pub struct Builder {
    transactions: Vec<Transaction>,
    keys: OrderedMap<String, Key>,
    /// Keys that are integers, so that their names are not made again for each operation.
    numbers: OrderedMap<i64, Key>,
    names: Vec<String>,
    /// The open transaction of each process.
    open: OrderedMap<i64, usize>,
    workload: Option<(Workload, u32)>,
    events: u32,
    last_index: Option<i64>,
    last_line: u32,
    /// Whether there was an invocation.
    invoked: bool,
    /// The first completion without an invocation, as a mistake: unless the history has no invocations at all.
    alone: Option<BadHistory>,
}

impl Builder {
    /// A builder that accepts only `workload`, or, without one, whatever the first telling operation belongs to.
    pub fn new(workload: Option<Workload>) -> Self {
        Self { workload: workload.map(|workload| (workload, 0)), ..Self::default() }
    }

    /// The key of this name.
    pub fn key(&mut self, name: &str) -> Key {
        if let Some(key) = self.keys.get(name) {
            return *key;
        }
        let key = Key(self.names.len() as u32);
        self.names.push(name.to_owned());
        self.keys.insert(name.to_owned(), key);
        key
    }

    /// The key whose name is this integer.
    pub fn number(&mut self, number: i64) -> Key {
        if let Some(key) = self.numbers.get(&number) {
            return *key;
        }
        let key = self.key(&number.to_string());
        self.numbers.insert(number, key);
        key
    }

    /// Takes in the next event.
    ///
    /// # Errors
    ///
    /// If it does not fit to the events before it.
    pub fn event(&mut self, event: Event) -> Result<(), BadHistory> {
        self.check_order(&event)?;
        self.check_workload(&event)?;
        let time = event.time.and_then(|time| u64::try_from(time).ok());
        let moment = Moment { place: self.events, line: event.line, time };
        self.events += 1;
        match event.phase {
            Phase::Invoke => self.invoke(event, moment),
            _ => self.complete(event, moment),
        }
    }

    fn invoke(&mut self, event: Event, moment: Moment) -> Result<(), BadHistory> {
        self.invoked = true;
        if let Some(alone) = self.alone.take() {
            return Err(alone);
        }
        if let Some(open) = self.open.get(&event.process) {
            let earlier = self.transactions[*open].invoked.line;
            return Err(BadHistory::at(
                event.line,
                format!(
                    "process {} invokes a transaction, but the one that it invoked in line {earlier} is still open; \
                     a process runs one transaction at a time",
                    event.process
                ),
                "record transactions that overlap under different processes; end a lost one with :info",
            ));
        }
        if self.transactions.len() == u32::MAX as usize {
            return Err(BadHistory::at(
                event.line,
                "a history may have at most 2^32 - 1 transactions",
                "judge a part of it",
            ));
        }
        self.open.insert(event.process, self.transactions.len());
        self.transactions.push(Transaction {
            process: event.process,
            invoked: moment,
            completed: None,
            status: Status::Unknown,
            ops: event.ops,
        });
        Ok(())
    }

    fn complete(&mut self, event: Event, moment: Moment) -> Result<(), BadHistory> {
        let Some(open) = self.open.remove(&event.process) else { return self.complete_alone(event, moment) };
        let transaction = &mut self.transactions[open];
        transaction.completed = Some(moment);
        transaction.status = status(event.phase);
        if event.phase == Phase::Ok {
            if let Some(problem) = mismatch(&transaction.ops, &event.ops) {
                let invoked = transaction.invoked.line;
                let message = format!("{problem} in the invocation in line {invoked}");
                return Err(BadHistory::at(event.line, message, "lines between them may be missing"));
            }
            transaction.ops = event.ops;
        }
        Ok(())
    }

    /// A completion without an invocation. A history may consist of such events alone; then it is unknown when its
    /// transactions began, and all count as concurrent.
    fn complete_alone(&mut self, event: Event, moment: Moment) -> Result<(), BadHistory> {
        let alone = || {
            let message = format!("process {} completes a transaction that it never invoked", event.process);
            BadHistory::at(event.line, message, "the line with the invocation may be missing above")
        };
        if self.invoked {
            return Err(alone());
        }
        self.alone.get_or_insert_with(alone);
        self.transactions.push(Transaction {
            process: event.process,
            invoked: Moment { place: 0, ..moment },
            completed: Some(moment),
            status: status(event.phase),
            ops: event.ops,
        });
        Ok(())
    }

    /// Numbers go up. Clients read their clocks themselves, so times may go back a little and mean nothing here.
    fn check_order(&mut self, event: &Event) -> Result<(), BadHistory> {
        self.last_line = event.line;
        if let (Some(index), Some(last)) = (event.index, self.last_index)
            && index <= last
        {
            let message = format!("index {index} follows index {last}; indices must go up");
            return Err(BadHistory::at(event.line, message, "write the events in the order in which they happened"));
        }
        self.last_index = event.index.or(self.last_index);
        Ok(())
    }

    /// One history, one kind of operation.
    fn check_workload(&mut self, event: &Event) -> Result<(), BadHistory> {
        for found in event.ops.iter().filter_map(|op| op.action.workload()) {
            match self.workload {
                None => self.workload = Some((found, event.line)),
                Some((expected, _)) if expected == found => {}
                Some((expected, line)) => {
                    let why = match line {
                        0 => "was asked for".to_owned(),
                        _ => format!("was found in line {line}"),
                    };
                    return Err(BadHistory::at(
                        event.line,
                        format!("this is a {} operation, but {} {why}", found.word(), expected.word()),
                        "a history has appends to lists or writes to registers, not both; choose with --model",
                    ));
                }
            }
        }
        Ok(())
    }

    /// The history of all events taken in.
    ///
    /// # Errors
    ///
    /// If there is no transaction, or if two transactions write the same value to the same key.
    pub fn finish(self) -> Result<History, BadHistory> {
        if self.transactions.is_empty() {
            let problem = "no transaction found: an empty history proves nothing";
            return Err(BadHistory::at(
                self.last_line.max(1),
                problem,
                "there is nothing to judge, which is not a pass",
            ));
        }
        let workload = self.workload.map_or(Workload::ListAppend, |(workload, _)| workload);
        let history = History { workload, transactions: self.transactions, keys: self.names };
        check_unique(&history)?;
        Ok(history)
    }
}

fn status(phase: Phase) -> Status {
    match phase {
        Phase::Ok => Status::Ok,
        Phase::Fail => Status::Failed,
        Phase::Invoke | Phase::Info => Status::Unknown,
    }
}

/// What tells a completion from its invocation, as the beginning of a sentence.
fn mismatch(asked: &[Op], answered: &[Op]) -> Option<String> {
    if asked.len() != answered.len() {
        return Some(format!("{} operations here do not answer the {}", answered.len(), asked.len()));
    }
    let same = |(asked, answered): (&Op, &Op)| {
        asked.key == answered.key && asked.action.written() == answered.action.written()
    };
    let at = asked.iter().zip(answered).position(|pair| !same(pair))?;
    Some(format!("operation {} here differs from operation {}", at + 1, at + 1))
}

/// Refuses a value that two transactions committed, and reads that show a value that several may have written: their edges would be
/// guesses. An aborted write did not happen, so a client may try the same value again.
fn check_unique(history: &History) -> Result<(), BadHistory> {
    let repeated = |counts: fn(Status) -> bool| {
        let mut writes = Vec::new();
        for transaction in history.transactions.iter().filter(|transaction| counts(transaction.status)) {
            for op in &transaction.ops {
                writes.extend(op.action.written().map(|value| (op.key, value, transaction.invoked.line)));
            }
        }
        writes.sort_unstable();
        let twice = |pair: &&[(Key, i64, u32)]| (pair[0].0, pair[0].1) == (pair[1].0, pair[1].1);
        let pairs = writes.windows(2).filter(twice).map(|pair| (pair[0].0, pair[0].1, pair[0].2, pair[1].2));
        let mut repeated: Vec<(Key, i64, u32, u32)> = pairs.collect();
        repeated.dedup_by_key(|(key, value, ..)| (*key, *value));
        repeated
    };
    let refuse = |(key, value, first, second): (Key, i64, u32, u32), why: &str| {
        let name = history.key(key);
        let message = format!("the value {value} was written to key {name} twice, in lines {first} and {second}{why}");
        let help = "record a history in which every write to a key writes another value";
        Err(BadHistory::at(second, message, help))
    };
    let attempted = repeated(|status| status != Status::Failed);
    if attempted.is_empty() {
        return Ok(());
    }
    for transaction in history.transactions.iter().filter(|transaction| transaction.status == Status::Ok) {
        for op in &transaction.ops {
            let shows = |value: i64| attempted.binary_search_by_key(&(op.key, value), |one| (one.0, one.1)).ok();
            let shown = match &op.action {
                Action::List(list) => list.iter().find_map(|value| shows(*value)),
                Action::Value(value) => shows(*value),
                _ => None,
            };
            if let Some(at) = shown {
                let why = ", and a transaction read it; nothing shows which of the two writes it read";
                return refuse(attempted[at], why);
            }
        }
    }
    // Of a register that is never read no order matters.
    let is_read = |key: Key| {
        let committed = history.transactions.iter().filter(|transaction| transaction.status == Status::Ok);
        committed.flat_map(|transaction| &transaction.ops).any(|op| op.key == key && op.action.written().is_none())
    };
    let matters = |(key, ..): &(Key, i64, u32, u32)| history.workload == Workload::ListAppend || is_read(*key);
    match repeated(|status| status == Status::Ok).into_iter().find(matters) {
        Some(committed) => refuse(committed, ", so nothing shows which of the two came first"),
        None => Ok(()),
    }
}
