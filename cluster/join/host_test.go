package join

import (
	"io"
	"strings"
	"testing"
)

func TestIncompleteRequestGetsNoKey(t *testing.T) {
	const key = "the cluster key"
	for name, request := range map[string]string{
		"empty":     "",
		"truncated": `{"claim":"claim"`,
		"too long":  `{"claim":"` + strings.Repeat("c", maxMessage) + `"}`,
		"no claim":  `{"name":"pc"}`,
	} {
		t.Run(name, func(t *testing.T) {
			ledger := &fakeLedger{}
			var response strings.Builder
			conn := struct {
				io.Reader
				io.Writer
			}{strings.NewReader(request), &response}

			err := Host{Ledger: ledger, Grant: Grant{Keys: key}}.Serve(t.Context(), conn)
			if err == nil || strings.Contains(response.String(), key) {
				t.Errorf("got %q, %v, want a refusal", response.String(), err)
			}
			if ledger.checks.Load() > 0 {
				t.Error("the request reached the ledger")
			}
		})
	}
}
