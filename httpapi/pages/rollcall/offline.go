package rollcall

import (
	"fmt"
	"net/http"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/names"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/register"
	"github.com/hadir-school/hadir/school/resend"
	"github.com/hadir-school/hadir/school/settings"
	"github.com/hadir-school/hadir/ui"
)

// A teacher's phone can take a roll call without a connection. This file sends what the phone stores for that: an empty
// form, and the teacher's classes with their pupils for the next days.

// keptDays is the number of days, including today, for which a phone can take roll calls offline.
const keptDays = 7

// SendOfflineRoll sends the empty roll call form that a phone caches. It is the same for all users, without personal
// data.
func (s *Pages) SendOfflineRoll(r *auth.Request) error {
	return s.SendShell(r, "offlineroll", BlankRoll())
}

// keptClassesJSON contains everything that a phone stores about its teacher's classes; see ui/src/lib/classes.ts.
type keptClassesJSON struct {
	User    string            `json:"user"`
	School  string            `json:"school"`
	Epoch   string            `json:"epoch"` // changes when a backup is restored
	Now     attendance.Millis `json:"now"`
	IsFirst bool              `json:"is_first"` // the roll call is the phone's start page
	Pupils  []keptPupilJSON   `json:"pupils,omitempty"`
	Rolls   []keptRollJSON    `json:"rolls,omitempty"`
}

type keptPupilJSON struct {
	ID       uint64 `json:"id"`
	Name     string `json:"name"`
	Initials string `json:"initials"`
	Hue      int    `json:"hue"`
}

// keptRollJSON is an upcoming roll call of one class in one session. Opens is the time from which arrivals count, and
// Ends is the end of the session. Until is midnight, or Ends if that is later.
type keptRollJSON struct {
	URL     string            `json:"url"`
	Group   string            `json:"group"`
	Date    string            `json:"date"`
	Day     string            `json:"day"`
	Session uint8             `json:"session"`
	Opens   attendance.Millis `json:"opens"`
	Ends    attendance.Millis `json:"ends"`
	Until   attendance.Millis `json:"until"`
	IsTaken bool              `json:"is_taken"`
	Pupils  []uint64          `json:"pupils"`
}

// SendKeptClasses sends the upcoming roll calls of the caller's own classes, and of the classes that she covers for an
// absent teacher.
func SendKeptClasses(r *auth.Request) error {
	var kept keptClassesJSON
	if _, err := r.Read(cluster.Read{}, func(tx *access.Scope) error {
		kept = keptClassesJSON{User: fmt.Sprint(tx.Viewer.ID), Now: tx.Now(), IsFirst: !settings.Gate.IsOn(tx)}
		kept.School = resend.SchoolOf(tx)
		kept.Epoch = resend.Epoch(tx.Meta().History())
		plan, err := register.PlanRolls(tx, attendance.DayRange{Since: tx.Today(), Until: tx.Today() + keptDays})
		if err != nil {
			return err
		}
		for _, roll := range plan {
			kept.add(tx, roll, page.LangOf(r))
		}
		return nil
	}); err != nil {
		return err
	}

	names.Sort(kept.Pupils, func(p keptPupilJSON) string { return p.Name })
	return r.SendJSON(http.StatusOK, kept)
}

// add appends a roll call, and those of its pupils who are not listed yet.
func (k *keptClassesJSON) add(tx *access.Scope, planned register.PlannedRoll, lang ui.Lang) {
	zone, s := tx.Params().Zone, planned.Session
	roll := keptRollJSON{
		URL: schoolday.RollCallPath(planned.Class.ID, s.Day, s.Number), Group: planned.Class.Name,
		IsTaken: planned.IsTaken,
		Date:    s.Day.String(), Day: lang.LongDate(s.Day.Time()), Session: s.Number,
		Opens: zone.At(s.Day, s.Start+s.Opens), Ends: zone.At(s.Day, s.End),
	}
	roll.Until = max(zone.Start(s.Day+1), roll.Ends)
	if planned.Sessions > 1 {
		roll.Group += " · " + lang.Text(fmt.Sprintf("session.%d", s.Number))
	}

	for _, u := range planned.Members {
		roll.Pupils = append(roll.Pupils, u.ID)
		if !slices.ContainsFunc(k.Pupils, func(p keptPupilJSON) bool { return p.ID == u.ID }) {
			name := tx.NameInClass(u.ID, u.Name)
			avatar := ui.AvatarOf(name)
			k.Pupils = append(k.Pupils, keptPupilJSON{u.ID, name, avatar.Initials, avatar.Hue})
		}
	}
	k.Rolls = append(k.Rolls, roll)
}
