package logs

import (
	"strconv"
	"testing"
)

func TestEachCauseIsNewOncePerOutage(t *testing.T) {
	var o Outage
	for range 2 {
		for _, step := range []struct {
			cause string
			isNew bool
		}{
			{"read tcp 127.0.0.1:40001: connection reset", true},
			{"status 401", true},
			{"read tcp 127.0.0.1:40002: connection reset", false},
			{"status 403", true},
			{"status 401", false},
			{`malformed response "J\"a"`, true},
			{`malformed response "Kb"`, false},
		} {
			if got := o.IsNew(step.cause); got != step.isNew {
				t.Errorf("%q is new: %t, want %t", step.cause, got, step.isNew)
			}
		}
		if !o.End() {
			t.Error("End reports no outage")
		}
	}
	if o.End() {
		t.Error("End reports an outage without a failure")
	}
}

func TestOutageHasBoundedMemory(t *testing.T) {
	var o Outage
	for i := range 3 * maxCauses {
		if !o.IsNew(strconv.Itoa(i)) || len(o.causes) > maxCauses {
			t.Fatalf("cause %d is not new, or %d causes are too many", i, len(o.causes))
		}
	}
}
