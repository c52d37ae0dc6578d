//! What a second look at the servers is worth, and what an old one costs.

use super::formulas::{in_turn, memory, noise, supermarket};
use super::lab::Station;
use faultlab_core::engine::Span;
use faultlab_policy::calling::{Balancer, Choose};
use faultlab_scenario::study::{By, Measurement, Model, Parameter, Prediction, Values};

pub(super) const SUPERMARKET: Model = Model::new(
    "supermarket",
    "How long a request takes if it goes to the least busy of some servers that are drawn at random",
    |values| vec![join_shortest(values.count("choices"), values)],
    |values, _, seed| times(Choose::LeastOf(values.count("choices")), None, values, seed),
)
.with_source(
    "Vvedenskaya, Dobrushin and Karpelevich (1996), Mitzenmacher (1996): with infinitely many servers that are busy for a share b of the \
     time, and d choices, the sum over i from 1 of b^((d^i - d) / (d - 1)); 1 / (1 - b) with a single choice. Beside it, where it was run, an \
     independent simulation",
    "Requests come at random moments, and the work on one is exponential with a mean of 100 ms. With few servers requests take longer than the \
     formula says, so more is allowed",
)
.with_parameters(&[CHOICES, BUSY, SERVERS])
.with_trials(16)
.with_problem(|values| if values.count("choices") == 1 { too_long(values) } else { None });

/// Five ways to choose.
pub(super) const BALANCERS: Model = Model::new(
    "balancers",
    "How long a request takes with five ways to choose a server",
    |values| {
        let (servers, busy) = (values.count("servers"), values.float("busy"));
        let taking_turns = Prediction::new("round robin", Measurement::Length)
            .mean(100.0 * in_turn(servers, busy), 0.01 + allowance(Choose::RoundRobin, values, 8), By::Formula);
        let mut least = Prediction::new("the least busy of all", Measurement::Length);
        least = match (servers, values.parts("busy")) {
            (100, 900_000) => least.mean(105.8, 0.03, By::Simulation),
            _ => least.with_remark("No formula is known. 105.8 ms came out of a simulation of 100 servers that are 90 % busy"),
        };
        vec![join_shortest(1, values), taking_turns, join_shortest(2, values), join_shortest(3, values), least]
    },
    |values, case, seed| {
        let choices = [Choose::Random, Choose::RoundRobin, Choose::LeastOf(2), Choose::LeastOf(3), Choose::Least];
        times(choices[case], None, values, seed)
    },
)
.with_source(
    "The supermarket model for choices at random. A server that gets every n-th request is a queue with Erlang-distributed gaps, whose mean \
     time follows from the root of an equation",
    "As in `supermarket`: random moments, exponential work with a mean of 100 ms, and a balancer that sees all requests",
)
.with_parameters(&[BUSY, SERVERS])
.with_trials(8)
.with_problem(too_long);

/// Old information.
pub(super) const STALE_LOAD: Model = Model::new(
    "stale-load",
    "How long a request takes if balancers see numbers of open requests that are refreshed only now and then",
    |values| {
        let known = |name, column: fn(&Known) -> f64| {
            let row = nearest(values.parts("age"));
            let case = Prediction::new(name, Measurement::Length);
            if (row.0, 900_000, 100) == (values.parts("age"), values.parts("busy"), values.count("servers")) {
                // The older the numbers, the longer the queues, and the fewer of them a run sees.
                let within = 0.06 + 0.003 * values.float("age");
                return case.mean(100.0 * column(row), within, By::Simulation);
            }
            case.with_remark(format!(
                "No formula is known. The nearest value of a simulation is {:.0} ms, with age={}, busy=90% and servers=100",
                100.0 * column(row),
                AGE.write(row.0)
            ))
        };
        vec![join_shortest(1, values), known("the less busy of two", |row| row.1), known("the least busy of all", |row| row.2)]
    },
    |values, case, seed| {
        let choose = [Choose::Random, Choose::LeastOf(2), Choose::Least][case];
        times(choose, Some(values.parts("age")), values, seed)
    },
)
.with_source(
    "Mitzenmacher, How Useful Is Old Information? (2000), describes the effect: all requests go to the server that looked idle, until the \
     next refresh. The values are those of an independent simulation of the same model",
    "As in `supermarket`. Random choice needs no information, so it is the measure. Of several servers that look equally idle any is chosen; \
     a balancer that takes the next one in a list spreads requests less evenly, and doubles the times of the last row",
)
.with_parameters(&[AGE, BUSY, SERVERS])
.with_trials(8)
.with_problem(too_long);

