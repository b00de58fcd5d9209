package serve

import (
	"cmp"
	"crypto/tls"
	"fmt"

	"github.com/hadir-school/hadir/node/textfile"
)

// This file loads the HTTPS certificate that the operator supplies with --tls-cert and --tls-key. After a renewal,
// SIGHUP loads the files again without a restart.

func (p *settings) readCertificate() error {
	if (p.TLSCert == "") != (p.TLSKey == "") {
		return &UsageError{"--tls-cert and --tls-key must be used together"}
	}
	if p.TLSCert == "" {
		return nil
	}
	p.tls = &tls.Config{
		GetCertificate: func(*tls.ClientHelloInfo) (*tls.Certificate, error) { return p.cert.Load(), nil },
		MinVersion:     tls.VersionTLS12,
	}
	return p.loadCertificate()
}

func (p *settings) loadCertificate() error {
	pair, err := loadKeyPair(p.TLSCert, p.TLSKey)
	if err != nil {
		return fmt.Errorf("--tls-cert %s, --tls-key %s: %w", p.TLSCert, p.TLSKey, err)
	}
	p.cert.Store(&pair)
	return nil
}

func loadKeyPair(certFile, keyFile string) (tls.Certificate, error) {
	cert, errCert := textfile.Read(certFile)
	key, errKey := textfile.Read(keyFile)
	if err := cmp.Or(errCert, errKey); err != nil {
		return tls.Certificate{}, err
	}
	return tls.X509KeyPair([]byte(cert), []byte(key))
}

// reloadCertificate replaces the certificate for new connections. Open connections are unaffected.
func (n *running) reloadCertificate() {
	if n.TLSCert == "" {
		n.log.Info("ignored SIGHUP: this node has no certificate to reload")
		return
	}
	if err := n.loadCertificate(); err != nil {
		n.log.Error("cannot reload the certificate, the old one stays in use: correct the files and reload again", "error", err)
		return
	}
	n.log.Info("reloaded the certificate", "valid_until", n.cert.Load().Leaf.NotAfter)
}
