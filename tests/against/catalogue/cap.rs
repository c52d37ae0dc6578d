use faultlab::against::raft::*;

const PARTITION: &str = "fault = [{ at = '2s', for = '4s', partition = ['minority', 'rest'] }]";

#[test]
fn reads_that_always_answer_are_not_consistent() {
    // The pattern has this property already, so the test only chooses the settings.
    let test = Test::of(&Raft).scenario(PARTITION).as_written();
    test.clone().scenario("config.reads = 'read-index'").seeds(20).check();
    test.scenario("config.reads = 'local'").must_break("linearizable");
}
