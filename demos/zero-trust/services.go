package main

import (
	"context"
	"crypto/subtle"
	"crypto/tls"
	"log/slog"
	"net/http"
	"os"
	"strings"
	"time"

	"demos/kit"
	"demos/zero-trust/identity"
)

// lifetime is so short that a test sees certificates expire. Yours would be hours.
const lifetime = 6 * time.Second

// An application has a token, which stands for evidence from the platform.
type application struct {
	Name    string `json:"name"`
	Token   string `json:"token"`
	Request []byte `json:"request"`
}

func tokenOf(name string) string {
	return os.Getenv("TOKEN_" + strings.ToUpper(name))
}

func runAuthority(ctx context.Context) error {
	var authority identity.Authority
	err := readFile(*file, &authority)
	// A new root at each start would make all services refuse each other.
	if err == nil && authority.Root == nil {
		if authority, err = identity.NewAuthority(); err == nil {
			err = writeFile(*file, authority)
		}
	}
	if err != nil {
		return err
	}
	return kit.Serve(ctx, *listen, kit.Handler(func(r *http.Request) (any, error) {
		a, err := kit.Body[application](r)
		if err != nil {
			return nil, err
		}
		token := tokenOf(a.Name)
		if token == "" || subtle.ConstantTimeCompare([]byte(token), []byte(a.Token)) != 1 {
			return nil, kit.Status(http.StatusForbidden, "that is not the token of %q", a.Name)
		}
		return authority.Issue(a.Name, a.Request, lifetime)
	}))
}

// join waits for the first certificate of a service.
func join(ctx context.Context, name string) (*identity.Source, error) {
	client := kit.Client{Timeout: 300 * time.Millisecond}
	source := &identity.Source{}
	source.Ask = func(ctx context.Context, request []byte) (grant identity.Grant, err error) {
		body := application{name, tokenOf(name), request}
		err = client.Call(ctx, "POST", *authorityURL, body, &grant)
		return grant, err
	}
	for {
		err := source.Renew(ctx)
		if err == nil || kit.Code(err) == http.StatusForbidden {
			return source, err
		}
		slog.Warn("cannot start without a certificate", "err", err)
		if !kit.Sleep(ctx, 200*time.Millisecond) {
			return nil, ctx.Err()
		}
	}
}

func runPayments(ctx context.Context) error {
	source, err := join(ctx, "payments")
	if err != nil {
		return err
	}
	share := 0.2
	if *renewLate {
		// The mistake: this saves the authority work, and leaves no time for it to be down.
		share = 0.95
	}
	go source.Run(ctx, share)
	listener, err := kit.Listen(*listen)
	if err != nil {
		return err
	}
	return kit.ServeOn(ctx, tls.NewListener(listener, source.ServerConfig()), paymentsRoutes())
}

func paymentsRoutes() http.Handler {
	refund := kit.Handler(func(*http.Request) (any, error) { return "refunded", nil })
	mux := http.NewServeMux()
	mux.Handle("POST /refunds", identity.Allow(refund, "orders"))
	return mux
}
