package deploy_test

import (
	"bytes"
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/tests/needs"
	"github.com/hadir-school/hadir/tests/ports"
)

const (
	demoComposeFile  = "docker-compose.yml"
	installationFile = "deploy/installation.yml"
	settingsFile     = "deploy/installation.env"
)

// findCompose returns the command of Compose 2 or later. HADIR_TEST_COMPOSE names a binary outside the PATH.
func findCompose(t *testing.T) []string {
	t.Helper()
	needs.NotShort(t, "compose")
	for _, command := range [][]string{{os.Getenv("HADIR_TEST_COMPOSE")}, {"docker", "compose"}, {"docker-compose"}} {
		out, err := exec.Command(command[0], append(command[1:], "version", "--short")...).Output()
		if err == nil && !bytes.HasPrefix(out, []byte("1.")) {
			return command
		}
	}
	needs.Check(t, "compose", errors.New("a current Compose is not installed"))
	return nil
}

// composeClone has the files that Compose reads in a fresh clone.
type composeClone struct {
	t       *testing.T
	dir     string
	compose []string
	env     []string
}

// newClone returns a clone in which Compose addresses the demo.
func newClone(t *testing.T, name string) *composeClone {
	t.Helper()
	c := copyClone(t, name)
	c.compose = findCompose(t)
	c.env = append(c.env, "COMPOSE="+strings.Join(c.compose, " "))
	return c
}

// copyClone copies the files into a folder with the given name, which is the default name of a Compose project.
func copyClone(t *testing.T, name string) *composeClone {
	t.Helper()
	c := &composeClone{t: t, dir: filepath.Join(t.TempDir(), "Tugas Akhir é", name)}
	c.env = slices.DeleteFunc(os.Environ(), func(v string) bool {
		return strings.HasPrefix(v, "HADIR_") || strings.HasPrefix(v, "COMPOSE") || strings.HasPrefix(v, "MAKE")
	})
	must(t, os.CopyFS(filepath.Join(c.dir, "deploy"), filesOfGit{os.DirFS(filepath.Join(root, "deploy"))}))
	for _, name := range []string{
		demoComposeFile, "Dockerfile", "Makefile", "tests/tests.mk", "tests/tools/checks.mk", "tests/bench/bench.mk",
	} {
		must(t, os.MkdirAll(filepath.Join(c.dir, filepath.Dir(name)), 0o700))
		c.write(name, file(t, name))
	}
	return c
}

// filesOfGit hides the settings of an installation that runs in the developer's own clone.
type filesOfGit struct{ fs.FS }

func (f filesOfGit) ReadDir(name string) ([]fs.DirEntry, error) {
	entries, err := fs.ReadDir(f.FS, name)
	return slices.DeleteFunc(entries, func(e fs.DirEntry) bool {
		return e.Name() == "installation.env" || e.Name() == "installation.override.yml"
	}), err
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func (c *composeClone) read(name string) string {
	c.t.Helper()
	b, err := os.ReadFile(filepath.Join(c.dir, name))
	must(c.t, err)
	return string(b)
}

func (c *composeClone) write(name, text string) {
	c.t.Helper()
	must(c.t, os.WriteFile(filepath.Join(c.dir, name), []byte(text), 0o600))
}

// installation writes the settings of an installation, and returns the clone with that installation's Compose command.
func (c *composeClone) installation(settings string) *composeClone {
	c.t.Helper()
	c.write(settingsFile, settings)
	return &composeClone{t: c.t, dir: c.dir, compose: []string{"deploy/compose.sh"}, env: slices.Clone(c.env)}
}

// command runs a command in the clone, and returns its standard output. An error contains both outputs.
func (c *composeClone) command(args ...string) (string, error) {
	var stderr strings.Builder
	cmd := exec.Command(args[0], args[1:]...)
	cmd.Dir, cmd.Env = c.dir, c.env
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("%s: %w\n%s%s", strings.Join(args, " "), err, out, &stderr)
	}
	return string(out), nil
}

// make runs targets of the Makefile.
func (c *composeClone) make(args ...string) (string, error) {
	return c.command(append([]string{"make"}, args...)...)
}

// try runs Compose, and returns its output or the text of its error.
func (c *composeClone) try(args ...string) string {
	out, err := c.command(slices.Concat(c.compose, args)...)
	if err != nil {
		return err.Error()
	}
	return out
}

// run runs Compose, and returns its output.
func (c *composeClone) run(args ...string) string {
	c.t.Helper()
	out, err := c.command(slices.Concat(c.compose, args)...)
	must(c.t, err)
	return out
}

// removeAtEnd removes the containers, networks and volumes when the test ends.
func (c *composeClone) removeAtEnd() {
	c.t.Cleanup(func() {
		if c.t.Failed() {
			c.t.Log(c.try("ps"), c.try("logs", "--tail=25"))
		}
		c.run("--profile", "*", "down", "-v", "--remove-orphans", "-t", "10")
	})
}

// composeProject is a clone whose demo and installation have their own names, ports and networks on the engine.
type composeProject struct {
	*composeClone
	port    int           // the first of four
	demo    *composeClone // addresses the demo, also after install
	demoURL string
	demoNet string

	// These fields describe the installation.
	project  string
	net      string
	url      string // https
	iclock   string // for attendance machines
	tls      *tls.Config
	password string
}

