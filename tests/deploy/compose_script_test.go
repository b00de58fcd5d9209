package deploy_test

import (
	"cmp"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/tests/needs"
)

// The tests in this file run make up, make down and make pull with fake programs. They need no container engine.

// fakeProgram records its arguments in the file calls, and then runs the script in the file responses.
const fakeProgram = `#!/bin/sh
echo "${0##*/} $*" >>calls
. ./responses
`

// newFakeInstallation returns a clone in which docker and Compose run a case statement on their arguments.
func newFakeInstallation(t *testing.T, cases string) *composeClone {
	t.Helper()
	needs.Programs(t, "make", "make")
	c := copyClone(t, "hadir")
	c.write(settingsFile, releasedEnv)
	c.write("responses", "case \"$*\" in\n"+cases+"\nesac\n")

	programs := t.TempDir()
	for _, name := range []string{"docker", "compose"} {
		must(t, os.WriteFile(filepath.Join(programs, name), []byte(fakeProgram), 0o700))
	}
	c.env = append(c.env, "COMPOSE=compose", "PATH="+programs+":"+os.Getenv("PATH"), "HADIR_UP_WAIT=0")
	return c
}

func TestUpNamesEachErrorAndItsRemedy(t *testing.T) {
	const noRoute = "cannot connect to mysql://mysql:3306/hadir: no route to host"
	for _, tc := range []struct {
		command, output string // that fails
		want            []string
	}{
		{"node-2 hadir connections", "hadir: " + noRoute, []string{"node-2: " + noRoute, "make down up"}},
		{"node-3 hadir health", "hadir: /readyz returned 503", []string{"node-3: /readyz", "make down up"}},
		{"nginx wget", "", []string{"nginx: it does not respond", "deploy/compose.sh logs"}},
		{"hadir connections", "Error 1045 (28000): Access denied", []string{"node-1: Error", "empty volume"}},
		{"hadir connections", "hadir: unexpected argument connections", []string{"make docker"}},
		{"up -d", "network has active endpoints", []string{"active endpoints", "make down up"}},
	} {
		c := newFakeInstallation(t, "*'"+tc.command+"'*) echo '"+tc.output+"' >&2; exit 1 ;;")
		out, err := c.make("up")
		if err == nil {
			t.Errorf("%s: make up succeeded:\n%s", tc.command, out)
			continue
		}
		for _, want := range tc.want {
			if !strings.Contains(err.Error(), want) {
				t.Errorf("%s: the output lacks %q:\n%v", tc.command, want, err)
			}
		}
	}
}

func TestUpWaitsForAServiceThatIsStarting(t *testing.T) {
	c := newFakeInstallation(t, `*connections) [ -e started ] || { touch started; exit 1; } ;;
*"port nginx 8443") echo 0.0.0.0:8443 ;;`)
	c.env = append(c.env, "HADIR_UP_WAIT=600")
	out, err := c.make("up")
	must(t, err)
	n := strings.Count(c.read("calls"), "node-1 hadir connections")
	if n != 2 || !strings.Contains(out, "0.0.0.0:8443") {
		t.Errorf("make up checked node-1 %d times, want 2, and printed:\n%s", n, out)
	}
}

func TestRunningMonitoringStaysOnUnlessItIsSwitchedOff(t *testing.T) {
	const (
		isRunning = `*"ps -q prometheus") echo 0123abcd ;;`
		on        = "\nCOMPOSE_PROFILES=observe\n"
		off       = "COMPOSE_PROFILES=\n"
	)
	for name, tc := range map[string]struct{ responses, setting, want string }{
		"started with --profile": {isRunning, "", on},
		"switched off":           {isRunning, off, off},
		"never started":          {"", "", ""},
	} {
		c := newFakeInstallation(t, tc.responses)
		c.write(settingsFile, releasedEnv+tc.setting)
		_, err := c.make("down", "up")
		must(t, err)
		if got := c.read(settingsFile); got != releasedEnv+tc.want {
			t.Errorf("%s: settings = %q, want %q", name, got, releasedEnv+tc.want)
		}
		if calls := c.read("calls"); !strings.Contains(calls, ".yml --profile * down --remove-orphans\n") {
			t.Errorf("%s: make down leaves containers of a profile:\n%s", name, calls)
		}
	}
}

func TestUpMakesOnlyTheMountedFilesOfAPrivateCloneReadable(t *testing.T) {
	c := newFakeInstallation(t, "")
	for _, command := range [][]string{{"chmod", "-R", "go=", "."}, {"make", "up"}} {
		_, err := c.command(command...)
		must(t, err)
	}

	var mounted []string
	for _, service := range compose(t).Services {
		for _, volume := range service.Volumes {
			if source, isInClone := strings.CutPrefix(volume, "./"); isInClone {
				source, _, _ = strings.Cut(source, ":")
				mounted = append(mounted, source+"/")
			}
		}
	}
	if len(mounted) < 4 {
		t.Fatalf("mounted folders = %q, want those of nginx, Prometheus and Grafana", mounted)
	}

	must(t, fs.WalkDir(os.DirFS(c.dir), "deploy", func(path string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		info, err := entry.Info()
		if err != nil {
			return err
		}
		var want fs.FileMode
		if slices.ContainsFunc(mounted, func(folder string) bool { return strings.HasPrefix(path+"/", folder) }) {
			want = info.Mode() >> 6 & 0o5
		}
		if got := info.Mode() & 0o7; got != want {
			t.Errorf("%s: others have the permissions %o, want %o", path, got, want)
		}
		return nil
	}))
}

