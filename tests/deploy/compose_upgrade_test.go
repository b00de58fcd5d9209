package deploy_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/hadir-school/hadir/tests/needs"
)

// An installation of 0.8.0 has its settings in .env, where Compose now applies them to the demo. The tests in this file
// update the clone of such an installation. They need no container engine.

// releasedSettings contains the forms of .env that the manual of 0.8.0 describes.
var releasedSettings = map[string]string{
	"default":         releasedEnv,
	"monitoring":      releasedEnv + "COMPOSE_PROFILES=observe\n",
	"one file":        releasedEnv + "COMPOSE_FILE=docker-compose.yml\n",
	"two files":       releasedEnv + "COMPOSE_FILE=docker-compose.yml:docker-compose.override.yml\n",
	"no project name": "HADIR_SECRETS=./secrets\nCOMPOSE_FILE=docker-compose.yml\n",
}

// releasedOverride is the override file that the manual of 0.8.0 gives for webhooks.
const releasedOverride = `x-hooks: &hooks
  environment: {HADIR_WEBHOOK_FILE: /run/webhooks}
  volumes: ["${HADIR_SECRETS:?}/webhooks:/run/webhooks:ro"]
services:
  node-1: *hooks
  node-2: *hooks
  node-3: *hooks
`

// fakeEngine is a container engine that has the volume hadir_node-1, and accepts every change.
type fakeEngine struct {
	mu      sync.Mutex
	changes []string // the requests that were not reads, such as "DELETE /volumes/hadir_node-1"
}

// useFakeEngine connects the clone's Compose to a new fakeEngine.
func (c *composeClone) useFakeEngine() *fakeEngine {
	e := &fakeEngine{}
	server := httptest.NewServer(e)
	c.t.Cleanup(server.Close)
	c.env = append(c.env, "DOCKER_CONTEXT=", "DOCKER_TLS_VERIFY=", "DOCKER_HOST=tcp://"+server.Listener.Addr().String())
	return e
}

var apiVersion = regexp.MustCompile(`^/v[\d.]+`)

func (e *fakeEngine) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	const volume = `{"Name":"hadir_node-1",` +
		`"Labels":{"com.docker.compose.project":"hadir","com.docker.compose.volume":"node-1"}}`
	path := apiVersion.ReplaceAllString(r.URL.Path, "")
	w.Header().Set("Content-Type", "application/json")
	w.Header().Set("Api-Version", "1.47")

	body := "{}"
	switch {
	case r.Method != http.MethodGet && r.Method != http.MethodHead:
		e.mu.Lock()
		defer e.mu.Unlock()
		e.changes = append(e.changes, r.Method+" "+path)
	case path == "/containers/json", path == "/networks":
		body = "[]"
	case path == "/volumes":
		body = `{"Volumes":[` + volume + `]}`
	case path == "/volumes/hadir_node-1":
		body = volume
	case strings.HasPrefix(path, "/volumes/"), strings.HasPrefix(path, "/networks/"):
		w.WriteHeader(http.StatusNotFound)
	}
	fmt.Fprint(w, body)
}

// takeChanges returns the changes since the last call, one in a line.
func (e *fakeEngine) takeChanges() string {
	e.mu.Lock()
	defer e.mu.Unlock()
	changes := strings.Join(e.changes, "\n")
	e.changes = nil
	return changes
}

// newReleasedClone returns the updated clone of an installation of 0.8.0.
func newReleasedClone(t *testing.T, settings string) *composeClone {
	t.Helper()
	c := newClone(t, "hadir")
	c.write(".env", settings)
	c.write("docker-compose.override.yml", releasedOverride)
	return c
}

// moveInstallation runs the commands of the upgrade step in the manual.
func (c *composeClone) moveInstallation() {
	c.t.Helper()
	for _, command := range submatches(c.t, "`(mv [^`]+)`", "docs/operate/upgrade.md") {
		_, err := c.command(strings.Fields(command)...)
		must(c.t, err)
	}
}

