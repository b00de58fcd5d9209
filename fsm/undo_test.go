package fsm

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

// entered applies a command under a new key, and returns the seq of its decision.
func (c *client) entered(b attendance.Body) uint64 {
	c.t.Helper()
	return c.inAct(attendance.ActName{}, b)
}

// inAct is like entered for the commands of an act. It returns the seq of the last decision.
func (c *client) inAct(name attendance.ActName, bodies ...attendance.Body) (seq uint64) {
	c.t.Helper()
	for _, b := range bodies {
		cmd := command(b)
		cmd.Key, cmd.Act = fmt.Sprint("key", c.index), name
		o := c.send(cmd)
		if o.Status == attendance.RejectedStatus {
			c.t.Fatalf("%s %+v: %s", b.Op(), b, o.Reason)
		}
		seq = o.Seq
	}
	return seq
}

func (c *client) actOf(seq uint64) store.Act {
	c.t.Helper()
	return query(c, func(r *store.ReadTx) (store.Act, error) { return r.ActOf(seq) })
}

// undo undoes an act, and returns what stays, such as "account 2". The steps must do what the preview has shown.
func (c *client) undo(seq uint64) string {
	c.t.Helper()
	names := []string{"", "fact", "check-in", "account", "memberships", "person", "group"}
	act := c.actOf(seq)
	plan := query(c, func(r *store.ReadTx) ([]store.Revert, error) { return r.PlanUndo(act) })
	var stays []string
	for _, x := range plan {
		if x.Stays {
			stays = append(stays, fmt.Sprint(names[x.Kind], " ", max(x.UserID, x.After.Group.ID)))
		}
	}

	var step attendance.UndoStep
	var reverted, stayed uint64
	for !step.IsLast {
		step = c.event(c.entered(attendance.Undo{Seq: seq})).Detail.(attendance.UndoStep)
		reverted, stayed = reverted+step.Reverted, stayed+step.Stayed
	}
	if int(stayed) != len(stays) || int(reverted+stayed) != len(plan) || step.Act != act.ID {
		c.t.Errorf("%d changes are reverted and %d stay, but the preview has %+v", reverted, stayed, plan)
	}
	if err := c.State().Check(); err != nil {
		c.t.Fatal(err)
	}
	return strings.Join(stays, ", ")
}

// wantUndo undoes an act, and checks what stays.
func (c *client) wantUndo(seq uint64, stays string) {
	c.t.Helper()
	if got := c.undo(seq); got != stays {
		c.t.Errorf("%q stays, want %q", got, stays)
	}
}

// school returns all that an undo must restore, as text. It omits removed people, and when accounts were last changed.
func (c *client) school() string {
	c.t.Helper()
	return query(c, func(r *store.ReadTx) (string, error) {
		var out strings.Builder
		for u, err := range r.AllUsers() {
			if err != nil {
				return "", err
			}
			p, err := r.Person(u.ID)
			if err != nil {
				return "", err
			}
			p.User.UpdatedAt, p.User.SignInEpoch = 0, 0
			fmt.Fprintf(&out, "%+v\n", p)
		}
		groups, err := r.GroupsDuring(attendance.Always())
		if err != nil {
			return "", err
		}
		for _, g := range groups {
			g.UpdatedAt = 0
			fmt.Fprintln(&out, g, r.PeopleOf(g.ID, store.Member), r.PeopleOf(g.ID, store.Responsible),
				r.FormerMembers(g.ID, attendance.Always()))
		}
		for _, kind := range attendance.FactKinds() {
			for row := range r.FactRows(kind, 0) {
				f, err := r.Fact(kind, row.ID)
				if err != nil {
					return "", err
				}
				fmt.Fprintf(&out, "%+v\n", f)
			}
		}
		m := r.Meta()
		fmt.Fprintln(&out, m.Users, m.Admins, m.Groups, m.Records)
		return out.String(), nil
	})
}

func (c *client) wantSchool(want string) {
	c.t.Helper()
	if got := c.school(); got != want {
		c.t.Errorf("the school is\n%s\nwant\n%s", got, want)
	}
}

// edit returns the command that changes a stored note.
func (c *client) edit(id uint64, change func(*attendance.Note)) attendance.PutFact {
	f := c.note(id)
	n := f.Content.(attendance.Note).Entered()
	change(&n)
	return attendance.PutFact{ID: id, Seq: f.Seq, Content: n}
}

func excuse(n *attendance.Note) { n.Code = attendance.Excused }

// observedRoll returns a roll call that has one mark.
func (c *client) observedRoll(day attendance.Day, user uint64, saw attendance.Code) attendance.PutRoll {
	roll := c.rollOf(day)
	roll.Call.IsObserved = true
	roll.Observations.Added = []attendance.Observation{
		{UserID: user, Day: day, Session: 1, Saw: saw, At: c.now, GroupID: 1},
	}
	return roll
}

