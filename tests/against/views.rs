//! The methods of the views that no other test here calls. Each must agree with another source, and must show something in some run.

#[test]
fn raft_logs_end_at_their_last_index_and_have_the_commands_of_the_store() {
    use faultlab::against::raft::*;
    let test = Test::of(&Raft).scenario("duration = '2s'").seeds(5).always("whole", "", |world: &World<Msg>| {
        for server in world.servers() {
            ensure!(world.log(server.id).last().is_none_or(|entry| entry.index == server.last_index));
            ensure!(world.entry(server.id, server.last_index + 1).is_none());
        }
        Ok(())
    });
    test.sometimes("stored", "", |world: &World<Msg>| {
        let Some(leader) = world.leader() else { return false };
        let command = world.entry(leader.id, leader.applied_index).and_then(|entry| entry.command);
        matches!(command, Some(Command::Put { key, value }) if leader.store.get(key) == Some(value))
    })
    .check();
}

#[test]
fn callers_eject_a_failing_instance_and_open_their_breakers() {
    use faultlab::against::services::*;
    let test = |calls: &str, crash: &str| {
        let services =
            "config.services.api = { instances = 3 }\nworkload.pace.rate = '100/s'\nexpect.ignores = ['it-recovers']";
        let fault = format!("fault = [{{ at = '1s', crash = {crash} }}]");
        Test::of(&Services).scenario(&format!("{services}\nconfig.calls = {calls}\n{fault}")).as_written().seeds(2)
    };
    let is_ejected = |call: &Call<'_>| call.instances == ["api-1", "api-3"];
    test("{ eject = { failures = 3, rest = '2s' } }", "'api-2'")
        .sometimes("ejected", "", move |world: &World<Msg>| world.callers("api").iter().any(is_ejected))
        .check();
    test("{ breaker = { failures = 3, rest = '2s' } }", "['api-1', 'api-2', 'api-3']")
        .sometimes("open", "", |world: &World<Msg>| world.callers("api").iter().any(|call| call.is_breaker_open))
        .check();
}

#[test]
fn a_key_lies_on_the_primary_that_the_map_names() {
    use faultlab::against::shards::*;
    let test = Test::of(&Shards).as_written().seeds(2).sometimes("owned", "", |world: &World<Msg>| {
        let servers = world.servers();
        let mut primaries = servers.iter().filter(|server| server.is_primary);
        primaries.any(|server| {
            world.value(server.id, Key(1)).is_some() && world.owner(server.id, Key(1)) == Some(server.name)
        })
    });
    test.check();
}

#[test]
fn replicas_get_the_value_of_their_primary() {
    use faultlab::against::failover::*;
    let test = Test::of(&Failover).as_written().seeds(2).sometimes("copied", "", |world: &World<Msg>| {
        world.servers().iter().any(|server| {
            let value = world.value(server.id, Key(1));
            !server.is_primary && value.is_some() && value == world.value(world.id_of(server.primary), Key(1))
        })
    });
    test.check();
}

#[test]
fn hints_are_for_the_server_that_is_down() {
    use faultlab::against::quorum::*;
    Test::of(&Quorum)
        .scenario("config.profile = 'cassandra'\nfault = [{ at = '1s', crash = 'n2' }]")
        .always("for-n2", "", |world: &World<Msg>| {
            ensure!(world.hints().iter().all(|hint| hint.target == "n2" && hint.holder != "n2"));
            Ok(())
        })
        .sometimes("hinted", "", |world: &World<Msg>| !world.hints().is_empty())
        .as_written()
        .seeds(2)
        .check();
}

#[test]
fn consumers_share_all_partitions() {
    use faultlab::against::log::*;
    let test = Test::of(&Log).scenario("config = { partitions = 4, consumers = 2 }").as_written().seeds(2);
    test.sometimes("shared", "", |world: &World<Msg>| {
        let consumers = world.consumers();
        consumers.len() == 2 && consumers.iter().all(|consumer| consumer.partitions.len() == 2)
    })
    .check();
}

#[test]
fn registries_list_the_instances_that_run() {
    use faultlab::against::registry::*;
    let test = Test::of(&Registry).as_written().seeds(2).sometimes("listed", "", |world: &World<Msg>| {
        let running: Vec<_> = world.instances().iter().map(|it| (it.name, it.start, it.service)).collect();
        let lists_all = |list: &List<'_>| {
            running.iter().all(|one| list.instances.iter().any(|it| (it.name, it.start, it.service) == *one))
        };
        running.len() > 1 && !world.registries().is_empty() && world.registries().iter().all(lists_all)
    });
    test.check();
}

#[test]
fn instances_run_no_version_that_was_not_released() {
    use faultlab::against::configuration::*;
    let test = Test::of(&Configuration).as_written().seeds(2).always("released", "", |world: &World<Msg>| {
        ensure!(world.instances().iter().all(|instance| instance.version <= world.released()));
        Ok(())
    });
    test.sometimes("running", "", |world: &World<Msg>| world.instances().iter().any(|it| it.version.is_some())).check();
}

