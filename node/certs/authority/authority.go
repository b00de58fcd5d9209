package authority

import (
	"crypto/sha256"
	"crypto/x509"
	"crypto/x509/pkix"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/hadir-school/hadir/internal/fsync"
	"github.com/hadir-school/hadir/internal/private"
)

// This file implements hadir dev-cert. It writes a server certificate, and a private certificate authority (CA) that
// signs it, to a directory. After the CA is installed on a phone, the phone trusts a local address such as
// https://absen.lan.

// File names.
const (
	AuthorityCert = "ca.crt"
	AuthorityKey  = "ca.key" // the key of the intermediate CA, followed by its certificate
	ServerCert    = "server.crt"
	ServerKey     = "server.key"
)

const (
	// authorityValid is long, because a new CA must be installed on every phone.
	authorityValid = 10 * 365 * 24 * time.Hour
	// clockSkew is how far behind the clock of a phone may be.
	clockSkew = 24 * time.Hour
)

// ErrNotAllowed means that the CA may not sign a certificate for a host.
var ErrNotAllowed = errors.New("the certificate authority (CA) may not sign this host")

// Request contains the parameters of [Write]. All fields are required.
type Request struct {
	Dir   string
	Hosts Hosts
	Valid time.Duration // lifetime of the server's certificate
	Now   time.Time
}

// Result describes the files that [Write] has created or reused.
type Result struct {
	NewAuthority bool      // the CA was created by this call, so phones must install it
	HasRootKey   bool      // the CA is from hadir 0.3.0 or earlier, so Android ignores its name constraints
	Until        time.Time // end of the server's certificate
	Fingerprint  string    // SHA-256 of the CA certificate, formatted as phones show it
}

// Write creates a certificate for the hosts and for this machine, signed by the CA in the directory. It creates the CA
// if there is none, and replaces an existing server certificate. It returns ErrNotAllowed or a file system error.
func Write(r Request) (Result, error) {
	if err := private.MkdirAll(r.Dir); err != nil {
		return Result{}, err
	}
	isNew, err := createIfMissing(r)
	if err != nil {
		return Result{}, err
	}
	ca, err := readAuthority(r)
	if err != nil {
		return Result{}, err
	}

	until := r.Now.Add(r.Valid)
	if until.After(ca.root.NotAfter) {
		until = ca.root.NotAfter
	}
	server, err := ca.issue(r.Hosts.Strings()[0], r.Hosts.withThisMachine(), r.Now, until)
	if err != nil {
		return Result{}, err
	}
	if err := ca.check(server.Leaf, r.Now); err != nil {
		return Result{}, err
	}

	result := Result{NewAuthority: isNew, HasRootKey: ca.HasRootKey(), Until: until, Fingerprint: ca.Fingerprint()}
	return result, writeServer(r.Dir, server)
}

// createIfMissing creates a CA unless the directory contains one of the CA's files, and reports whether it did.
func createIfMissing(r Request) (bool, error) {
	certFile, keyFile := filepath.Join(r.Dir, AuthorityCert), filepath.Join(r.Dir, AuthorityKey)
	for _, path := range []string{certFile, keyFile} {
		if _, err := os.Lstat(path); !errors.Is(err, fs.ErrNotExist) {
			return false, err
		}
	}

	all := r.Hosts.withThisMachine()
	pair, err := newChain(x509.Certificate{
		Subject: pkix.Name{
			CommonName: "hadir " + r.Hosts.Strings()[0], Organization: []string{"hadir local authority"},
		},
		NotBefore: r.Now.Add(-clockSkew), NotAfter: r.Now.Add(authorityValid),
		PermittedDNSDomains: all.Names, PermittedIPRanges: all.networks(),
	})
	if err != nil {
		return false, err
	}
	intermediate, root := pair.Certificate[0], pair.Certificate[1]
	key, err := encodeKey(pair, intermediate)
	if err != nil {
		return false, err
	}

	if err := fsync.WriteFile(keyFile, key); err != nil {
		return false, err
	}
	return true, fsync.WriteFile(certFile, encode(root))
}

// readAuthority returns the CA in the directory, unless it has expired.
func readAuthority(r Request) (signer, error) {
	var bundle []byte
	for _, name := range []string{AuthorityKey, AuthorityCert} {
		path := filepath.Join(r.Dir, name)
		part, err := os.ReadFile(path)
		if errors.Is(err, fs.ErrNotExist) {
			return signer{}, fmt.Errorf("%s is missing, but the other file of the certificate authority (CA) exists: "+
				"restore this one, or move that away to create a new CA", path)
		} else if err != nil {
			return signer{}, err
		}
		bundle = append(append(bundle, part...), '\n')
	}

	ca, err := parseSigner(bundle)
	if err != nil {
		return signer{}, fmt.Errorf("cannot read the certificate authority in %s: %w", r.Dir, err)
	}
	if r.Now.After(ca.root.NotAfter) {
		return signer{}, fmt.Errorf("the CA in %s expired on %s: move its files away, create a new one, "+
			"and install it on the phones", r.Dir, ca.root.NotAfter.Format(time.DateOnly))
	}
	return ca, nil
}

// check verifies a certificate in the same way as a phone that trusts the CA.
func (s signer) check(server *x509.Certificate, now time.Time) error {
	options := x509.VerifyOptions{Roots: x509.NewCertPool(), Intermediates: x509.NewCertPool(), CurrentTime: now}
	options.Roots.AddCert(s.root)
	options.Intermediates.AddCert(s.pair.Leaf)
	if _, err := server.Verify(options); err != nil {
		return fmt.Errorf("%w: %w: it was created for %s and private addresses: choose another directory for a new "+
			"CA, and install that on the phones",
			ErrNotAllowed, err, strings.Join(s.root.PermittedDNSDomains, ", "))
	}
	return nil
}

func fingerprint(der []byte) string {
	return strings.ReplaceAll(fmt.Sprintf("% X", sha256.Sum256(der)), " ", ":")
}
