package host

import (
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	html "html/template"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"strconv"
	"text/template"
	"time"

	"github.com/hadir-school/hadir/internal/fsync"
)

// One nginx serves all schools on this machine. It terminates TLS for *.DOMAIN, and passes each request to the school
// that the host name selects. This file writes that configuration, and reads back what nginx really serves.

const (
	templateDir = "/usr/share/hadir/deploy/host"
	nginxFile   = "/etc/nginx/conf.d/hadir-host.conf"
	downPage    = stateDir + "/pages/down.html"

	// anySchool is a sample school name, with which to check that a certificate covers *.DOMAIN.
	anySchool = "any-school"
	// nginxTime bounds a handshake with nginx, and the wait for its new settings.
	nginxTime = 20 * time.Second
)

// configureNginx writes the nginx configuration and the error page for a school that is down, and waits until nginx
// serves the domain. If nginx rejects the configuration, the former one is put back.
func (h *Host) configureNginx(ctx context.Context, s Settings) error {
	conf, err := template.New("nginx.conf").Funcs(template.FuncMap{"regexp": regexp.QuoteMeta}).
		ParseFiles(h.path(templateDir, "nginx.conf"))
	if err != nil {
		return err
	}
	page, err := html.ParseFiles(h.path(templateDir, "down.html"))
	if err != nil {
		return err
	}
	if _, err := exec.LookPath(nginxProgram()); err != nil {
		return missingProgram("nginx")
	}

	// Write the configuration, and let nginx test it.
	former, err := os.ReadFile(h.path(nginxFile))
	if ignoreMissing(err) != nil {
		return err
	}
	if err := render(h.path(nginxFile), conf.Execute, s); err != nil {
		return err
	}
	if _, err := run(ctx, nil, nginxProgram(), "-t", "-q"); err != nil {
		if former == nil {
			return errors.Join(err, os.Remove(h.path(nginxFile)))
		}
		return errors.Join(err, writePublic(h.path(nginxFile), former))
	}
	if err := render(h.path(downPage), page.Execute, s); err != nil {
		return err
	}

	// systemd runs this at each boot, but the machine may not have booted since the package was installed.
	if _, err := run(ctx, nil, "systemd-tmpfiles", "--create", "hadir-host.conf"); err != nil {
		return err
	}
	if err := systemctl(ctx, "reload-or-restart", "nginx.service"); err != nil {
		return err
	}
	return h.await(ctx, nginxTime, func(ctx context.Context) error {
		_, err := servedCertificate(ctx, s)
		return err
	})
}

// nginxProgram returns the path of nginx. The PATH of cron lacks its directory.
func nginxProgram() string {
	if path, err := exec.LookPath("nginx"); err == nil {
		return path
	}
	return "/usr/sbin/nginx"
}

// render executes a template with the settings, and writes the result to a file that all users may read.
func render(path string, execute func(io.Writer, any) error, s Settings) error {
	var text bytes.Buffer
	if err := execute(&text, s); err != nil {
		return err
	}
	return writePublic(path, text.Bytes())
}

// writePublic replaces a file that all users may read.
func writePublic(path string, content []byte) error {
	if err := makeDir(filepath.Dir(path), 0o755); err != nil {
		return err
	}
	if err := fsync.WriteFile(path, content); err != nil {
		return err
	}
	return os.Chmod(path, 0o644) // nginx's workers read it
}

// servedCertificate returns the certificate that nginx on this machine serves for the schools. After a renewal it
// differs from the file until nginx is reloaded.
func servedCertificate(ctx context.Context, s Settings) (*x509.Certificate, error) {
	ctx, cancel := context.WithTimeout(ctx, nginxTime)
	defer cancel()

	name := anySchool + "." + s.Domain
	dialer := tls.Dialer{Config: &tls.Config{
		ServerName: name, InsecureSkipVerify: true, // nothing is sent, and an expired certificate must be readable
	}}
	conn, err := dialer.DialContext(ctx, "tcp", "127.0.0.1:443")
	if err != nil {
		return nil, fmt.Errorf("nginx does not answer: %w: see systemctl status nginx", err)
	}
	defer conn.Close()

	secure, _ := conn.(*tls.Conn)
	leaf := secure.ConnectionState().PeerCertificates[0]
	if leaf.VerifyHostname(name) != nil {
		return nil, fmt.Errorf("port 443 has no certificate for *.%s: see systemctl status nginx", s.Domain)
	}
	return leaf, nil
}

// workerSetting matches worker_processes and worker_connections outside comments. Its groups are the name's second
// word, and the value.
var workerSetting = regexp.MustCompile(`(?m)^[^#\n]*\bworker_(processes|connections)\s+(\w+)\s*;`)

// nginxConnections returns the maximum number of connections that the nginx configuration allows.
func nginxConnections(ctx context.Context) (int, error) {
	conf, err := run(ctx, nil, nginxProgram(), "-T")
	if err != nil {
		return 0, err
	}
	values := map[string]int{"processes": 1, "connections": 512} // the defaults of nginx
	for _, m := range workerSetting.FindAllStringSubmatch(conf, -1) {
		if m[2] == "auto" {
			values[m[1]] = runtime.NumCPU()
		} else if values[m[1]], err = strconv.Atoi(m[2]); err != nil {
			return 0, err
		}
	}
	return values["processes"] * values["connections"], nil
}
