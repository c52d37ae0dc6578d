//! The loop of the server. It only waits for events and writes replies, so it answers at once whatever the calls do.
//!
//! Simulations take turns: each uses all cores, and the limit of memory holds for the whole process. Lookups have a queue of their
//! own, so they never wait for a simulation. Each call has its own token, which stops it when it is cancelled or reaches a limit.

use super::Shared;
use super::answer::Answer;
use super::input::Input;
use super::lines::{self, Line};
use super::protocol::{self, Asked, LARGEST_BATCH, Request, Session};
use super::tools::{Call, Tool};
use crate::output::{self, Failure};
use crate::{Result, check};
use faultlab_core::sim::panic_text;
use faultlab_ops::Cancellation;
use serde_json::Value;
use std::cell::RefCell;
use std::collections::VecDeque;
use std::panic::{self, AssertUnwindSafe};
use std::rc::Rc;
use std::sync::Arc;
use std::sync::mpsc::{self, SyncSender};
use std::time::{Duration, Instant};
use std::{io, thread};

/// How often the limits of time and memory are looked at.
const GLANCE: Duration = Duration::from_millis(25);

/// How many calls may wait in a queue.
const MOST_WAITING: usize = 32;

/// A call has as much stack as a command.
const STACK: usize = 8 << 20;

/// The allocator keeps freed memory for a while. So a call that begins above the limit may still add this much.
const LEAST_MEMORY: u64 = 32 << 20;

enum Event {
    Line(Line),
    /// The client has closed its end.
    Closed,
    /// A call has returned. `queue` is its place in [`Server::queues`].
    Done {
        queue: usize,
        answer: Result<Answer>,
    },
}

/// The replies to one line. They are written when its last request has been answered or cancelled.
struct Replies {
    is_batch: bool,
    all: RefCell<Vec<Value>>,
}

impl Replies {
    fn add(&self, reply: Value) {
        self.all.borrow_mut().push(reply);
    }
}

impl Drop for Replies {
    fn drop(&mut self) {
        let mut all = self.all.take();
        let reply = if self.is_batch && !all.is_empty() { Some(all.into()) } else { all.pop() };
        // A client that no longer reads also closes the input, which ends the server.
        let _ = reply.map(|reply: Value| output::data(&format!("{reply}\n")));
    }
}

/// A request that has no reply yet.
struct Open {
    request: Request,
    replies: Rc<Replies>,
}

impl Open {
    fn close(self, answer: Result<Answer>) {
        let answer = answer.unwrap_or_else(|failure| Answer::error(&failure));
        self.replies.add(self.request.answer(&answer.text(), answer.is_error));
    }
}

struct Waiting {
    open: Open,
    tool: &'static Tool,
    input: Input,
    since: Instant,
}

struct Running {
    /// `None` once the call is cancelled or has reached a limit. Its thread may take a moment to end.
    open: Option<Open>,
    since: Instant,
    most_memory: u64,
    cancellation: Cancellation,
}

#[derive(Default)]
struct Queue {
    running: Option<Running>,
    waiting: VecDeque<Waiting>,
}

impl Queue {
    fn open(&self) -> impl Iterator<Item = &Open> {
        let running = self.running.iter().filter_map(|running| running.open.as_ref());
        running.chain(self.waiting.iter().map(|waiting| &waiting.open))
    }
}

const LOOKUPS: usize = 0;
const SIMULATIONS: usize = 1;

/// A client leaves by closing the input, and so does a script that has written its last request. The calls of each queue may go on for
/// this long, so that the script gets the answers that are quick.
const GRACE: [Duration; 2] = [Duration::from_secs(5), Duration::from_secs(1)];

struct Server {
    shared: Arc<Shared>,
    session: Session,
    queues: [Queue; 2],
    events: SyncSender<Event>,
    /// False if the requests come from a file, which can neither leave nor wait for answers. Then no call is given up or turned away.
    has_client: bool,
}

/// Serves until the input has ended and every request has its reply, which is an error if its time of [`GRACE`] is over.
pub(super) fn serve(shared: Shared) -> Result<()> {
    // With little room here, a client that writes without pause has to wait.
    let (events, received) = mpsc::sync_channel(1);
    let reader = events.clone();
    spawn(move || {
        let mut input = io::stdin().lock();
        while let Some(line) = lines::next(&mut input) {
            let _ = reader.send(Event::Line(line));
        }
        let _ = reader.send(Event::Closed);
    })?;
    let has_client = !is_reading_a_file();
    let mut server = Server {
        shared: Arc::new(shared),
        session: Session::default(),
        queues: Default::default(),
        events,
        has_client,
    };
    let mut closed: Option<Instant> = None;
    while closed.is_none() || server.open().next().is_some() {
        let is_idle = server.open().next().is_none();
        match if is_idle { received.recv().ok() } else { received.recv_timeout(GLANCE).ok() } {
            Some(Event::Line(line)) => server.read(line),
            Some(Event::Closed) => closed = Some(Instant::now()),
            Some(Event::Done { queue, answer }) => server.finish(queue, answer),
            None => {}
        }
        for queue in [LOOKUPS, SIMULATIONS] {
            if has_client && closed.is_some_and(|closed| closed.elapsed() > GRACE[queue]) {
                server.abandon(queue);
            }
            server.enforce_limits(queue);
            server.start_next(queue);
        }
    }
    Ok(())
}

impl Server {
    fn open(&self) -> impl Iterator<Item = &Open> {
        self.queues.iter().flat_map(Queue::open)
    }

