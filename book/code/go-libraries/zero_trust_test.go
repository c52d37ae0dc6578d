package libraries

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"net"
	"net/url"
	"testing"
	"time"

	"github.com/spiffe/go-spiffe/v2/bundle/x509bundle"
	"github.com/spiffe/go-spiffe/v2/spiffeid"
	"github.com/spiffe/go-spiffe/v2/spiffetls/tlsconfig"
	"github.com/spiffe/go-spiffe/v2/svid/x509svid"
)

var shopDomain = spiffeid.RequireTrustDomainFromString("shop.example")

// identity is an IdentitySource that never changes by itself.
type identity struct {
	*x509svid.SVID
	*x509bundle.Bundle
}

// newIdentities makes a root, and returns a function that issues certificates under it.
func newIdentities() func(service string) identity {
	// One key for all is enough here, since only the names and the roots differ.
	public, key, _ := ed25519.GenerateKey(nil)
	sign := func(template, parent *x509.Certificate) *x509.Certificate {
		template.NotAfter = time.Now().Add(time.Hour)
		signed := must(x509.CreateCertificate(rand.Reader, template, parent, public, key))
		return must(x509.ParseCertificate(signed))
	}
	root := &x509.Certificate{IsCA: true, BasicConstraintsValid: true}
	root.Subject.CommonName = "root"
	root = sign(root, root)
	return func(service string) identity {
		id := spiffeid.RequireFromSegments(shopDomain, service)
		leaf := sign(&x509.Certificate{URIs: []*url.URL{id.URL()}}, root)
		return identity{
			&x509svid.SVID{ID: id, Certificates: []*x509.Certificate{leaf}, PrivateKey: key},
			x509bundle.FromX509Authorities(shopDomain, []*x509.Certificate{root}),
		}
	}
}

func callerTLS(caller identity) *tls.Config {
	config := tlsconfig.MTLSClientConfig(caller, caller, tlsconfig.AuthorizeAny())
	config.ClientSessionCache = tls.NewLRUClientSessionCache(1)
	return config
}

func admits(server, caller *tls.Config) bool {
	near, far := net.Pipe()
	defer near.Close()
	go func() {
		defer far.Close()
		tls.Server(far, server).Write([]byte("!"))
	}()
	return errorOf(tls.Client(near, caller).Read(make([]byte, 1))) == nil
}

func TestPaymentsAdmitsOnlyOrders(t *testing.T) {
	t.Parallel()
	issue := newIdentities()
	payments := issue("payments")
	plain := tlsconfig.MTLSServerConfig(payments, payments, tlsconfig.AuthorizeMemberOf(shopDomain))
	ours := PaymentsTLS(payments)
	equal(t, "the resizer as a member", admits(plain, callerTLS(issue("resizer"))), true)
	equal(t, "the resizer by its ID", admits(ours, callerTLS(issue("resizer"))), false)

	ofPlain, ofOurs := callerTLS(issue("orders")), callerTLS(issue("orders"))
	equal(t, "orders", admits(plain, ofPlain) && admits(ours, ofOurs), true)
	payments.SetX509Authorities(newIdentities()("payments").X509Authorities())
	equal(t, "under a retired root, by default", admits(plain, ofPlain), true)
	equal(t, "under a retired root, without tickets", admits(ours, ofOurs), false)
}
