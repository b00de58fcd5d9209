package system_test

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/tests/needs"
	"github.com/hadir-school/hadir/tests/system/harness"
)

func TestFirstCallOfTheREADMEIsAcceptedAndThenADuplicateFromAnotherNode(t *testing.T) {
	t.Parallel()
	needs.Programs(t, "curl", "curl")
	d := startDemo(t, harness.DemoOptions{Nodes: 3, Env: []string{"HADIR_MORNING=true"}})
	var command string
	must(t, api.Await(within(t, time.Minute), func() error {
		command = regexp.MustCompile(`curl .*\n`).FindString(fmt.Sprint(d.Proc.Stdout))
		if command == "" {
			return fmt.Errorf("the demo has printed no command: %s", d.Proc.Stdout)
		}
		return nil
	}))
	for _, name := range []string{"README.md", "README.id.md"} {
		readme, err := os.ReadFile("../../" + name)
		must(t, err)
		want := strings.Replace(command, d.Client.Base, "http://127.0.0.1:8080", 1)
		if !strings.Contains(string(readme), want) {
			t.Errorf("%s lacks %s", name, want)
		}
	}

	run := func() (decision api.Decision) {
		cmd := exec.CommandContext(within(t, time.Minute), "sh", "-c", command)
		cmd.Env = append(os.Environ(), "no_proxy=*")
		out, err := cmd.Output()
		must(t, err)
		must(t, json.Unmarshal(out, &decision))
		t.Logf("%s", out)
		return decision
	}
	first, second := run(), run()
	if first.Status != "accepted" || second.Status != "duplicate" || second.Attendance.ID != first.Attendance.ID {
		t.Fatalf("the decisions are %+v and %+v, want a record and its duplicate", first, second)
	}
	if first.Sync.HandledBy == second.Sync.HandledBy {
		t.Errorf("%s has handled both requests", first.Sync.HandledBy)
	}
}
