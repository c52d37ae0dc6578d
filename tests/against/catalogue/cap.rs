use faultlab::against::raft::*;

const PARTITION: &str = "fault = [{ at = '2s', for = '2s', partition = ['minority', 'rest'] }]";

#[test]
fn reads_that_always_answer_are_not_consistent() {
    // The pattern has this property already, so the test only chooses the settings.
    let test = Test::of(&Raft).as_written();
    let with = |setting| test.clone().scenario(&format!("{PARTITION}\n{setting}"));
    with("config.reads = 'read-index'").seeds(20).check();
    with("config.reads = 'local'").must_break("linearizable");
}
