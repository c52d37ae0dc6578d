package main

import (
	"context"
	"time"

	"demos/kit"
)

// The app asks only for more than this, and the person in the room only for less.
const comfortable = 20

var user = kit.Client{Timeout: 300 * time.Millisecond}

func ask(ctx context.Context, degrees int) error {
	var seen document
	if err := user.Call(ctx, "GET", *cloudURL+"/shadow", nil, &seen); err != nil {
		return err
	}
	command := desired{Value: degrees, Version: seen.Desired.Version + 1}
	command.ByHand = seen.Reported.ByHand
	return user.Call(ctx, "PUT", *cloudURL+"/desired", command, nil)
}

// check uses the app, and a little later the dial. The dial's choice must then stay.
func check(ctx context.Context) error {
	// A turn of the dial that got no answer may still arrive, in place of a later one.
	mayArrive := map[int]bool{}
	for round := 0; ctx.Err() == nil; round++ {
		// A command that fails may still arrive, and is older than the change by hand all the same.
		asked := ask(ctx, comfortable+1+round%5)
		kit.Sleep(ctx, 200*time.Millisecond)
		var before, after int
		if user.Call(ctx, "GET", *deviceURL+"/dial", nil, &before) != nil {
			continue
		}
		chosen := comfortable - 1 - round%5
		if user.Call(ctx, "PUT", *deviceURL+"/dial", chosen, nil) != nil {
			mayArrive[chosen] = true
			continue
		}
		kit.Sometimes("the-dial-overtakes-a-command", asked == nil && before < comfortable)
		kit.Sleep(ctx, 400*time.Millisecond)
		if user.Call(ctx, "GET", *deviceURL+"/dial", nil, &after) == nil {
			kit.Always("a-change-by-hand-stays", after == chosen || mayArrive[after],
				"the dial shows %d", after)
		}
	}
	return nil
}

// audit demands that one more command reaches the thermostat, and that the twin confirms it.
func audit(ctx context.Context) error {
	const degrees = 30
	if err := ask(ctx, degrees); err != nil {
		return err
	}
	kit.Sleep(ctx, 500*time.Millisecond)
	var twin document
	var actual int
	if err := user.Call(ctx, "GET", *cloudURL+"/shadow", nil, &twin); err != nil {
		return err
	}
	if err := user.Call(ctx, "GET", *deviceURL+"/dial", nil, &actual); err != nil {
		return err
	}
	kit.Always("device-and-twin-converge", actual == degrees && twin.Reported.Value == degrees,
		"the dial shows %d, and the twin has %+v", actual, twin)
	return nil
}
