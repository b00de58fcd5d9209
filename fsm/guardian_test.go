package fsm

import (
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

func guardianOf(pupil uint64, name string, phone attendance.PhoneNumber) attendance.PutFact {
	return attendance.PutFact{Content: attendance.Guardian{UserID: pupil, Name: name, Phone: phone}}
}

func TestPupilHasAtMostTwoGuardians(t *testing.T) {
	c := newPupils(t, attendance.Level)
	c.done(guardianOf(1, "Sutarno", ""))
	second := c.do(guardianOf(1, "", "6281234567890"))[0]
	c.refused(guardianOf(1, "Wagiyem", ""), attendance.TooMany)
	c.done(guardianOf(2, "Wagiyem", ""))

	change := guardianOf(1, "Wagiyem", "6281234567890")
	change.ID, change.Seq = second.ID, second.Seq
	changed := c.do(change)[0]
	c.done(attendance.DeleteFact{Kind: attendance.GuardianFact, ID: changed.ID, Seq: changed.Seq})
	c.done(guardianOf(1, "Paijo", ""))

	if facts := c.factsAbout(1); len(facts) > 0 {
		t.Errorf("a read for letters has %v", facts)
	}
	view(t, c.Machine, func(r *store.ReadTx) {
		for row := range r.FactRows(attendance.GuardianFact, 0) {
			if row.Group != 0 || (row.Subject != 1 && row.Subject != 2) {
				t.Errorf("the index has %+v", row)
			}
		}
	})
}

func TestErasureRemovesGuardians(t *testing.T) {
	c := newPupils(t, attendance.Level)
	c.done(guardianOf(1, "Sutarno", "6281234567890"))
	c.done(guardianOf(2, "Wagiyem", "6285700001111"))
	c.erase(1)
	for _, when := range []string{"at once", "after Prune"} {
		if eventsContain(c, "Sutarno") || eventsContain(c, "6281234567890") || strings.Contains(c.rows(), "Sutarno") {
			t.Errorf("%s: the guardian is left", when)
		}
		view(t, c.Machine, func(r *store.ReadTx) {
			if erased, other := r.CountGuardians(1), r.CountGuardians(2); erased != 0 || other != 1 {
				t.Errorf("%s: the pupils have %d and %d guardians, want 0 and 1", when, erased, other)
			}
		})
		c.wantValidBackup()
		c.pruneAfter(0)
	}
	c.refused(guardianOf(1, "Sutarno", ""), attendance.ErasedUser)
}

func TestGuardiansOfALeaverAreDeletedWithTheirSchoolYear(t *testing.T) {
	c := newPupils(t, attendance.Level)
	c.keepYears(3)
	c.done(guardianOf(1, "Sutarno", "6281234567890"))
	c.done(guardianOf(2, "Wagiyem", "6285700001111"))
	c.done(attendance.DeactivateUser{UserID: 1})
	for _, step := range []struct {
		after attendance.Millis
		kept  bool
	}{{year, true}, {4 * year, true}, {10 * attendance.DayMillis, false}} {
		c.pruneAfter(step.after)
		if kept := strings.Contains(c.rows(), "Sutarno") || eventsContain(c, "Sutarno"); kept != step.kept {
			t.Errorf("after %d ms the guardian of the leaver is kept: %v", step.after, kept)
		}
	}
	view(t, c.Machine, func(r *store.ReadTx) {
		if leaver, active := r.CountGuardians(1), r.CountGuardians(2); leaver != 0 || active != 1 {
			t.Errorf("the pupils have %d and %d guardians, want 0 and 1", leaver, active)
		}
	})
	c.wantValidBackup()
}
