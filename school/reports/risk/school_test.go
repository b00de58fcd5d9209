package risk

import (
	"context"
	"net/url"
	"sync/atomic"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/school/input"
	"github.com/hadir-school/hadir/school/register/past"
	"github.com/hadir-school/hadir/school/schooltest"
	"github.com/hadir-school/hadir/store"
)

// first is the day on which a school of the tests begins.
const first = schooltest.Monday

// school counts the reads of its callers.
type school struct {
	*schooltest.School
	admin uint64
	reads atomic.Int64
	past  past.Index
}

// newSchool returns a school without pupils, at 06:00 of its first day.
func newSchool(t testing.TB, week attendance.Week) *school {
	t.Helper()
	s := &school{School: schooltest.New(t)}
	s.Cluster.Node = s
	s.admin = s.AddUser("Admin", attendance.Admin)
	s.AddSchedule(0, week)
	return s
}

func (s *school) Read(ctx context.Context, how cluster.Read, f func(*store.ReadTx) error) (cluster.Freshness, error) {
	s.reads.Add(1)
	return s.School.Read(ctx, how, f)
}

func (s *school) addClass(name string, members ...uint64) uint64 {
	s.T.Helper()
	return s.AddGroup(name, attendance.Class, members)
}

// at moves the clock forward to a minute of a day.
func (s *school) at(day attendance.Day, minute attendance.Minute) {
	s.Clock.Set(attendance.DefaultParams().Zone.At(day, minute).Time())
}

func (s *school) query(text string) *input.Query {
	s.T.Helper()
	values, err := url.ParseQuery(text)
	if err != nil {
		s.T.Fatal(err)
	}
	return input.NewQuery(values, ListParams()...)
}

func (s *school) reader(user uint64) Reader { return Reader{Caller: s.Caller(user), Past: &s.past} }

func (s *school) list(user uint64, query string) *List {
	s.T.Helper()
	l, err := s.reader(user).Pupils(s.T.Context(), s.query(query))
	if err != nil {
		s.T.Fatal(err)
	}
	return l
}
