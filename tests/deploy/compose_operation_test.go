package deploy_test

import (
	"errors"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/tests/ports"
)

// The tests in this file operate an installation or the demo on a container engine, as the manual describes.

// mustMake runs targets of the Makefile.
func (s *composeProject) mustMake(targets ...string) {
	s.t.Helper()
	_, err := s.make(targets...)
	must(s.t, err)
}

// makePrivate makes the project's files accessible only to their owner, as if they had been cloned under umask 077.
func (s *composeProject) makePrivate() {
	s.t.Helper()
	_, err := s.command("chmod", "-R", "go=", ".")
	must(s.t, err)
}

// network returns the name of the only network of a service.
func (s *composeProject) network(service string) string {
	s.t.Helper()
	return docker(s.t, "inspect", "-f", "{{.HostConfig.NetworkMode}}", s.containers(service)[0])
}

func TestComposeSurvivesChangedSettingsWithMonitoring(t *testing.T) {
	s := newProject(t)
	must(t, checkImages(serviceImages(t, installationFile)...))
	s.makePrivate()
	s.install()
	port, err := ports.Free(2)
	must(t, err)
	settings := fmt.Sprintf("HADIR_PROMETHEUS_PORT=%d\nHADIR_GRAFANA_PORT=%d\n", port, port+1)
	s.write(settingsFile, s.read(settingsFile)+settings)

	s.mustMake("up")
	s.run("--profile", "observe", "up", "-d", "--no-build")
	admin := s.client()
	admin.signIn("admin@hadir.example", s.password)
	decision := admin.acceptedCheckIn()

	// The demo of this project does not run, so its addresses are free.
	moved := strings.Replace(s.read(settingsFile), "HADIR_NET="+s.net, "HADIR_NET="+s.demoNet, 1)
	s.write(settingsFile, moved+"HADIR_NET_INTERNAL=false\nHADIR_NODE_MEMORY=600M\nHADIR_RAFT_MULTIPLIER=2\n")
	s.mustMake("down", "up")
	s.healthy("prometheus", "grafana")
	admin.wantStatus(http.StatusOK, "GET", decision, nil)
	s.awaitExport()
	for _, service := range []string{"nginx", "prometheus", "grafana"} {
		if got := s.network(service); got != s.project+"_front" {
			t.Errorf("the first network of %s is %s, which is internal", service, got)
		}
	}
}

func TestComposeUpNamesTheRemedyForALostAddress(t *testing.T) {
	s := newProject(t)
	s.install()
	s.mustMake("up")
	for _, verb := range []string{"disconnect", "connect"} {
		docker(t, "network", verb, s.network("redis"), s.containers("redis")[0])
	}

	_, err := s.make("up", "HADIR_UP_WAIT=0")
	const fault, remedy = "node-1: cannot connect to redis://redis:6379", "Run make down up"
	if err == nil || !strings.Contains(err.Error(), fault) || !strings.Contains(err.Error(), remedy) {
		t.Fatalf("make up: %v, want %q and %q", err, fault, remedy)
	}
	t.Log(err)
	s.mustMake("down", "up")
}

func TestComposeDemoRepairsADisconnectedNode(t *testing.T) {
	s := newProject(t)
	s.startDemo(s.demoURL)
	p := openServersPage(t, s.demoURL)
	disconnect := func(verbs ...string) (node string) {
		node = p.read("[data-role=follower] h2 span", "node-")
		for _, verb := range verbs {
			docker(t, "network", verb, s.network(node), s.containers(node)[0])
		}
		return node
	}
	faults := [][]string{{"disconnect"}, {"disconnect", "connect"}}

	for _, verbs := range faults {
		node := disconnect(verbs...)
		command := p.read(card(node, "down")+".commands", "^docker compose up ")
		s.run(strings.Fields(command)[2:]...)
		p.read(card(node, "follower"), node)
	}

	s.run("up", "-d", "--no-build", "buttons")
	for _, verbs := range faults {
		node := disconnect(verbs...)
		button := card(node, "down") + "[aria-label^=Start]"
		p.read(button, "Start")
		must(t, p.Click(button))
		p.read(card(node, "follower"), node)
	}
}

func TestComposeDemoStartsInAPrivateCloneAfterAnInterruptedSetupOfMySQL(t *testing.T) {
	s := newProject(t)
	s.makePrivate()
	s.run("up", "-d", "--no-build", "mysql")
	mysql := s.containers("mysql")[0]
	// The image takes this folder for a finished setup. The user is created seconds later.
	docker(t, "exec", mysql, "sh", "-c", "until [ -d /var/lib/mysql/mysql ]; do sleep 0.05; done")
	docker(t, "kill", mysql)
	if out := s.try("run", "--rm", "--entrypoint", "ls", "mysql", "-A", "/demo"); !strings.Contains(out, "unfinished") {
		t.Fatalf("MySQL was killed after its setup:\n%s", out)
	}

	s.startDemo(s.demoURL)
	s.awaitExport()

	// A finished setup is never repeated.
	s.run("exec", "-T", "mysql", "mysql", "-uroot", "-e", "CREATE DATABASE kept")
	s.run("restart", "mysql")
	s.awaitSQL("SHOW DATABASES LIKE 'kept'", "kept")
}

func TestComposeDemoStartsWhileMySQLIsDown(t *testing.T) {
	s := newProject(t)
	s.write("docker-compose.override.yml", `services: {mysql: {command: ["false"]}}`)
	s.startDemo(s.demoURL).acceptedCheckIn()
	eventually(t, func() error {
		if out := s.try("logs", "demo"); !strings.Contains(out, "demo continues without MySQL") {
			return errors.New(out)
		}
		return nil
	})
}
