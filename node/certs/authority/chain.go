package authority

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"path/filepath"
	"slices"
	"time"

	"github.com/hadir-school/hadir/internal/fsync"
)

var serverOnly = []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth}

// newChain creates a root certificate with the subject, validity period and name constraints of template. The root
// signs one intermediate with the same limits. The result contains both certificates and the intermediate's key. The
// root's key is discarded: Android ignores the name constraints of an installed root, so a stolen root key could
// impersonate any website.
func newChain(template x509.Certificate) (*tls.Certificate, error) {
	template.IsCA = true
	template.BasicConstraintsValid = true
	template.PermittedDNSDomainsCritical = true
	template.KeyUsage = x509.KeyUsageCertSign | x509.KeyUsageCRLSign
	template.ExtKeyUsage = serverOnly

	intermediate := template
	intermediate.Subject.CommonName += " servers"
	intermediate.MaxPathLenZero = true

	template.MaxPathLen = 1
	root, err := sign(&template, nil)
	if err != nil {
		return nil, err
	}
	return sign(&intermediate, root)
}

// sign creates a key, and a certificate for it that signer signs. The result's chain is the new certificate, followed
// by the signer's chain. If signer is nil, the certificate is self-signed.
func sign(template *x509.Certificate, signer *tls.Certificate) (*tls.Certificate, error) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return nil, err
	}
	if signer == nil {
		signer = &tls.Certificate{Leaf: template, PrivateKey: key}
	}

	der, err := x509.CreateCertificate(rand.Reader, template, signer.Leaf, &key.PublicKey, signer.PrivateKey)
	if err != nil {
		return nil, err
	}
	leaf, err := x509.ParseCertificate(der)
	if err != nil {
		return nil, err
	}
	chain := append([][]byte{der}, signer.Certificate...)
	return &tls.Certificate{Certificate: chain, Leaf: leaf, PrivateKey: key}, nil
}

// signer is a CA that signs server certificates.
type signer struct {
	pair tls.Certificate // its chain ends with root
	root *x509.Certificate
}

// parseSigner reads a key and its chain from PEM. A CA from hadir 0.3.0 or earlier has only a root.
func parseSigner(bundle []byte) (signer, error) {
	pair, err := tls.X509KeyPair(bundle, bundle)
	if err != nil {
		return signer{}, err
	}
	root, err := x509.ParseCertificate(pair.Certificate[len(pair.Certificate)-1])
	if err != nil {
		return signer{}, err
	}
	if err := pair.Leaf.CheckSignatureFrom(root); err != nil {
		return signer{}, fmt.Errorf("the certificate is not the CA certificate for this key: %w", err)
	}
	return signer{pair: pair, root: root}, nil
}

// HasRootKey reports whether the CA signs with its root key. Android trusts that key for any site.
func (s signer) HasRootKey() bool { return s.pair.Leaf.Equal(s.root) }

// Fingerprint returns the SHA-256 of the root, as phones show it.
func (s signer) Fingerprint() string { return fingerprint(s.root.Raw) }

// issue creates a server certificate. Its chain omits the root, which clients already have.
func (s signer) issue(name string, hosts Hosts, now, until time.Time) (*tls.Certificate, error) {
	template := &x509.Certificate{
		NotBefore: now.Add(-clockSkew), NotAfter: until,
		KeyUsage: x509.KeyUsageDigitalSignature, ExtKeyUsage: serverOnly, BasicConstraintsValid: true,
		DNSNames: hosts.Names, IPAddresses: hosts.ips(),
	}
	template.Subject.CommonName = name
	server, err := sign(template, &s.pair)
	if err != nil {
		return nil, err
	}
	server.Certificate = server.Certificate[:len(server.Certificate)-1]
	return server, nil
}

// encode returns certificates in PEM.
func encode(chain ...[]byte) (text []byte) {
	for _, der := range chain {
		text = append(text, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})...)
	}
	return text
}

// encodeKey returns the key of a pair in PEM, followed by certificates.
func encodeKey(pair *tls.Certificate, chain ...[]byte) ([]byte, error) {
	der, err := x509.MarshalPKCS8PrivateKey(pair.PrivateKey)
	if err != nil {
		return nil, err
	}
	return slices.Concat(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: der}), encode(chain...)), nil
}

// writeServer writes a server's key and certificate to dir. The key comes first, because a certificate without its key
// is useless.
func writeServer(dir string, server *tls.Certificate) error {
	key, err := encodeKey(server)
	if err != nil {
		return err
	}
	if err := fsync.WriteFile(filepath.Join(dir, ServerKey), key); err != nil {
		return err
	}
	return fsync.WriteFile(filepath.Join(dir, ServerCert), encode(server.Certificate...))
}
