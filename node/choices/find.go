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

// Find returns the data directory that a command should use. That is the given directory, with one exception: if given
// is DefaultDir and does not exist, but PackageDir exists, Find returns PackageDir.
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
