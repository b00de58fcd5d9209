package lessons

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/input"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/site/items"
	"github.com/hadir-school/hadir/school/structure"
	"github.com/hadir-school/hadir/store"
)

// A school divides its day into numbered periods by ringing a bell: period 1 from 07:00 to 07:40, period 2 from 07:40
// to 08:20, and so on. This file stores these bell times, so that a teacher can enter a lesson as "periods 3 to 4".
// Setting them also switches the recording of lessons on.

// Period is the time between two bells.
type Period struct {
	Number uint8             `json:"number"`
	From   attendance.Minute `json:"from"`
	Until  attendance.Minute `json:"until"`
}

// Periods lists one day's periods, ascending by number and time.
type Periods []Period

// Times returns the start of the period first and the end of the period last, and reports whether the day has both.
func (all Periods) Times(first, last uint8) (from, until attendance.Minute, ok bool) {
	i := slices.IndexFunc(all, func(p Period) bool { return p.Number == first })
	j := slices.IndexFunc(all, func(p Period) bool { return p.Number == last })
	if i < 0 || j < 0 {
		return 0, 0, false
	}
	return all[i].From, all[j].Until, true
}

// At returns the period that runs in a minute, and reports whether there is one.
func (all Periods) At(minute attendance.Minute) (Period, bool) {
	for _, p := range all {
		if p.From <= minute && minute < p.Until {
			return p, true
		}
	}
	return Period{}, false
}

// check returns an invalid.Field for the first period that is not valid, with a name such as "week[0][2].from".
func (all Periods) check(name string) error {
	var number int             // the lowest number that the next period may have
	var from attendance.Minute // the earliest time at which it may begin
	for i, p := range all {
		field := fmt.Sprintf("%s[%d].", name, i)
		switch {
		case int(p.Number) < number || p.Number > attendance.MaxPeriod:
			return invalid.New(field+"number", invalid.Range, number, attendance.MaxPeriod)
		case p.From < from || p.From >= attendance.DayMinutes:
			return invalid.New(field+"from", invalid.Range, from, attendance.DayMinutes-1)
		case p.Until <= p.From || p.Until > attendance.DayMinutes:
			return invalid.New(field+"until", invalid.Range, p.From+1, attendance.DayMinutes)
		}
		number, from = int(p.Number)+1, p.Until
	}
	return nil
}

// Bells are the bell times of the school. Each lesson stores its own times, so only the current bell times are kept.
type Bells struct {
	Week    [7]Periods `json:"week"`    // Monday first
	Special Periods    `json:"special"` // for days with other hours, as in Ramadan, unless the weekday fits better
}

// storedBells reads and writes the bell times in the replicated state.
var storedBells = items.Plain[Bells](access.BellsItem)

// ReadBells returns the bell times, which are zero while lessons are off.
func ReadBells(tx structure.Reader) (Bells, error) {
	b, _, err := storedBells.Get(unchecked.Tx(tx))
	return b, err
}

// SetBells replaces the bell times, and so switches lessons on. The caller must be an administrator.
func SetBells(ctx context.Context, c *access.Caller, key string, b Bells) error {
	if err := b.check(); err != nil {
		return problem.Of(err)
	}
	put, err := storedBells.Put(b)
	if err != nil {
		return err
	}

	_, err = c.Change(ctx, key, put)
	return err
}

// DeleteBells switches lessons off. The stored lessons stay. The caller must be an administrator.
func DeleteBells(ctx context.Context, c *access.Caller, key string) error {
	_, err := c.Change(ctx, key, storedBells.Delete())
	return err
}

func (b Bells) check() error {
	if len(slices.Concat(b.Week[:]...)) == 0 {
		return invalid.New("week", invalid.Missing)
	}
	for i, day := range b.Week {
		if err := day.check(fmt.Sprintf("week[%d]", i)); err != nil {
			return err
		}
	}
	return b.Special.check("special")
}

// On returns the periods of a group on a day. They are adjusted to the group's hours on that day; see
// [classDay.periods]. A holiday has no periods.
func (b Bells) On(tx *store.ReadTx, group uint64, day attendance.Day) (Periods, error) {
	// site describes the hours of the whole school, and own those of the group.
	site, own, err := readHours(tx, group, day)
	if err != nil {
		return nil, err
	}

	d := classDay{usual: usualHours(&own, day), site: usualHours(&site, day)}
	d.sessions, d.isSpecial = own.Planned(day)
	return d.periods(b.Week[day.Weekday()], b.Special), nil
}

// PeriodsOn returns the periods of a group on a day, by the stored bell times.
func PeriodsOn(tx *store.ReadTx, group uint64, day attendance.Day) (Periods, error) {
	b, err := ReadBells(tx)
	if err != nil {
		return nil, err
	}
	return b.On(tx, group, day)
}

// BellsOf reads bell times from a body of the API. SetBells validates them.
func BellsOf(in *input.Body) (b Bells, _ error) {
	var days []json.RawMessage
	raw, hasWeek := in.Raw("week")
	in.Require("week", hasWeek)
	if hasWeek && (json.Unmarshal(raw, &days) != nil || len(days) != len(b.Week)) {
		in.Wrong("week", invalid.NotWeek)
		days = nil
	}

	// Periods are numbered from 0, so a day has up to MaxPeriod+1.
	for i, day := range days {
		in.Objects(fmt.Sprintf("week[%d]", i), day, attendance.MaxPeriod+1, b.Week[i].read)
	}
	if special, ok := in.Raw("special"); ok {
		in.Objects("special", special, attendance.MaxPeriod+1, b.Special.read)
	}
	return b, in.Done()
}

// read appends the period of a body.
func (all *Periods) read(in *input.Body) error {
	readTime := func(field string) attendance.Minute {
		m, ok := attendance.ParseMinute(in.RequiredText(field, attendance.MaxName))
		if !ok && !in.IsWrong(field) {
			in.Wrong(field, invalid.NotMinute)
		}
		return m
	}

	number, ok := in.Int("number", 0, attendance.MaxPeriod)
	in.Require("number", ok)
	*all = append(*all, Period{uint8(number), readTime("from"), readTime("until")})
	return in.Done()
}
