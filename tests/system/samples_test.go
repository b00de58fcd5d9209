package system_test

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/tests/needs"
	"github.com/hadir-school/hadir/tests/ports"
	"github.com/hadir-school/hadir/tests/system/harness"
)

const integrateDir = "../../docs/integrate"

// samples returns the code blocks of a page of docs/integrate that have a language.
func samples(t *testing.T, page, language string) (blocks []string) {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(integrateDir, page))
	must(t, err)

	for _, m := range regexp.MustCompile("(?s)```"+language+"\n(.*?)```").FindAllStringSubmatch(string(text), -1) {
		blocks = append(blocks, m[1])
	}
	return blocks
}

// startSample saves a program under a name, and runs it in its own directory until the test ends.
func startSample(t *testing.T, interpreter, name, source string, env ...string) *harness.Proc {
	t.Helper()
	dir := t.TempDir()
	must(t, os.WriteFile(filepath.Join(dir, name), []byte(source), 0o600))

	p, err := harness.Start(name, "sh", []string{"-c", `cd "$0" && exec "$@"`, dir, interpreter, name}, env)
	must(t, err)
	t.Cleanup(p.Kill)
	return p
}

// logHeaders makes curl append the headers of each response to a file, because a sample may discard an error.
const logHeaders = `curl() { command curl --dump-header response "$@" && cat response >> headers; }` + "\n"

// Each page runs in a new shell, after the first request, and each of its samples runs twice in a row.
func TestShellSamplesOfTheIntegratorsManualCanBeRepeated(t *testing.T) {
	t.Parallel()
	needs.Programs(t, "curl", "curl")
	needs.Programs(t, "jq", "jq")
	port, err := ports.Free(1)
	must(t, err)
	machines := ports.Loopback(port)
	d := startDemo(t, harness.DemoOptions{Nodes: 1, Serve: []string{"--machine-addr", machines}})
	toDemo := strings.NewReplacer("http://127.0.0.1:8080", d.Client.Base, "127.0.0.1:8090", machines)

	// The output of a page contains these texts once for each run.
	promised := map[string][]string{
		"api.md":      {`"code":"choice"`, `"expires_at":"9999-`},
		"checkins.md": {`"became":"review.`},
		"facts.md":    {`"reason":"card forgotten"`, `"schedule_id":`},
		"people.md":   {`"name": "X-1"`, `"phone":"+6280000001234"`, `"status":"created","name":"Budi Hartono"`},
		"readers.md":  {`"user_id":13`, "OK: 1", "GET OPTION FROM: DEMO1"},
		"reports.md":  {`"name": "X-1"`, `"late_days":5`},
	}
	signIn := samples(t, "api.md", "sh")[0]
	pages, err := filepath.Glob(filepath.Join(integrateDir, "*.md"))
	must(t, err)
	for _, path := range pages {
		page := filepath.Base(path)
		script := logHeaders + signIn
		for _, block := range samples(t, page, "sh") {
			script += block + block
		}

		cmd := shell(within(t, longTimeout), toDemo.Replace(script))
		cmd.Dir = t.TempDir()
		cmd.Env = append(os.Environ(), "no_proxy=*")
		out, err := cmd.CombinedOutput()
		if err != nil {
			t.Fatalf("%s: %v\n%s", page, err, out)
		}
		headers, err := os.ReadFile(filepath.Join(cmd.Dir, "headers"))
		must(t, err)

		wantErrors := strings.Count(script, `{"type":"up"}`) // This sample shows an error.
		gotErrors := strings.Count(string(headers), "application/problem+json")
		if gotErrors != wantErrors {
			t.Errorf("%s: %d responses are errors, want %d:\n%s\n%s", page, gotErrors, wantErrors, out, headers)
		}
		for _, text := range promised[page] {
			if strings.Count(string(out), text) < 2 {
				t.Errorf("%s: a run does not print %s:\n%s", page, text, out)
			}
		}
	}
}