    fn read(&mut self, line: Line) {
        let replies = |is_batch| Rc::new(Replies { is_batch, all: RefCell::default() });
        match line {
            Line::Unreadable { id, reason } => replies(false).add(protocol::unreadable(id, &reason)),
            Line::Json(Value::Array(batch)) if (1..=LARGEST_BATCH).contains(&batch.len()) => {
                let replies = replies(true);
                batch.into_iter().for_each(|message| self.handle(message, &replies));
            }
            Line::Json(message) => self.handle(message, &replies(false)),
        }
    }

    fn handle(&mut self, message: Value, replies: &Rc<Replies>) {
        match self.session.read(message) {
            Asked::Nothing => {}
            Asked::Reply(reply) => replies.add(reply),
            Asked::Cancel(id) => self.cancel(&id),
            Asked::Call(request, ..) if self.open().any(|open| open.request.id == request.id) => {
                replies.add(request.duplicate());
            }
            Asked::Call(request, tool, input) => {
                let open = Open { request, replies: Rc::clone(replies) };
                let queue = &mut self.queues[if tool.simulates { SIMULATIONS } else { LOOKUPS }];
                match queue.waiting.len() < MOST_WAITING || !self.has_client {
                    true => queue.waiting.push_back(Waiting { open, tool, input, since: Instant::now() }),
                    false => open.close(Err(busy())),
                }
            }
        }
    }

    /// A cancelled request gets no reply.
    fn cancel(&mut self, id: &Value) {
        for queue in [LOOKUPS, SIMULATIONS] {
            let Queue { running, waiting } = &mut self.queues[queue];
            waiting.retain(|waiting| waiting.open.request.id != *id);
            if running.as_ref().and_then(|running| running.open.as_ref()).is_some_and(|open| open.request.id == *id) {
                self.stop(queue);
            }
        }
    }

    /// Stops the running call, and returns its request.
    fn stop(&mut self, queue: usize) -> Option<Open> {
        let running = self.queues[queue].running.as_mut()?;
        running.cancellation.cancel();
        running.open.take()
    }

    /// Stops all calls of a queue because the client has left. A script that still reads learns why it gets no result.
    fn abandon(&mut self, queue: usize) {
        let running = self.stop(queue);
        for open in running.into_iter().chain(self.queues[queue].waiting.drain(..).map(|waiting| waiting.open)) {
            let message = "the call was stopped, because the server's standard input was closed";
            open.close(Err(Failure::input(message, "keep it open until the answer has arrived")));
        }
    }

    fn finish(&mut self, queue: usize, answer: Result<Answer>) {
        if let Some(open) = self.queues[queue].running.take().and_then(|running| running.open) {
            open.close(answer);
        }
    }

    fn enforce_limits(&mut self, queue: usize) {
        let Shared { time, memory, .. } = *self.shared;
        let Queue { running, waiting } = &mut self.queues[queue];
        let Some(running) = running else { return };
        // Requests from a file can wait, unless a call does not stop at its limit.
        let is_impatient = self.has_client || running.since.elapsed() > time * 2;
        // A call may wait a little longer than one other call can take. Clients give up after about a minute.
        while is_impatient && waiting.front().is_some_and(|first| first.since.elapsed() > time + time / 5) {
            waiting.pop_front().expect("there is a first one").open.close(Err(busy()));
        }
        let limit = if running.since.elapsed() > time {
            format!("{} s (--within)", time.as_secs())
        } else if queue == SIMULATIONS && check::resident().is_some_and(|used| used > running.most_memory) {
            format!("{} MiB of memory (--memory)", memory >> 20)
        } else {
            return;
        };
        let help = "ask for less: a shorter `duration`, a lower rate, or fewer nodes or seeds; the command line has no such limit";
        if let Some(open) = self.stop(queue) {
            open.close(Err(Failure::input(format!("the call was stopped at the server's limit of {limit}"), help)));
        }
    }

    fn start_next(&mut self, queue: usize) {
        let Queue { running, waiting } = &mut self.queues[queue];
        if running.is_some() {
            return;
        }
        let Some(Waiting { open, tool, input, .. }) = waiting.pop_front() else { return };
        let cancellation = Cancellation::default();
        let since = Instant::now();
        let most_memory = self.shared.memory.max(check::resident().unwrap_or(0) + LEAST_MEMORY);
        // A search ends early enough to report what it has found.
        let search_until = since + self.shared.time * 2 / 3;
        let call = Call { input, shared: Arc::clone(&self.shared), search_until, cancellation: cancellation.clone() };
        let events = self.events.clone();
        let started = spawn(move || {
            let answer = panic::catch_unwind(AssertUnwindSafe(|| (tool.answer)(&call)));
            let answer = answer.unwrap_or_else(|panic| Err(our_fault(&panic_text(&*panic))));
            let _ = events.send(Event::Done { queue, answer });
        });
        match started {
            Ok(()) => *running = Some(Running { open: Some(open), since, most_memory, cancellation }),
            Err(failure) => open.close(Err(failure)),
        }
    }
}

/// Whether the requests come from a file, as in `faultlab mcp < requests.jsonl`.
fn is_reading_a_file() -> bool {
    std::fs::metadata("/dev/stdin").is_ok_and(|input| input.is_file())
}

fn spawn(work: impl FnOnce() + Send + 'static) -> Result<()> {
    let started = thread::Builder::new().stack_size(STACK).spawn(work);
    started.map(drop).map_err(|error| Failure::input(format!("no thread can be started: {error}"), "try again"))
}

fn busy() -> Failure {
    Failure::input("the server is busy with earlier calls", "wait for their answers, and then call again")
}

fn our_fault(said: &str) -> Failure {
    let message = format!("this is a fault of faultlab, not of your scenario: {said}");
    Failure::input(message, "ask the user to report it, with the arguments of this call")
}
