package main

import (
	"context"
	"fmt"
	"time"

	"demos/kit"
	"demos/releases/canary"
)

const (
	badVersion = "v2"
	users      = 10
)

var client = kit.Client{Timeout: 500 * time.Millisecond}

// load releases the bad version and a good one in turn, while users visit the shop.
func load(ctx context.Context) error {
	state := canary.State{Stable: "v1"}
	for ctx.Err() == nil {
		state = release(ctx, state, badVersion)
		state = release(ctx, state, otherGood(state))
	}
	return nil
}

// audit lets the last release end, and demands that a good version is promoted after the faults.
func audit(ctx context.Context) error {
	var state canary.State
	if err := client.Call(ctx, "GET", *routerURL+"/release", nil, &state); err != nil {
		return fmt.Errorf("ask for the release: %w", err)
	}
	state = follow(ctx, state)
	state = release(ctx, state, otherGood(state))
	kit.Always("a-good-version-is-promoted", state.Phase == canary.Promoted, "%+v", state)
	return ctx.Err()
}

func otherGood(state canary.State) string {
	if state.Stable == "v1" {
		return "v3"
	}
	return "v1"
}

// release starts the next release, and returns its last state.
func release(ctx context.Context, last canary.State, candidate string) canary.State {
	url := fmt.Sprintf("%s/releases/%d/%s", *routerURL, last.Release+1, candidate)
	var state canary.State
	for ctx.Err() == nil {
		err := client.Call(ctx, "PUT", url, nil, &state)
		if err == nil || kit.Code(err) == 409 {
			kit.Always("nothing-is-forgotten", err == nil && state.Stable == last.Stable,
				"%+v is followed by %+v, error: %v", last, state, err)
			return follow(ctx, state)
		}
		kit.Sleep(ctx, 100*time.Millisecond)
	}
	return last
}

// follow lets the users visit the shop until the release has ended.
func follow(ctx context.Context, state canary.State) canary.State {
	hadCandidate := map[string]bool{}
	movedBack := ""
	servedAt := map[string]int{} // the share at the user's last answer
	for state.Phase == canary.Running && kit.Sleep(ctx, 100*time.Millisecond) {
		for i := range users {
			user := fmt.Sprint("user-", i)
			// To keep the traffic light, users of the old version come only once for each share.
			if !hadCandidate[user] && servedAt[user] == state.Share {
				continue
			}
			version := ask(ctx, user)
			if version != "" {
				servedAt[user] = state.Share
			}
			if version == state.Candidate {
				hadCandidate[user] = true
			} else if version != "" && hadCandidate[user] {
				movedBack = user
			}
		}
		var next canary.State
		if client.Call(ctx, "GET", *routerURL+"/release", nil, &next) != nil {
			continue
		}
		kit.Always("nothing-is-forgotten", next.Release == state.Release,
			"%+v is followed by %+v", state, next)
		if next.Release == state.Release {
			kit.Always("only-a-rollback-moves-users-back",
				movedBack == "" || next.Phase == canary.RolledBack,
				"%s is back on the old version in %+v", movedBack, next)
		}
		kit.Always("the-bad-version-is-not-promoted", next.Stable != badVersion, "%+v", next)
		kit.Sometimes("the-bad-version-is-rolled-back",
			next.Phase == canary.RolledBack && next.Candidate == badVersion)
		state = next
	}
	if state.Phase == canary.Running {
		return state
	}
	// Those who had the candidate are the ones whom a rollback must move.
	for i := range users {
		if user := fmt.Sprint("user-", i); hadCandidate[user] {
			version := ask(ctx, user)
			kit.Always("all-get-the-stable-version", version == "" || version == state.Stable,
				"%s gets %s after %+v", user, version, state)
		}
	}
	return state
}

// ask returns the version that has served the user, or nothing after an error.
func ask(ctx context.Context, user string) (version string) {
	err := client.Call(ctx, "GET", *routerURL+"/shop?user="+user, nil, &version)
	kit.Sometimes("a-version-does-not-answer", kit.Code(err) == 503)
	return version
}
