package authority

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"hadir/internal/fsync"
	"hadir/internal/private"
)

// File names.
const (
	AuthorityCert = "ca.crt"
	AuthorityKey  = "ca.key"
	ServerCert    = "server.crt"
	ServerKey     = "server.key"
)

const (
	// authorityValid is long, because a new authority must be installed on every phone.
	authorityValid = 10 * 365 * 24 * time.Hour
	// clockSkew is how far behind the clock of a phone may be.
	clockSkew = 24 * time.Hour
)

// ErrNotAllowed means that the authority may not sign a certificate for a host.
var ErrNotAllowed = errors.New("the authority may not sign this host")

// Request is what Write needs. All fields are required.
type Request struct {
	Dir   string
	Hosts Hosts
	Valid time.Duration // of the server's certificate
	Now   time.Time
}

// Result describes the files.
type Result struct {
	NewAuthority bool
	Until        time.Time // end of the server's certificate
	Fingerprint  string    // of the authority, SHA-256 as phones show it
}

// Write creates a certificate for the hosts and for this machine, signed by the authority in the
// directory. It creates the authority if there is none, and replaces an existing server
// certificate. Errors: ErrNotAllowed, and those of the file system.
func Write(r Request) (Result, error) {
	if err := private.MkdirAll(r.Dir); err != nil {
		return Result{}, err
	}
	ca, isNew, err := authority(r)
	if err != nil {
		return Result{}, err
	}
	until, err := issue(ca, r)
	if err != nil {
		return Result{}, err
	}
	return Result{NewAuthority: isNew, Until: until, Fingerprint: fingerprint(ca.Leaf.Raw)}, nil
}

// authority returns the authority in the directory, which it creates if there is none. isNew
// reports whether it did.
func authority(r Request) (ca tls.Certificate, isNew bool, err error) {
	certFile, keyFile := filepath.Join(r.Dir, AuthorityCert), filepath.Join(r.Dir, AuthorityKey)
	ca, err = tls.LoadX509KeyPair(certFile, keyFile)
	switch {
	case err == nil:
		if !ca.Leaf.IsCA {
			return ca, false, fmt.Errorf("%s is not the certificate of an authority: choose another directory", certFile)
		}
		if r.Now.After(ca.Leaf.NotAfter) {
			return ca, false, fmt.Errorf("the authority in %s expired on %s: move its files away, create a new one, and install it on the phones",
				r.Dir, ca.Leaf.NotAfter.Format(time.DateOnly))
		}
		return ca, false, nil
	case !errors.Is(err, fs.ErrNotExist):
		return ca, false, fmt.Errorf("cannot read the authority in %s: %w", r.Dir, err)
	}
	for _, half := range []string{certFile, keyFile} {
		if _, err := os.Lstat(half); err == nil {
			return ca, false, fmt.Errorf("%s exists, but the other file of the authority is missing: restore that, or move this one away to create a new authority", half)
		}
	}
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return ca, false, err
	}
	all := r.Hosts.withThisMachine()
	template := &x509.Certificate{
		Subject:   pkix.Name{CommonName: "hadir " + r.Hosts.Strings()[0], Organization: []string{"hadir local authority"}},
		NotBefore: r.Now.Add(-clockSkew), NotAfter: r.Now.Add(authorityValid),
		IsCA: true, BasicConstraintsValid: true, MaxPathLenZero: true,
		KeyUsage:                    x509.KeyUsageCertSign | x509.KeyUsageCRLSign,
		PermittedDNSDomainsCritical: true, PermittedDNSDomains: all.Names, PermittedIPRanges: all.networks(),
	}
	der, err := x509.CreateCertificate(rand.Reader, template, template, &key.PublicKey, key)
	if err != nil {
		return ca, false, err
	}
	if err := writePair(keyFile, key, certFile, der); err != nil {
		return ca, false, err
	}
	ca, err = tls.LoadX509KeyPair(certFile, keyFile)
	return ca, true, err
}

// issue creates and writes the server certificate.
func issue(ca tls.Certificate, r Request) (until time.Time, err error) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return until, err
	}
	all := r.Hosts.withThisMachine()
	until = r.Now.Add(r.Valid)
	if until.After(ca.Leaf.NotAfter) {
		until = ca.Leaf.NotAfter
	}
	template := &x509.Certificate{
		Subject:   pkix.Name{CommonName: r.Hosts.Strings()[0]},
		NotBefore: r.Now.Add(-clockSkew), NotAfter: until,
		KeyUsage: x509.KeyUsageDigitalSignature, ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth},
		BasicConstraintsValid: true,
		DNSNames:              all.Names, IPAddresses: all.ips(),
	}
	der, err := x509.CreateCertificate(rand.Reader, template, ca.Leaf, &key.PublicKey, ca.PrivateKey)
	if err != nil {
		return until, err
	}
	if err := check(ca.Leaf, der, r.Now); err != nil {
		return until, err
	}
	return until, writePair(filepath.Join(r.Dir, ServerKey), key, filepath.Join(r.Dir, ServerCert), der)
}

// check verifies a certificate as a phone does that trusts the authority.
func check(ca *x509.Certificate, der []byte, now time.Time) error {
	cert, err := x509.ParseCertificate(der)
	if err != nil {
		return err
	}
	roots := x509.NewCertPool()
	roots.AddCert(ca)
	if _, err = cert.Verify(x509.VerifyOptions{Roots: roots, CurrentTime: now}); err != nil {
		return fmt.Errorf("%w: %w: it was created for %s and private addresses: choose another directory for a new authority, and install that on the phones",
			ErrNotAllowed, err, strings.Join(ca.PermittedDNSDomains, ", "))
	}
	return nil
}

// writePair writes the key first: a certificate without its key is useless.
func writePair(keyFile string, key *ecdsa.PrivateKey, certFile string, der []byte) error {
	secret, err := x509.MarshalPKCS8PrivateKey(key)
	if err != nil {
		return err
	}
	if err := writePEM(keyFile, "PRIVATE KEY", secret); err != nil {
		return err
	}
	return writePEM(certFile, "CERTIFICATE", der)
}

// writePEM replaces a file in one step, with mode 0600.
func writePEM(path, kind string, der []byte) error {
	return fsync.WriteFile(path, pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: der}))
}

func fingerprint(der []byte) string {
	return strings.ReplaceAll(fmt.Sprintf("% X", sha256.Sum256(der)), " ", ":")
}
