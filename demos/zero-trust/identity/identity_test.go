package identity_test

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"net/http"
	"net/http/httptest"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"demos/zero-trust/identity"
)

var nothing = http.HandlerFunc(func(http.ResponseWriter, *http.Request) {})

func newAuthority(t testing.TB) identity.Authority {
	authority, err := identity.NewAuthority()
	if err != nil {
		t.Fatal(err)
	}
	return authority
}

// source returns a service whose certificate is from one authority, and which trusts another.
func source(t testing.TB, name string, signer, trusted identity.Authority) *identity.Source {
	s := &identity.Source{Ask: func(_ context.Context, request []byte) (identity.Grant, error) {
		grant, err := signer.Issue(name, request, time.Hour)
		grant.Roots = [][]byte{trusted.Root}
		return grant, err
	}}
	if err := s.Renew(t.Context()); err != nil {
		t.Fatal(err)
	}
	return s
}

func TestBothSidesAreChecked(t *testing.T) {
	ours := newAuthority(t)
	server := httptest.NewUnstartedServer(identity.Allow(nothing, "orders"))
	server.TLS = source(t, "payments", ours, ours).ServerConfig()
	server.StartTLS()
	defer server.Close()
	const noConnection = 0
	for _, test := range []struct {
		caller, expects string
		signer          identity.Authority
		want            int
	}{
		{"orders", "payments", ours, http.StatusOK},
		{"images", "payments", ours, http.StatusForbidden},
		{"orders", "stock", ours, noConnection},
		{"orders", "payments", newAuthority(t), noConnection},
	} {
		transport := source(t, test.caller, test.signer, ours).Transport(test.expects)
		got := noConnection
		if response, err := (&http.Client{Transport: transport}).Get(server.URL); err == nil {
			got = response.StatusCode
			response.Body.Close()
		}
		if got != test.want {
			t.Errorf("%s calls %s: got %d, want %d", test.caller, test.expects, got, test.want)
		}
	}
}

func TestAConnectionDoesNotOutliveItsCertificate(t *testing.T) {
	expired := &x509.Certificate{DNSNames: []string{"orders"}, NotAfter: time.Unix(0, 0)}
	request := httptest.NewRequest("GET", "/", nil)
	request.TLS = &tls.ConnectionState{VerifiedChains: [][]*x509.Certificate{{expired}}}
	answer := httptest.NewRecorder()
	identity.Allow(nothing, "orders").ServeHTTP(answer, request)
	if answer.Code != http.StatusUnauthorized || answer.Header().Get("Connection") != "close" {
		t.Fatalf("got %d with %v", answer.Code, answer.Header())
	}
}

func TestRenewalIsEarlyAndOutlastsAnOutage(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		authority := newAuthority(t)
		start := time.Now()
		var asked []int64
		s := identity.Source{Ask: func(_ context.Context, request []byte) (identity.Grant, error) {
			if asked = append(asked, time.Since(start).Milliseconds()); len(asked) == 2 {
				return identity.Grant{}, errors.New("down")
			}
			return authority.Issue("orders", request, 10*time.Second)
		}}
		ctx, cancel := context.WithTimeout(t.Context(), 3*time.Second)
		defer cancel()
		if err := s.Renew(ctx); err != nil {
			t.Fatal(err)
		}
		s.Run(ctx, 0.2)
		if !slices.Equal(asked, []int64{0, 2000, 2200}) {
			t.Fatalf("asked at %v ms", asked)
		}
	})
}

func TestNothingIsSentWithoutTLS(t *testing.T) {
	ours := newAuthority(t)
	plain := httptest.NewServer(nothing)
	defer plain.Close()
	client := http.Client{Transport: source(t, "orders", ours, ours).Transport("payments")}
	if response, err := client.Get(plain.URL); err == nil {
		response.Body.Close()
		t.Fatal("a server without a certificate has got the request")
	}
}

func TestAnUnusableGrantDoesNotReplaceAGoodOne(t *testing.T) {
	ours := newAuthority(t)
	s := source(t, "orders", ours, ours)
	var earlier []byte
	s.Ask = func(_ context.Context, request []byte) (identity.Grant, error) {
		earlier = request
		return ours.Issue("orders", request, -time.Minute)
	}
	if s.Renew(t.Context()) == nil {
		t.Error("accepted an expired certificate")
	}
	s.Ask = func(context.Context, []byte) (identity.Grant, error) {
		return ours.Issue("orders", earlier, time.Hour)
	}
	if s.Renew(t.Context()) == nil {
		t.Error("accepted a certificate for another key")
	}
	s.Ask = func(_ context.Context, request []byte) (identity.Grant, error) {
		grant, err := ours.Issue("orders", request, time.Hour)
		grant.Roots = nil
		return grant, err
	}
	if s.Renew(t.Context()) == nil {
		t.Error("accepted a grant without roots")
	}
}

func TestNoNameCanPassForAnother(t *testing.T) {
	ours := newAuthority(t)
	for _, name := range []string{"", "*.shop", "Payments"} {
		s := identity.Source{Ask: func(_ context.Context, request []byte) (identity.Grant, error) {
			return ours.Issue(name, request, time.Hour)
		}}
		if s.Renew(t.Context()) == nil {
			t.Errorf("issued %q", name)
		}
	}
}

func TestAShareAboveOneStillRenewsInTime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ours := newAuthority(t)
		s := source(t, "orders", ours, ours)
		ctx, cancel := context.WithTimeout(t.Context(), 59*time.Minute)
		defer cancel()
		renewals := 0
		s.Ask = func(_ context.Context, request []byte) (identity.Grant, error) {
			renewals++
			return ours.Issue("orders", request, time.Hour)
		}
		if s.Run(ctx, 20); renewals != 1 {
			t.Fatalf("%d renewals", renewals)
		}
	})
}

func BenchmarkRenew(b *testing.B) {
	authority := newAuthority(b)
	for b.Loop() {
		source(b, "orders", authority, authority)
	}
}
