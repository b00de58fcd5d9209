package serve

import (
	"crypto/tls"
	"errors"
	"net"
	"path/filepath"
	"time"

	"github.com/hadir-school/hadir/httpapi"
	"github.com/hadir-school/hadir/node/certs/authority"
	"github.com/hadir-school/hadir/node/certs/https"
	"github.com/hadir-school/hadir/node/setup"
)

// servePages starts the HTTP server before the cluster has started. Until startHTTP installs the real handler, the
// server reports that the node is starting; see [setup.Starting].
func (n *running) servePages() {
	n.starting = setup.NewStarting(n.log, n.hosting())
	n.server = httpapi.NewServer(n.starting, n.log)
	l := n.listener
	if !n.sharesPort() {
		n.server.TLSConfig = n.tls
	} else {
		if n.TLSCert == "" {
			n.tls = &tls.Config{GetCertificate: n.ownCertificate, MinVersion: tls.VersionTLS12}
		}
		l = https.Listen(l, n.tls)
	}
	go n.serve("HTTP server", n.server, l)
}

// ownCertificate implements tls.Config.GetCertificate for a node that makes its own certificates. The CA and the
// domain's certificate are in the replicated state. During startup, a client that would reject the certificate on disk
// therefore waits until they are loaded.
func (n *running) ownCertificate(hello *tls.ClientHelloInfo) (*tls.Certificate, error) {
	select {
	case <-n.starting.Ended():
	default:
		if stored := n.storedCertificate(hello); stored != nil {
			return stored, nil
		}
		<-n.starting.Ended()
		// The wait may have used up the handshake's timeout.
		if err := hello.Conn.SetDeadline(time.Now().Add(n.server.ReadHeaderTimeout)); err != nil {
			return nil, err
		}
	}
	if n.certs == nil {
		return nil, errors.New("this node has failed to start")
	}
	return n.certs.GetCertificate(hello)
}

// storedCertificate returns the certificate in the data directory if it is currently valid for the host that the client
// requests, and otherwise nil.
func (n *running) storedCertificate(hello *tls.ClientHelloInfo) *tls.Certificate {
	cert, key := filepath.Join(n.DataDir, authority.ServerCert), filepath.Join(n.DataDir, authority.ServerKey)
	stored, err := tls.LoadX509KeyPair(cert, key)
	if err != nil {
		return nil // The certificate manager logs an unreadable file.
	}
	// A client that connects to an IP address sends no server name.
	host := hello.ServerName
	if local, ok := hello.Conn.LocalAddr().(*net.TCPAddr); ok && host == "" {
		host = local.IP.String()
	}
	leaf, now := stored.Leaf, n.machine.Now()
	if leaf.VerifyHostname(host) != nil || now.Before(leaf.NotBefore) || now.After(leaf.NotAfter) {
		return nil
	}
	return &stored
}
