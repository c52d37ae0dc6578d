package identity

import (
	"context"
	"crypto/tls"
	"errors"
	"net"
	"net/http"
	"slices"
	"time"
)

// config is called for each handshake, so a renewal needs no restart.
func (s *Source) config() (*tls.Config, error) {
	c := s.current.Load()
	if c == nil {
		return nil, errors.New("this service has no certificate yet")
	}
	return &tls.Config{
		MinVersion:   tls.VersionTLS13,
		Certificates: []tls.Certificate{c.certificate},
		RootCAs:      c.roots,
		ClientCAs:    c.roots,
		ClientAuth:   tls.RequireAndVerifyClientCert,
	}, nil
}

// ServerConfig accepts each caller that has a valid certificate. Allow decides what it may do.
func (s *Source) ServerConfig() *tls.Config {
	return &tls.Config{
		GetConfigForClient: func(*tls.ClientHelloInfo) (*tls.Config, error) { return s.config() },
	}
}

// Transport is for https URLs, and talks only to a server whose certificate has this name.
func (s *Source) Transport(server string) *http.Transport {
	dial := func(ctx context.Context, network, address string) (net.Conn, error) {
		config, err := s.config()
		if err != nil {
			return nil, err
		}
		if server == "" {
			// TLS would then accept whichever name the URL has.
			return nil, errors.New("the transport needs the name of its server")
		}
		config.ServerName = server
		dialer := tls.Dialer{NetDialer: &net.Dialer{Timeout: 5 * time.Second}, Config: config}
		return dialer.DialContext(ctx, network, address)
	}
	// Without this, an http URL, or a redirect to one, would reach any server in plain text.
	refuse := func(context.Context, string, string) (net.Conn, error) {
		return nil, errors.New("the transport is only for https")
	}
	return &http.Transport{DialTLSContext: dial, DialContext: refuse, IdleConnTimeout: time.Minute}
}

// Allow passes on the requests of the named services, and refuses all others.
func Allow(next http.Handler, names ...string) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.TLS == nil || len(r.TLS.VerifiedChains) == 0 {
			http.Error(w, "a certificate is needed", http.StatusUnauthorized)
			return
		}
		caller := r.TLS.VerifiedChains[0][0]
		switch {
		case time.Now().After(caller.NotAfter):
			// TLS checks the dates only in the handshake, and a connection can outlive them.
			w.Header().Set("Connection", "close")
			http.Error(w, "connect again with a new certificate", http.StatusUnauthorized)
		case len(caller.DNSNames) != 1 || !slices.Contains(names, caller.DNSNames[0]):
			http.Error(w, "the policy does not allow this caller", http.StatusForbidden)
		default:
			next.ServeHTTP(w, r)
		}
	})
}
