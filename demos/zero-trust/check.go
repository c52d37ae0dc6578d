package main

import (
	"context"
	"crypto/tls"
	"errors"
	"net/http"
	"time"

	"demos/kit"
)

// caller returns a function that asks for a refund as this service, each time with a handshake.
func caller(ctx context.Context, name string) (func() error, error) {
	source, err := join(ctx, name)
	if err != nil {
		return nil, err
	}
	go source.Run(ctx, 0.2)
	transport := source.Transport("payments")
	transport.DisableKeepAlives = true
	client := kit.Client{Timeout: 300 * time.Millisecond, Transport: transport}
	return func() error { return client.Call(ctx, "POST", *paymentsURL+"/refunds", nil, nil) }, nil
}

// check asks for refunds, mostly as orders. Payments may be down, but must never show a bad
// certificate, refuse orders or serve images.
func check(ctx context.Context) error {
	orders, err := caller(ctx, "orders")
	if err != nil {
		return err
	}
	images, err := caller(ctx, "images")
	if err != nil {
		return err
	}
	start := time.Now()
	for turn := 0; kit.Sleep(ctx, 400*time.Millisecond); turn++ {
		err := orders()
		_, isBad := errors.AsType[*tls.CertificateVerificationError](err)
		kit.Always("certificates-are-valid", !isBad, "orders: %v", err)
		kit.Always("orders-is-not-refused", kit.Code(err) == 0, "orders: %v", err)
		kit.Sometimes("a-renewed-certificate-works", err == nil && time.Since(start) > lifetime)
		if turn%4 == 0 {
			err := images()
			kit.Always("only-orders-may-refund", err != nil, "images: %v", err)
			kit.Sometimes("images-is-refused", kit.Code(err) == http.StatusForbidden)
		}
	}
	return nil
}

// audit demands a refund when the faults are over.
func audit(ctx context.Context) error {
	orders, err := caller(ctx, "orders")
	if err != nil {
		return err
	}
	return orders()
}
