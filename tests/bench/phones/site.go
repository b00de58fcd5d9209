package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/demo"
	"github.com/hadir-school/hadir/tests/browser/chromium"
	"github.com/hadir-school/hadir/tests/system/harness"
)

// site is one cluster with its open pages.
type site struct {
	*harness.Cluster
	browser *chromium.Browser
	dir     string
	nginx   *harness.Nginx // nil if the pages connect to a node
	stops   []func()       // in the order of the starts
	pupils  int            // that have no phone yet
}

// start starts a cluster, and nginx if isProxied. The caller must call close, also after an error.
func (s *site) start(ctx context.Context, program string, isProxied bool) (err error) {
	if s.dir, err = os.MkdirTemp("", "hadir-bench-"); err != nil {
		return err
	}
	o := harness.Options{Bin: program, Dir: s.dir, Prefix: "node-", Students: s.pupils}
	o.Args = []string{"--demo"} // Only such a node injects the faults in its file.
	if isProxied {
		o.Args = append(o.Args, "--trusted-proxies=127.0.0.1")
	}
	if s.Cluster, err = harness.New(o); err != nil {
		return err
	}
	s.stops = append(s.stops, s.Close)
	for _, n := range s.Nodes {
		n.SetProgram(program, demo.FaultsEnv+"="+faultsFile(n))
	}
	if err := s.Up(ctx); err != nil || !isProxied {
		return err
	}
	return s.startNginx(ctx, program)
}

func faultsFile(n *harness.Node) string { return n.Dir + ".faults.json" }

func (s *site) startNginx(ctx context.Context, program string) (err error) {
	o := harness.NginxOptions{Dir: filepath.Join(s.dir, "nginx")}
	for i, n := range s.Nodes {
		o.Nodes[i] = strings.TrimPrefix(n.URL, "http://")
	}
	out, err := exec.CommandContext(ctx, program, "dev-cert", "--dir", o.Dir, "127.0.0.1").CombinedOutput()
	if err != nil {
		return fmt.Errorf("cannot create a certificate: %w: %s", err, out)
	}
	if s.nginx, err = harness.StartNginx(ctx, o); err != nil {
		return err
	}
	s.stops = append(s.stops, s.nginx.Close)
	return nil
}

// close stops all processes, and deletes their files.
func (s *site) close() {
	for _, stop := range slices.Backward(s.stops) {
		stop()
	}
	if err := os.RemoveAll(s.dir); err != nil {
		log.Print(err)
	}
}

// openPhone opens the check-in page of a pupil whom no load uses.
func (s *site) openPhone(ctx context.Context, n *harness.Node) (*chromium.Page, error) {
	s.pupils--
	pupil, err := s.At(n).SignIn(ctx, harness.StudentEmail(s.pupils), harness.StudentPassword)
	if err != nil {
		return nil, err
	}
	return s.open(ctx, n, pupil, "/check-in")
}

// open opens a page on a new device. Behind nginx, it reloads the page until a node serves its stream.
func (s *site) open(ctx context.Context, n *harness.Node, user api.Client, path string) (*chromium.Page, error) {
	base := n.URL
	if s.nginx != nil {
		base = s.nginx.URL
	}
	device, err := s.browser.Device(chromium.Phone)
	if err != nil {
		return nil, err
	}
	s.stops = append(s.stops, device.Close)
	p, err := device.Page()
	if err != nil {
		return nil, err
	}
	if _, err := p.Open(base + "/healthz"); err != nil {
		return nil, err
	}
	setCookie := fmt.Sprintf("document.cookie = %q", "hadir_session="+user.Token)
	if _, err := chromium.Eval[string](p, setCookie); err != nil {
		return nil, err
	}

	for {
		status, err := p.Open(base + path)
		if err != nil || status != http.StatusOK {
			return nil, errors.Join(err, fmt.Errorf("%s has the status %d", path, status))
		}
		if node, err := streamOf(ctx, p); err != nil || node == n.ID {
			return p, err
		}
	}
}

// streamOf waits until a page has a stream, and returns its node.
func streamOf(ctx context.Context, p *chromium.Page) (node string, _ error) {
	ctx, cancel := context.WithTimeout(ctx, 30*time.Second)
	defer cancel()
	err := api.Await(ctx, func() error {
		node = p.Stream()
		if node == "" {
			return errors.New("the page has no stream")
		}
		return nil
	})
	return node, err
}
