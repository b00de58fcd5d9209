package fsm

import (
	"testing"

	"github.com/hadir-school/hadir/attendance"
)

func TestStoredLogTakesAScanOnTheWayOutAsAnArrival(t *testing.T) {
	for name, leave := range map[string]func(attendance.Dates) attendance.Content{
		"exit pass": func(today attendance.Dates) attendance.Content {
			return attendance.Note{
				UserID: 2, Dates: today, Code: attendance.Excused, State: attendance.Approved,
				Reason: attendance.Permit, From: attendance.Bound{Set: true, At: 10 * 60},
			}
		},
		"closure": func(today attendance.Dates) attendance.Content {
			return attendance.SpecialDay{Name: "Flood", Dates: today}
		},
	} {
		t.Run(name, func(t *testing.T) {
			wantRuleChange(t, attendance.ExitLevel, "in", "out", func(level uint32) any {
				c, zone := newGateAt(t, level), attendance.DefaultParams().Zone
				day, _ := zone.Day(c.now + attendance.DayMillis)
				schedule := c.done(attendance.PutFact{Content: everyDay(day, 7*60)})
				week := attendance.Assignment{ScheduleID: schedule, DayRange: day.Onwards()}
				c.done(attendance.PutFact{Content: week})
				c.done(identify(2, attendance.Card, aCard))
				card := attendance.Identifier{Kind: attendance.Card, Value: aCard}
				scan := attendance.CheckIn{Badge: card, Kind: attendance.In, BySchedule: true}

				c.now = zone.At(day, 6*60+55)
				c.fromDevice(1, "morning", scan)
				c.now = zone.At(day, 10*60)
				c.done(attendance.PutFact{Content: leave(attendance.Dates{First: day, Last: day})})
				c.now = zone.At(day, 10*60+15)
				return c.fromDevice(1, "leaving", scan).Record.Kind
			})
		})
	}
}
