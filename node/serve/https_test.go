package serve

import (
	"context"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/cluster/transport"
	"github.com/hadir-school/hadir/node/certs/acme/acmetest"
	"github.com/hadir-school/hadir/node/certs/https"
	"github.com/hadir-school/hadir/node/choices"
	"github.com/hadir-school/hadir/school/access/password"
	"github.com/hadir-school/hadir/tests/longtest"
	"github.com/hadir-school/hadir/tests/ports"
)

// chosenNode is a node that starts from stored choices.
type chosenNode struct {
	Options
	addr string
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// startChosen starts the nodes of a school that was set up, and returns the browser of its administrator.
func startChosen(t *testing.T, count int) ([]chosenNode, *setupBrowser) {
	t.Helper()
	const email, secret = "sri@sekolah.example", "kopi tubruk pagi"
	key := must(transport.GenerateKey(rand.Reader))
	var nodes []chosenNode
	var founder string
	for i := range count {
		port := must(ports.Free(6))
		c := choices.Choices{
			Node: fmt.Sprint("n", i+1), HTTPAddr: ports.Loopback(port),
			PeerAddr: ports.Loopback(port + 1), GossipAddr: ports.Loopback(port + 2), Join: []string{founder},
		}
		if i == 0 {
			founder, c.Join = c.GossipAddr, nil
			c.Founding = &choices.Founding{
				School: "SMP Contoh", TimeZone: "Asia/Jakarta", AdminName: "Bu Sri", AdminEmail: email,
				AdminHash: must(password.Hash(rand.Reader, secret)),
			}
		}
		o := withoutFlags(t)
		o.Given, o.MachineAddr = nil, ports.Loopback(port+3)
		o.webPorts = https.Ports{HTTP: port + 4, HTTPS: port + 5}
		if err := choices.Create(o.DataDir, c, key); err != nil {
			t.Fatal(err)
		}
		launch(t, o).log.await(t, "node is up")
		browser := newSetupBrowser(t)
		await(t, func() error {
			resp, err := browser.client.Get("http://" + c.HTTPAddr + "/certificate/hadir.crt")
			if err == nil && resp.StatusCode != http.StatusOK {
				err = errors.New(resp.Status)
			}
			if resp != nil {
				err = errors.Join(err, resp.Body.Close())
			}
			return err
		})
		nodes = append(nodes, chosenNode{o, c.HTTPAddr})
	}
	admin := newSetupBrowser(t)
	admin.send("https://"+nodes[0].addr+"/sign-in", url.Values{"login": {email}, "password": {secret}}, `href="/me"`)
	return nodes, admin
}

// leafAt returns the certificate at an address, if the roots prove it for a name.
func leafAt(addr, name string, roots *x509.CertPool) (*x509.Certificate, error) {
	conn, err := tls.Dial("tcp", addr, &tls.Config{ServerName: name, RootCAs: roots})
	if err != nil {
		return nil, err
	}
	return conn.ConnectionState().PeerCertificates[0], conn.Close()
}

func TestNodesThatWereSetUpShareOneCA(t *testing.T) {
	nodes, admin := startChosen(t, 2)
	file := admin.open("http://"+nodes[1].addr+"/certificate/hadir.crt", "BEGIN CERTIFICATE")
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM([]byte(file))
	for _, n := range nodes {
		if _, err := leafAt(n.addr, "127.0.0.1", roots); err != nil {
			t.Error(err)
		}
		if stored := must(os.ReadFile(filepath.Join(n.DataDir, "ca.crt"))); string(stored) != file {
			t.Errorf("ca.crt of %s is another authority", n.addr)
		}
	}

	pages, machines := nodes[0].addr, nodes[0].MachineAddr
	ends := map[string]string{pages: "https://" + pages + "/admin", machines: "http://" + machines + "/"}
	for addr, want := range ends {
		//nolint:bodyclose // the next statement closes it
		resp := must(admin.client.Get("http://" + addr + "/"))
		if err := resp.Body.Close(); err != nil || resp.Request.URL.String() != want ||
			resp.Header.Get("Strict-Transport-Security") != "" {
			t.Errorf("%s leads to %s with %v, %v", addr, resp.Request.URL, resp.Header, err)
		}
	}
}

func TestPasswordSlipLeadsThroughTheCertificateToTheSignIn(t *testing.T) {
	nodes, admin := startChosen(t, 1)
	secure, install := "https://"+nodes[0].addr, "http://"+nodes[0].addr+"/certificate"
	admin.send(secure+"/admin/people", url.Values{"name": {"Guru Contoh"}, "role": {"teacher"}}, "/people/2/password")

	slip := admin.send(secure+"/people/2/password", nil, install)
	if !strings.Contains(slip, "Pasang sertifikat sekolah") {
		t.Errorf("the slip has no step for the certificate: %s", slip)
	}
	admin.open(install+"?login=guru.contoh", `href="`+secure+`/?login=guru.contoh"`)
}

func TestCertificateOfPebbleIsIssuedRenewedAndServedByAllNodes(t *testing.T) {
	longtest.Only(t)
	for _, method := range []string{"http", "rfc2136"} {
		t.Run(method, func(t *testing.T) {
			nodes, admin := startChosen(t, 3)
			names := acmetest.NewDNS(t)
			pebble, s := acmetest.NewPebble(t, names, nodes[2].webPorts.HTTP, 30*time.Second), names.Settings()
			page := "https://" + nodes[0].addr + "/admin/address"
			form := url.Values{
				"domain": {s.Domain}, "method": {method}, "directory": {pebble.Directory}, "root": {pebble.Root},
				"dns_server": {s.Server}, "key_name": {s.KeyName}, "algorithm": {s.Algorithm}, "secret": {s.Secret},
			}
			admin.send(page, form, s.Domain)

			first := awaitShared(t, nodes, pebble.Issuers, nil)
			awaitShared(t, nodes, pebble.Issuers, first)
			admin.open(page, fmt.Sprintf("https://%s:%d", s.Domain, nodes[0].webPorts.HTTPS))
			//nolint:bodyclose // the next statement closes it
			resp := must(admin.client.Get("http://" + ports.Loopback(nodes[1].webPorts.HTTP) + "/"))
			if err := resp.Body.Close(); err != nil || resp.StatusCode != http.StatusOK || resp.TLS == nil {
				t.Errorf("the plain port of the domain: %s, %v", resp.Status, err)
			}
		})
	}
}

// awaitShared waits until all nodes serve one valid certificate for the domain, other than old.
func awaitShared(t *testing.T, nodes []chosenNode, roots *x509.CertPool, old *x509.Certificate) *x509.Certificate {
	t.Helper()
	var all *x509.Certificate
	await(t, func() error {
		for i, n := range nodes {
			leaf, err := leafAt(ports.Loopback(n.webPorts.HTTPS), acmetest.Name, roots)
			if err != nil {
				return err
			}
			if leaf.Equal(old) || i > 0 && !leaf.Equal(all) {
				return errors.New(n.addr + " has another certificate")
			}
			all = leaf
		}
		return nil
	})
	return all
}

func await(t *testing.T, f func() error) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	if err := api.Await(ctx, f); err != nil {
		t.Fatal(err)
	}
}
