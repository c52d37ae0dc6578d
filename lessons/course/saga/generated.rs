//! An order with every combination of what its three services can do.

use super::cases::{DOES, Partner, follow};
use super::*;

pub(super) fn cases(part: &dyn Shopkeeper, cases: &mut Cases<'_>) {
    cases.generated(600, &|input| {
        let services = STEPS.map(|step| {
            let (service, does) = input.one_of(&[
                (Partner::Agrees, "agrees"),
                (Partner::Refuses, "refuses"),
                (Partner::IsSilent, "agrees, and its answer is lost"),
                (Partner::RefusesSilently, "refuses, and its answer is lost"),
            ]);
            input.given(text!("The service for {step:?} {does}"));
            service
        });
        let (right, yours) = (follow(&reference::Answer, services), follow(part, services));
        input.accept(DOES, format!("{right:?}"), &yours, yours.right && !yours.turned_twice);
    });
}
