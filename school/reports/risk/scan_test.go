package risk

import (
	"errors"
	"fmt"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/facts"
)

func TestLimitedReportContinuesUntilItIsFinished(t *testing.T) {
	const classes, days = 2*parallelReads + 1, 300
	s := newSchool(t, facts.UsualWeek())
	for class := range classes { // Each class fills a batch.
		var pupils []uint64
		for i := range codesPerRead/days/2 + 1 {
			pupils = append(pupils, s.AddUser(fmt.Sprint("Siswa ", class, " ", i), attendance.Student))
		}
		s.addClass(fmt.Sprint("X-", class+1), pupils...)
	}
	s.at(first+days, 12*60)
	s.AddUser("Guru", attendance.Teacher) // The command advances the replicated clock.

	r := s.reader(s.admin)
	r.MaxNewCodes = 1
	query := fmt.Sprintf("all=true&from=%s&to=%s", first, first+days)
	for done := parallelReads; done < classes; done += parallelReads {
		_, err := r.Pupils(t.Context(), s.query(query))
		if !errors.Is(err, UnfinishedError{Done: done, Of: classes}) {
			t.Fatalf("call %d: %v", done, err)
		}
	}
	got, err := r.Pupils(t.Context(), s.query(query))
	if want := s.list(s.admin, query); err != nil || len(got.Pupils) != len(want.Pupils) {
		t.Fatalf("the last call has %d pupils, want %d: %v", len(got.Pupils), len(want.Pupils), err)
	}

	// The cache keeps no earlier period, so another call would get no further.
	earlier := fmt.Sprintf("from=%s&to=%s", first-10, first+days-10)
	if _, err := r.Pupils(t.Context(), s.query(earlier)); err != nil {
		t.Errorf("an earlier period: %v", err)
	}
}