#[test]
fn one_operator_starts_the_members_that_are_wanted() {
    use faultlab::against::operator::*;
    let test = Test::of(&ControlPlane).as_written().seeds(2).sometimes("complete", "", |world: &World<Msg>| {
        let processes = |number| world.processes().iter().filter(|process| process.cluster == number).count();
        let is_complete =
            |cluster: &Cluster| cluster.wanted > 0 && processes(cluster.number) == cluster.wanted as usize;
        world.leaders().len() == 1 && world.clusters().iter().any(is_complete)
    });
    test.check();
}

#[test]
fn money_that_has_left_the_books_is_in_an_event() {
    use faultlab::against::outbox::*;
    let mut at_first = None;
    let test = Test::of(&Outbox).as_written().seeds(2).always("on-its-way", "", move |world: &World<Msg>| {
        let money: i64 = world.balances().iter().map(Balance::money).sum();
        let in_events: i64 = world.unpublished().iter().chain(&world.undelivered()).map(|event| event.amount).sum();
        ensure!(money + in_events >= *at_first.get_or_insert(money));
        Ok(())
    });
    test.sometimes("queued", "", |world: &World<Msg>| !world.undelivered().is_empty()).check();
}

#[test]
fn a_prepared_branch_has_locks() {
    use faultlab::against::two_phase_commit::*;
    let test = Test::of(&TwoPhaseCommit).as_written().seeds(2).sometimes("locked", "", |world: &World<Msg>| {
        let is_locked = |it: &Branch<'_>| {
            world.locks().iter().any(|lock| (lock.transaction, lock.party) == (it.transaction, it.party))
        };
        world.branches().iter().any(|branch| branch.state == State::Prepared && is_locked(branch))
    });
    test.check();
}

#[test]
fn a_chain_ends_at_its_tip() {
    use faultlab::against::chain::*;
    let test = Test::of(&Chain).scenario("duration = '2h'").as_written().seeds(2);
    test.always("tip", "", |world: &World<Msg>| {
        ensure!(world.peers().iter().all(|peer| world.chain(peer.id).last() == Some(&peer.tip)));
        Ok(())
    })
    .check();
}

#[test]
fn clients_train_and_contribute() {
    use faultlab::against::federated::*;
    let test = Test::of(&Federated).as_written().seeds(1);
    test.sometimes("trains", "", |world: &World<Msg>| {
        !world.training().is_empty() && !world.model().contributors.is_empty()
    })
    .check();
}

#[test]
fn pairs_are_entangled_and_never_perfect() {
    use faultlab::against::quantum::*;
    let test = Test::of(&Quantum).scenario("duration = '1s'\nconfig.mode = 'chain'").as_written().seeds(2);
    test.always("physical", "", |world: &World<Msg>| {
        ensure!(world.pairs().iter().all(|pair| pair.ends[0] < pair.ends[1] && (0.25..=1.0).contains(&pair.fidelity)));
        Ok(())
    })
    .sometimes("entangled", "", |world: &World<Msg>| world.pairs().iter().any(|pair| pair.fidelity > 0.5))
    .check();
}

/// Two workers take jobs of 100 ms, so a queue that gets 5 a second empties again and again, and one that gets 30 never does.
#[test]
fn eventually_blames_an_overload_and_not_an_outage() {
    use faultlab::against::queue::*;
    use faultlab::engine::Span;
    let test = |rate: u32, fault: &str| {
        let load = format!("workload = {{ pace.rate = '{rate}/s', poison = '0%', flaky = '0%', keys = 1000 }}");
        Test::of(&Queue)
            .scenario(&format!("duration = '20s'\nconfig = {{ workers = 2, work = '100ms' }}\n{load}\n{fault}"))
            .eventually("drains", "", Span::from_secs(6), |world: &World<Msg>| world.backlog() == 0)
            .as_written()
            .seeds(3)
    };
    test(5, "fault = [{ at = '1s', for = '8s', crash = ['w1', 'w2'] }]").check();
    test(30, "").must_break("drains");
}

#[test]
fn a_long_job_runs_twice_unless_its_worker_extends_the_timeout() {
    use faultlab::against::queue::*;
    let test = |extend_every: &str| {
        let mut seen = std::collections::BTreeSet::new();
        let config = format!("work = '800ms', visibility_timeout = '500ms', extend_every = '{extend_every}'");
        Test::of(&Queue)
            .scenario(&format!("config = {{ {config} }}\nworkload.pace.rate = '1/s'"))
            .always("once", "", move |world: &World<Msg>| {
                ensure!(world.just_processed().into_iter().all(|id| seen.insert(id)));
                Ok(())
            })
            .as_written()
            .seeds(3)
    };
    test("0s").must_break("once");
    test("200ms").check();
}
