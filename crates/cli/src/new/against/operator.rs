use faultlab::against::operator::*;

fn test(scenario: &str) -> Test {
    let holds = |world: &World<Msg>| {
        for cluster in world.clusters().iter().filter(|cluster| !cluster.is_being_deleted) {
            let Cluster { number, members, volumes, .. } = cluster;
            ensure!(members <= volumes, "cluster {number} has {members} members for {volumes} volumes");
        }
        Ok(())
    };
    Test::of(&ControlPlane).scenario(scenario).always(
        "no-spare-members",
        "A cluster never has more members than volumes",
        holds,
    )
}

#[test]
fn no_spare_members() {
    test("").seeds(50).check();
}

#[test]
fn the_property_notices_a_bug() {
    test("config.bug = 'generated-names'").must_break("no-spare-members");
}
