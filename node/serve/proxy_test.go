package serve

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/node/choices"
	"github.com/hadir-school/hadir/tests/longtest"
	"github.com/hadir-school/hadir/tests/needs"
	"github.com/hadir-school/hadir/tests/ports"
)

func TestAdvertisedURLIsTheSchoolsOnlyBehindAProxy(t *testing.T) {
	const name = "https://smp1.yayasan.test"
	trusted := must(parseNetworks("", []string{"127.0.0.1"}))
	for advertised, want := range map[string]string{
		name: name, name + "/": name, name + ":8443": name + ":8443",
		name + ":8080": "", name + "/n/1": "", "http://smp1.yayasan.test": "", "": "",
	} {
		p := &settings{Options: Options{HTTPAddr: ":8080", HTTPAdvertise: advertised}, proxies: trusted}
		origins := []string{p.setupProxies().Origin}
		p.Join = []string{"n2:7946"}
		origins = append(origins, p.setupProxies().Origin)
		p.Chosen = &choices.Choices{}
		origins = append(origins, p.setupProxies().Origin)
		p.proxies = nil
		origins = append(origins, p.setupProxies().Origin)

		if got := strings.Join(origins, "|"); got != want+"||"+want+"|" {
			t.Errorf("%q alone, joined by flags, joined by token, and without a proxy: %s", advertised, got)
		}
	}
}

// nginxConfig is a template for the addresses of nginx and the node. nginx replaces the Host header.
const nginxConfig = `daemon off; master_process off; pid nginx.pid; events {}
http {
	access_log off;
	client_body_temp_path .; proxy_temp_path .; fastcgi_temp_path .; uwsgi_temp_path .; scgi_temp_path .;
	server {
		listen %s ssl;
		ssl_certificate cert.pem;
		ssl_certificate_key key.pem;
		location / {
			proxy_pass http://%s;
			proxy_set_header X-Forwarded-Proto $scheme;
			proxy_set_header X-Forwarded-For $remote_addr;
		}
	}
}`

// startNginx starts a proxy with TLS in front of a node, and returns its address.
func startNginx(t *testing.T, node string) string {
	t.Helper()
	needs.Programs(t, "nginx", "nginx", "openssl")
	dir, addr := t.TempDir(), ports.Loopback(must(ports.Free(1)))
	config := filepath.Join(dir, "nginx.conf")
	if err := os.WriteFile(config, fmt.Appendf(nil, nginxConfig, addr, node), 0o600); err != nil {
		t.Fatal(err)
	}
	sign := exec.CommandContext(t.Context(), "openssl", "req", "-x509", "-newkey", "ec", "-nodes", "-subj", "/CN=proxy",
		"-pkeyopt", "ec_paramgen_curve:P-256", "-keyout", "key.pem", "-out", "cert.pem")
	sign.Dir = dir
	must(sign.Output())

	nginx := exec.CommandContext(t.Context(), "nginx", "-p", dir, "-c", config, "-e", "stderr")
	nginx.Stderr = t.Output()
	if err := nginx.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { nginx.Wait() }) //nolint:errcheck // the end of the test kills it
	await(t, func() error {
		conn, err := net.Dial("tcp", addr)
		if err != nil {
			return err
		}
		return conn.Close()
	})
	return addr
}

func TestSetupBehindNginxHasOnlyTheAdvertisedAddress(t *testing.T) {
	longtest.Only(t)
	const origin, secret = "https://smp1.yayasan.test", "kopi tubruk pagi"
	o := withoutFlags(t)
	o.HTTPAddr = ports.Loopback(must(ports.Free(1)))
	o.HTTPAdvertise, o.TrustedProxies = origin, []string{"127.0.0.1"}
	proxy := startNginx(t, o.HTTPAddr)
	node, browser := launch(t, o), newSetupBrowser(t)
	browser.client.Transport.(*http.Transport).DialContext = func(context.Context, string, string) (net.Conn, error) {
		return net.Dial("tcp", proxy)
	}

	printed := node.terminal.await(t, origin+"/setup?key=")
	link := must(must(choices.LoadPass(o.DataDir)).URLs())[0]
	if !strings.Contains(printed, link) || strings.Contains(printed, "http://") {
		t.Errorf("the stored link is %s, and the terminal has:%s", link, printed)
	}
	node.log.await(t, origin)
	browser.open(link, "Sekolah baru")
	pages := browser.send(origin+"/setup/new", url.Values{
		"school": {"SMP Contoh"}, "zone": {"Asia/Jakarta"}, "name": {"Bu Sri"}, "email": {"sri@sekolah.example"},
		"password": {secret}, "again": {secret},
	}, `href="`+origin+`/setup/enter"`)
	pages += browser.open(origin+"/setup/enter", `href="/me"`)
	if sent := browser.client.Jar.Cookies(must(url.Parse("http://smp1.yayasan.test/setup"))); len(sent) > 0 {
		t.Errorf("plain HTTP would get the cookie %s", sent[0].Name)
	}

	pages += browser.open(origin+"/admin/address", `href="`+origin+`"`)
	pages += browser.open(origin+"/admin/checklist", "SMP Contoh")
	pages += browser.open(origin+"/certificate", "tidak membagikan")
	pages += browser.send(origin+"/admin/tokens", url.Values{"name": {"Gerbang"}, "scope": {"kiosk"}}, origin+"/kiosk")
	for _, wrong := range []string{origin + ":", "://127.0.0.1", `href="/certificate"`, "hadir.crt", `name="domain"`} {
		if strings.Contains(pages, wrong) {
			t.Errorf("a page has %s", wrong)
		}
	}
}
