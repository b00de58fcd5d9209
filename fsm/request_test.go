package fsm

import (
	"fmt"
	"slices"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

// wantNotes checks the notes of pupil 2, by id. It describes each by its days from today, its state and its origin.
func (c *client) wantNotes(today attendance.Day, want ...string) {
	c.t.Helper()
	var got []string
	for _, f := range c.factsAbout(2) {
		if n, isNote := f.Content.(attendance.Note); isNote {
			got = append(got, fmt.Sprintf("%d: %d..%d %s of %d", f.ID, n.First-today, n.Last-today, n.State, n.PartOf))
		}
	}
	slices.Sort(got)
	if !slices.Equal(got, want) {
		c.t.Errorf("the notes are %q, want %q", got, want)
	}
}

func (c *client) today() attendance.Day {
	return query(c, func(r *store.ReadTx) (attendance.Day, error) { return r.DayAt(c.now), nil })
}

func TestDecisionAboutSomeDaysLeavesTheOthersOpenWithTheLetter(t *testing.T) {
	c, today := newLetters(t)
	n := attendance.Note{UserID: 2, Code: attendance.Sick, State: attendance.Requested}
	n.Dates = attendance.Dates{First: today - 2, Last: today + 2}
	id, image := c.done(attendance.PutFact{Content: n}), imageOf(1, 2*attendance.PhotoPartBytes+1)
	c.addPhoto(id, image)

	n.Dates = attendance.Dates{First: today, Last: today}
	n.State, n.Rest = attendance.Approved, attendance.Requested
	decision := attendance.PutFact{ID: id, Seq: c.note(id).Seq, Content: n}
	c.done(decision)
	c.refused(decision, attendance.FactChanged)

	c.wantNotes(today, "1: 0..0 approved of 0", "2: -2..-1 requested of 1", "3: 1..2 requested of 1")
	c.wantPhoto(1, attendance.PhotoStored, image)
	if p := c.wantPhoto(2, attendance.PhotoStored, image); p.DeleteOn != today+attendance.UndecidedPhotoDays {
		t.Errorf("the letter of the open days is deleted after %d days", p.DeleteOn-today)
	}
	c.changeNote(2, func(n *attendance.Note) { n.State = attendance.Refused })
	c.wantNotes(today, "1: 0..0 approved of 0", "2: -2..-1 refused of 1", "3: 1..2 requested of 1")
	c.wantValidBackup()
}

// approvedFor stores an approved request of the guardian who sends from, for some days from today.
func (c *client) approvedFor(
	from attendance.Command, first, last attendance.Day,
) (attendance.Outcome, attendance.Note) {
	put, _ := from.Body.(attendance.PutFact)
	n, _ := put.Content.(attendance.Note)
	n.Dates, n.State = attendance.Dates{First: c.today() + first, Last: c.today() + last}, attendance.Approved
	return c.do(attendance.PutFact{Content: n})[0], n
}

func TestGuardianWithdrawsOnlyTheComingDaysOfAnApprovedRequest(t *testing.T) {
	c, from := newFamily(t)
	today := c.today()
	stored, approved := c.approvedFor(from, -2, 2)
	send := func(want attendance.Reason, change func(*attendance.Note)) {
		t.Helper()
		n := approved
		n.Rest = attendance.Withdrawn
		change(&n)
		from.Body = attendance.PutFact{ID: stored.ID, Seq: stored.Seq, Content: n}
		if o := c.send(from); o.Reason != want {
			t.Errorf("%+v: the reason is %q, want %q", n, o.Reason, want)
		}
	}

	send(attendance.FactChanged, func(n *attendance.Note) { n.State, n.Rest = attendance.Withdrawn, 0 })
	send(attendance.FactChanged, func(n *attendance.Note) { n.Last = today - 2 })
	send(attendance.FactChanged, func(n *attendance.Note) { n.First = today })
	send(attendance.FactChanged, func(n *attendance.Note) { n.Last = today + 3 })
	send(attendance.FactChanged, func(n *attendance.Note) { n.Last, n.Code = today, attendance.Excused })
	send(attendance.NoReason, func(n *attendance.Note) { n.Last = today })
	c.wantNotes(today, "1: -2..0 approved of 0", "2: 1..2 withdrawn of 1")
	if n, _ := c.note(1).Content.(attendance.Note); n.Rank != stored.Seq {
		t.Errorf("the past days have rank %d, want %d", n.Rank, stored.Seq)
	}
}

func TestStoredLogRefusesTheWithdrawalOfAnApprovedRequest(t *testing.T) {
	wantRuleChange(t, attendance.RequestLevel, "false", "true", func(level uint32) any {
		c, from := newFamilyAt(t, level)
		stored, n := c.approvedFor(from, 1, 2)
		n.State = attendance.Withdrawn
		from.Body = attendance.PutFact{ID: stored.ID, Seq: stored.Seq, Content: n}
		return c.send(from).Reason == attendance.NoReason
	})
}

func TestStoredLogLeavesANoteRefusedAfterItsLetter(t *testing.T) {
	wantRuleChange(t, attendance.RequestLevel, "refused", "requested", func(level uint32) any {
		c := newGateAt(t, level)
		id := c.done(sickOn(2, c.today(), attendance.Refused))
		c.addPhoto(id, imageOf(1, 10))
		n, _ := c.note(id).Content.(attendance.Note)
		return n.State
	})
}
