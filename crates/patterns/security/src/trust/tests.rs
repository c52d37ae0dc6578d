//! The result for an outage of the authority, refusals, and single steps.

use crate::{assert_agrees, predicted, refusal};
use faultlab_search::testing::conversations::Conversations;
use faultlab_security::trust::Trust;

#[test]
fn none_half_and_all_certificates_expire_in_12_18_and_24_hours() {
    assert_eq!(predicted(&Trust, "trust-authority-outage", &[]), [0.0, 50.0, 100.0]);
    assert_agrees(&Trust, "trust-authority-outage", &[], 1);
    assert_agrees(&Trust, "trust-authority-outage", &["lifetime=1h", "renew_at=80%", "outage=37m"], 1);
}

#[test]
fn lifetimes_without_time_for_a_replacement_are_refused() {
    assert!(refusal(&Trust, "cert_lifetime = '40s'").contains("`cert_lifetime` leaves 20s"));
    assert!(refusal(&Trust, "root_lifetime = '5m'").contains("`root_lifetime` leaves"));
    assert!(refusal(&Trust, "renew_at = '100%'").contains("not between"));
}

#[test]
fn nodes_answer_as_recorded() {
    Conversations::of(&Trust, "src/trust/conversations").check();
}
