package deploy_test

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"go.yaml.in/yaml/v4"
)

// The tests in this file ask Compose what it would run. They need no container engine.

// resolvedProject is the output of docker compose config.
type resolvedProject struct {
	Name     string
	Services map[string]struct {
		Image       string
		Build       any
		Profiles    []string
		Environment map[string]string
		DependsOn   map[string]struct{ Condition string } `yaml:"depends_on"`
		Networks    map[string]struct{ Priority int }
		Security    []string `yaml:"security_opt"`
		Volumes     []struct {
			Type, Source string
			Bind         struct{ SELinux string }
		}
		Ports []struct {
			HostIP    string `yaml:"host_ip"`
			Published string
		}
	}
	Volumes, Secrets map[string]struct{ Name, File string }
	Networks         map[string]struct {
		Name     string
		Internal bool
	}
}

var configWithProfiles = []string{"--profile", "buttons", "--profile", "chaos", "--profile", "observe", "config"}

func (c *composeClone) resolve() (p resolvedProject) {
	c.t.Helper()
	must(c.t, yaml.Unmarshal([]byte(c.run(configWithProfiles...)), &p))
	return p
}

// resources returns what a project owns on its host.
func (p resolvedProject) resources() []string {
	var all []string
	for _, s := range p.Services {
		if s.Build != nil {
			all = append(all, "build "+s.Image)
		}
		for _, port := range s.Ports {
			all = append(all, "port "+port.HostIP+":"+port.Published)
		}
	}
	for _, v := range p.Volumes {
		all = append(all, "volume "+v.Name)
	}
	for _, n := range p.Networks {
		all = append(all, "network "+n.Name)
	}
	slices.Sort(all)
	return all
}

// releasedEnv contains the settings that make secrets has written since 0.1.0, without comments.
const releasedEnv = "COMPOSE_PROJECT_NAME=hadir\nHADIR_SECRETS=./secrets\n"

// The folder has the name of an installation's project.
func TestCloneIsTheDemoOnLoopback(t *testing.T) {
	c := newClone(t, "hadir")
	c.env = append(c.env, "HADIR_BIND=0.0.0.0", "HADIR_IMAGE=hadir:dev")
	p := c.resolve()
	if p.Name != "hadir-demo" || len(p.Secrets) > 0 {
		t.Errorf("project %s has the secrets %v, want hadir-demo without any", p.Name, p.Secrets)
	}
	want := []string{
		"build hadir-demo:dev", "network hadir-demo_demo", "network hadir-demo_demo-port",
		"port 127.0.0.1:", "port 127.0.0.1:8080",
		"volume hadir-demo_demo-mysql", "volume hadir-demo_demo-node-1", "volume hadir-demo_demo-node-2",
		"volume hadir-demo_demo-node-3", "volume hadir-demo_demo-redis", "volume hadir-demo_demo-school",
	}
	if diff := cmp.Diff(want, p.resources()); diff != "" {
		t.Errorf("resources (-want +got):\n%s", diff)
	}

	c.installation(releasedEnv)
	if diff := cmp.Diff(p, c.resolve()); diff != "" {
		t.Errorf("the demo differs beside an installation:\n%s", diff)
	}
}

func TestOneSettingOpensOnlyTheAudiencesPortToTheNetwork(t *testing.T) {
	c := newClone(t, "hadir")
	c.env = append(c.env, "HADIR_DEMO_AUDIENCE=192.0.2.15:8200")
	p := c.resolve()
	got := slices.DeleteFunc(p.resources(), func(r string) bool { return !strings.HasPrefix(r, "port ") })
	if want := []string{"port 127.0.0.1:8080", "port 192.0.2.15:8200"}; !slices.Equal(got, want) {
		t.Errorf("ports = %q, want %q", got, want)
	}
	if ports := p.Services["demo"].Ports; len(ports) != 1 || ports[0].HostIP != "192.0.2.15" {
		t.Errorf("the service demo publishes %v, want the port of the audience", ports)
	}
}

func TestDemoMountsTheEnginesSocketOnlyInProfiles(t *testing.T) {
	got := map[string]string{}
	for name, s := range newClone(t, "hadir").resolve().Services {
		for _, v := range s.Volumes {
			if strings.Contains(v.Source, "docker.sock") {
				got[name] = strings.Join(s.Profiles, ",") + " for " + s.Environment["HADIR_COMPOSE"]
			}
		}
	}
	want := map[string]string{"buttons": "buttons for hadir-demo", "chaos": "chaos for hadir-demo"}
	if !maps.Equal(got, want) {
		t.Errorf("profiles and projects of the services with the socket = %v, want %v", got, want)
	}
}

