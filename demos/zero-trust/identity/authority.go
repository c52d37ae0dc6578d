// Package identity gives services short-lived certificates, and connects them by mutual TLS. An
// Authority signs the certificates. Each service has a Source, which renews its own.
package identity

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"errors"
	"fmt"
	"regexp"
	"time"
)

// backdate lets a peer whose clock is slow accept a fresh certificate.
const backdate = 2 * time.Minute

// ErrRefused means that the name or the signing request is not valid.
var ErrRefused = errors.New("no certificate is issued")

// TLS ignores case and obeys wildcards, so a name with either could pass for another.
var validName = regexp.MustCompile(`^[a-z0-9-]+(\.[a-z0-9-]+)*$`)

// An Authority can be stored as JSON. Whoever has its Key can pose as any service.
type Authority struct {
	Key  ed25519.PrivateKey `json:"key"`
	Root []byte             `json:"root"`
}

// A Grant has a service's certificate and the roots that it should trust, all in DER.
type Grant struct {
	Certificate []byte   `json:"certificate"`
	Roots       [][]byte `json:"roots"`
}

// NewAuthority makes a key, and a root certificate that lasts for a year.
func NewAuthority() (Authority, error) {
	public, key, err := ed25519.GenerateKey(nil)
	if err != nil {
		return Authority{}, err
	}
	template := &x509.Certificate{
		Subject:               pkix.Name{CommonName: "root"},
		NotBefore:             time.Now().Add(-backdate),
		NotAfter:              time.Now().AddDate(1, 0, 0),
		KeyUsage:              x509.KeyUsageCertSign,
		IsCA:                  true,
		BasicConstraintsValid: true,
	}
	root, err := x509.CreateCertificate(rand.Reader, template, template, public, key)
	return Authority{key, root}, err
}

// Issue ties the key in a signing request to a name. You must have established that name from
// other evidence: any name in the request is ignored, since the caller could choose it.
func (a Authority) Issue(name string, request []byte, lifetime time.Duration) (Grant, error) {
	root, err := x509.ParseCertificate(a.Root)
	if err != nil || len(a.Key) != ed25519.PrivateKeySize {
		return Grant{}, errors.New("the authority has no valid root and key")
	}
	if !validName.MatchString(name) {
		return Grant{}, fmt.Errorf("%w: %q is not a DNS name in lower case", ErrRefused, name)
	}
	parsed, err := x509.ParseCertificateRequest(request)
	if err == nil {
		err = parsed.CheckSignature()
	}
	if err != nil {
		return Grant{}, fmt.Errorf("%w: read the signing request: %w", ErrRefused, err)
	}
	certificate, err := x509.CreateCertificate(rand.Reader, &x509.Certificate{
		DNSNames:    []string{name},
		NotBefore:   time.Now().Add(-backdate),
		NotAfter:    time.Now().Add(lifetime),
		KeyUsage:    x509.KeyUsageDigitalSignature,
		ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth},
	}, root, parsed.PublicKey, a.Key)
	return Grant{certificate, [][]byte{a.Root}}, err
}
