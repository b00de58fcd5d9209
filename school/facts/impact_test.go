package facts

import (
	"errors"
	"slices"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/classlist"
	"github.com/hadir-school/hadir/school/reports/recap"
	"github.com/hadir-school/hadir/school/schooltest"
)

// pastSchool is a school on Thursday, 3 December. Its two pupils checked in on the first Monday at 07:20, and on no
// other day. November is closed.
type pastSchool struct {
	*schooltest.School
	admin, class uint64
	pupils       []uint64
}

const (
	firstMonday = schooltest.Monday
	december    = firstMonday + 8
)

func newPastSchool(t *testing.T) pastSchool {
	s := pastSchool{School: schooltest.New(t)}
	s.admin = s.AddUser("Admin", attendance.Admin)
	s.pupils = []uint64{s.AddUser("Ani", attendance.Student), s.AddUser("Budi", attendance.Student)}
	s.AddSchedule(0, UsualWeek())
	s.class = s.AddGroup("7A", attendance.Class, s.pupils)
	s.At(firstMonday, "07:20")
	s.CheckIn(attendance.In, s.pupils...)

	s.At(december+2, "09:00")
	november := recap.Selection{Days: firstMonday.Month(), View: recap.Days}
	_, err := recap.Close(t.Context(), s.Caller(s.admin), november, "")
	s.Must(err)
	return s
}

func TestChangeOfPastDaysIsSavedOnlyOnceConfirmed(t *testing.T) {
	type change func(s pastSchool, c *access.Caller) error
	put := func(content attendance.Content) change {
		return func(s pastSchool, c *access.Caller) error {
			_, err := Replace(s.T.Context(), c, "key", 0, content)
			return err
		}
	}
	off := func(first, last attendance.Day) attendance.SpecialDay {
		return attendance.SpecialDay{Name: "Libur", Dates: attendance.Dates{First: first, Last: last}}
	}
	sick := func(day attendance.Day) change {
		return put(attendance.Note{
			UserID: 2, Dates: attendance.Dates{First: day, Last: day}, Code: attendance.Sick, Text: "surat",
			State: attendance.Approved,
		})
	}
	startingAt := func(start attendance.Minute, since attendance.Day) attendance.Version {
		day := []attendance.Hours{attendance.NewHours(start, 14*60)}
		return attendance.Version{Since: since, Week: attendance.Week{day, day, day, day, day}}
	}
	week := func(v attendance.Version) change {
		return func(s pastSchool, c *access.Caller) error {
			_, err := SetSiteWeek(s.T.Context(), c, "key", v)
			return err
		}
	}
	days := func(first, last attendance.Day, days, recorded, people int) classlist.SchoolDays {
		dates := attendance.Dates{First: first, Last: last}
		return classlist.SchoolDays{Dates: dates, Days: days, Recorded: recorded, People: people}
	}

	for name, tt := range map[string]struct {
		change   change
		want     classlist.SchoolDays
		isClosed bool
	}{
		"days off":          {put(off(firstMonday-2, december+5)), days(firstMonday, december+1, 8, 1, 2), true},
		"day off, open":     {put(off(december, december)), days(december, december, 1, 0, 2), false},
		"days off from now": {change: put(off(december+2, december+9))},
		"weekend off":       {change: put(off(firstMonday+5, firstMonday+6))},
		"later start":       {week(startingAt(7*60+30, firstMonday)), days(firstMonday, firstMonday, 1, 1, 2), true},
		"only minutes late": {week(startingAt(6*60+45, firstMonday)), days(firstMonday, firstMonday, 1, 1, 2), false},
		"hours from today":  {change: week(startingAt(10*60, december+2))},
		"one pupil, open":   {change: sick(december)},
		"one pupil, closed": {sick(firstMonday + 1), days(firstMonday+1, firstMonday+1, 1, 0, 1), true},
		"calendar file": {func(s pastSchool, c *access.Caller) error {
			all := []attendance.SpecialDay{off(december+9, december+9), off(firstMonday, firstMonday)}
			return AddDaysOff(s.T.Context(), c, "key", all)
		}, days(firstMonday, firstMonday, 1, 1, 2), true},
		"own hours": {func(s pastSchool, c *access.Caller) error {
			own := OwnerChange{Owner: Owner{UserID: s.pupils[0]}, Key: "key"}
			return own.Set(s.T.Context(), c, firstMonday.Onwards(), startingAt(7*60+30, 0), false)
		}, days(firstMonday, firstMonday, 1, 1, 1), true},
		"group leave": {func(s pastSchool, c *access.Caller) error {
			form := Form{"group_ids": []uint64{s.class}, "code": "on_duty", "first": december.String()}
			_, err := PutBatchForm(s.T.Context(), c, "key", 0, 0, form)
			return err
		}, days(december, december, 1, 0, 2), false},
	} {
		t.Run(name, func(t *testing.T) {
			s := newPastSchool(t)
			try := func(accepted classlist.Confirmation) (impact classlist.Impact, isSaved bool) {
				c, before := s.Caller(s.admin), s.Meta().Seq
				c.Confirmation = &accepted
				s.Must(c.Need(t.Context(), s.admin))
				err := tt.change(s, c)
				refusal, asks := errors.AsType[classlist.UnconfirmedError](err)
				if !asks {
					s.Must(err)
				}
				return refusal.Impact, s.Meta().Seq != before
			}

			impact, isSaved := try(classlist.Confirmation{})
			if impact.School != tt.want || slices.Equal(impact.Months(), []string{"2026-11"}) != tt.isClosed {
				t.Fatalf("got %+v, want %+v and closed %v", impact, tt.want, tt.isClosed)
			}
			if isSaved != (tt.want.Days == 0) {
				t.Fatalf("saved without a confirmation: %v", isSaved)
			}
			if isSaved {
				return
			}
			_, isSaved = try(classlist.Confirmation{Since: impact.Since()})
			if isSaved == tt.isClosed {
				t.Fatalf("saved without the name of a month: %v", isSaved)
			}
			_, isSaved = try(classlist.Confirmation{Since: impact.Since(), Months: impact.Months()})
			if isSaved != tt.isClosed {
				t.Errorf("saved with the name of the month: %v", isSaved)
			}
		})
	}
}

func TestDeletionOfAPastDayOffNeedsAConfirmationExceptInTheAPI(t *testing.T) {
	s := newPastSchool(t)
	day := attendance.SpecialDay{Name: "Libur", Dates: attendance.Dates{First: december, Last: december}}
	ref := Ref{attendance.SpecialDayFact, s.Put(day).ID}

	page := s.Caller(s.admin)
	page.Confirmation = new(classlist.Confirmation)
	refusal, _ := errors.AsType[classlist.UnconfirmedError](Delete(t.Context(), page, "key", ref, 0))
	if want := (classlist.SchoolDays{Dates: day.Dates, Days: 1, People: 2}); refusal.Impact.School != want {
		t.Errorf("got %+v, want %+v", refusal.Impact, want)
	}
	s.Must(Delete(t.Context(), s.Caller(s.admin), "key", ref, 0))
}
