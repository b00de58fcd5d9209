package choices

import (
	"os"
	"path/filepath"
)

// The default data directories of hadir serve and of the Debian package.
const (
	DefaultDir = "./data"
	PackageDir = "/var/lib/hadir"
)

// Find returns the data directory that a command on this machine means. If the given one is the default and does not
// exist, that is the directory of the package, provided that it exists.
func Find(given string) string { return find(given, PackageDir) }

func find(given, packaged string) string {
	if filepath.Clean(given) != filepath.Clean(DefaultDir) {
		return given
	}
	if _, err := os.Stat(given); !isMissing(err) {
		return given
	}
	if _, err := os.Stat(packaged); err != nil {
		return given
	}
	return packaged
}
