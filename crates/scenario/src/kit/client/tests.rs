//! What a client does when messages are lost, late or repeated, when servers fail, and when it restarts itself.

use super::*;
use faultlab_core::actor::Node;
use faultlab_core::engine::Span;
use faultlab_core::sim::script::{Script, Stage};

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
enum Msg {
    Ask(u64, u32),
    Yes(u64),
    Elsewhere(u64, NodeId),
    Busy(u64),
}

faultlab_core::protocol!(Msg { Timer = Timer, Op = u32, Ret = &'static str, Disk = Starts });

impl Rpc for Msg {
    const NO_ANSWER: &'static str = "unknown";
    const REFUSED: &'static str = "refused";

    fn start(ctx: &mut Context<Self>) -> u32 {
        ctx.write(Start);
        ctx.disk().0
    }

    fn request(number: u64, op: u32) -> Self {
        Self::Ask(number, op)
    }

    fn answer(self) -> Option<(u64, Reply<&'static str>)> {
        match self {
            Self::Ask(..) => None,
            Self::Yes(number) => Some((number, Reply::Done("yes"))),
            Self::Elsewhere(number, to) => Some((number, Reply::Redirect(to))),
            Self::Busy(number) => Some((number, Reply::Busy)),
        }
    }
}

/// Says the same to every request.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
enum Server {
    Helps,
    Redirects(NodeId),
    IsBusy,
}

impl Actor<Msg> for Server {
    fn on_message(&mut self, from: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        let Msg::Ask(number, _) = message else { return };
        let answer = match self {
            Self::Helps => Msg::Yes(number),
            Self::Redirects(to) => Msg::Elsewhere(number, *to),
            Self::IsBusy => Msg::Busy(number),
        };
        ctx.send(from, answer);
    }
}

struct Plain;

impl Stage<Msg> for Plain {
    fn op(&self, text: &str) -> Result<u32, String> {
        text.parse().map_err(|error| format!("{error}"))
    }

    fn state(&self, node: &Node<Msg>) -> String {
        let lines = node.actor().show(node.disk());
        lines.iter().map(|line| format!("{} {}", line.label, line.value)).collect::<Vec<_>>().join("; ")
    }
}

fn policy() -> Policy {
    Policy::every(Span::from_millis(100))
}

/// What the client `c` sent and returned, with the servers `s1` and `s2`.
fn said(servers: [Server; 2], policy: Policy, script: &str) -> Vec<String> {
    let client = Client::<Msg>::new([NodeId(0), NodeId(1)], policy);
    let [one, other] = servers.map(|server| Box::new(server) as Box<dyn Actor<Msg>>);
    let nodes = [("s1".into(), one), ("s2".into(), other), ("c".into(), Box::new(client) as Box<dyn Actor<Msg>>)];
    let played = Script::new(Plain, nodes).play(script).unwrap();
    let own = |line: &&str| ["c -> ", "c returns ", "c: "].iter().any(|start| line.starts_with(start));
    played.lines().map(str::trim).filter(own).map(str::to_owned).collect()
}

const HELPFUL: [Server; 2] = [Server::Helps, Server::Helps];

#[test]
fn a_lost_request_goes_to_the_next_server_under_the_same_number() {
    let script = "start\nop c 7\ndrop\ntimeout c retry\nstabilize\nop c 8";
    assert_eq!(
        said(HELPFUL, policy(), script),
        ["c -> s1 Ask(1, 7)", "c -> s2 Ask(1, 7)", "c returns op1 \"yes\"", "c -> s2 Ask(2, 8)"]
    );
}

#[test]
fn an_answer_that_comes_twice_answers_once() {
    let script = "start\nop c 7\ndeliver\nduplicate\ndeliver 1\nop c 8\ndeliver s1";
    assert_eq!(said(HELPFUL, policy(), script), ["c -> s1 Ask(1, 7)", "c returns op1 \"yes\"", "c -> s1 Ask(2, 8)"]);
}

#[test]
fn a_restarted_client_uses_no_number_twice() {
    let script = "start\nop c 7\nop c 8\ncrash c\nrestart c\nop c 9";
    assert_eq!(said(HELPFUL, policy(), script), ["c -> s1 Ask(1, 7)", "c -> s1 Ask(4294967297, 9)"]);
}

#[test]
fn after_giving_up_the_next_operation_goes_to_another_server() {
    let script = "start\nop c 7\nop c 8\ndrop\ntimeout c giveup";
    assert_eq!(
        said(HELPFUL, policy().once(), script),
        ["c -> s1 Ask(1, 7)", "c returns op1 \"unknown\"", "c -> s2 Ask(2, 8)"]
    );
}

#[test]
fn a_client_that_never_repeats_has_no_retry_timer() {
    let client = Client::<Msg>::new([NodeId(0)], policy().once());
    let nodes = [("s1".into(), Box::new(Server::Helps) as Box<dyn Actor<Msg>>), ("c".into(), Box::new(client) as _)];
    let error = Script::new(Plain, nodes).play("start\nop c 7\ntimeout c retry").unwrap_err();
    assert!(error.contains("armed are [GiveUp(1)]"), "{error}");
}

#[test]
fn a_redirection_is_followed_and_a_cycle_is_left_after_a_while() {
    let script = "start\nop c 7\nstabilize\nop c 8";
    let right = [Server::Redirects(NodeId(1)), Server::Helps];
    assert_eq!(
        said(right, policy(), script),
        ["c -> s1 Ask(1, 7)", "c -> s2 Ask(1, 7)", "c returns op1 \"yes\"", "c -> s2 Ask(2, 8)"]
    );
    let cycle = [Server::Redirects(NodeId(1)), Server::Redirects(NodeId(0))];
    assert_eq!(said(cycle, policy(), "start\nop c 7\nstabilize").len(), 3);
}

#[test]
fn a_busy_server_is_left_after_a_pause() {
    let servers = [Server::IsBusy, Server::Helps];
    assert_eq!(said(servers.clone(), policy(), "start\nop c 7\nstabilize"), ["c -> s1 Ask(1, 7)"]);
    let script = "start\nop c 7\nstabilize\ntimeout c retry\nstabilize";
    assert_eq!(said(servers, policy(), script)[1..], ["c -> s2 Ask(1, 7)", "c returns op1 \"yes\""]);
}

#[test]
fn operations_wait_for_their_turn_and_too_many_are_refused() {
    let script = "start\nop c 7\nop c 8\nop c 9\nop c 10\nstabilize";
    let said = said(HELPFUL, policy().in_flight(2).queue(1), script);
    assert_eq!(said[..3], ["c -> s1 Ask(1, 7)", "c -> s1 Ask(2, 8)", "c returns op4 \"refused\""]);
    assert_eq!(said[3..5], ["c returns op1 \"yes\"", "c -> s1 Ask(3, 9)"]);
}

#[test]
fn pauses_double_up_to_the_longest_and_are_drawn_from_their_upper_half() {
    let millis = Span::from_millis;
    let policy = policy().backoff(millis(10), millis(50));
    let pauses: Vec<_> = [0, 1, 2, 3, 60].map(|number| policy.pause(number).unwrap()).into();
    assert_eq!(pauses.iter().map(|pause| pause.max).collect::<Vec<_>>(), [10, 20, 40, 50, 50].map(millis));
    assert!(pauses.iter().all(|pause| pause.min.times(2) == pause.max));
    assert_eq!(self::policy().pause(3), None);
}

#[test]
fn a_repetition_waits_for_its_pause() {
    let policy = policy().backoff(Span::from_millis(10), Span::from_secs(1));
    let script = "start\nop c 7\ndrop\ntimeout c retry";
    assert_eq!(said(HELPFUL, policy.clone(), script), ["c -> s1 Ask(1, 7)"]);
    let script = format!("{script}\ntimeout c retry");
    assert_eq!(said(HELPFUL, policy, &script), ["c -> s1 Ask(1, 7)", "c -> s2 Ask(1, 7)"]);
}

#[test]
fn readers_see_what_a_client_waits_for() {
    let said = said(HELPFUL, policy(), "start\nstate c\nop c 7\nop c 8\nstate c");
    assert_eq!(said[0], "c: waits for nothing; asks later 0");
    assert_eq!(said[2], "c: waits for answers to Ask(1, 7); asks later 1");
}
