package access

import (
	"os"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
)

// manualColumns maps each column heading in the manual's permissions table to its capacity.
var manualColumns = map[string]struct {
	who    capacity
	whom   audience
	isDuty bool
}{
	"everyone, for themselves":        {self, oneself, false},
	"homeroom teacher, for the class": {homeroomTeacher, ownGroups, false},
	"front desk, for everyone":        {frontDesk, everyone, true},
	"principal, for everyone":         {principal, everyone, true},
	"counsellor, for all pupils":      {counsellor, pupils, true},
	"administrator":                   {administrator, everyone, false},
}

// manualRows are the actions in that table, by the words with which their row begins.
var manualRows = map[string]struct {
	what         action
	needsAllDays bool
}{
	"see attendance codes":        {what: view},
	"see pupils at risk":          {what: view, needsAllDays: true},
	"request sick leave":          {what: ordinary},
	"enter, approve and refuse":   {what: change},
	"shorten or extend":           {what: change},
	"correct":                     {what: change},
	"take the roll call":          {what: change},
	"check in by hand":            {what: checkIn},
	"send or discard":             {what: tellParents},
	"print or replace":            {what: reissue},
	"change schedules":            {what: setHours},
	"read and change assignments": {what: ordinary},
}

// The manual promises no permission that the code lacks. The columns of the duties are equal to the code. The other
// columns may promise less, because routes and package facts narrow them.
func TestManualMatchesThePermissionsTable(t *testing.T) {
	table := readTable(t, "../../docs/integrate/rights.md")
	if len(table) != 1+len(manualRows) || len(table[0]) != 1+len(manualColumns) {
		t.Fatalf("the manual has other rows or columns than this test: %q", table)
	}

	for _, row := range table[1:] {
		what, needsAllDays := manualAction(t, row[0])
		for i, cell := range row[1:] {
			heading := table[0][i+1]
			column, ok := manualColumns[heading]
			if !ok {
				t.Fatalf("unknown column %q", heading)
			}

			asked := what
			if strings.Contains(cell, "staff's requests") {
				asked = overseeStaff
			}
			promised := daysInCell(cell)
			circle := column.whom
			if (what == tellParents || what == reissue) && circle == ownGroups {
				circle = ownClasses
			}
			granted := daysInCode(column.who, circle, asked)
			if needsAllDays && granted == onlyToday {
				granted = noDay
			}
			if promised > granted || (column.isDuty && promised != granted) {
				t.Errorf("%s, %s: the manual says %q, which differs from the code", row[0], heading, cell)
			}
		}
	}
}

// These are the days on which a permission applies, in ascending order.
const (
	noDay = iota
	onlyToday
	moreDays
)

func daysInCell(cell string) int {
	switch {
	case cell == "":
		return noDay
	case strings.Contains(cell, "today") && !strings.Contains(cell, "days back"):
		return onlyToday
	}
	return moreDays
}

func daysInCode(who capacity, w audience, what action) int {
	const monday attendance.Day = 20_780
	var held capacities
	held[who] = true
	duties := Duties{today: monday, firstRecent: monday - 7, deskDays: []attendance.Day{monday}}

	switch {
	case held.grant(what, attendance.Always(), duties).all() == w:
		return moreDays
	case held.grant(what, monday.Only(), duties).all() == w:
		return onlyToday
	}
	return noDay
}

func manualAction(t *testing.T, text string) (what action, needsAllDays bool) {
	t.Helper()
	for start, row := range manualRows {
		if strings.HasPrefix(text, start) {
			return row.what, row.needsAllDays
		}
	}
	t.Fatalf("unknown row %q", text)
	return 0, false
}

// readTable returns the cells of the only table in a Markdown file, with the headings first.
func readTable(t *testing.T, path string) (table [][]string) {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}

	for line := range strings.Lines(string(text)) {
		if !strings.HasPrefix(line, "| ") {
			continue
		}
		cells := strings.Split(line, "|")
		var row []string
		for _, cell := range cells[1 : len(cells)-1] {
			row = append(row, strings.TrimSpace(cell))
		}
		table = append(table, row)
	}
	return table
}
