// The limits apply to the binary as it is shipped. With the race detector, the compiler moves small slices to the heap,
// and the same page allocates up to 40 percent more.

//go:build !race

package http_test

import (
	"context"
	"fmt"
	"math"
	"net/http"
	"net/http/httptest"
	"slices"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/httpapi"
	"github.com/hadir-school/hadir/tests/http/world"
)

// rush is a school in the middle of its morning.
type rush struct {
	*world.World
	api     *httpapi.API
	today   attendance.Day
	waiting []uint64 // pupils who have yet to come
}

const (
	firstOfRush = world.GoneID + 1
	rushClasses = 12
	rushDays    = 28 // since the classes were made
)

// newRush returns a school with more classes of 36. Two of three pupils have come, and one of 30 is sick.
func newRush(t *testing.T) *rush {
	s := &rush{World: world.NewSchool(t).World}
	today, _ := attendance.DefaultParams().Zone.Day(attendance.MillisOf(s.Clock.Now()))
	today += rushDays
	var bodies, morning []attendance.Body
	var members []uint64
	for i := range uint64(rushClasses * 36) {
		id := firstOfRush + i
		members = append(members, id)
		bodies = append(bodies, attendance.PutUser{
			Name: fmt.Sprint("Siswa ", id), Role: attendance.Student, Active: new(true),
		})
		if len(members) == 36 {
			bodies = append(bodies, attendance.PutGroup{
				Name: fmt.Sprint("XI-", id), Kind: attendance.Class, AddMembers: members,
			})
			members = nil
		}
		switch {
		case i%30 == 1:
			morning = append(morning, attendance.PutFact{Content: attendance.Note{
				UserID: id, Dates: attendance.Dates{First: today, Last: today},
				Code: attendance.Sick, State: attendance.Approved,
			}})
		case i%3 == 0:
			s.waiting = append(s.waiting, id)
		default:
			morning = append(morning, attendance.CheckIn{UserID: id, Kind: attendance.In})
		}
	}
	s.do(append(bodies, attendance.PutGroup{GroupID: 3, AddTeachers: []uint64{world.TeacherID}})...)
	s.Clock.Advance(rushDays * 24 * time.Hour)
	s.today = today
	s.do(morning...)
	var err error
	if s.api, err = httpapi.New(s.Config); err != nil { // without the checks of the contract
		t.Fatal(err)
	}
	t.Cleanup(func() { s.api.Close(context.Background()) })
	return s
}

func (s *rush) do(bodies ...attendance.Body) {
	for entry := range slices.Chunk(bodies, attendance.MaxCommands) {
		s.Node.SetUpAll(s.T, entry...)
	}
}

// view is a page or a part, as a user requests it.
type view struct {
	who   int
	path  string
	limit float64 // of allocations
}

// allocations returns those of a check-in and the request for a view after it.
func (s *rush) allocations(v view) float64 {
	r := httptest.NewRequest(http.MethodGet, v.path, nil)
	r.Header.Set("Authorization", "Bearer "+s.TokenOf(v.who))
	r.Header.Set("Accept-Encoding", "gzip")
	response := &unread{header: make(http.Header)}
	least := math.Inf(1)
	for range 3 { // other goroutines allocate, too
		least = min(least, testing.AllocsPerRun(1, func() {
			pupil := s.waiting[len(s.waiting)-1]
			s.waiting = s.waiting[:len(s.waiting)-1]
			s.do(attendance.CheckIn{UserID: pupil, Kind: attendance.In})
			s.Clock.Advance(100 * time.Millisecond) // below the limit of requests
			clear(response.header)
			if s.api.ServeHTTP(response, r); response.status != http.StatusOK {
				s.T.Fatalf("%v: status %d", v, response.status)
			}
		}))
	}
	return least
}

// Computing the codes of a class of 36 takes about 2,000 allocations, and rendering its rows 9,000. A note takes 10 to
// read.
func TestRefreshAfterACheckInAllocatesLittle(t *testing.T) {
	s := newRush(t)
	views := []view{
		{world.AdminID, "/groups/3/board", 4_000}, {world.TeacherID, "/groups/3/board", 5_000},
		{world.AdminID, "/dashboard/board", 4_000}, {world.TeacherID, "/dashboard/board", 5_000},
		{world.AdminID, "/desk/board", 5_000}, {world.AdminID, "/desk/inside/list", 4_000},
		{world.AdminID, "/groups/list", 12_000},
		{world.TeacherID, "/doubts/list", 2_000}, {world.AdminID, "/check-in", 3_000}, {world.TeacherID, "/", 5_000},
		{world.AdminID, "/admin", 10_500}, // It is not refreshed, and reads each pupil to count the missing cards.
	}
	var history []attendance.Body
	for i := range uint64(rushClasses * 36 * 4) {
		day := s.today - rushDays + attendance.Day(i%4)
		history = append(history, attendance.PutFact{Content: attendance.Note{
			UserID: firstOfRush + i/4, Dates: attendance.Dates{First: day, Last: day},
			Code: attendance.Sick, State: attendance.Approved,
		}})
	}
	without := make(map[view]float64)
	for _, v := range views {
		without[v] = s.allocations(v)
	}
	s.do(history...)
	for _, v := range views {
		with := s.allocations(v)
		if with > min(v.limit, without[v]+1_000) {
			t.Errorf("%+v: %.0f allocations, and %.0f without old notes", v, with, without[v])
		}
		t.Logf("%+v: %.0f allocations, and %.0f without old notes", v, with, without[v])
	}
}
