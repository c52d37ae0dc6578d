package main

import (
	"errors"
	"time"

	"github.com/sony/gobreaker/v2"
	"github.com/zeromicro/go-zero/core/breaker"
	"golang.org/x/time/rate"
)

// A guard makes a call, or holds it back and returns an error.
type guard func(send func() error) error

// The settings of gobreaker and of the limiter are those in model/guards.toml.
var guards = map[string]func() guard{
	"none": func() guard {
		return func(send func() error) error { return send() }
	},
	"gobreaker": func() guard {
		circuit := gobreaker.NewCircuitBreaker[any](gobreaker.Settings{
			Timeout: 5 * time.Second,
			ReadyToTrip: func(counts gobreaker.Counts) bool {
				return counts.ConsecutiveFailures >= 5
			},
		})
		return func(send func() error) error {
			_, err := circuit.Execute(func() (any, error) { return nil, send() })
			return err
		}
	},
	"rate": func() guard {
		limiter := rate.NewLimiter(7, 10)
		return func(send func() error) error {
			if !limiter.Allow() {
				return errors.New("over the limit")
			}
			return send()
		}
	},
	"go-zero": func() guard {
		return breaker.NewBreaker().Do
	},
}
