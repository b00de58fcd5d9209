package harness

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/hadir-school/hadir/client/api"
)

const endFirstThread = "HADIR_TEST_END_FIRST_THREAD"

// init runs on the first thread. With endFirstThread set, it ends only that thread, at SIGUSR1.
func init() {
	if os.Getenv(endFirstThread) == "" {
		return
	}
	end := make(chan os.Signal, 1)
	signal.Notify(end, syscall.SIGUSR1)
	fmt.Println("up")
	<-end
	_, _, err := syscall.Syscall(syscall.SYS_EXIT, 0, 0, 0)
	panic(err)
}

// TestChildIsAliveUntilItsLastThreadEnds covers the moment after a kill in which the first thread
// has ended, and another one still holds the ports and files.
func TestChildIsAliveUntilItsLastThreadEnds(t *testing.T) {
	ctx, cancel := context.WithTimeout(t.Context(), 20*time.Second)
	defer cancel()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	p, err := Start("child", os.Args[0], nil, []string{endFirstThread + "=1"})
	must(err)
	defer p.Kill()
	_, err = p.Stdout.Await(ctx, regexp.MustCompile("up"))
	must(err)
	child, err := FindChild(p.PID(), os.Args[0])
	must(err)

	must(child.Signal(syscall.SIGUSR1))
	must(api.Await(ctx, func() error {
		stat, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", p.PID()))
		if err == nil && !strings.Contains(string(stat), ") Z ") {
			return errors.New("the first thread has not ended")
		}
		return err
	}))
	if !child.Alive() {
		t.Error("a process with running threads counts as ended")
	}
	p.Kill()
	if child.Alive() {
		t.Error("a killed process counts as alive")
	}
}