func image() string { return cmp.Or(os.Getenv("HADIR_IMAGE"), "hadir:dev") }

// checkImages returns an error if an image is missing. The test neither builds nor pulls images.
func checkImages(images ...string) error {
	for _, image := range images {
		if exec.Command("docker", "image", "inspect", image).Run() != nil {
			return fmt.Errorf("image %s is missing: run make docker, or docker pull", image)
		}
	}
	return nil
}

func newProject(t *testing.T) *composeProject {
	t.Helper()
	if !needs.Required("docker") {
		t.Skip("make test-compose runs it, where a container engine runs")
	}
	docker(t, "info")
	must(t, checkImages(append(serviceImages(t, demoComposeFile), image())...))
	port, err := ports.Free(4)
	must(t, err)

	name := fmt.Sprintf("hadir-test-%d", os.Getpid())
	subnet := 96 + os.Getpid()%128 // Most likely no other project uses it, or the next one.
	s := &composeProject{
		composeClone: newClone(t, name), project: name, port: port, net: fmt.Sprint("172.30.", subnet),
		url: "https://" + ports.Loopback(port+1), iclock: "http://" + ports.Loopback(port+2),
		demoURL: "http://" + ports.Loopback(port+3), demoNet: fmt.Sprint("172.30.", subnet+1),
	}
	s.write(demoComposeFile, strings.Replace(s.read(demoComposeFile), "name: hadir", "name: "+name, 1))
	s.env = append(s.env, "HADIR_DEMO_IMAGE="+image(), "HADIR_DEMO_HISTORY=2",
		fmt.Sprint("HADIR_DEMO_PORT=", port+3), "HADIR_DEMO_NET="+s.demoNet)

	s.demo = s.composeClone
	s.demo.removeAtEnd()
	return s
}

// install does what make secrets does, and directs all later Compose commands at the installation. It starts no
// container.
func (s *composeProject) install() {
	s.t.Helper()
	_, err := s.command("env", "HADIR="+program(s.t), "sh", "deploy/secrets.sh", "localhost", "127.0.0.1")
	must(s.t, err)
	const settings = "COMPOSE_PROJECT_NAME=%s\nHADIR_SECRETS=./secrets\nHADIR_IMAGE=%s\nHADIR_NET=%s\n" +
		"HADIR_BIND=127.0.0.1\nHADIR_HTTP_PORT=%d\nHADIR_HTTPS_PORT=%d\nHADIR_MACHINE_PORT=%d\n"
	s.composeClone = s.installation(fmt.Sprintf(settings, s.project, image(), s.net, s.port, s.port+1, s.port+2))

	s.tls = &tls.Config{RootCAs: x509.NewCertPool()}
	s.tls.RootCAs.AppendCertsFromPEM([]byte(s.read("secrets/tls/ca.crt")))
	s.password = s.read("secrets/admin.password")
	s.removeAtEnd()
}

// eventually waits until check returns nil.
func eventually(t *testing.T, check func() error) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 3*time.Minute)
	defer cancel()
	must(t, api.Await(ctx, check))
}

// containers returns the ids of the containers of services, in the same order.
func (s *composeProject) containers(services ...string) (ids []string) {
	s.t.Helper()
	for _, name := range services {
		ids = append(ids, strings.TrimSpace(s.run("ps", "-aq", name)))
	}
	return ids
}

func docker(t *testing.T, args ...string) string {
	t.Helper()
	out, err := exec.Command("docker", args...).CombinedOutput()
	if err != nil {
		t.Fatalf("docker %s: %v\n%s", strings.Join(args, " "), err, out)
	}
	return strings.TrimSpace(string(out))
}

var (
	nodes    = []string{"node-1", "node-2", "node-3"}
	services = append(slices.Clone(nodes), "nginx", "redis", "mysql")
)

// healthy waits until the health checks of all services pass.
func (s *composeProject) healthy(services ...string) {
	s.t.Helper()
	ctx, cancel := context.WithTimeout(s.t.Context(), 3*time.Minute)
	defer cancel()
	ids := s.containers(services...)
	if err := api.Await(ctx, func() error {
		out, err := exec.CommandContext(ctx, "docker", append([]string{"inspect", "-f", "{{.Name}} {{.State.Health.Status}}"}, ids...)...).CombinedOutput()
		if n := bytes.Count(out, []byte(" healthy")); err != nil || n != len(ids) {
			return fmt.Errorf("%s %w", out, err)
		}
		return nil
	}); err != nil {
		s.t.Fatal(err)
	}
}

func (s *composeProject) client() *client {
	c := &client{t: s.t, base: s.url, http: &http.Client{
		Timeout: 20 * time.Second, Transport: &http.Transport{TLSClientConfig: s.tls.Clone(), ForceAttemptHTTP2: true, MaxIdleConnsPerHost: 16},
	}}
	s.t.Cleanup(c.http.CloseIdleConnections)
	return c
}

// nodeClient returns a client of one node, past nginx, with the same session.
func (s *composeProject) nodeClient(c *client, node int) *client {
	return &client{t: s.t, base: fmt.Sprintf("http://%s.%d:8080", s.net, 10+node), http: http.DefaultClient, token: c.token}
}
