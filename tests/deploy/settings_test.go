package deploy_test

import (
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"go.yaml.in/yaml/v4"

	"github.com/hadir-school/hadir/tests/needs"
)

// composeFile has the checked settings of installation.yml.
type composeFile struct {
	Services map[string]struct {
		Image       string
		ReadOnly    bool     `yaml:"read_only"`
		CapDrop     []string `yaml:"cap_drop"`
		CapAdd      []string `yaml:"cap_add"`
		Security    []string `yaml:"security_opt"`
		Privileged  bool
		Profiles    []string
		Volumes     []string
		Ports       []string
		Environment map[string]string
		Secrets     []string
		Healthcheck struct {
			Interval string
			Disable  bool
		}
		Deploy struct {
			Resources struct {
				Limits struct{ CPUs, Memory string }
			}
		}
		Networks map[string]struct {
			Address string `yaml:"ipv4_address"`
		}
	}
	Networks map[string]struct{ Internal string }
	Secrets  map[string]struct{ File string }
}

func compose(t *testing.T) (c composeFile) {
	t.Helper()
	if err := yaml.Unmarshal([]byte(file(t, installationFile)), &c); err != nil {
		t.Fatal(err)
	}
	return c
}

// TestContainersHaveMinimalPrivileges limits what an attacker could do in a container.
func TestContainersHaveMinimalPrivileges(t *testing.T) {
	c := compose(t)
	if len(c.Services) < 9 || c.Networks["cluster"].Internal != "${HADIR_NET_INTERNAL:-true}" {
		t.Errorf("%d services; the cluster's network is internal: %v", len(c.Services), c.Networks["cluster"].Internal)
	}
	addresses := make(map[string]string)
	for name, s := range c.Services {
		if !s.ReadOnly || !slices.Equal(s.CapDrop, []string{"ALL"}) || !slices.Contains(s.Security, "no-new-privileges:true") || s.Privileged {
			t.Errorf("%s has more rights than needed", name)
		}
		limits := s.Deploy.Resources.Limits
		if limits.CPUs == "" || limits.Memory == "" {
			t.Errorf("%s has no limits", name)
		}
		if s.Healthcheck.Interval != "10s" && !s.Healthcheck.Disable {
			t.Errorf("%s has a health check every %q", name, s.Healthcheck.Interval)
		}
		if other := addresses[s.Networks["cluster"].Address]; other != "" || s.Networks["cluster"].Address == "" {
			t.Errorf("%s has no address, or the one of %s", name, other)
		}
		addresses[s.Networks["cluster"].Address] = name
		engine := slices.ContainsFunc(s.Volumes, func(v string) bool { return strings.Contains(v, "docker.sock") })
		if engine != (name == "chaos") || len(s.CapAdd) > 0 && name != "chaos" {
			t.Errorf("%s has the engine's socket (%v) or capabilities %v", name, engine, s.CapAdd)
		}
		for _, port := range s.Ports {
			if name != "nginx" && !strings.HasPrefix(port, "127.0.0.1:") {
				t.Errorf("%s is open to the outside: %s", name, port)
			}
		}
		for key, value := range s.Environment {
			if secret := regexp.MustCompile(`(?i)(password|key|token|secret)$`); secret.MatchString(key) && value != "" {
				t.Errorf("%s has a secret in its environment: %s", name, key)
			}
		}
		for _, secret := range s.Secrets {
			if c.Secrets[secret].File == "" {
				t.Errorf("%s uses the secret %s, which is not defined", name, secret)
			}
		}
	}
	if p := c.Services["chaos"].Profiles; !slices.Equal(p, []string{"chaos"}) {
		t.Errorf("chaos starts by default: profiles %v", p)
	}
}

func TestNodesAllowPrometheusToReadMetrics(t *testing.T) {
	services := compose(t).Services
	want := services["prometheus"].Networks["cluster"].Address
	for _, node := range []string{"node-1", "node-2", "node-3"} {
		if got := services[node].Environment["HADIR_METRICS_ALLOW"]; got != want {
			t.Errorf("%s allows %q, want %q", node, got, want)
		}
	}
}

