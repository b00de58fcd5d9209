package largeschool

import (
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/tests/system/harness"
	"github.com/hadir-school/hadir/tests/timeshift"
)

// requestTimeout exceeds the longest timeout of nginx for a page, so nginx decides when a response is too late.
const requestTimeout = 11 * time.Minute

// Site is a school on one node behind nginx. The node has the memory target of deploy/installation.yml.
type Site struct {
	*School
	Cluster *harness.Cluster
	Admin   api.Client // through nginx

	nginx  *harness.Nginx
	binary string
	shift  time.Duration // of the node's clock
}

// Open restores a backup of a school on a new node, and starts nginx. The binary must be built with
// [timeshift.Overlay]. All files go into dir.
func Open(ctx context.Context, school *School, backup, binary, dir string) (_ *Site, err error) {
	c, err := harness.New(harness.Options{
		Bin: binary, Dir: dir, Nodes: 1, Students: 1, Args: []string{"--trusted-proxies", "127.0.0.1"},
	})
	if err != nil {
		return nil, err
	}
	s := &Site{School: school, Cluster: c, binary: binary, shift: time.Until(school.Now) + time.Second}
	defer func() {
		if err != nil {
			s.Close()
		}
	}()

	s.Node().SetProgram(binary, timeshift.Env(s.shift), "GOMEMLIMIT=400MiB", "GOGC=100")
	if err := Restore(ctx, c, backup); err != nil {
		return nil, fmt.Errorf("cannot restore the school: %w", err)
	}
	if err := s.startNginx(ctx, binary, filepath.Join(dir, "nginx")); err != nil {
		return nil, fmt.Errorf("cannot start nginx: %w", err)
	}
	return s, nil
}

// Restore starts a new cluster, restores the backup of a school, and switches lessons on.
func Restore(ctx context.Context, c *harness.Cluster, backup string) error {
	file, err := os.Open(backup)
	if err != nil {
		return err
	}
	defer file.Close()
	info, err := file.Stat()
	if err != nil {
		return err
	}

	if err := c.Up(ctx); err != nil {
		return err
	}
	if _, err := c.Admin.Restore(ctx, file, info.Size()); err != nil {
		return err
	}
	if err := api.Await(ctx, func() error { return c.SignIn(ctx) }); err != nil {
		return err
	}
	if err := c.Healthy(ctx); err != nil {
		return err
	}
	// Release 0.8.0 lacks this route, because its restores need no confirmation.
	err = c.Admin.ConfirmRestore(ctx)
	if problem, ok := errors.AsType[*api.Problem](err); err != nil && (!ok || problem.Code != "not_found") {
		return err
	}
	return c.Admin.Call(ctx, http.MethodPut, "/api/v1/bells", api.NewKey(), bells(), nil)
}

func (s *Site) startNginx(ctx context.Context, binary, dir string) error {
	out, err := exec.CommandContext(ctx, binary, "dev-cert", "--dir", dir, "127.0.0.1").CombinedOutput()
	if err != nil {
		return fmt.Errorf("hadir dev-cert: %w: %s", err, out)
	}
	ca, err := os.ReadFile(filepath.Join(dir, "ca.crt"))
	if err != nil {
		return err
	}
	trusted := x509.NewCertPool()
	trusted.AppendCertsFromPEM(ca)

	node := strings.TrimPrefix(s.Node().URL, "http://")
	options := harness.NginxOptions{Dir: dir, Nodes: [3]string{node, node, node}, Prefix: "n"}
	s.nginx, err = harness.StartNginx(ctx, options)
	if err != nil {
		return err
	}
	s.Admin = api.Client{HTTP: api.NewHTTP(trusted), Base: s.nginx.URL, Token: s.Cluster.Admin.Token}
	s.Admin.HTTP.Timeout = requestTimeout
	return nil
}

// Node returns the only node.
func (s *Site) Node() *harness.Node { return s.Cluster.Nodes[0] }

// Restart replaces the node's process, which empties its caches. whileStopped may be nil.
func (s *Site) Restart(ctx context.Context, whileStopped func() error) error {
	if _, _, err := s.Node().Stop(ctx); err != nil {
		return err
	}
	if whileStopped != nil {
		if err := whileStopped(); err != nil {
			return err
		}
	}
	return s.Cluster.Up(ctx)
}

// RestartAsHosted restarts the node with the memory target and the single core of a hosted school.
func (s *Site) RestartAsHosted(ctx context.Context) error {
	s.Node().SetProgram(s.binary, timeshift.Env(s.shift), "GOMEMLIMIT=400MiB", "GOGC=50", "GOMAXPROCS=1")
	return s.Restart(ctx, nil)
}

// PeakMemory returns the highest RssAnon of the node while f runs, in MiB.
func (s *Site) PeakMemory(f func() error) (peak float64, err error) {
	done := make(chan error, 1)
	go func() { done <- f() }()
	ticker := time.NewTicker(20 * time.Millisecond)
	defer ticker.Stop()

	for {
		own, _, err := s.Node().Proc().Memory()
		if err != nil {
			return 0, errors.Join(err, <-done)
		}
		peak = max(peak, own)
		select {
		case err := <-done:
			return peak, err
		case <-ticker.C:
		}
	}
}

// FailedJobs returns the kind and the reason of each job that has failed. It first waits until all jobs have ended.
func (s *Site) FailedJobs(ctx context.Context) (failed []string, err error) {
	var jobs struct {
		Items []struct{ Kind, State, Reason string }
	}
	err = api.Await(ctx, func() error {
		if err := s.Admin.Get(ctx, "/api/v1/jobs", &jobs); err != nil {
			return err
		}
		failed = nil
		for _, job := range jobs.Items {
			if job.State == "failed" {
				failed = append(failed, job.Kind+": "+job.Reason)
			} else if job.State != "done" {
				return errors.New("a job of the kind " + job.Kind + " is " + job.State)
			}
		}
		return nil
	})
	return failed, err
}

// Close stops the node and nginx.
func (s *Site) Close() {
	if s.nginx != nil {
		s.nginx.Close()
		s.Admin.HTTP.CloseIdleConnections()
	}
	s.Cluster.Close()
}
