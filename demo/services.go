package demo

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/export"
	"github.com/hadir-school/hadir/export/report"
	"github.com/hadir-school/hadir/internal/fsync"
	"github.com/hadir-school/hadir/internal/logs"
	"github.com/hadir-school/hadir/node/sample"
)

// services are what the nodes use besides each other: the SQL exports and Redis.
type services struct {
	flags   []string        // command-line flags for each node
	urlFile string          // the file with the export URLs, or ""; removed at the end because of its passwords
	targets []export.Target // the databases in urlFile
	redis   *redisServer    // nil unless the demo has started Redis
	noRedis string          // why the demo has not started Redis although Config.Full is set
}

// startServices prepares the exports and starts Redis. The demo goes on if Redis is missing or fails.
func (s *supervisor) startServices(ctx context.Context) error {
	if err := s.prepareExports(); err != nil {
		return err
	}
	if !s.cfg.Full {
		return nil
	}
	if s.cfg.HasRedis {
		s.services.noRedis = "the one that you gave to the nodes"
		return nil
	}
	program, err := exec.LookPath(redisProgram)
	if err != nil {
		s.services.noRedis = "off: install " + redisProgram + ", and start the demo again"
		return nil //nolint:nilerr // Redis is optional.
	}
	port, err := freePort(s.layout.lastPort() + 1)
	if err != nil {
		return err
	}
	s.services.redis, err = startRedis(ctx, program, filepath.Join(s.layout.dir, "redis"), port, s.cfg.Out)
	if err != nil {
		s.services.noRedis = "off: it did not start: " + logs.OneLine(err.Error())
		return nil //nolint:nilerr // describe prints it.
	}
	s.services.flags = append(s.services.flags, "--redis-url-file="+s.services.redis.urlFile())
	return nil
}

// prepareExports writes the export URLs to a file, because every user of the machine can read command lines.
func (s *supervisor) prepareExports() error {
	urls := slices.Clone(s.cfg.Exports)
	if s.cfg.Full {
		// Each node replaces {node} with its name, and writes a full copy to its own file.
		urls = append(urls, SQLiteURL(s.layout.sqlite("{node}")))
	}
	if len(urls) == 0 {
		return nil
	}
	var err error
	if s.services.targets, err = export.ParseTargets(urls, s.layout.list()[0].ID); err != nil {
		return err
	}
	file := filepath.Join(s.layout.dir, "export-urls")
	if err := fsync.WriteFile(file, []byte(strings.Join(urls, "\n")+"\n")); err != nil {
		return err
	}
	s.services.urlFile = file
	s.services.flags = append(s.services.flags, "--export-url-file="+file)
	return nil
}

// SQLiteURL returns the export URL of a file, whose path may contain spaces or percent signs.
func SQLiteURL(path string) string { return "sqlite://" + (&url.URL{Path: path}).EscapedPath() }

// close stops Redis, or kills it when ctx ends. It also removes the file with the passwords of the exports.
func (s *services) close(ctx context.Context) (err error) {
	if s.redis != nil {
		err = s.redis.close(ctx)
	}
	if s.urlFile != "" {
		err = errors.Join(err, os.Remove(s.urlFile))
	}
	return err
}

// describeServices returns a name and a state for each service, for the demo's banner. For a service that is off, the
// state explains how to enable it.
func (s *supervisor) describeServices(ctx context.Context) (rows [][2]string) {
	switch {
	case !s.cfg.Full:
		rows = append(rows, [2]string{"more", "--full adds an export to SQLite, and Redis"})
	case s.services.redis != nil:
		rows = append(rows, [2]string{"Redis", s.services.redis.String()})
	default:
		rows = append(rows, [2]string{"Redis", s.services.noRedis})
	}
	if s.cfg.Full {
		file := s.layout.sqlite(s.layout.list()[0].ID)
		rows = append(rows, [2]string{"SQLite", file + " (each node has a full copy)"})
	}

	hasMySQL := false
	for _, t := range s.services.targets {
		if t.Kind == report.MySQL {
			hasMySQL = true
			rows = append(rows, [2]string{"MySQL", t.Name + " " + s.describeExport(ctx, t.Name)})
		}
	}
	if s.cfg.Full && !hasMySQL {
		rows = append(rows, [2]string{"MySQL", "off: add --mysql-url mysql://user:password@host:3306/database"})
	}
	return rows
}

// exportTimeout bounds the wait for the leader's first attempt to export.
const exportTimeout = 5 * time.Second

// describeExport returns the state of an export, as the leader sees it.
func (s *supervisor) describeExport(ctx context.Context, target string) string {
	state, err := s.awaitExport(ctx, target)
	if err != nil {
		s.cfg.Log.Info("cannot read the state of an export", "target", target, "error", err)
		return "has not answered yet: see " + s.url() + "/admin/export"
	}
	switch failure := state.LastError; {
	case failure == nil:
		return "is connected"
	case failure.Reason == string(report.Ahead):
		return fmt.Sprintf("has the rows of another school or demo: to DELETE them, run "+
			"hadir export reset --empty --url %s %s", s.url(), target)
	default:
		return "FAILS: " + logs.OneLine(failure.Detail)
	}
}

// awaitExport waits until the leader has tried to write to a database, and returns the leader's status of that export.
// The other nodes report report.Standby.
func (s *supervisor) awaitExport(ctx context.Context, target string) (state api.Export, err error) {
	ctx, cancel := context.WithTimeout(ctx, exportTimeout)
	defer cancel()
	balancer := api.Client{HTTP: s.client, Base: s.url()}
	admin, err := balancer.SignIn(ctx, sample.Admin().Email, sample.Admin().Password)
	if err != nil {
		return state, err
	}
	err = api.Await(ctx, func() error {
		exports, err := admin.Exports(ctx) // The load balancer sends each request to the next node.
		if err != nil {
			return err
		}
		for _, state = range exports {
			if state.Target == target && state.State != string(report.Standby) {
				return nil
			}
		}
		return errors.New("no node exports yet")
	})
	return state, err
}
