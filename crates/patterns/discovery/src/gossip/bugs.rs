//! The bugs that can be planted.

faultlab_scenario::planted_bugs! {
    "gossip";
    AliveWinsTies = "alive-wins-ties", caught by "old-news-never-wins" in "alive_wins_ties":
        "A rumour that a member is alive overrides a suspicion or a death of the same incarnation. A late message revives a member that has crashed.";
        "In memberlist only a higher incarnation overrides a suspicion, and only the suspected member raises it.";
    DeathIgnoresIncarnation = "death-ignores-incarnation", caught by "old-news-never-wins" in "death_ignores_incarnation":
        "A rumour of a death counts whatever its incarnation. It removes a member that has refuted it already. Needs a late message.";
        "This rule works only if a member never returns under its old name. Members of Consul do.";
    NoTombstone = "no-tombstone", caught by "old-news-never-wins" in "no_tombstone":
        "A member deletes the record of a dead member. Any old rumour can then bring the dead member back.";
        "Serf keeps the records of members that have failed or left for 24 hours.";
    AccuserRaisesIncarnation = "accuser-raises-incarnation", caught by "records-come-from-their-member" in "accuser_raises_incarnation":
        "A member raises the incarnation of the member that it suspects. The suspicion then overrides a refutation that is on its way.";
        "An incarnation looks like a version number, which every writer raises. In SWIM it belongs to one member.";
    NoSuspicion = "no-suspicion", caught by "suspects-have-time-to-refute" in "no_suspicion":
        "A member declares another one dead after one failed probe. A few lost packets remove a healthy member.";
        "SWIM adds suspicion to its basic protocol for this reason.";
    TimerSurvivesRefutation = "timer-survives-refutation", caught by "suspects-have-time-to-refute" in "timer_survives_refutation":
        "A refutation does not stop the timer of the suspicion. The member is declared dead although it has answered.";
        "A timer that outlives its cause is a common mistake in programs with callbacks.";
    RefutesWithSameIncarnation = "refutes-with-same-incarnation", caught by "views-converge-when-healthy" in "refutes_with_same_incarnation":
        "A member contradicts a rumour without exceeding its incarnation. The others ignore the refutation.";
        "A member of memberlist raises its incarnation above that of the rumour.";
    NoReconnect = "no-reconnect", caught by "views-converge-when-healthy" in "no_reconnect":
        "Members never contact those that they list as dead. After a long partition the sides stay separate clusters.";
        "memberlist gossips to the dead for 30 s only. Serf adds an attempt to reconnect every 30 s.";
    HelperAnswersItself = "helper-answers-itself", caught by "failures-are-detected" in "helper_answers_itself":
        "A member that is asked to probe another one acknowledges the request itself. A crashed member stays alive in all views.";
        "A health check through a proxy has the same fault if the proxy answers it.";
    RepeatsOldNews = "repeats-old-news", caught by "rumours-end" in "repeats_old_news":
        "A member spreads a rumour anew whenever it hears it. The cluster never becomes quiet.";
        "memberlist sends each rumour a limited number of times, so that the load stays constant.";
}
