package attendance

import (
	"strings"
	"testing"
	"time"
)

var (
	restoreTime = time.Date(2026, 11, 23, 6, 30, 15, 0, time.FixedZone("WIB", 7*3600))
	readTime    = MillisOf(restoreTime.Add(time.Hour))
)

func TestTimeOfARestoreIsReadAsItWasWritten(t *testing.T) {
	names := []string{"root", "", "an unknown user", "a; at 2001-01-01T00:00:00Z by b", strings.Repeat("é", MaxNote)}
	for _, by := range names {
		for _, action := range []string{RestoredAction, RecoveredAction} {
			note := AuditNote{Action: action, Note: RestoreNote("new epoch 2", restoreTime, by)}
			if at, isRestore := note.RestoredAt(readTime); at != MillisOf(restoreTime) || !isRestore {
				t.Errorf("%+v: got %v, %v", note, at.Time(), isRestore)
			}
			if err := CheckText("note", note.Note, MaxNote); err != nil {
				t.Errorf("%+v: %v", note, err)
			}
		}
	}
}

// The releases 0.1.0 to 0.3.0 wrote their notes in these words.
func TestRestoreNotesOfTheReleasesStayReadable(t *testing.T) {
	for _, stored := range []AuditNote{
		{
			Action: "cluster.restored",
			Note: "from a backup of cluster 0123456789abcdef0123456789abcdef, epoch 1, up to event 5120; " +
				"new epoch 2; at 2026-11-22T23:30:15Z by admin@sekolah.test",
		},
		{
			Action: "cluster.recovered",
			Note:   "epoch 1 → 734501, after event 5120; left behind: n2, n3; at 2026-11-22T23:30:15Z by root",
		},
		{
			Action: "cluster.recovered",
			Note:   "epoch 1 → 734501, after event 5120; left behind: ; at 2026-11-22T23:30:15Z by an unknown user",
		},
	} {
		if at, isRestore := stored.RestoredAt(readTime); at != MillisOf(restoreTime) || !isRestore {
			t.Errorf("%+v: got %v, %v", stored, at.Time(), isRestore)
		}
	}

	const want = "new epoch 2; at 2026-11-22T23:30:15Z by root"
	if got := RestoreNote("new epoch 2", restoreTime, "root"); got != want {
		t.Errorf("the note is %q, want %q", got, want)
	}
}

func TestRestoreWithoutAReadableTimeCountsAsJustDone(t *testing.T) {
	for _, text := range []string{
		"", "restored on Monday", "new epoch 2; at 06:30 by root",
		RestoreNote(strings.Repeat("n", MaxNote-10), restoreTime, "root"),
	} {
		note := AuditNote{Action: RestoredAction, Note: text}
		if at, isRestore := note.RestoredAt(readTime); at != readTime || !isRestore {
			t.Errorf("%q: got %v, %v", text, at.Time(), isRestore)
		}
	}
}

func TestOtherAuditEventIsNoRestore(t *testing.T) {
	note := AuditNote{Action: "backup.made", Note: RestoreNote("new epoch 2", restoreTime, "root")}
	if _, isRestore := note.RestoredAt(readTime); isRestore {
		t.Error("the event counts as a restore")
	}
}

func TestRestoreAffectsEveryoneFromTheDayOfItsBackup(t *testing.T) {
	zone, err := SiteZone(time.UTC, restoreTime)
	if err != nil {
		t.Fatal(err)
	}
	for _, action := range []string{RestoredAction, RecoveredAction} {
		e := Event{Type: AuditNoted, At: MillisOf(restoreTime), Detail: AuditNote{Action: action}}
		x, day := e.Effect(zone), UTCDay(e.At)
		if !x.Everyone || !x.Codes || !x.Days.Has(day) || !x.Days.Has(day+3) || x.Days.Has(day-2) {
			t.Errorf("%s: %+v", action, x)
		}
	}
}

func TestLostTimeDoesNotCountTowardsAnAge(t *testing.T) {
	const now = 100
	lost := LostIntervals{{40, 50}, {95, MaxMillis}, {10, 20}, {40, 60}, {55, 70}, {110, 120}}
	var age Millis
	for at := Millis(now - 1); at >= 0; at-- {
		if !lost.Overlap(Span{at, at + 1}) {
			age++
		}
		if got := lost.Age(at, now); got != age {
			t.Errorf("the age of %d is %d, want %d", at, got, age)
		}
		for limit := range Millis(now) {
			if isWithin := now-at <= lost.Extend(limit, now); isWithin != (age <= limit) {
				t.Errorf("time %d of age %d is within the limit %d: %t", at, age, limit, isWithin)
			}
		}
	}
}
