//go:build unix

package local

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"testing"

	"github.com/hadir-school/hadir/school/schooltest"
)

func TestTokenIsNotWrittenToAnOldReadableFile(t *testing.T) {
	if os.Geteuid() == 0 {
		t.Skip("root can remove a file from a read-only directory")
	}
	s, dir := schooltest.New(t), t.TempDir()
	path := filepath.Join(dir, fileName)
	s.Must(os.WriteFile(path, nil, 0o644))
	s.Must(os.Chmod(dir, 0o500))
	t.Cleanup(func() { s.Must(os.Chmod(dir, 0o700)) })

	if _, err := Serve(dir, s, Upkeep{}); !errors.Is(err, fs.ErrPermission) {
		t.Errorf("got %v, want a permission error", err)
	}
	content, err := os.ReadFile(path)
	s.Must(err)
	if len(content) > 0 {
		t.Error("the token is in a file that other users can read")
	}
}
