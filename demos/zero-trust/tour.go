package main

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"log"
	"net/http/httptest"
	"time"

	"demos/kit"
	"demos/zero-trust/identity"
)

// tour asks payments for refunds, before and after it renews a certificate that has expired.
func tour(ctx context.Context) error {
	authority, err := identity.NewAuthority()
	if err != nil {
		return err
	}
	var orders, images, payments identity.Source
	renew := func(source *identity.Source, name string, lifetime time.Duration) {
		source.Ask = func(_ context.Context, request []byte) (identity.Grant, error) {
			return authority.Issue(name, request, lifetime)
		}
		err = errors.Join(err, source.Renew(ctx))
	}
	renew(&orders, "orders", time.Hour)
	renew(&images, "images", time.Hour)
	renew(&payments, "payments", -time.Minute)
	server := httptest.NewUnstartedServer(paymentsRoutes())
	server.TLS = payments.ServerConfig()
	server.Config.ErrorLog = log.New(io.Discard, "", 0)
	server.StartTLS()
	defer server.Close()
	ask := func(name string, source *identity.Source) {
		var answer any
		client := kit.Client{Transport: source.Transport("payments")}
		err := client.Call(ctx, "POST", server.URL+"/refunds", nil, &answer)
		if _, ok := errors.AsType[*tls.CertificateVerificationError](err); ok {
			answer = "the server's certificate is refused"
		} else if err != nil {
			answer = err
		}
		fmt.Printf("  %s asks for a refund: %v\n", name, answer)
	}

	fmt.Println("The certificate of payments has expired.")
	ask("orders", &orders)
	fmt.Println("Payments renews it, without a restart.")
	renew(&payments, "payments", time.Hour)
	ask("orders", &orders)
	ask("images", &images)
	return err
}
