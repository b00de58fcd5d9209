package attendance

import (
	"reflect"
	"testing"
)

// futureFact is a kind of fact that Effect does not know.
type futureFact struct{ Duty }

func (futureFact) Kind() FactKind { return 200 }
func (futureFact) Days() DayRange { return Always() }

func TestEffectNamesPeopleGroupsAndDays(t *testing.T) {
	const day Day = 20_780
	zone := DefaultParams().Zone
	at := zone.At(day, 7*60)
	near, nights := DayRange{day - 1, day + 2}, DayRange{day - 2, day + 3}
	ani, class := []uint64{7}, []uint64{3}
	everything := Effect{Everyone: true, Days: Always(), Codes: true}
	tap := Tap{UserID: 7, At: at}
	note := Fact{Content: Note{UserID: 7, Dates: Dates{day, day}}}
	lesson := Fact{Content: Lesson{Slot: Slot{GroupID: 3, Day: day}, Missing: ani}}

	for name, c := range map[string]struct {
		typ    EventType
		detail Detail
		want   Effect
	}{
		"an unknown event":           {200, AuditNote{}, everything},
		"an unknown kind of fact":    {FactCreated, Fact{Content: futureFact{}}, everything},
		"the end of a shift":         {AuditNoted, AuditNote{Action: ShiftedAction}, everything},
		"another audit note":         {AuditNoted, AuditNote{Action: "backup.taken"}, Effect{}},
		"a guardian":                 {FactCreated, Fact{Content: Guardian{UserID: 7}}, Effect{}},
		"a card without a holder":    {TapRejected, Tap{At: at}, Effect{}},
		"a rejected check-in":        {TapRejected, tap, Effect{Users: ani, Days: nights}},
		"an arrival":                 {TapAccepted, tap, Effect{Users: ani, Days: nights, Codes: true}},
		"a new note":                 {FactCreated, note, Effect{Users: ani, Days: near, Codes: true}},
		"a note that may have moved": {FactUpdated, note, Effect{Users: ani, Days: Always(), Codes: true}},
		"a new lesson":               {FactCreated, lesson, Effect{Users: ani, Groups: class, Days: near}},
		"a changed lesson": {
			FactUpdated, lesson, Effect{Users: ani, Groups: class, Everyone: true, Days: Always()},
		},
		"a closing": {
			FactCreated, Fact{Content: Closing{GroupID: 3, Month: day.Month().Since}},
			Effect{Groups: class, Days: day.Month(), Codes: true},
		},
		"a second roll call": {
			FactUpdated, Fact{Content: RollCall{GroupID: 3, Day: day}},
			Effect{Groups: class, Days: day.Only(), Codes: true},
		},
	} {
		got := Event{Type: c.typ, At: at, Detail: c.detail}.Effect(zone)
		if !reflect.DeepEqual(got, c.want) {
			t.Errorf("%s: got %+v, want %+v", name, got, c.want)
		}
	}
}