// TestSecretsAreCreatedOnce runs deploy/secrets.sh repeatedly. It must create every secret of the
// Compose file, with different values in each directory, and must keep existing ones.
func TestSecretsAreCreatedOnce(t *testing.T) {
	needs.Programs(t, "shell", "sh")
	dir := copyClone(t, "hadir").dir
	createSecrets := func(folder string) map[string]string {
		run := exec.Command("sh", filepath.Join(dir, "deploy/secrets.sh"), "absen.lan")
		run.Env = append(os.Environ(), "HADIR="+program(t), "HADIR_SECRETS="+filepath.Join(dir, folder))
		if out, err := run.CombinedOutput(); err != nil {
			t.Fatalf("%v\n%s", err, out)
		}
		files := make(map[string]string)
		for _, s := range compose(t).Secrets {
			_, name, ok := strings.Cut(s.File, "}/")
			if !ok {
				t.Fatalf("%s is not in the directory of the secrets", s.File)
			}
			b, err := os.ReadFile(filepath.Join(dir, folder, name))
			if err != nil || len(b) == 0 {
				t.Errorf("%s: %v", name, err)
			}
			files[name] = string(b)
		}
		return files
	}
	first, other := createSecrets("one"), createSecrets("two")
	for name, content := range first {
		if content == other[name] {
			t.Errorf("%s is the same in two directories", name)
		}
	}
	again := createSecrets("one")
	for name, content := range first {
		if kept := content == again[name]; kept == strings.HasPrefix(name, "tls/server.") { // with host names there is a new certificate
			t.Errorf("%s was kept: %v", name, kept)
		}
	}
	info, err := os.Stat(filepath.Join(dir, "one"))
	if err != nil || info.Mode().Perm() != 0o700 {
		t.Errorf("mode of the directory: %v %v", info.Mode(), err)
	}
	if info, err := os.Stat(filepath.Join(dir, "one/tls/ca.key")); err != nil || info.Mode().Perm() != 0o600 {
		t.Errorf("mode of the key of the certificate authority: %v %v", info.Mode(), err)
	}
	if !strings.Contains(first["redis.url"], strings.TrimPrefix(strings.TrimSpace(first["redis.conf"]), "requirepass ")) ||
		!strings.Contains(first["export.url"], first["mysql.password"]) {
		t.Error("the passwords in URLs and servers differ")
	}
}

// TestEverySettingExists checks that hadir reads every variable that the files set. Others would
// have no effect.
func TestEverySettingExists(t *testing.T) {
	name := regexp.MustCompile(`\bHADIR_[A-Z0-9_]+`)
	read := make(map[string]bool)
	for _, command := range [][]string{{"serve"}, {"chaos"}, {"backup"}, {"cluster", "status"}, {"health"}} {
		for _, v := range name.FindAllString(hadir(t, append(command, "--help")...), -1) {
			read[v] = true
		}
	}
	if len(read) < 30 {
		t.Fatalf("only %d variables in the help: %v", len(read), slices.Sorted(maps.Keys(read)))
	}
	for service, s := range compose(t).Services {
		for key := range s.Environment {
			if strings.HasPrefix(key, "HADIR_") && !read[key] {
				t.Errorf("%s sets %s, which no command reads", service, key)
			}
		}
	}
	for _, path := range []string{"deploy/kubernetes/hadir.yaml", "deploy/systemd/hadir.env.example"} {
		text := file(t, path)
		for _, line := range strings.Split(text, "\n") {
			if v := name.FindString(line); v != "" && (strings.Contains(line, "name: "+v) || strings.HasPrefix(strings.TrimLeft(line, "#"), v+"=")) && !read[v] {
				t.Errorf("%s sets %s, which no command reads", path, v)
			}
		}
	}
	// The Compose file and installation.env.example have the same variables.
	used, offered := make(map[string]bool), make(map[string]bool)
	for _, m := range regexp.MustCompile(`\$\{([A-Z_]+)`).FindAllStringSubmatch(file(t, installationFile), -1) {
		used[m[1]] = true
	}
	for _, v := range submatches(t, `(?m)^#?([A-Z_]+)=`, settingsFile+".example") {
		offered[v] = true
	}
	for v := range offered {
		if !used[v] && v != "COMPOSE_PROFILES" { // Compose itself reads this one.
			t.Errorf("installation.env.example has %s, which installation.yml does not read", v)
		}
	}
	for v := range used {
		// make docker sets these two.
		if !offered[v] && v != "HADIR_VERSION" && v != "HADIR_COMMIT" {
			t.Errorf("installation.yml reads %s, which is not in installation.env.example", v)
		}
	}
}
