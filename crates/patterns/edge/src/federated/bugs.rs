//! The bugs that can be planted.

faultlab_scenario::planted_bugs! {
    "federated";
    LateUpdate = "late-update", caught by "model-is-the-aggregate" in "late_update":
        "The server does not compare the round of an update with its own. A late update joins the next round.";
        "An automated review of NVFlare#5311 found that the change let results of earlier rounds reach the aggregator.";
    WaitsAfterDeadline = "waits-after-deadline", caught by "rounds-end-when-healthy" in "waits_after_deadline":
        "The server looks at the deadline only when an update arrives. If no further one does, it waits for ever.";
        "OpenFL's aggregator waited for a terminated collaborator beyond its cutoff time, until it got a timer: openfederatedlearning#981.";
    ZeroRows = "zero-rows", caught by "model-does-not-diverge" in "zero_rows":
        "The server divides by the number of rows even if that is zero. Every weight becomes NaN, and stays so.";
        "Flower's aggregate() returned NaN weights without an error: flower#7645.";
    WrongWeights = "wrong-weights", caught by "model-is-the-aggregate" in "wrong_weights":
        "The mean gives each update the same weight, however many rows it has. Needs clients of different sizes.";
        "FLEXible's weighted FedAvg computed and applied its weights wrongly: FLEXible#122. This is one such mistake.";
    StaleRound = "stale-round", caught by "late-clients-catch-up" in "stale_round":
        "A client that was late gets the new model under the previous round's number. Its next update is late again, for ever.";
        "DISCO answered a stale contribution with the server's round minus one: disco#1220.";
    BothSecrets = "both-secrets", caught by "no-client-is-unmasked" in "both_secrets":
        "A masked update arrives after its client was declared dropped. The server asks for its other secret too, and the clients reveal it.";
        "Secure aggregation gives each client two masks for this case. They protect it only if no client reveals shares of both secrets.";
}
