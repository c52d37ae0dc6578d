package identity

import (
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"log/slog"
	"sync/atomic"
	"time"
)

const retryPause = 200 * time.Millisecond

// A Source holds the current certificate of one service.
type Source struct {
	// Ask sends a signing request to the authority, over a channel that you already trust. It
	// needs a timeout.
	Ask     func(ctx context.Context, request []byte) (Grant, error)
	current atomic.Pointer[credentials]
}

type credentials struct {
	certificate tls.Certificate
	roots       *x509.CertPool
	received    time.Time
}

// Renew gets a certificate for a new key. If it fails, the old certificate stays in use.
func (s *Source) Renew(ctx context.Context) error {
	public, key, err := ed25519.GenerateKey(nil)
	if err != nil {
		return err
	}
	request, err := x509.CreateCertificateRequest(rand.Reader, &x509.CertificateRequest{}, key)
	if err != nil {
		return err
	}
	grant, err := s.Ask(ctx, request)
	if err != nil {
		return fmt.Errorf("ask the authority: %w", err)
	}
	leaf, err := x509.ParseCertificate(grant.Certificate)
	if err != nil {
		return fmt.Errorf("read the certificate: %w", err)
	}
	if !public.Equal(leaf.PublicKey) || len(grant.Roots) == 0 {
		return errors.New("the grant is for another key, or has no roots")
	}
	if s.current.Load() != nil && time.Now().After(leaf.NotAfter) {
		return errors.New("the new certificate has expired already, so compare the clocks")
	}
	roots := x509.NewCertPool()
	for _, encoded := range grant.Roots {
		root, err := x509.ParseCertificate(encoded)
		if err != nil {
			return fmt.Errorf("read a root: %w", err)
		}
		roots.AddCert(root)
	}
	certificate := tls.Certificate{Certificate: [][]byte{leaf.Raw}, PrivateKey: key, Leaf: leaf}
	s.current.Store(&credentials{certificate, roots, time.Now()})
	return nil
}

// Run renews each certificate when this share of its lifetime has passed, until ctx ends. The
// rest of the lifetime is how long the authority may be down.
func (s *Source) Run(ctx context.Context, share float64) {
	if !(share > 0 && share < 1) {
		// To return would let the certificate expire.
		slog.Error("the share must be between 0 and 1, so 0.5 is used", "share", share)
		share = 0.5
	}
	for {
		pause := retryPause
		if c := s.current.Load(); c != nil {
			lifetime := c.certificate.Leaf.NotAfter.Sub(c.received)
			due := c.received.Add(time.Duration(share * float64(lifetime)))
			pause = max(time.Until(due), retryPause)
		}
		select {
		case <-ctx.Done():
			return
		case <-time.After(pause):
		}
		if err := s.Renew(ctx); err != nil && ctx.Err() == nil {
			// Alert on this line. Calls fail only much later.
			slog.Warn("cannot renew the certificate", "err", err)
		}
	}
}
