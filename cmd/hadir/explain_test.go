package main

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/client/api"
)

func TestFileThatIsTooLargeIsExplainedByItsLimit(t *testing.T) {
	for body, want := range map[string]string{
		`{"code":"too_large","errors":[{"field":"file","reason":"has more than 1000 sheets"}]}`: "1000 sheets",
		`{"code":"too_large","detail":"The body may have up to 8192 KiB."}`:                     "8192 KiB",
	} {
		var p api.Problem
		if err := json.Unmarshal([]byte(body), &p); err != nil {
			t.Fatal(err)
		}
		if got := describeProblem(&p, "user import"); !strings.Contains(got, want) {
			t.Errorf("%q lacks %q", got, want)
		}
	}
}