func TestUndoRevertsAllSavesOfARollCall(t *testing.T) {
	for _, level := range []uint32{attendance.UndoLevel - 1, attendance.Level} {
		c, day := newTrip(t)
		c.level = level
		c.entered(sickOn(2, day, attendance.Approved))
		before := c.school()

		roll := c.observedRoll(day, 3, attendance.Absent)
		roll.Withdrawn, roll.Codes = []uint64{1}, []attendance.RollCode{present(2)}
		firstEvent, first := c.meta().Seq+1, c.entered(roll)
		roll = c.observedRoll(day, 3, attendance.Late)
		roll.Observations.Deleted = []uint64{1}
		roll.Codes = []attendance.RollCode{{UserID: 3, Note: attendance.Sick}}
		last := c.entered(roll)

		c.level = attendance.Level
		for seq := firstEvent; seq <= last; seq++ {
			if act := c.actOf(seq); act.ID != first || act.Kind != attendance.RollCallAct || act.IsUndone() {
				t.Fatalf("level %d: event %d belongs to %+v", level, seq, act)
			}
		}
		c.wantUndo(last, "")
		c.wantSchool(before)
		if act := c.actOf(last - 1); act.ID != first || act.Undone != c.meta().Seq {
			t.Errorf("level %d: afterwards %+v", level, act)
		}
	}
}

func TestUndoOfARollCallKeepsTheTeachersProofOfWork(t *testing.T) {
	c, day := newTrip(t)
	roll := c.observedRoll(day, 2, attendance.Absent)
	own := attendance.Observation{UserID: 1, Day: day, Session: 1, Saw: attendance.Present, At: c.now, SavedFor: 1}
	roll.Observations.Added = slices.Insert(roll.Observations.Added, 0, own)

	c.wantUndo(c.entered(roll), "")
	for user, want := range map[uint64]int{1: 1, 2: 0} {
		got := query(c, func(r *store.ReadTx) (attendance.Observations, error) {
			return r.Observations(user, day.Only())
		})
		if len(got) != want {
			t.Errorf("user %d has the observations %+v", user, got)
		}
	}
}

func TestUndoFollowsASaveThatATimeCorrectionMoved(t *testing.T) {
	w := newWeek(t, 2)
	w.setClock(w.zone.At(w.monday, 6*60+50))
	w.entered(w.observedRoll(w.monday, 2, attendance.Present))
	var moved uint64
	w.misdateTuesday(func() { moved = w.entered(w.observedRoll(w.monday, 3, attendance.Absent)) }).carryOut()
	w.wantRollFacts(w.monday+1, "0 0 1")

	for range 2 {
		w.wantUndo(moved, "")
		w.wantRollFacts(w.monday, "0 0 1")
		w.wantRollFacts(w.monday+1, "0 0 0")
	}
}

func TestUndoneRollCallStaysUndone(t *testing.T) {
	c, day := newTrip(t)
	before := c.school()
	roll := c.observedRoll(day, 2, attendance.Absent)
	saved := c.sendRoll(roll)
	c.wantUndo(saved.Seq, "")
	if o := c.sendRoll(roll); !o.Replayed {
		t.Errorf("the resent form gets %+v", o)
	}
	c.wantSchool(before)

	c.entered(c.observedRoll(day, 2, attendance.Late))
	retaken := c.school()
	c.wantUndo(saved.Seq, "")
	c.wantSchool(retaken)
}

func TestTimeCorrectionSkipsWhatWasUndone(t *testing.T) {
	w := newWeek(t, 2)
	fix := w.entered(attendance.PutFact{Content: attendance.Correction{
		UserID: 3, Day: w.monday, Session: 1, Code: attendance.Late, Reason: "bus", After: 1,
	}})
	w.entered(sickOn(2, w.monday, attendance.Approved))
	before := w.school()

	w.misdateTuesday(func() {
		roll := w.observedRoll(w.monday, 3, attendance.Absent)
		roll.Withdrawn = []uint64{1}
		w.wantUndo(w.entered(roll), "")
		w.wantUndo(w.entered(arrivalOf(3)), "")
		w.wantUndo(w.entered(attendance.DeleteFact{Kind: attendance.CorrectionFact, ID: 1, Seq: fix}), "")
	}).carryOut()
	w.wantSchool(before)
}

func TestUndoOfALaterEditFreesTheEarlierOne(t *testing.T) {
	c, day := newTrip(t)
	before := c.school()
	created := c.entered(sickOn(2, day, attendance.Approved))
	c.entered(attendance.PutFact{Content: attendance.PutBatch{Note: tripOn(day)}.For(2)})
	withBoth := c.school()
	edited := c.entered(c.edit(1, excuse))

	c.wantUndo(created, "fact 2")
	c.wantUndo(edited, "")
	c.wantSchool(withBoth) // The first note has its old seq, so the second takes precedence again.
	c.wantUndo(c.note(1).Seq, "")
	c.wantUndo(c.note(2).Seq, "")
	c.wantSchool(before)
}