func TestServicesFitDockerDesktopAndSELinux(t *testing.T) {
	demo := newClone(t, "hadir")
	for _, c := range []*composeClone{demo, demo.installation(releasedEnv)} {
		p := c.resolve()
		for name, s := range p.Services {
			// Compose orders the networks by priority, and then by name.
			first := slices.MaxFunc(slices.Sorted(maps.Keys(s.Networks)), func(a, b string) int {
				return s.Networks[a].Priority - s.Networks[b].Priority
			})
			if len(s.Ports) > 0 && p.Networks[first].Internal {
				t.Errorf("%s of %s publishes a port, but its first network %s is internal", name, p.Name, first)
			}
			for _, v := range s.Volumes {
				if v.Type == "bind" && v.Bind.SELinux != "z" && !slices.Contains(s.Security, "label:disable") {
					t.Errorf("%s of %s cannot read %s under SELinux", name, p.Name, v.Source)
				}
			}
		}
	}
}

func TestDemoNeedsNeitherAReadableCloneNorAHealthyDatabase(t *testing.T) {
	for name, s := range newClone(t, "hadir").resolve().Services {
		if len(s.Profiles) > 0 {
			continue
		}
		for _, v := range s.Volumes {
			if v.Type == "bind" {
				t.Errorf("%s mounts %s", name, v.Source)
			}
		}
		for other := range s.DependsOn {
			if other != "demo" {
				t.Errorf("%s waits for %s", name, other)
			}
		}
	}
}

// installationResources is what an installation with the default settings has owned since 0.8.0.
var installationResources = []string{
	"build hadir:dev", "network hadir_cluster", "network hadir_front",
	"port 0.0.0.0:8080", "port 0.0.0.0:8443", "port 127.0.0.1:3000", "port 127.0.0.1:8090", "port 127.0.0.1:9090",
	"volume hadir_grafana", "volume hadir_mysql", "volume hadir_node-1", "volume hadir_node-2",
	"volume hadir_node-3", "volume hadir_prometheus", "volume hadir_redis",
}

func TestInstallationKeepsItsVolumesAndPorts(t *testing.T) {
	c := newClone(t, "renamed").installation(file(t, settingsFile+".example"))
	c.write(".env", "COMPOSE_PROJECT_NAME=my-demo\n")
	if diff := cmp.Diff(installationResources, c.resolve().resources()); diff != "" {
		t.Errorf("resources (-want +got):\n%s", diff)
	}
}

func TestOverrideFileOfTheManualAppliesToTheInstallation(t *testing.T) {
	_, override, _ := strings.Cut(file(t, "docs/operate/compose.md"), "```yaml\n")
	override, _, _ = strings.Cut(override, "```")
	c := newClone(t, "hadir").installation(releasedEnv)
	c.write("deploy/installation.override.yml", override)

	services := c.resolve().Services
	for _, node := range nodes {
		if got := services[node].Environment; got["HADIR_WEBHOOK_FILE"] == "" || got["HADIR_NODE_ID"] != node {
			t.Errorf("%s lacks the override or its own settings: %v", node, got)
		}
	}
}

func TestOneSettingLetsTheNodesReachAGateway(t *testing.T) {
	for setting, want := range map[string]bool{"": true, "HADIR_NET_INTERNAL=false\n": false} {
		p := newClone(t, "hadir").installation(releasedEnv + setting).resolve()
		if got := p.Networks["cluster"].Internal; got != want {
			t.Errorf("with %q the network is internal: %t, want %t", setting, got, want)
		}
	}
}

func TestBothProjectsLoadWithoutAWarning(t *testing.T) {
	demo := newClone(t, "hadir")
	for _, c := range []*composeClone{demo, demo.installation(releasedEnv)} {
		out, err := c.command(slices.Concat([]string{"sh", "-c", `"$@" config --quiet 2>&1`, "sh"}, c.compose)...)
		must(t, err)
		if out != "" {
			t.Errorf("%s prints:\n%s", c.compose, out)
		}
	}
}
