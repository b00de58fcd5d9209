package http_test

import (
	"testing"

	"github.com/hadir-school/hadir/tests/http/world"
)

func TestWithoutIDsMasksOnlyIDs(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		`"urn:hadir:request:74013e08875b3b4cc2e23c51"`: `"urn:hadir:request:(id)"`,
		`value="018f0000-0000-7890-8000-000000000001"`: `value="(id)"`,
		"127.0.0.1:7401 6281234567890 0812-3456-7890":  "127.0.0.1:7401 6281234567890 0812-3456-7890",
	} {
		if got := world.WithoutIDs(text); got != want {
			t.Errorf("withoutIDs(%q) = %q, want %q", text, got, want)
		}
	}
}
