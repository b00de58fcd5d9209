package host

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"sync"

	"github.com/hadir-school/hadir/internal/clock"
)

const (
	settingsFile = "/etc/hadir/host.json"    // the Settings
	envFile      = "/etc/hadir/host.env"     // the settings that the schools' systemd units need
	keyFile      = "/etc/hadir/operator.key" // encrypts the schools' keys in the off-site storage
	envDir       = "/etc/hadir/schools"      // contains NAME.env, the extra flags of one school
	stateDir     = "/var/lib/hadir-host"
	schoolsDir   = stateDir + "/schools"            // a folder in it registers a school
	programsDir  = stateDir + "/programs"           // the binaries that the schools run
	dataParent   = "/var/lib/private/hadir-schools" // contains each school's data directory
	socketParent = "/run/hadir-schools"             // contains the sockets through which nginx reaches a school

	// asideDir contains the data of removed schools, and data that a restore has replaced. It is beside the data
	// directories, so that a rename can move them there.
	asideDir = dataParent + "/.removed"
	// stampLayout is the time in the name of a folder that is set aside.
	stampLayout = "2006-01-02-150405"
	// parallel is how many schools start at once.
	parallel = 4
)

// ErrNoHost means that hadir host init has not run on this machine.
var ErrNoHost = errors.New("this machine is not a host yet: run hadir host init, or hadir host restore after a loss")

// Host is a machine on which an operator runs many schools, each as a systemd service behind a shared nginx. Its
// methods must run as root.
type Host struct {
	Root    string // the top of the file system: "/" except in tests
	Program string // path of the running binary
	Version string // version of that binary
	Clock   clock.Clock
	// Out receives the results, and Progress a line for each step.
	Out, Progress io.Writer

	printing sync.Mutex
}

func (h *Host) path(parts ...string) string { return filepath.Join(h.Root, filepath.Join(parts...)) }

func (h *Host) dataDir(school string) string { return h.path(dataParent, school) }

// print writes a line of the result.
func (h *Host) print(format string, args ...any) {
	h.printing.Lock()
	defer h.printing.Unlock()
	fmt.Fprintf(h.Out, format+"\n", args...)
}

// note writes a line of progress.
func (h *Host) note(format string, args ...any) {
	h.printing.Lock()
	defer h.printing.Unlock()
	fmt.Fprintf(h.Progress, format+"\n", args...)
}

// settings returns the stored settings, or ErrNoHost.
func (h *Host) settings() (Settings, error) {
	raw, err := os.ReadFile(h.path(settingsFile))
	if errors.Is(err, fs.ErrNotExist) {
		return Settings{}, ErrNoHost
	} else if err != nil {
		return Settings{}, err
	}

	var s Settings
	if err := json.Unmarshal(raw, &s); err != nil {
		return Settings{}, fmt.Errorf("cannot read %s: %w: run hadir host init again", settingsFile, err)
	}
	return s, nil
}

// schools returns the names of all schools, in order.
func (h *Host) schools() ([]string, error) {
	entries, err := os.ReadDir(h.path(schoolsDir))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	var names []string
	for _, e := range entries {
		if e.IsDir() && namePattern.MatchString(e.Name()) {
			names = append(names, e.Name())
		}
	}
	return names, nil
}

// selectSchools returns the given names, or all schools if there are none. An unknown name is an error.
func (h *Host) selectSchools(given []string) ([]string, error) {
	if _, err := h.settings(); err != nil {
		return nil, err
	}
	all, err := h.schools()
	if err != nil || len(given) == 0 {
		return all, err
	}

	names, err := checkNames(given)
	if err != nil {
		return nil, err
	}
	for _, name := range names {
		if !slices.Contains(all, name) {
			return nil, unknownSchool(name)
		}
	}
	return names, nil
}

func unknownSchool(name string) error {
	return fmt.Errorf("this host has no school %s: hadir host list shows the names", name)
}

// makeDir creates a directory and its parents. Each new directory gets exactly mode, whatever the umask.
func makeDir(dir string, mode fs.FileMode) error {
	if _, err := os.Stat(dir); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if err := makeDir(filepath.Dir(dir), mode); err != nil {
		return err
	}
	if err := os.Mkdir(dir, mode); err != nil && !errors.Is(err, fs.ErrExist) {
		return err
	}
	return os.Chmod(dir, mode)
}

// ignoreMissing returns nil if an error means that a file does not exist.
func ignoreMissing(err error) error {
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return err
}