func TestSampleReceiverAcceptsAWebhook(t *testing.T) {
	t.Parallel()
	needs.Programs(t, "python", "python3")
	const secret = "0123456789abcdef"
	port, err := ports.Free(1)
	must(t, err)
	source := strings.Replace(samples(t, "webhooks.md", "python")[0], "9000", strconv.Itoa(port), 1)
	receiver := startSample(t, "python3", "receiver.py", source, "SECRET="+secret)

	hooks := filepath.Join(t.TempDir(), "hooks")
	line := fmt.Sprintf("test http://%s/ %s all private\n", ports.Loopback(port), secret)
	must(t, os.WriteFile(hooks, []byte(line), 0o600))
	d := startDemo(t, harness.DemoOptions{Nodes: 1, Serve: []string{"--webhook-file", hooks}})
	admin, err := d.SignIn(within(t, time.Minute), "admin")
	must(t, err)
	checkIn(t, admin, "", api.CheckIn{Type: "in", UserID: 7})

	_, err = receiver.Stderr.Await(within(t, time.Minute), regexp.MustCompile(`"POST / HTTP/1.1" 204`))
	must(t, err)
}

// The client begins with n1, and each fault hits the node to which it has moved.
func TestSampleStreamClientLeavesAFrozenACutOffAndADeadNode(t *testing.T) {
	t.Parallel()
	needs.Programs(t, "node", "node")
	d := startDemo(t, harness.DemoOptions{Nodes: 3})
	admin, err := d.SignIn(within(t, time.Minute), "admin")
	must(t, err)
	info, err := d.Info()
	must(t, err)
	nodes, err := d.Children()
	must(t, err)

	source := samples(t, "stream.md", "js")[0]
	for i, n := range info.Nodes {
		source = strings.Replace(source, fmt.Sprint("127.0.0.1:808", i+1), strings.TrimPrefix(n.URL, "http://"), 1)
	}
	client := startSample(t, "node", "follow.mjs", source, "TOKEN="+admin.Token)
	must(t, api.Await(within(t, time.Minute), func() error {
		resp := do(t, admin, "GET", "/api/v1/presence", "", nil)
		if !strings.Contains(string(resp.Body), `"user_id":1,`) {
			return fmt.Errorf("the client has not connected: %s: %s", resp, client.Stderr)
		}
		return nil
	}))

	user := uint64(10)
	wantPrinted := func(state string, node int) {
		t.Helper()
		user++
		decision := checkIn(t, admin.At(info.Nodes[node].URL), "", api.CheckIn{Type: "in", UserID: user})
		line := regexp.MustCompile(fmt.Sprintf(`(?m)^%d attendance.accepted %d$`, decision.Attendance.ID, user))
		_, err := client.Stdout.Await(within(t, time.Minute), line)
		if err != nil {
			t.Fatalf("%s: %v\n%s", state, err, client.Stderr)
		}
	}
	cut := func(method string) {
		t.Helper()
		resp := do(t, admin, method, "/demo/cuts/n2", "", nil)
		if resp.Status != http.StatusOK {
			t.Fatalf("%s of the cut: %s", method, resp)
		}
	}
	wantPrinted("all nodes run", 1)

	must(t, nodes["n1"].Freeze(within(t, time.Minute)))
	wantPrinted("n1 is frozen", 2)
	must(t, nodes["n1"].Signal(syscall.SIGCONT))

	cut("PUT")
	wantPrinted("n2 is cut off", 2)
	cut("DELETE")

	must(t, nodes["n3"].Signal(syscall.SIGKILL))
	wantPrinted("n3 is dead", 0)
	wantConsecutive(t, client.Stdout.String())
}

// wantConsecutive checks that each line begins with the number that follows the number of the previous line.
func wantConsecutive(t *testing.T, output string) {
	t.Helper()
	previous := 0
	for line := range strings.Lines(output) {
		number, _, _ := strings.Cut(line, " ")
		seq, err := strconv.Atoi(number)
		if err != nil || (previous != 0 && seq != previous+1) {
			t.Fatalf("%q follows event %d:\n%s", line, previous, output)
		}
		previous = seq
	}
}
