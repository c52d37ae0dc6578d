//! The runner with a small pattern and folders of its own.

use super::Conversations;
use crate::testing::service::{Asking, Client, Service};
use faultlab_check::Monitor;
use faultlab_core::actor::{Actor, Context, OpId};
use faultlab_core::engine::{NodeId, Span};
use faultlab_core::sim::{Cluster, workload};
use faultlab_scenario::{NoSettings, Pattern};
use std::fs;

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
enum Msg {
    Ask(OpId, u8),
    Answer(OpId),
}

faultlab_core::protocol!(Msg { Op = u8, Ret = bool });

impl Service for Msg {
    const PATIENCE: () = ();
    const NO_ANSWER: bool = false;

    fn ask(id: OpId, number: u8) -> Self {
        Self::Ask(id, number)
    }

    fn answer(self) -> Option<(OpId, bool)> {
        if let Self::Answer(id) = self { Some((id, true)) } else { None }
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Server;

impl Actor<Msg> for Server {
    fn on_message(&mut self, from: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        let Msg::Ask(id, _) = message else { return };
        ctx.send(from, Msg::Answer(id));
    }
}

struct Ping;

impl Pattern for Ping {
    type Protocol = Msg;
    type Config = NoSettings;
    type Load = NoSettings;

    const NAME: &'static str = "ping";

    fn cluster(_: &NoSettings, _: &NoSettings) -> Cluster<Msg> {
        let mut cluster = Cluster::new();
        let server = cluster.server("server", Server);
        cluster.client("c1", Client::of(server));
        cluster
    }

    fn load(_: &NoSettings, _: &NoSettings) -> (Box<dyn workload::Workload<Msg>>, workload::Pace) {
        (Box::new(Asking(|_, _, _: &mut _| 1)), workload::Pace::Closed { think: Span::from_millis(10).into() })
    }

    fn read_op(text: &str) -> Result<u8, String> {
        text.parse().map_err(|_| "write a number".to_owned())
    }

    fn monitors(_: &NoSettings, _: &NoSettings) -> Vec<Box<dyn Monitor<Msg>>> {
        Vec::new()
    }
}

/// Plays one conversation in a folder of its own. Returns the report, and what the file contains then.
fn play(text: &str, overwrite: bool) -> (String, String) {
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("ping.txt");
    fs::write(&file, text).unwrap();
    let report = Conversations::of(&Ping, folder.path()).run(overwrite).err().unwrap_or_default();
    let place = format!("{}{}", folder.path().display(), std::path::MAIN_SEPARATOR);
    (report.replace(&place, ""), fs::read_to_string(file).unwrap())
}

const SCRIPT: &str = "# The server answers.\nstart\nop c1 7\nstabilize\n";

#[test]
fn recorded_answers_stand_below_their_lines_and_pass() {
    let (report, recorded) = play(SCRIPT, true);
    assert_eq!(report, "");
    insta::assert_snapshot!(recorded, @r"
    # The server answers.
    start
    op c1 7
      c1 -> server Ask(OpId(1), 7)
    stabilize
      server <- c1 Ask(OpId(1), 7)
      server -> c1 Answer(OpId(1))
      c1 <- server Answer(OpId(1))
      c1 returns op1 true
    ");
    assert_eq!(play(&recorded, false), (String::new(), recorded));
}

#[test]
fn a_different_answer_is_shown_below_its_line_and_changes_no_file() {
    let recorded = play(SCRIPT, true).1.replace("-> c1 Answer(OpId(1))", "-> c1 Answer(OpId(2))");
    let (report, file) = play(&recorded, false);
    assert_eq!(file, recorded);
    insta::assert_snapshot!(report, @r"
    1 of 1 conversations failed.

    ping.txt:7: the answers differ from the recorded ones:
                c1 -> server Ask(OpId(1), 7)
              stabilize
                server <- c1 Ask(OpId(1), 7)
      recorded  server -> c1 Answer(OpId(2))
      now       server -> c1 Answer(OpId(1))

    If the new answers are right, record them: FAULTLAB_CONVERSATIONS=overwrite cargo test testing::conversations::tests::a_different_answer_is_shown_below_its_line_and_changes_no_file
    ");
}

#[test]
fn mistakes_name_their_line() {
    let mistakes = [
        "start\nopen c1 7\n",
        "start\nop c2 7\n",
        "start\nop c1 seven\n",
        "start\ndeliver\n",
        "start\n  op c1 7\n",
        "# A comment.\n#! nodes = \nstart\n",
    ];
    let reports = mistakes.map(|text| play(text, true).0.lines().last().unwrap_or_default().to_owned() + "\n");
    insta::assert_snapshot!(reports.concat(), @r"
    ping.txt:2: `open c1 7`: there is no verb `open`; the verbs are start, timeout, wait, op, deliver, drop, duplicate, stabilize, sync, manual-sync, partition, heal, crash, restart, state, inflight
    ping.txt:2: `op c2 7`: there is no node `c2`; the nodes are server, c1
    ping.txt:2: `op c1 seven`: write a number
    ping.txt:2: `deliver`: no message in flight matches; `inflight` lists them
    ping.txt:2: `op c1 7`: an indented line is an answer, and answers are replaced; remove the spaces before the verb
    ping.txt:2: expected a value after `=` (write one, or remove the line)
    ");
}
