package libraries

import (
	"crypto/tls"

	"github.com/spiffe/go-spiffe/v2/bundle/x509bundle"
	"github.com/spiffe/go-spiffe/v2/spiffeid"
	"github.com/spiffe/go-spiffe/v2/spiffetls/tlsconfig"
	"github.com/spiffe/go-spiffe/v2/svid/x509svid"
)

// IdentitySource is a *workloadapi.X509Source, which follows renewals and new roots.
type IdentitySource interface {
	x509svid.Source
	x509bundle.Source
}

// PaymentsTLS admits only the orders service, and asks source at each handshake.
//
// AuthorizeMemberOf would admit every service of the shop, also the image resizer.
func PaymentsTLS(source IdentitySource) *tls.Config {
	orders := spiffeid.RequireFromString("spiffe://shop.example/orders")
	config := tlsconfig.MTLSServerConfig(source, source, tlsconfig.AuthorizeID(orders))
	// By default a caller can resume an earlier session, which skips these checks,
	// even after you have retired the root that signed its certificate.
	config.SessionTicketsDisabled = true
	return config
}
