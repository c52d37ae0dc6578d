//! The tests that pages of the catalogue show. A page without a file here shows the one that `new --against` writes for its pattern.

mod api_gateway;
mod automatic_repair;
mod autoscaling;
mod bulkhead;
mod caching;
mod cap;
mod circuit_breaker;
mod health_checks;
mod load_balancing;
mod raft_in_production;
mod raft_log;
mod rate_limiting;
mod releases;
mod retries;
mod serverless;
mod service_mesh;
mod timeouts;
mod tracing;