func TestDemoDoesNotStartOnTheProjectOfAReleasedInstallation(t *testing.T) {
	for name, settings := range releasedSettings {
		c := newReleasedClone(t, settings)
		engine := c.useFakeEngine()
		for _, command := range []string{
			"up -d", "up -d --build", "up -d --no-deps node-1", "up -d --force-recreate mysql", "create",
			"run --rm --no-deps node-1 inspect /data",
		} {
			_, err := c.command(slices.Concat(c.compose, strings.Fields(command))...)
			if err == nil || !strings.Contains(err.Error(), "Run make up for the upgrade step") {
				t.Errorf("%s: %s: error %v, want a refusal that names the upgrade step", name, command, err)
			}
			// Before it refuses, run creates the empty volumes and networks of the demo.
			if changes := engine.takeChanges(); strings.Contains(changes, "/containers") {
				t.Errorf("%s: %s has sent %q", name, command, changes)
			}
		}
	}
}

func TestRemovingTheDemoKeepsTheVolumesOfAReleasedInstallation(t *testing.T) {
	const deletion = "DELETE /volumes/hadir_node-1"
	for name, settings := range releasedSettings {
		c := newReleasedClone(t, settings)
		engine := c.useFakeEngine()
		c.run("down", "-v")
		c.run("--profile", "*", "down", "-v", "--remove-orphans")
		if changes := engine.takeChanges(); strings.Contains(changes, deletion) {
			t.Errorf("%s: down -v has sent %q", name, changes)
		}
	}

	// The same command does reach the volume when it addresses the installation.
	c := newClone(t, "hadir").installation(releasedEnv)
	engine := c.useFakeEngine()
	c.run("down", "-v")
	if changes := engine.takeChanges(); !strings.Contains(changes, deletion) {
		t.Errorf("deploy/compose.sh down -v has sent %q, want %q", changes, deletion)
	}
}

func TestMakeNamesEachMissingUpgradeStepAndRunsNothing(t *testing.T) {
	for _, tc := range []struct{ file, text, want string }{
		{".env", releasedEnv, "mv .env deploy/installation.env"},
		{"docker-compose.override.yml", releasedOverride, "mv docker-compose.override.yml deploy/"},
		{"compose.override.yaml", releasedOverride, "mv compose.override.yaml deploy/"},
		{settingsFile, releasedSettings["one file"], "Remove COMPOSE_FILE"},
	} {
		c := newFakeInstallation(t, "")
		c.write(tc.file, tc.text)
		c.write("calls", "")
		for _, target := range []string{"up", "down", "pull", "secrets"} {
			if _, err := c.make(target); err == nil || !strings.Contains(err.Error(), tc.want) {
				t.Errorf("%s: make %s: error %v, want %q", tc.file, target, err, tc.want)
			}
		}
		if calls := c.read("calls"); calls != "" {
			t.Errorf("%s: make has run:\n%s", tc.file, calls)
		}
	}
}

func TestMovedInstallationKeepsItsVolumesAndPaths(t *testing.T) {
	needs.Programs(t, "shell", "mv")
	for name, settings := range releasedSettings {
		c := newReleasedClone(t, settings)
		c.moveInstallation()
		settings, _, _ = strings.Cut(c.read(settingsFile), "COMPOSE_FILE=")
		p := c.installation(settings).resolve()
		if diff := cmp.Diff(installationResources, p.resources()); diff != "" {
			t.Errorf("%s: resources (-want +got):\n%s", name, diff)
		}

		paths := []string{p.Secrets["cluster_key"].File}
		for _, v := range p.Services["node-1"].Volumes {
			paths = append(paths, v.Source)
		}
		want := []string{
			c.dir + "/secrets/cluster.key", "node-1", c.dir + "/backups/nodes", c.dir + "/secrets/webhooks",
		}
		if !slices.Equal(paths, want) {
			t.Errorf("%s: paths = %q, want %q", name, paths, want)
		}
		if got := c.resolve().Name; got != "hadir-demo" {
			t.Errorf("%s: docker compose addresses the project %s", name, got)
		}
	}
}
