package desktop

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"
)

func TestFullLogIsSetAside(t *testing.T) {
	f := &LogFile{Path: filepath.Join(t.TempDir(), "hadir.log"), Max: 4}
	for line := range 5 {
		if _, err := fmt.Fprintln(f, line); err != nil {
			t.Fatal(err)
		}
	}
	for path, want := range map[string]string{f.Path + ".old": "2\n3\n", f.Path: "4\n"} {
		if got, err := os.ReadFile(path); err != nil || string(got) != want {
			t.Errorf("%s has %q, %v, want %q", path, got, err, want)
		}
	}
}