// wantEnded checks the ended entries of pupil 2 on a day, as pairs of the entry's seq and that of its end.
func (c *client) wantEnded(day attendance.Day, want ...uint64) {
	c.t.Helper()
	var got []uint64
	for _, x := range query(c, func(r *store.ReadTx) ([]store.Ended, error) { return r.EndedEntries(2, day.Only()) }) {
		got = append(got, x.Entry.Seq, x.By.Seq)
	}
	if !slices.Equal(got, want) {
		c.t.Errorf("the ended entries are %v, want %v", got, want)
	}
}

func TestEndedEntriesAreListedUntilTheyAreRestoredOrExpire(t *testing.T) {
	c, day := newTrip(t)
	created := c.entered(sickOn(2, day, attendance.Approved))
	edited := c.entered(c.edit(1, excuse))
	c.wantEnded(day, created, edited)
	c.wantEnded(day - 1)
	c.wantEnded(day + 30)

	c.wantUndo(edited, "")
	c.wantEnded(day, edited, edited+1)
	c.wantUndo(created, "")
	c.wantEnded(day, created, c.meta().Seq-1, edited, edited+1)
	c.wantValidBackup()

	c.keep(1, 30)
	c.pruneAfter(3 * 365 * attendance.DayMillis)
	c.pruneAfter(noticeDays * attendance.DayMillis)
	c.wantEnded(day)
}

func TestUndoOfGroupLeaveKeepsAnEditedNote(t *testing.T) {
	c, day := newTrip(t)
	last := c.entered(attendance.PutBatch{Note: tripOn(day), Users: []uint64{2, 3}})
	edited := c.entered(c.edit(1, excuse))
	if leave, entry := c.actOf(last-1), c.actOf(edited); leave.ID != last || leave.Kind != attendance.LeaveAct ||
		entry.Kind != attendance.EntryAct {
		t.Errorf("the leave is %+v, and the edit %+v", leave, entry)
	}

	c.wantUndo(last, "fact 2")
	c.wantRollFacts(day, "1 0 0")
}

func TestUndoOfAnArrivalKeepsThePupilsOwnScan(t *testing.T) {
	c := newGate(t)
	c.done(identify(2, attendance.Card, "0000000002"))
	byHand := c.entered(arrivalOf(2))
	c.entered(arrivalOf(2)) // a second press
	scan := c.readCard(1, "scan", "0000000002")

	c.wantUndo(byHand, "")
	c.wantArrivals(2, scan.At)
	c.refused(attendance.Undo{Seq: c.meta().Seq - 1}, attendance.UnknownSeq) // Her own scan is not an act.
}

func TestUndoneArrivalIsNotRevivedByACopy(t *testing.T) {
	c := newGate(t)
	cmd := command(arrivalOf(2))
	cmd.Key = "desk"
	c.wantUndo(c.send(cmd).Seq, "")

	earlier := arrivalOf(2)
	earlier.Age, earlier.Recorded = anHour, true
	cmd.Node, cmd.Body = "n2", earlier
	if o := c.send(cmd); !o.Replayed {
		t.Errorf("the copy gets %+v", o)
	}
	c.wantArrivals(2)
}

func TestOnlyEntriesByOthersAreActs(t *testing.T) {
	c, day := newTrip(t)
	for _, b := range []attendance.Body{
		arrivalOf(1), sickOn(1, day, attendance.Requested), guardianOf(2, "Ibu", ""), putOf(lessonAt(day, 480)),
		attendance.PutUser{UserID: 2, Name: "B"},
	} {
		c.now += anHour
		c.refused(attendance.Undo{Seq: c.entered(b)}, attendance.UnknownSeq)
	}
	c.refused(attendance.Undo{Seq: c.meta().Seq + 9}, attendance.UnknownSeq)
}

func TestUsersCannotUndoARulingAboutThemselves(t *testing.T) {
	c, day := newTrip(t)
	c.now += anHour
	for i, b := range []attendance.Body{sickOn(1, day, attendance.Approved), arrivalOf(1)} {
		cmd := command(b)
		cmd.Principal.ID, cmd.Key = 2, fmt.Sprint(i)
		c.refused(attendance.Undo{Seq: c.send(cmd).Seq}, attendance.OwnCase)
	}
}

func TestStoredLogKeepsNoReplacedFacts(t *testing.T) {
	wantRuleChange(t, attendance.UndoLevel, "0", "1", func(level uint32) any {
		c, day := newTrip(t)
		c.level = level
		c.entered(sickOn(2, day, attendance.Approved))
		c.entered(c.edit(1, excuse))
		return c.rowsIn("replaced")
	})
}
