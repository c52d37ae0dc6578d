package main

import (
	"context"
	"errors"
	"net/http"
	"path/filepath"
	"time"

	"demos/digital-twins/shadow"
	"demos/kit"
)

// The state is a setpoint in degrees.
type (
	document = shadow.Shadow[int]
	desired  = shadow.Desired[int]
	reported = shadow.Reported[int]
)

func runCloud(ctx context.Context) error {
	path := filepath.Join(*folder, "cloud.json")
	var saved document
	if err := kit.ReadFile(path, &saved); err != nil {
		return err
	}
	twin := shadow.NewTwin(saved, func(next document) error { return kit.WriteFile(path, next) })
	return kit.Serve(ctx, *listen, cloudRoutes(twin))
}

func cloudRoutes(twin *shadow.Twin[int]) http.Handler {
	mux := http.NewServeMux()
	mux.Handle("GET /shadow", kit.Handler(func(*http.Request) (any, error) {
		return twin.State(), nil
	}))
	mux.Handle("PUT /desired", kit.Handler(func(r *http.Request) (any, error) {
		command, err := kit.Body[desired](r)
		if err != nil {
			return nil, err
		}
		if err = twin.Desire(command); errors.Is(err, shadow.ErrConflict) {
			return nil, kit.Status(http.StatusConflict, "%v", err)
		}
		return "requested", err
	}))
	mux.Handle("PUT /reported", kit.Handler(func(r *http.Request) (any, error) {
		report, err := kit.Body[reported](r)
		if err != nil {
			return nil, err
		}
		command, err := twin.Report(report)
		if errors.Is(err, shadow.ErrOtherDevice) {
			return nil, kit.Status(http.StatusConflict, "%v", err)
		}
		return command, err
	}))
	return mux
}

func runThermostat(ctx context.Context) error {
	path := filepath.Join(*folder, "thermostat.json")
	saved := reported{Value: 20, Version: 1}
	if err := kit.ReadFile(path, &saved); err != nil {
		return err
	}
	save := func(next reported) error { return kit.WriteFile(path, next) }
	device := shadow.NewDevice(saved, save)
	client := kit.Client{Timeout: 300 * time.Millisecond}
	go device.Run(ctx, exchangeWith(client, *cloudURL), 150*time.Millisecond)

	// These routes fake the thermostat's display and its dial.
	mux := http.NewServeMux()
	mux.Handle("GET /dial", kit.Handler(func(*http.Request) (any, error) {
		return device.State().Value, nil
	}))
	mux.Handle("PUT /dial", kit.Handler(func(r *http.Request) (any, error) {
		degrees, err := kit.Body[int](r)
		if err != nil {
			return nil, err
		}
		return "set", device.SetByHand(degrees)
	}))
	return kit.Serve(ctx, *listen, mux)
}

func exchangeWith(client kit.Client, cloud string) shadow.Exchange[int] {
	return func(ctx context.Context, report reported) (command desired, err error) {
		err = client.Call(ctx, "PUT", cloud+"/reported", report, &command)
		if *unconditional {
			// The mistake: the command passes as if the app had known of each change by hand.
			command.ByHand = report.ByHand
		}
		return command, err
	}
}
