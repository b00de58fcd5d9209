package ports

import (
	"os/exec"
	"testing"

	"github.com/hadir-school/hadir/tests/needs"
)

func TestProbeIsNotInheritedByAStartingProcess(t *testing.T) {
	needs.Programs(t, "shell", "true")
	port, err := Free(1)
	if err != nil {
		t.Fatal(err)
	}
	ended := make(chan error, 1)
	go func() {
		var err error
		for i := 0; i < 100 && err == nil; i++ {
			err = exec.CommandContext(t.Context(), "true").Run()
		}
		ended <- err
	}()

	for len(ended) == 0 {
		if !free(port) {
			t.Fatal("an earlier probe still holds the port")
		}
	}
	if err := <-ended; err != nil {
		t.Fatal(err)
	}
}
