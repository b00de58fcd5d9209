package incomplete_test

import (
	"log/slog"
	"slices"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/incomplete"
	"github.com/hadir-school/hadir/school/schooltest"
	"github.com/hadir-school/hadir/store"
)

const (
	minute = attendance.MinuteMillis
	hour   = attendance.HourMillis
	day    = attendance.DayMillis
)

// school has two pupils. Ani attends from 07:00 to 14:00, and Budi from 22:00 to 06:00.
type school struct {
	*schooltest.School
	ani, budi, class uint64
	tuesday          attendance.Day
	monitor          *incomplete.TimeCorrectionMonitor
}

func newSchool(t *testing.T) *school {
	s := &school{School: schooltest.New(t), tuesday: schooltest.Monday + 8}
	s.ani, s.budi = s.AddUser("Ani", attendance.Student), s.AddUser("Budi", attendance.Student)
	week := func(h attendance.Hours) attendance.Week { return attendance.Week{{h}, {h}, {h}, {h}, {h}} }
	s.class = s.AddGroup("X-1", attendance.Class, []uint64{s.ani})
	s.AddSchedule(0, week(attendance.NewHours(7*60, 14*60)))
	s.AddSchedule(s.AddGroup("Night", attendance.Class, []uint64{s.budi}), week(attendance.NewHours(22*60, 30*60)))
	s.monitor = &incomplete.TimeCorrectionMonitor{Node: s, Clock: s.Clock, Log: slog.New(slog.DiscardHandler)}
	s.At(s.tuesday, "07:00")
	return s
}

func (s *school) TimeCorrections() (all []attendance.TimeCorrection) {
	s.Must(s.State.View(func(tx *store.ReadTx) (err error) {
		all, err = tx.TimeCorrections()
		return err
	}))
	return all
}

// propose proposes to move the last event. The span of the correction covers a week.
func (s *school) propose(by attendance.Millis) attendance.TimeCorrection {
	correction := attendance.TimeCorrection{
		First: s.Meta().Seq, Last: s.Meta().Seq, By: by, State: attendance.TimeCorrectionOffered,
	}
	correction.From, correction.Until = s.Now()-7*day, s.Now()+1
	s.Do(attendance.PutTimeCorrection{TimeCorrection: correction})
	return correction
}

// wantDays checks the affected days, counted from Tuesday.
func (s *school) wantDays(offsets ...attendance.Day) {
	s.T.Helper()
	var want attendance.DaySet
	for _, offset := range offsets {
		want = want.With((s.tuesday + offset).Only())
	}
	s.monitor.Update(s.T.Context())
	got := s.monitor.Shifted()
	if !slices.Equal(got.Days, want) || got.HasToday != want.Overlaps(s.Today().Only()) {
		s.T.Errorf("got %+v, want the days %v", got, want)
	}
}

func TestTimeCorrectionAffectsOnlyTheDaysOfItsRecords(t *testing.T) {
	arrival := func(s *school) { s.CheckIn(attendance.In, s.ani) }
	departure := func(s *school) { s.CheckIn(attendance.Out, s.ani) }
	night := func(s *school) { s.CheckIn(attendance.In, s.budi) }
	roll := func(s *school) { s.Put(attendance.RollCall{GroupID: s.class, Day: s.tuesday, Session: 1}) }
	list := func(s *school) { s.AddGroup("Chess", attendance.Department, []uint64{s.ani}) }
	for name, tt := range map[string]struct {
		enter func(*school)
		by    attendance.Millis
		want  []attendance.Day
	}{
		"within a day":               {arrival, 25 * minute, []attendance.Day{0}},
		"across days":                {arrival, 3 * day, []attendance.Day{0, 3}},
		"unknown amount":             {arrival, 0, []attendance.Day{0}},
		"check-out by day":           {departure, hour, []attendance.Day{0}},
		"check-out after midnight":   {departure, -6 * hour, []attendance.Day{-1, 0}},
		"night session":              {night, -6 * hour, []attendance.Day{-1, 0}},
		"roll call":                  {roll, 2 * day, []attendance.Day{0, 2}},
		"class list across days":     {list, 2 * day, []attendance.Day{0, 1, 2}},
		"class list within a day":    {list, hour, nil},
		"class list, unknown amount": {list, 0, nil},
	} {
		t.Run(name, func(t *testing.T) {
			s := newSchool(t)
			tt.enter(s)
			s.propose(tt.by)
			s.At(s.tuesday+3, "08:00")
			s.wantDays(tt.want...)
		})
	}
}

func TestTimeCorrectionAffectsAllDaysUntilItIsIndexed(t *testing.T) {
	s := newSchool(t)
	s.wantDays()
	s.CheckIn(attendance.In, s.ani)
	correction := s.propose(hour)
	if got := s.monitor.Shifted(); !got.HasToday || !slices.Equal(got.Days, attendance.DaySet{attendance.Always()}) {
		t.Errorf("got %+v, want all days", got)
	}
	s.wantDays(0)

	correction.State = attendance.TimeCorrectionDeclined
	s.Do(attendance.PutTimeCorrection{TimeCorrection: correction})
	s.wantDays()
}

func TestTimeCorrectionAffectsNoDayAfterItsOnlyCheckInIsRejected(t *testing.T) {
	s := newSchool(t)
	claim := s.Do(attendance.CheckIn{UserID: s.ani, Kind: attendance.In, Offline: true, ClientTime: s.Now() - hour})
	s.propose(25 * minute)
	s.wantDays(0)
	s.Do(attendance.Resolve{Seq: claim.Seq, Note: "was at home"})
	s.wantDays()
}

func TestTimeCorrectionWithoutAnAmountAffectsTheDaysUpToItsStep(t *testing.T) {
	for name, tt := range map[string]struct {
		steps []attendance.Millis
		want  []attendance.Day
	}{
		"no step":          {nil, []attendance.Day{0}},
		"within the day":   {[]attendance.Millis{hour}, []attendance.Day{0}},
		"ahead":            {[]attendance.Millis{2 * day}, []attendance.Day{0, 1, 2}},
		"back":             {[]attendance.Millis{-2 * day}, []attendance.Day{-2, 0}},
		"far ahead":        {[]attendance.Millis{30 * day}, []attendance.Day{0, 23, 24, 25, 26, 27, 28, 29, 30}},
		"too far and back": {[]attendance.Millis{30 * day, -29 * day}, []attendance.Day{0, 1}},
		"later step":       {[]attendance.Millis{day, 2 * day}, []attendance.Day{0, 1}},
	} {
		t.Run(name, func(t *testing.T) {
			s := newSchool(t)
			s.CheckIn(attendance.In, s.ani)
			correction := attendance.TimeCorrection{
				First: s.Meta().Seq, Last: s.Meta().Seq, State: attendance.TimeCorrectionOffered,
			}
			correction.From, correction.Until = s.Now(), s.Now()+1
			run := attendance.ClockRun{First: correction.Last + 1, Began: s.Now(), After: s.Now(), IsStart: true}
			s.Do(attendance.PutClockRun{ClockRun: run}, attendance.PutTimeCorrection{TimeCorrection: correction})
			for _, by := range tt.steps {
				s.monitor.Update(t.Context())
				run = attendance.ClockRun{First: s.Meta().Seq + 1, Began: run.Began + by, After: run.Began}
				s.Do(attendance.PutClockRun{ClockRun: run})
			}
			s.wantDays(tt.want...)
		})
	}
}
