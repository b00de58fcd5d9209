package main

import (
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"log"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/redis/redistest"
	"github.com/hadir-school/hadir/tests/system/harness"
)

const pupils, classSize = 1500, 30

// site is one deployment. The clients admin and teacher call nginx.
type site struct {
	*options
	*harness.Cluster
	nginx *harness.Nginx
	redis *harness.Redis
	mysql *harness.MySQL

	admin, teacher api.Client
	dir            string
	zone           *time.Location
	stops          []func() // in the order of the starts
	mounts         []string
}

// start starts all processes. The caller must call close, also after an error.
func (s *site) start(ctx context.Context) (err error) {
	if s.dir, err = os.MkdirTemp("", "hadir-bench-"); err != nil {
		return err
	}
	// It is about noon in this zone, so the school day lasts as long as the measurement.
	west := time.Now().UTC().Hour() - 12
	s.zone = time.FixedZone(fmt.Sprintf("Etc/GMT%+d", west), -west*3600)

	for _, step := range []func(context.Context) error{s.startServices, s.startNodes, s.startNginx, s.openSchool} {
		if err := step(ctx); err != nil {
			return err
		}
	}
	return nil
}

func (s *site) startServices(ctx context.Context) (err error) {
	if s.redis, err = harness.StartRedis(ctx, s.dir, redistest.Safe...); err != nil {
		return err
	}
	s.stops = append(s.stops, s.redis.Kill)
	if s.mysql, err = harness.StartMySQL(ctx, s.dir); err != nil {
		return err
	}
	s.stops = append(s.stops, s.mysql.Close)
	return nil
}

// groupOf returns the group id under which the i-th node runs. The firewall recognizes the node's packets by it.
func groupOf(i int) string { return fmt.Sprint(7001 + i) }

func (s *site) startNodes(ctx context.Context) error {
	exportURL, err := s.mysql.Account(ctx, "hadir", "bench")
	if err != nil {
		return err
	}
	s.Cluster, err = harness.New(harness.Options{
		Bin: s.program, Dir: s.dir, Prefix: "node-", Students: pupils, ClassSize: classSize,
		Args: []string{
			"--redis-url=redis://" + s.redis.Addr, "--export-url=" + exportURL,
			"--trusted-proxies=127.0.0.1", "--time-zone=" + s.zone.String(),
		},
		Wrap: func(i int) []string {
			return []string{"setpriv", "--regid", groupOf(i), "--clear-groups", "--pdeathsig", "keep"}
		},
	})
	if err != nil {
		return err
	}
	s.stops = append(s.stops, s.Close)

	for _, n := range s.Nodes {
		if err := s.mountDisk(n.Dir); err != nil {
			return err
		}
	}
	return s.Up(ctx)
}

// mountDisk mounts a separate file system at dir, which a fault can freeze.
func (s *site) mountDisk(dir string) error {
	image := dir + ".ext4"
	if err := command("mkfs.ext4", "-q", image, "4G"); err != nil {
		return err
	}
	if err := command("mount", "--mkdir", "-o", "loop", image, dir); err != nil {
		return err
	}
	s.mounts = append(s.mounts, dir)
	return nil
}

func (s *site) startNginx(ctx context.Context) error {
	o := harness.NginxOptions{Dir: filepath.Join(s.dir, "nginx"), Source: s.nginxDir}
	for i, n := range s.Nodes {
		o.Nodes[i] = strings.TrimPrefix(n.URL, "http://")
	}
	if err := command(s.program, "dev-cert", "--dir", o.Dir, "127.0.0.1"); err != nil {
		return err
	}
	authority, err := os.ReadFile(filepath.Join(o.Dir, "ca.crt"))
	if err != nil {
		return err
	}
	if s.nginx, err = harness.StartNginx(ctx, o); err != nil {
		return err
	}
	s.stops = append(s.stops, s.nginx.Close)

	trusted := x509.NewCertPool()
	trusted.AppendCertsFromPEM(authority)
	s.admin = api.Client{HTTP: api.NewHTTP(trusted), Base: s.nginx.URL, Token: s.Admin.Token}
	s.admin.HTTP.Timeout = requestTimeout
	return nil
}

// openSchool makes today a school day, and signs the teacher in.
func (s *site) openSchool(ctx context.Context) (err error) {
	hours := []map[string]string{{"start": "07:00", "absent_from": "15:00", "end": "16:00"}}
	day := map[string]any{"name": "Today", "first": s.today(), "kind": "hours", "sessions": hours}
	if err := s.admin.Call(ctx, http.MethodPost, "/api/v1/special-days", api.NewKey(), day, nil); err != nil {
		return err
	}
	if s.teacher, err = s.admin.SignIn(ctx, harness.TeacherEmail, harness.StudentPassword); err != nil {
		return err
	}
	return s.Healthy(ctx)
}

func (s *site) today() string { return time.Now().In(s.zone).Format(time.DateOnly) }

// victim returns the leader or a follower.
func (s *site) victim(ctx context.Context, isLeader bool) (*harness.Node, error) {
	leader, followers, err := s.Leader(ctx, "")
	if err != nil {
		return nil, err
	}
	if isLeader {
		return leader, nil
	}
	return followers[0], nil
}

// heal restarts the nodes that end, as systemd would, until the cluster is healthy. A node whose disk has hung for long
// ends as soon as the kernel lets it.
func (s *site) heal(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Minute)
	defer cancel()
	return api.Await(ctx, func() error {
		round, cancel := context.WithTimeout(ctx, 3*time.Second)
		defer cancel()
		return s.Up(round)
	})
}

// close stops all processes, and deletes their files.
func (s *site) close() error {
	if s.verbose && s.nginx != nil {
		log.Print(s.Log(), s.nginx.Log())
	}
	for _, stop := range slices.Backward(s.stops) {
		stop()
	}
	var err error
	for _, dir := range s.mounts {
		err = errors.Join(err, command("umount", dir))
	}
	return errors.Join(err, os.RemoveAll(s.dir))
}
