package recap

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/reports/sheet"
)

// Session identifies a block of school hours with its own attendance code, such as the morning of 9 November.
type Session struct {
	Day    attendance.Day
	Number uint8 // counted from 1
}

func (s Session) compare(other Session) int {
	return cmp.Or(cmp.Compare(s.Day, other.Day), cmp.Compare(s.Number, other.Number))
}

// NotTaken lists the sessions in which attendance was not taken, so that a person's attendance code is unknown. It is
// sorted by time. It is built from a report's codes, so it names only days that the report's reader may see.
type NotTaken []Session

// Add adds the sessions whose attendance code is unknown. days contains the codes of consecutive days from since on.
func (n *NotTaken) Add(since attendance.Day, days ...attendance.DayCodes) {
	for i, codes := range days {
		for index, code := range codes {
			if code == attendance.Unknown {
				n.Insert(Session{since + attendance.Day(i), uint8(index + 1)})
			}
		}
	}
}

// Insert adds a session, unless it is listed already.
func (n *NotTaken) Insert(s Session) {
	at, found := slices.BinarySearchFunc(*n, s, Session.compare)
	if !found {
		*n = slices.Insert(*n, at, s)
	}
}

// Dates returns the days in words, such as "2, 9–13 November 2026; 1 December 2026"; "" for none.
func (n NotTaken) Dates(l sheet.Language) string {
	var months, runs []string
	for i := 0; i < len(n); {
		// Each round takes one run of consecutive days within a month. The month's name follows its last run.
		first, last := n[i].Day, n[i].Day
		month := first.Month()
		for ; i < len(n) && n[i].Day <= last+1 && month.Has(n[i].Day); i++ {
			last = n[i].Day
		}

		run := strconv.Itoa(first.Time().Day())
		if last != first {
			run += "–" + strconv.Itoa(last.Time().Day())
		}
		runs = append(runs, run)
		if i == len(n) || !month.Has(n[i].Day) {
			months = append(months, strings.Join(runs, ", ")+" "+l.Month(first.Time()))
			runs = nil
		}
	}
	return strings.Join(months, "; ")
}

// Note returns the sentence that names the days beside a report's totals; "" for none.
func (n NotTaken) Note(l sheet.Language) string {
	if len(n) == 0 {
		return ""
	}
	return l.Text("sheet.not_taken", n.Dates(l))
}
