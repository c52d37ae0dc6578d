//! What is known about services in numbers, measured on this implementation.
//!
//! The models drive the same clients, instances and policies that scenarios have. What is expected comes from formulas, so it is there for any
//! value of a parameter; where nothing but the table of another simulation exists, a model says so.
//!
//! | file | what it is about |
//! |---|---|
//! | `balancing` | which server is asked |
//! | `queues` | waiting and refusals |
//! | `hashing`, `limits`, `throttles` | policies that are driven directly, without a network |
//! | `retries` | what retries do to a service that fails |
//! | `tails` | one slow or missing server among many |
//! | `detectors`, `repair` | how soon something wrong is found, and what automatic repair is worth |
//! | `scaling`, `releases` | how many instances there are, and which version they run |
//! | `tracing` | which traces are kept |
//! | `lab`, `formulas` | how graphs are run, and what theory says |

mod balancing;
mod detectors;
mod formulas;
mod hashing;
mod lab;
mod limits;
mod queues;
mod releases;
mod repair;
mod retries;
mod scaling;
mod tails;
mod throttles;
mod tracing;

use faultlab_scenario::study::Model;

pub(super) const ALL: &[Model] = &[
    balancing::SUPERMARKET,
    balancing::BALANCERS,
    balancing::STALE_LOAD,
    queues::ERLANG_C,
    queues::POLLACZEK_KHINCHINE,
    queues::ERLANG_B,
    queues::BOUNDED_QUEUE,
    hashing::RING_HASH,
    limits::TOKEN_BUCKET,
    limits::WINDOW_LIMITS,
    throttles::CLIENT_THROTTLE,
    throttles::RETRY_THROTTLE,
    throttles::OUTLIERS,
    retries::AMPLIFICATION,
    retries::BUDGET,
    retries::METASTABLE,
    tails::FAN_OUT,
    tails::CASCADE,
    detectors::RUN_LENGTHS,
    repair::REPAIR,
    scaling::HPA,
    scaling::KPA,
    scaling::COLD_START,
    releases::ROLLING_UPDATE,
    releases::CANARY_TIME,
    releases::CANARY_POWER,
    tracing::HEAD_SAMPLING,
    tracing::ADAPTIVE_SAMPLING,
];
