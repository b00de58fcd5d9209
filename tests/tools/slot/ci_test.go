package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/tests/tools/gittest"
)

// standIns replace the programs that .ci/run calls. The slot "slow" reaches the limit and leaves a process behind,
// and the slot "bad" fails.
var standIns = gittest.Tree{
	"go":         "#!/bin/sh\n",
	"dpkg-query": "#!/bin/sh\necho installed\n",
	"make": `#!/bin/sh
case "$*" in
*"slot-names SLOT=due") echo "$DUE" ;;
*"slot-names SLOT=others") echo turn ;;
*"slot-packages"*) echo ;;
*"slot SLOT=slow") sleep 600 >/dev/null 2>&1 & exit 124 ;;
*"slot SLOT=bad") exit 2 ;;
*"slot SLOT="*) echo "ran ${2#SLOT=}" ;;
esac
`,
}

func TestCIRunsTheDueSlotsFirstAndNamesThoseThatDoNotFit(t *testing.T) {
	if _, err := os.Stat("/proc/self/environ"); err != nil {
		t.Skip("CI runs on Linux")
	}
	script, err := filepath.Abs("../../../.ci/run")
	if err != nil {
		t.Fatal(err)
	}
	bin := t.TempDir()
	t.Chdir(bin)
	standIns.Write(t)

	for _, c := range []struct{ due, elapsed, want string }{
		{"a b", "0", "ran a; ran b; ran turn; === passed"},
		{"", "0", "ran turn; === passed"},
		{"a b", "1000", "due, and did not fit: a b; === passed"},
		{"a slow b", "0", "ran a; due, and did not fit: slow b; === passed"},
		{"a bad b", "0", "ran a; === failed: slot bad"},
	} {
		cmd := exec.CommandContext(t.Context(), script)
		// Bash continues to count from the value of SECONDS that it inherits.
		cmd.Env = append(os.Environ(), "PATH="+bin+":"+os.Getenv("PATH"), "DUE="+c.due, "SECONDS="+c.elapsed)
		out, err := cmd.CombinedOutput()
		if (err == nil) != strings.HasSuffix(c.want, "passed") {
			t.Errorf("%+v: the result is %v", c, err)
		}

		var got []string
		for line := range strings.Lines(string(out)) {
			for _, prefix := range []string{"ran ", "due, ", "=== passed", "=== failed"} {
				if strings.HasPrefix(line, prefix) {
					got = append(got, strings.TrimSpace(line))
				}
			}
		}
		if strings.Join(got, "; ") != c.want {
			t.Errorf("%+v: the output is\n%s", c, out)
		}
	}
}
