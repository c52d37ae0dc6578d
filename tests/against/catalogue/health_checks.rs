use faultlab::against::services::*;

const SYSTEM: &str = "
    duration = '10s'
    config.services.shop.instances = 3
    config.calls.timeout = '100ms'
    fault = [{ at = '2s', pause = 'shop-1' }]";

#[test]
fn the_hung_are_ejected() {
    let holds = |world: &World<Msg>| {
        if world.now() > Time::ZERO + Span::from_secs(4) {
            for call in world.callers("shop") {
                ensure!(!call.instances.contains(&"shop-1"), "{} still asks shop-1", call.caller);
            }
        }
        Ok(())
    };
    let claim = "Two seconds after an instance hangs, no caller asks it";
    let test = Test::of(&Services).always("the-hung-are-ejected", claim, holds).as_written();
    let with = |setting| test.clone().scenario(&format!("{SYSTEM}\n{setting}"));
    with("config.calls.eject = { failures = 3, most = '50%' }").seeds(20).check();
    with("").must_break("the-hung-are-ejected");
}
