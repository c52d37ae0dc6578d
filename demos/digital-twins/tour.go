package main

import (
	"context"
	"errors"
	"fmt"
	"net/http/httptest"

	"demos/digital-twins/shadow"
	"demos/kit"
)

// tour gives two commands while the thermostat is offline. A person overtakes the second.
func tour(ctx context.Context) (err error) {
	twin := shadow.NewTwin(document{}, func(document) error { return nil })
	cloud := httptest.NewServer(cloudRoutes(twin))
	defer cloud.Close()
	device := shadow.NewDevice(reported{Value: 20, Version: 1}, func(reported) error { return nil })
	exchange := exchangeWith(kit.Client{}, cloud.URL)
	step := func(what string, failure error) {
		err = errors.Join(err, failure)
		s := twin.State()
		fmt.Printf("%-28s %7d %8d %6d %9t\n",
			what, s.Desired.Value, s.Reported.Value, device.State().Value, s.Reported.Cancelled)
	}
	// The first exchange fetches the command, and the second reports its result.
	connect := func() error {
		return errors.Join(device.Sync(ctx, exchange), device.Sync(ctx, exchange))
	}

	fmt.Printf("%-28s desired reported device cancelled\n", "")
	step("The thermostat connects.", connect())
	step("Offline: the app asks 22.", twin.Desire(desired{Value: 22, Version: 1}))
	step("It reconnects.", connect())
	step("Offline: the app asks 25.", twin.Desire(desired{Value: 25, Version: 2}))
	step("A person sets 18.", device.SetByHand(18))
	step("It reconnects.", connect())
	return err
}
