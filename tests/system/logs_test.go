package system_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/tests/ports"
	"github.com/hadir-school/hadir/tests/system/harness"
)

func TestJSONLogHasOnlyJSONWhileRedisAndMySQLAreDown(t *testing.T) {
	t.Parallel()
	port, err := ports.Free(1)
	must(t, err)
	closed := ports.Loopback(port)
	args := append(setFlag(newSingleNode(t).Args(), "--log-level", "debug"), "--log-format=json",
		"--redis-url=redis://"+closed, "--export-url=mysql://hadir@"+closed+"/hadir")
	p, err := harness.Start("json", bin, args, nil)
	must(t, err)
	defer p.Kill()

	must(t, api.Await(within(t, longTimeout), func() error {
		for _, part := range []string{"failed to dial", "export target has failed"} {
			if log := p.Stderr.String(); !strings.Contains(log, part) {
				return fmt.Errorf("no %q in the log:\n%s", part, log)
			}
		}
		return nil
	}))
	for line := range strings.Lines(p.Stderr.String()) {
		if strings.HasSuffix(line, "\n") && !json.Valid([]byte(line)) {
			t.Errorf("line is not JSON: %s", line)
		}
	}
}
