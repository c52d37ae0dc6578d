//! Throttles against what theory and longer simulations say.

use super::*;
use faultlab_core::engine::random::{Domain, Stream};
use faultlab_core::engine::{LocalTime, Share, Span};

/// 100 requests a second for `secs` seconds. Tells how many are sent in 1,000 seconds, after the first tenth.
fn sent(secs: u64, mut send: impl FnMut(LocalTime) -> bool) -> u64 {
    let count = |from: u64, to: u64, send: &mut dyn FnMut(LocalTime) -> bool| {
        (from * 100..to * 100).filter(|n| send(LocalTime::from_nanos(n * 10_000_000))).count() as u64
    };
    count(0, secs / 10, &mut send);
    count(secs / 10, secs, &mut send) * 1_000 / (secs - secs / 10)
}

/// A server that accepts a share of the requests, whatever the load.
fn accepts(percent: u64) -> impl FnMut(LocalTime) -> bool {
    let mut rng = Stream::new(1, Domain::Node, 1);
    move |_| rng.below(100) < percent
}

/// A server that accepts so many requests in each second.
fn has_capacity(each_second: u64) -> impl FnMut(LocalTime) -> bool {
    let (mut second, mut accepted) = (0, 0);
    move |now| {
        let this = now.as_nanos() / 1_000_000_000;
        accepted = if this == second { accepted + 1 } else { 1 };
        second = this;
        accepted <= each_second
    }
}

fn google(secs: u64, mut server: impl FnMut(LocalTime) -> bool) -> u64 {
    let mut rng = Stream::new(1, Domain::Node, 0);
    let mut throttle = Throttle::new(200, Span::from_secs(10));
    sent(secs, |now| {
        let sent = throttle.admits(now, &mut rng);
        if sent {
            throttle.record(now, server(now));
        }
        sent
    })
}

fn go_zero(secs: u64, mut server: impl FnMut(LocalTime) -> bool) -> u64 {
    let mut rng = Stream::new(1, Domain::Node, 0);
    let mut breaker = GoZeroBreaker::new();
    sent(secs, |now| {
        let sent = breaker.admits(now, &mut rng);
        if sent {
            breaker.record(now, server(now));
        }
        sent
    })
}

#[track_caller]
fn about(value: u64, expected: u64, percent: u64) {
    assert!(value.abs_diff(expected) * 100 <= expected * percent, "{value}, not about {expected}");
}

#[test]
fn google_sends_as_much_as_theory_says() {
    // 1 / (1 - K·a) requests in a window of 10 s if a share a is accepted: 1, 2 and 5. Fluctuations add up to a fifth.
    about(google(3_000, accepts(0)), 100, 15);
    about(google(3_000, accepts(25)), 200, 15);
    about(google(3_000, accepts(40)), 550, 20);
    about(google(100, accepts(60)), 100_000, 1);
    // K times what an overloaded server accepts.
    about(google(300, has_capacity(20)), 40_000, 3);
}

#[test]
fn go_zero_sends_as_much_as_simulations_of_the_original() {
    about(go_zero(1_000, accepts(0)), 1_320, 5);
    about(go_zero(1_000, accepts(25)), 2_100, 10);
    about(go_zero(3_000, accepts(50)), 5_800, 12);
    about(go_zero(100, accepts(90)), 100_000, 1);
    about(go_zero(300, has_capacity(20)), 32_600, 5);
}

#[test]
fn grpc_retries_while_less_than_one_in_eleven_fails() {
    let admits_at_the_end = |good: u32| {
        let mut throttle = RetryThrottle::new(10, Share::from_ppm(100_000));
        for _ in 0..1_000 {
            throttle.record(false);
            (0..good).for_each(|_| throttle.record(true));
        }
        throttle.record(false);
        throttle.admits()
    };
    assert!(admits_at_the_end(11), "1 of 12");
    assert!(!admits_at_the_end(9), "1 of 10");
}

#[test]
fn clocks_may_jump() {
    let mut rng = Stream::new(1, Domain::Node, 0);
    let (mut google, mut go_zero) = (Throttle::new(0, Span::ZERO), GoZeroBreaker::new());
    for now in [u64::MAX, 0, 7, u64::MAX, 1].map(LocalTime::from_nanos) {
        for _ in 0..20 {
            google.admits(now, &mut rng);
            google.record(now, false);
            go_zero.admits(now, &mut rng);
            go_zero.record(now, false);
        }
        assert!((0..500).any(|_| go_zero.admits(now, &mut rng)));
    }
}
