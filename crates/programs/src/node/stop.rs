//! Why the programs of a run were stopped, and what their author can do about it.

use super::finding::finding;
use crate::machines::Job;
use crate::message::excerpt;
use faultlab_core::engine::Span;
use faultlab_ptrace::Trouble;
use std::net::SocketAddrV4;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Cause {
    /// A program ended, or did not get ready.
    Down,
    /// It wrote something that is no message.
    Malformed,
    /// It reached a limit, or the system cannot run it. This proves nothing about it.
    Limit,
    /// The tape is that of another run.
    Diverged,
}

#[derive(Clone, Debug)]
pub struct Stop {
    pub cause: Cause,
    pub message: String,
    pub help: &'static str,
    /// The end of the node's log.
    pub log: Vec<String>,
}

pub(crate) const SERVICE_HAS_ENDED: &str = "look for the cause in its log; a service must stay in the foreground, a job needs `once = true`, one that is meant to exit and restart needs `may_exit = true`, and one that refuses to run as root needs a `user`";

impl Stop {
    fn new(cause: Cause, message: String, help: &'static str) -> Self {
        Self { cause, message, help, log: Vec::new() }
    }

    /// The same with the node's name and the end of its log. A program that has ended has usually said why in its `last_words`.
    pub(crate) fn at(self, name: String, log: Vec<String>, last_words: &[String]) -> Self {
        let log = if self.cause == Cause::Diverged { Vec::new() } else { log };
        let has_ended = self.cause == Cause::Down && self.message.starts_with("ended ");
        let why = finding(last_words).filter(|_| has_ended).map(|lines| format!(": {lines}")).unwrap_or_default();
        Self { message: format!("{name} {}{why}", self.message), log, ..self }
    }

    pub(crate) fn of(trouble: &Trouble, job: Job, is_told: bool) -> Self {
        let help = match trouble {
            Trouble::Ended(_) if job.is_service() => SERVICE_HAS_ENDED,
            Trouble::Ended(_) if job == Job::Server => {
                "look for the cause in its log; a server must stay in the foreground, and not become a daemon"
            }
            Trouble::Ended(_) => "a node must read its input until it is killed; a wrapper script must wait for it",
            Trouble::NotTraced(_) if job != Job::Node && !faultlab_ptrace::CAN_SIMULATE => {
                "run Faultlab in a Linux virtual machine or container for x86-64; here it can replay the tape of such a run with --tape, and run programs without sockets"
            }
            Trouble::NotTraced(_) if job != Job::Node => {
                "allow ptrace (in Docker: --cap-add SYS_PTRACE), and use no debugger"
            }
            Trouble::NoUser(_) => "name a user that exists, such as \"nobody\"",
            Trouble::NotTraced(_) => {
                "allow ptrace (in Docker: --cap-add SYS_PTRACE) and use no debugger, or choose the time \"told\" or \"real\""
            }
            Trouble::Slow if is_told => {
                "write {\"done\": 1} after each input and flush, or raise `max_time` in [config]"
            }
            Trouble::Slow => "look for a loop that never sleeps or waits, or raise `max_time` in [config]",
            Trouble::LongLine => "end each message with a newline, or raise `max_line` in [config]",
            Trouble::Flood => "look for a loop that sends without sleeping, or raise `max_lines` in [config]",
            Trouble::LongLog => "log less, or raise `max_log` in [config]",
            Trouble::Forks => "let threads and child processes end, or use a pool",
            Trouble::Shortage(_) => "make room in TMPDIR, raise the limits of `ulimit`, or use fewer --jobs",
            Trouble::NotAllowed => "add --yes if you trust its command",
            _ => "name a program in PATH, or an executable file by a path such as ./node",
        };
        Self::new(
            if matches!(trouble, Trouble::Ended(_)) { Cause::Down } else { Cause::Limit },
            trouble.to_string(),
            help,
        )
    }

    /// A service has ended so often, the last time in this way.
    pub(crate) fn crash_loop(times: usize, how: &str) -> Self {
        let times = if times == 1 { String::new() } else { format!(" {times} times") };
        Self::new(Cause::Down, format!("ended by itself{times} ({how})"), SERVICE_HAS_ENDED)
    }

    /// A service did not do what makes it ready, within its timeout or else until the run ended.
    pub(super) fn late(deed: &str, timeout: Option<Span>) -> Self {
        let help = "look for the cause in its log, or raise `ready_within` in [config]";
        match timeout {
            Some(timeout) => Self::new(Cause::Down, format!("did not {deed} within {timeout}"), help),
            None => Self::new(Cause::Limit, format!("did not {deed} before the run ended"), help),
        }
    }

    /// A server did not listen on its port within its timeout, or else until the run ended. It listens on `others`.
    pub(super) fn deaf(port: u16, others: &[SocketAddrV4], timeout: Option<Span>, job: Job) -> Self {
        let mut place = if port == 0 { "any port".into() } else { format!("port {port}") };
        if !others.is_empty() {
            let others: Vec<String> = others.iter().map(SocketAddrV4::to_string).collect();
            place += &format!(" for other nodes (only on {})", others.join(", "));
        }
        let help = match job {
            Job::Server => {
                "let it listen on 0.0.0.0 or {address}, name its port as `ready` in [config], or raise `ready_within`"
            }
            _ => "let it listen on 0.0.0.0, correct its `port`, or raise `ready_within` in [config]",
        };
        Self { help, ..Self::late(&format!("listen on {place}"), timeout) }
    }

    pub(super) fn malformed(line: &str, wrong: &str) -> Self {
        let help = match line.starts_with("{\"done\"") {
            true => "this program is written for the time \"told\": choose it",
            false => "write one JSON object a line, with `src`, `dest` and `body`; write logs to standard error",
        };
        Self::new(Cause::Malformed, format!("wrote a line that {wrong}: {}", excerpt(line)), help)
    }

    pub(super) fn refused(request: &str, answer: &str) -> Self {
        let help = "an answer has the type of its request with `_ok`, and its `msg_id` as `in_reply_to`; `topology_ok` has no other field";
        Self::new(Cause::Down, format!("answered `{request}` with {}", excerpt(answer)), help)
    }

    /// A request of the operator got no answer within its timeout, or else until the run ended.
    pub(crate) fn silent(request: &str, timeout: Option<Span>) -> Self {
        let help = "answer it, end the line with a newline, and flush standard output";
        match timeout {
            Some(timeout) => Self::new(Cause::Down, format!("did not answer `{request}` within {timeout}"), help),
            None => Self::new(Cause::Limit, format!("had not answered `{request}` when the run ended"), help),
        }
    }

    /// The servers sent more than `limit` messages in a second.
    pub(crate) fn storm(limit: &str, commonest: &str) -> Self {
        let message = format!("is in a storm of more than {limit} messages in one simulated second; {commonest}");
        let help = "look for messages that are answered or forwarded for ever, or raise `max_messages` in [config]";
        Self::new(Cause::Limit, message, help)
    }

    pub(super) fn diverged(place: usize, input: Option<&str>) -> Self {
        let input = input.map_or("a timer or a packet".into(), excerpt);
        let message = format!("got an input that line {} of the tape does not have: {input}", place + 1);
        Self::new(Cause::Diverged, message, "replay a tape with the scenario, seed and class that recorded it")
    }
}
