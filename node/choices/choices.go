// Package choices stores the configuration that /setup or hadir join selected for this machine, so that hadir serve
// can start without flags.
//
// # Files
//
// These files in the data directory are written atomically, with mode 0600:
//
//	setup.json    the Pass (the secret and the address of the setup pages), while the machine awaits setup
//	cluster.key   the cluster key, in the format of --cluster-key-file
//	choices.json  the Choices
//
// [Create] writes choices.json after the key. If the machine crashes between the two writes, it still awaits setup.
package choices

import (
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"syscall"

	"github.com/hadir-school/hadir/cluster/datadir"
	"github.com/hadir-school/hadir/internal/fsync"
	"github.com/hadir-school/hadir/internal/private"
	"github.com/hadir-school/hadir/node/textfile"
)

const (
	choicesFile = "choices.json"
	keyFile     = "cluster.key"
	passFile    = "setup.json"
)

var (
	// ErrNone means that the data directory has no choices: its node runs by flags, or is not set up yet.
	ErrNone = errors.New("this data directory has no stored choices")
	// ErrSetUp means that the data directory already belongs to a node.
	ErrSetUp = errors.New("this data directory is already set up")
)

// Choices contains the settings of one machine. Each field corresponds to a flag of hadir serve.
type Choices struct {
	Node       string `json:"node"`
	HTTPAddr   string `json:"http_addr"`
	PeerAddr   string `json:"peer_addr"`
	GossipAddr string `json:"gossip_addr"`
	// Host is the IP address at which this machine was reached during the setup. Only the operator changes it
	// afterwards. It is optional: see [Choices.Advertise].
	Host string   `json:"host,omitempty"`
	Join []string `json:"join,omitempty"` // addresses of nodes of the cluster to join
	// Founding is nil unless this node has yet to create its cluster.
	Founding *Founding `json:"founding,omitempty"`
}

// Founding is the request to found (create) a new cluster. The node removes it once the cluster exists, so that the
// node does not create a second cluster after losing its data.
type Founding struct {
	School     string `json:"school"`
	TimeZone   string `json:"time_zone"`
	AdminName  string `json:"admin_name"`
	AdminEmail string `json:"admin_email"`
	AdminHash  string `json:"admin_password_hash"`
	// NoGate and NoStaff turn off check-ins at the school's gate, and the attendance of staff.
	NoGate  bool `json:"no_gate,omitempty"`
	NoStaff bool `json:"no_staff_attendance,omitempty"`
	// Restore means that the school comes from the backup at [BackupPath], which also supplies its name and its
	// administrators.
	Restore bool `json:"restore,omitempty"`
}

// Load reads the choices of a data directory. The error is ErrNone if it has none.
func Load(dir string) (Choices, error) {
	var c Choices
	err := readJSON(filepath.Join(dir, choicesFile), &c)
	if isMissing(err) {
		return c, ErrNone
	}
	return c, err
}

// Save replaces the choices of a data directory.
func Save(dir string, c Choices) error { return datadir.WriteMarker(dir, choicesFile, c) }

// KeyPath returns the path of the cluster key in a data directory.
func KeyPath(dir string) string { return filepath.Join(dir, keyFile) }

// BackupPath returns the path of the backup that the setup has received for a restore.
func BackupPath(dir string) string { return filepath.Join(dir, "restore.backup") }

// Create ends the setup of a data directory: it stores the choices and the cluster key, and revokes the pass.
// The error is ErrSetUp unless the directory [NeedsSetup].
func Create(dir string, c Choices, key string) error {
	if needed, err := NeedsSetup(dir); err != nil {
		return err
	} else if !needed {
		return ErrSetUp
	}
	if err := makeDir(dir); err != nil {
		return err
	}
	if err := SaveKey(dir, key); err != nil {
		return err
	}
	if err := Save(dir, c); err != nil {
		return err
	}
	return RemovePass(dir)
}

// NeedsSetup reports whether a data directory has neither a node's data nor choices that found or join a cluster. It
// therefore also reports true for a node that founded its school and then lost its data.
func NeedsSetup(dir string) (bool, error) {
	for _, name := range []string{datadir.Node, datadir.State, datadir.Log, datadir.Segments, datadir.Snapshots} {
		if _, err := os.Lstat(filepath.Join(dir, name)); !isMissing(err) {
			return false, err
		}
	}
	c, err := Load(dir)
	if errors.Is(err, ErrNone) {
		return true, nil
	}
	return err == nil && c.Founding == nil && len(c.Join) == 0, err
}

// SaveKey stores the cluster key. A different earlier key is kept in another file, because old backups may need it.
func SaveKey(dir, key string) error {
	key = strings.TrimSpace(key) + "\n"
	path := KeyPath(dir)
	earlier, err := os.ReadFile(path)
	if err != nil && !isMissing(err) {
		return err
	}
	if string(earlier) == key {
		return nil
	}
	if err == nil {
		if err := fsync.WriteFile(path+".old-"+rand.Text(), earlier); err != nil {
			return err
		}
	}
	return fsync.WriteFile(path, []byte(key))
}

func makeDir(dir string) error {
	if _, err := os.Stat(dir); !isMissing(err) {
		return err
	}
	if err := private.MkdirAll(dir); err != nil {
		return err
	}
	return fsync.Dir(filepath.Dir(filepath.Clean(dir)))
}

func readJSON(path string, v any) error {
	text, err := textfile.Read(path)
	if err != nil {
		return err
	}
	if err := json.Unmarshal([]byte(text), v); err != nil {
		return fmt.Errorf("cannot read %s: %w: correct the file, or put back a copy", path, err)
	}
	return nil
}

// isMissing reports whether err means that a path does not exist. That includes a path whose parent is a regular file.
func isMissing(err error) bool {
	return errors.Is(err, fs.ErrNotExist) || errors.Is(err, syscall.ENOTDIR)
}