const CHOICES: Parameter = Parameter::count("choices", "How many servers are drawn", 2, 1, 20);
const SERVERS: Parameter = Parameter::count("servers", "How many servers there are", 100, 10, 1_000);
pub(super) const BUSY: Parameter = Parameter::percent("busy", "How much of the time servers work", 90, 1, 99)
    .because("as much work comes as can be done, or more, and queues grow without end");
const AGE: Parameter =
    Parameter::number("age", "How often numbers are refreshed, in multiples of the mean work", 5_000, 100, 20_000);

/// Thousandths of the age, and the times of two and of all, in multiples of the mean work.
type Known = (u64, f64, f64);

/// What a simulation of 100 servers that are 90 % busy gave.
const OLD: [Known; 7] = [
    (100, 2.70, 1.55),
    (500, 2.82, 2.79),
    (1_000, 2.98, 4.01),
    (2_000, 3.22, 6.06),
    (5_000, 3.97, 12.1),
    (10_000, 5.12, 23.4),
    (20_000, 7.00, 56.1),
];

fn nearest(age: u64) -> &'static Known {
    let distance = |row: &&Known| row.0.max(age) * 1_000 / row.0.min(age);
    OLD.iter().min_by_key(distance).expect("the table has rows")
}

/// Servers, millionths, choices, and the time in multiples of the mean work that an independent simulation gave.
const SIMULATED: [(u32, u64, u32, f64); 9] = [
    (100, 500_000, 2, 1.267),
    (100, 700_000, 2, 1.625),
    (100, 800_000, 2, 1.967),
    (100, 900_000, 2, 2.66),
    (100, 950_000, 2, 3.47),
    (100, 990_000, 2, 6.09),
    (100, 900_000, 3, 2.06),
    (10, 900_000, 2, 3.12),
    (1_000, 900_000, 2, 2.62),
];

fn join_shortest(choices: u32, values: &Values) -> Prediction {
    let (servers, busy) = (values.count("servers"), values.float("busy"));
    let name = match choices {
        1 => "a server at random".to_owned(),
        2 => "the less busy of two".to_owned(),
        _ => format!("the least busy of {choices}"),
    };
    let expected = supermarket(choices, busy);
    // All servers together are like a single queue, whose length matters less the more servers there are.
    let few = if choices == 1 { 0.0 } else { 1.3 * busy / (2.0 * (1.0 - busy) * f64::from(servers) * expected) };
    let within = 0.02 + few + allowance(Choose::LeastOf(choices), values, 8);
    let case = Prediction::new(name, Measurement::Length).mean(100.0 * expected, within, By::Formula);
    let same = |row: &&(u32, u64, u32, f64)| (row.0, row.1, row.2) == (servers, values.parts("busy"), choices);
    match SIMULATED.iter().find(same) {
        Some(row) => case.mean(100.0 * row.3, 0.03 + allowance(Choose::LeastOf(choices), values, 8), By::Simulation),
        None => case,
    }
}

/// How many requests a run needs for this choice.
fn requests(choose: Choose, values: &Values) -> f64 {
    let (servers, busy) = (values.count("servers"), values.float("busy"));
    let apart = matches!(choose, Choose::Random | Choose::RoundRobin | Choose::LeastOf(1));
    let needed = if apart { memory(servers, busy) } else { 40.0 * f64::from(servers) / (1.0 - busy) };
    needed.clamp(300_000.0, MOST)
}

/// The longest run, in requests.
const MOST: f64 = 1_500_000.0;

/// What chance may do to the mean of so many runs.
fn allowance(choose: Choose, values: &Values, runs: u32) -> f64 {
    noise(values.float("busy"), f64::from(runs) * requests(choose, values))
}

/// Why queues that are apart from each other would need too long a run.
fn too_long(values: &Values) -> Option<(String, String)> {
    let (servers, busy) = (values.count("servers"), values.float("busy"));
    if memory(servers, busy) <= MOST {
        return None;
    }
    let most = 100.0 * (1.0 - libm::sqrt(memory(servers, 0.0) / MOST));
    let message =
        format!("the queues of {servers} servers that are so busy change too slowly to be measured in seconds");
    Some((message, format!("choose `busy` up to {}%, or fewer `servers`", libm::floor(most))))
}

fn times(choose: Choose, age: Option<u64>, values: &Values, seed: u64) -> Vec<Span> {
    let servers = values.count("servers");
    let requests = requests(choose, values) as u64;
    let station = Station { requests, ..Station::servers(servers, values.parts("busy")) };
    let mut balancer = Balancer::new(choose, servers as usize);
    if let Some(age) = age {
        balancer = balancer.with_board(Span::from_nanos(station.mean_work().as_nanos() * age / 1_000));
    }
    station.run(Some(&balancer), seed).iter().map(super::lab::Part::time).collect()
}
