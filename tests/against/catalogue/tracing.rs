use faultlab::against::services::*;

const SYSTEM: &str = "config.services = { shop.calls = ['payment'], payment.errors = '5%' }";

#[test]
fn failed_requests_leave_traces() {
    // The pattern has this property already, so the test only chooses the settings.
    let test = Test::of(&Services).as_written();
    let with = |setting| test.clone().scenario(&format!("{SYSTEM}\n{setting}"));
    with("config.tracing.tail = '2s'").seeds(20).check();
    with("config.tracing.share = '1%'").must_break("bad-requests-leave-traces");
}
