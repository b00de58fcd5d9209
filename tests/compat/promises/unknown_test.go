package promises_test

import (
	"encoding/json"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
)

// Releases 0.4.0 to 0.8.0 print an unknown attendance code as "?", apart from A. Their JSON and SQL write the same code
// as "absent", and mark it with not_taken. The current binary writes "unknown". That breaks clients, and the exceptions
// list it. It must not change what was stored or signed.
//
// This file therefore rewrites a release's data in the current notation, using only the release's own marks. The result
// is compared without an exception: a signed A that becomes "?", or the reverse, still breaks promise 3.

// inCurrentNotation returns a copy of a release's response with "unknown" in place of each marked absence.
func inCurrentNotation(t *testing.T, v any) any {
	switch v := v.(type) {
	case []any:
		items := slices.Clone(v)
		for i, item := range v {
			items[i] = inCurrentNotation(t, item)
		}
		return items
	case object:
		o := object{}
		for name, value := range v {
			o[name] = inCurrentNotation(t, value)
		}
		rewriteSession(o)
		rewriteTotals(fields(o, "totals"))
		rewriteSheet(t, o)
		return o
	}
	return v
}

// rewriteSession rewrites a session of GET /days or of a timesheet, and leaves any other object as it is.
func rewriteSession(session object) {
	if i := slices.Index(list(session, "flags"), any("not_taken")); i >= 0 {
		session["code"], session["flags"] = "unknown", slices.Delete(list(session, "flags"), i, i+1)
	}
	if session["not_taken"] == true {
		session["code"], session["kind"] = "unknown", "unknown"
		delete(session, "not_taken")
	}
}

// rewriteTotals takes the unknown days out of the sums that included them.
func rewriteTotals(totals object) {
	unknown, ok := totals["not_taken"].(float64)
	if !ok {
		return
	}

	totals["unknown"] = unknown
	delete(totals, "not_taken")
	for _, name := range []string{"absent", "school_days", "work_days"} {
		if sum, ok := totals[name].(float64); ok {
			totals[name] = sum - unknown
		}
	}
}

// rewriteSheet rewrites the codes that the rows of a recap list as not taken.
func rewriteSheet(t *testing.T, sheet object) {
	for _, row := range list(sheet, "rows") {
		days := list(row, "days")
		if len(days) == 0 {
			continue
		}

		from, err := time.Parse(time.DateOnly, text(sheet, "from"))
		must(t, err)
		for _, session := range list(row, "not_taken") {
			date, err := time.Parse(time.DateOnly, text(session, "date"))
			must(t, err)
			list(days[date.Sub(from)/day])[int(number(session, "session"))-1] = "unknown"
		}
	}
}

// dayInCurrentNotation is like inCurrentNotation, for a row of attendance_days.
func dayInCurrentNotation(row object) object {
	current := without(row, "not_taken")
	if row["not_taken"] == "1" {
		current["code"] = "unknown"
	}
	return current
}

func TestOnlyMarkedAbsencesAreRewritten(t *testing.T) {
	decode := func(s string) (v any) {
		must(t, json.Unmarshal([]byte(s), &v))
		return v
	}
	const sheet = `{"from":"2026-11-01","rows":[{"days":[["absent"],["absent",%q]],` +
		`"not_taken":[{"date":"2026-11-02","session":2}]}]}`
	for old, want := range map[string]string{
		`{"code":"absent","flags":["corrected"]}`:             `{"code":"absent","flags":["corrected"]}`,
		`{"code":"absent","flags":["corrected","not_taken"]}`: `{"code":"unknown","flags":["corrected"]}`,
		`{"code":"absent","kind":"absent","not_taken":true}`:  `{"code":"unknown","kind":"unknown"}`,
		`{"totals":{"absent":5,"work_days":9}}`:               `{"totals":{"absent":5,"work_days":9}}`,
		`{"totals":{"absent":5,"not_taken":2,"work_days":9}}`: `{"totals":{"absent":3,"unknown":2,"work_days":7}}`,
		`{"report_card":{"absent":3,"not_taken":2}}`:          `{"report_card":{"absent":3,"not_taken":2}}`,
		fmt.Sprintf(sheet, "absent"):                          fmt.Sprintf(sheet, "unknown"),
	} {
		response := decode(old)
		if diff := cmp.Diff(decode(want), inCurrentNotation(t, response)); diff != "" {
			t.Errorf("%s:\n%s", old, diff)
		}
		if !cmp.Equal(response, decode(old)) {
			t.Errorf("%s has itself become %v", old, response)
		}
	}
}
