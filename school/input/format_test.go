package input

import (
	"testing"
	"time"

	"pgregory.net/rapid"
)

func TestFormatTimeEqualsTheLayout(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		at := time.UnixMicro(rapid.Int64().Draw(t, "time")).In(time.FixedZone("WIB", 7*60*60))
		if got, want := FormatTime(at), at.UTC().Format(TimeLayout); got != want {
			t.Fatalf("got %s, want %s", got, want)
		}
	})
}