func TestNodesCanWriteToABackupFolderThatOthersCannotEnter(t *testing.T) {
	for _, node := range nodes {
		s := compose(t).Services[node]
		mount := "${HADIR_BACKUPS:-./backups}/nodes:" + s.Environment["HADIR_BACKUP_DIR"] + ":z"
		if !slices.Contains(s.Volumes, mount) {
			t.Errorf("%s mounts %q, want %q", node, s.Volumes, mount)
		}
	}
}

// Only a real Compose can tell which folder a setting means.
func TestMakeCreatesTheBackupFolderThatComposeMounts(t *testing.T) {
	command := findCompose(t)
	program, err := exec.LookPath(command[0])
	must(t, err)
	config := fmt.Sprintf("*' config') exec '%s' %s \"$@\" ;;\n", program, strings.Join(command[1:], " "))

	long := strings.Repeat("a long name ", 9) + "that is folded"
	for _, tc := range []struct{ target, setting, dir string }{
		{"up", "", "backups"},
		{"pull", `HADIR_BACKUPS="./school's disk #2"`, "school's disk #2"},
		{"up", "HADIR_BACKUPS=~/backups # on the other disk", "home/backups"},
		{"up", "HADIR_BACKUPS='./" + long + "'", long},
	} {
		c := newFakeInstallation(t, config+`*"config --services") echo mysql ;;`)
		c.write(settingsFile, releasedEnv+tc.setting+"\n")
		// Docker looks for the plugin of Compose below the real home.
		plugins := cmp.Or(os.Getenv("DOCKER_CONFIG"), filepath.Join(os.Getenv("HOME"), ".docker"))
		c.env = append(c.env, "HOME="+filepath.Join(c.dir, "home"), "DOCKER_CONFIG="+plugins)
		_, err := c.make(tc.target)
		must(t, err)
		for dir, want := range map[string]fs.FileMode{tc.dir: 0o700, tc.dir + "/nodes": fs.ModeSetgid | 0o777} {
			info, err := os.Stat(filepath.Join(c.dir, dir))
			must(t, err)
			if got := info.Mode() &^ fs.ModeDir; got != want {
				t.Errorf("make %s: %s has the mode %v, want %v", tc.target, dir, got, want)
			}
		}
	}
}

func TestMakeNamesWhatIsMissing(t *testing.T) {
	c := newFakeInstallation(t, `"version --short") echo 1.29.2 ;;`)
	if _, err := c.make("up"); err == nil || !strings.Contains(err.Error(), "install the Compose plugin") {
		t.Errorf("with Compose 1.29: %v", err)
	}

	must(t, os.Remove(filepath.Join(c.dir, settingsFile)))
	if _, err := c.make("down"); err == nil || !strings.Contains(err.Error(), "run make secrets") {
		t.Errorf("without settings: %v", err)
	}
	if calls := c.read("calls"); calls != "compose version --short\n" {
		t.Errorf("calls:\n%s", calls)
	}
}

func TestPullGetsEveryImageThatIsNotBuiltHere(t *testing.T) {
	c := newFakeInstallation(t, `*"config --services") printf '%s\n' mysql node-1 node-2 nginx grafana ;;`)
	_, err := c.make("pull")
	must(t, err)

	want := "docker pull " + strings.Join(baseImages(t), "\ndocker pull ") + "\n"
	calls := c.read("calls")
	if !strings.Contains(calls, want) || !strings.HasSuffix(calls, ".yml pull mysql nginx grafana\n") {
		t.Errorf("calls:\n%s", calls)
	}
}

func TestSecretsBelongToTheCallerUnderAnyEngine(t *testing.T) {
	for options, want := range map[string]string{
		"[name=seccomp,profile=builtin name=rootless]": "--user 0:0 ",
		"[name=seccomp,profile=builtin]":               "--user 1000:1000 ",
	} {
		c := newFakeInstallation(t, "info*) echo '"+options+"' ;;\nrun*) exit 1 ;;")
		c.write("id", "#!/bin/sh\necho 1000\n")
		must(t, os.Chmod(filepath.Join(c.dir, "id"), 0o700))

		_, err := c.command("sh", "-c", `PATH=$PWD:$PATH exec sh deploy/secrets.sh`)
		if calls := c.read("calls"); err == nil || !strings.Contains(calls, want) {
			t.Errorf("%s: error %v, want a failed docker run with %q:\n%s", options, err, want, calls)
		}
	}
}
