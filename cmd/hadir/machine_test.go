package main

import (
	"encoding/json"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/school/machines"
	"github.com/hadir-school/hadir/school/machines/usb"
)

func TestMachineImportSendsTheFileAndNamesWhatIsNotStored(t *testing.T) {
	const content = "13\t2026-11-23 07:55:00\n"
	o := newFakeUsers(t)
	list := jsonResponse(json.RawMessage(`{"items":[{"token":{"id":2,"serial":"A"}},{"token":{"id":5,"serial":"B"}}]}`))
	job := jsonResponse(map[string]string{"id": "j", "state": "done"})
	report := jsonResponse(machines.FileReport{
		Accepted: 1, Unshifted: 2, Ambiguous: 3, Unreadable: 1, Faults: []usb.Fault{{Line: 7, Reason: "has no PIN"}},
	})
	o.responses = []func(http.ResponseWriter){list, job, job, report, list}
	file := write(t, "1_attlog.dat", content)

	code, out, errs := try(t, "machine", "import", "B", file, "--shift-minutes=-60", "--order=day", "--url="+o.URL)
	for _, want := range []string{
		"line 7 has no PIN", "1 accepted",
		"2 lines are not stored, because a waiting line cannot keep its time correction",
		"3 lines are not stored, because their PIN fits several people", "1 lines are unreadable",
	} {
		if code != 1 || !strings.Contains(out+errs, want) {
			t.Errorf("code %d, %q, %q; want 1 and %q", code, out, errs, want)
		}
	}
	if !slices.ContainsFunc(o.requests, func(r request) bool {
		return r.target == "POST /api/v1/machines/5/files?dry_run=false&order=day&shift_minutes=-60" &&
			r.file == content
	}) {
		t.Errorf("requests: %v", o.requests)
	}

	code, _, errs = try(t, "machine", "import", "C", file, "--url="+o.URL)
	if code != 1 || !strings.Contains(errs, "no machine has the serial number C") {
		t.Errorf("code %d, %q", code, errs)
	}
}
