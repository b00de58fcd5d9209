package fsm

import (
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

func TestStoredLogLetsAnEditedSpecialDayOverrideLaterOnes(t *testing.T) {
	wantRuleChange(t, attendance.CalendarOrderLevel, "Puasa", "Ujian", func(level uint32) any {
		c := newGateAt(t, level)
		today := query(c, func(r *store.ReadTx) (attendance.Day, error) { return r.DayAt(c.now), nil })
		named := func(name string) attendance.SpecialDay {
			return attendance.SpecialDay{Name: name, Dates: attendance.Dates{First: today, Last: today}}
		}
		id := c.done(attendance.PutFact{Content: named("Ramadan")})
		seq := c.meta().Seq
		c.done(attendance.PutFact{Content: named("Ujian")})
		c.done(attendance.PutFact{ID: id, Seq: seq, Content: named("Ramadhan")})
		c.done(attendance.PutFact{ID: id, Seq: c.meta().Seq, Content: named("Puasa")})

		site := query(c, func(r *store.ReadTx) (attendance.EvalInput, error) { return r.SiteFacts(today.Only()) })
		source, _ := site.SpecialDayOn(today)
		day, _ := source.Content.(attendance.SpecialDay)
		return day.Name
	})
}
