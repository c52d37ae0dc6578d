//! The module of one group of patterns. A feature of the facade selects the group.

use faultlab::patterns;
use faultlab_ops::api::Simulator;

/// Answers a request about a scenario or a study.
#[unsafe(no_mangle)]
pub extern "C" fn serve() {
    faultlab_modules::serve(|request, progress| Simulator::new(patterns::ALL).answer(request, progress));
}
