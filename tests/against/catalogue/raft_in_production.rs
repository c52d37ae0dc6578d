use faultlab::against::raft::*;

const SYSTEM: &str = "
    duration = '10s'
    fault = [{ at = '2s', for = '6s', partition = [{ one = 'follower' }, 'rest'] }]";

#[test]
fn no_term_inflation() {
    let holds = |world: &World<Msg>| {
        for server in world.servers() {
            ensure!(server.term <= 10, "{} has reached term {}", server.name, server.term);
        }
        Ok(())
    };
    let claim = "A server that is cut off does not raise its term again and again";
    let test = Test::of(&Raft).always("no-term-inflation", claim, holds).as_written();
    let with = |setting| test.clone().scenario(&format!("{SYSTEM}\n{setting}"));
    with("config.pre_vote = true").seeds(20).check();
    with("config.pre_vote = false").must_break("no-term-inflation");
}
