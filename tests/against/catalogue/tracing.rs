use faultlab::against::services::*;

const SYSTEM: &str = "config.services = { shop.calls = ['payment'], payment.errors = '5%' }";

#[test]
fn failed_requests_leave_traces() {
    // The pattern has this property already, so the test only chooses the settings.
    let test = Test::of(&Services).scenario(SYSTEM).as_written();
    test.clone().scenario("config.tracing.tail = '2s'").seeds(20).check();
    test.scenario("config.tracing.share = '1%'").must_break("bad-requests-leave-traces");
}
