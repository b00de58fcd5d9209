package main

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"time"

	"github.com/hadir-school/hadir/node/serve"
	"github.com/hadir-school/hadir/node/textfile"
)

// healthCmd checks the node on this machine. It is made for containers, which have no shell and no
// other program, and reads the same environment variables as serve.
type healthCmd struct {
	HTTPAddr string        `name:"http-addr" help:"Address of the node, as given to hadir serve." default:":8080"`
	TLSCert  string        `name:"tls-cert" help:"Certificate of the node, as given to hadir serve. No other one is trusted." placeholder:"FILE"`
	Ready    bool          `help:"Check that the node can accept check-ins, not only that it runs."`
	Wait     time.Duration `help:"How long to wait for the response." default:"3s"`
}

// maxResponse bounds how much of a response is read.
const maxResponse = 4 << 10

// Run implements the command.
func (c *healthCmd) Run(proc *process) error {
	base, config, err := c.address()
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(context.Background(), c.Wait)
	defer cancel()
	// Without a proxy: the node is on this machine.
	transport := &http.Transport{TLSClientConfig: config}
	defer transport.CloseIdleConnections()
	client := &http.Client{Transport: transport, CheckRedirect: func(*http.Request, []*http.Request) error {
		return http.ErrUseLastResponse
	}}

	// The response to this request alone determines the exit code.
	path := choose(c.Ready, "/readyz", "/healthz")
	status, body, err := fetchText(ctx, client, base+path)
	if err != nil {
		return fmt.Errorf("the node does not answer: %w", err)
	}
	// /health lists what needs attention. Its text replaces the response of /healthz, or follows the response of
	// /readyz. A node that awaits setup does not serve it.
	found, text, err := fetchText(ctx, client, base+"/health")
	if err == nil && found == http.StatusOK {
		body = choose(c.Ready, body+strings.TrimPrefix(text, "ok\n"), text)
	}
	if _, err := io.WriteString(proc.stdout, body); err != nil {
		return err
	}
	if status != http.StatusOK {
		return fmt.Errorf("%s returned %d %s", path, status, http.StatusText(status))
	}
	return nil
}

// fetchText returns the status and the body of a response.
func fetchText(ctx context.Context, client *http.Client, url string) (status int, text string, err error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return 0, "", err
	}
	req.Header.Set("Accept-Language", "en")
	resp, err := client.Do(req)
	if err != nil {
		return 0, "", err
	}
	defer resp.Body.Close()
	body, err := io.ReadAll(io.LimitReader(resp.Body, maxResponse))
	return resp.StatusCode, string(body), err
}

// address returns the URL of the node and the TLS configuration that authenticates it.
func (c *healthCmd) address() (base string, config *tls.Config, err error) {
	addr, err := dialable(c.HTTPAddr)
	if err != nil {
		return "", nil, &serve.UsageError{Text: fmt.Sprintf("--http-addr %q is not an address: give it as host:port, or :port", c.HTTPAddr)}
	}
	base = "http://" + addr
	if c.TLSCert == "" {
		return base, nil, nil
	}
	config, err = trustOnly(c.TLSCert)
	return strings.Replace(base, "http:", "https:", 1), config, err
}

// trustOnly returns a TLS configuration that trusts only the first certificate of a file.
func trustOnly(path string) (*tls.Config, error) {
	text, err := textfile.Read(path)
	if err != nil {
		return nil, fmt.Errorf("--tls-cert: %w", err)
	}
	block, _ := pem.Decode([]byte(text))
	if block == nil {
		return nil, fmt.Errorf("--tls-cert: %s contains no certificate: give the same PEM file as for hadir serve", path)
	}
	cert, err := x509.ParseCertificate(block.Bytes)
	if err != nil {
		return nil, fmt.Errorf("--tls-cert: %s: %w", path, err)
	}
	roots := x509.NewCertPool()
	roots.AddCert(cert)
	config := &tls.Config{RootCAs: roots, MinVersion: tls.VersionTLS12}
	// The node is dialled by a local address, so verify a name from the certificate instead. Any label, such as x,
	// matches a wildcard.
	switch {
	case len(cert.DNSNames) > 0:
		config.ServerName = strings.Replace(cert.DNSNames[0], "*", "x", 1)
	case len(cert.IPAddresses) > 0:
		config.ServerName = cert.IPAddresses[0].String()
	default:
		return nil, errors.New("--tls-cert: the certificate has no subject alternative name: create one that names this host")
	}
	return config, nil
}
