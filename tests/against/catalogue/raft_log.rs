use faultlab::against::raft::*;

#[test]
fn commits_are_final() {
    let mut terms = std::collections::BTreeMap::new();
    let holds = move |world: &World<Msg>| {
        for server in world.servers() {
            let Some(entry) = world.entry(server.id, server.commit_index) else { continue };
            let first = *terms.entry(entry.index).or_insert(entry.term);
            ensure!(first == entry.term, "{} commits another entry at index {}", server.name, entry.index);
        }
        Ok(())
    };
    let claim = "All servers commit the same entry at an index";
    let test = Test::of(&Raft).always("commits-are-final", claim, holds);
    test.clone().seeds(20).check();
    test.scenario("config.bug = 'vote-without-log-check'").must_break("commits-are-final");
}
