package main

import (
	"context"
	"crypto/subtle"
	"crypto/tls"
	"errors"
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
	err := kit.ReadFile(*file, &authority)
	// A new root at each start would make all services refuse each other.
	if err == nil && authority.Root == nil {
		if authority, err = identity.NewAuthority(); err == nil {
			err = kit.WriteFile(*file, authority)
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
		grant, err := authority.Issue(a.Name, a.Request, lifetime)
		if errors.Is(err, identity.ErrRefused) {
			return nil, kit.Status(http.StatusBadRequest, "%v", err)
		}
		return grant, err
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
	// The port comes first, since join waits for as long as the authority is down.
	listener, err := kit.Listen(*listen)
	if err != nil {
		return err
	}
	defer listener.Close()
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
	return kit.ServeOn(ctx, tls.NewListener(listener, source.ServerConfig()), paymentsRoutes())
}

func paymentsRoutes() http.Handler {
	refund := kit.Handler(func(*http.Request) (any, error) { return "refunded", nil })
	mux := http.NewServeMux()
	mux.Handle("POST /refunds", identity.Allow(refund, "orders"))
	return mux
}
