package pages

import (
	"cmp"
	"strconv"
	"time"

	"hadir/attendance"
	"hadir/attendance/invalid"
	"hadir/httpapi/auth"
	"hadir/school/access"
	"hadir/school/problem"
	"hadir/school/site/admin"
	"hadir/ui"
)

const clockPath = "/admin/clock"

var clockPage = adminPage{key: "clock", path: clockPath, routes: (*Site).clockRoutes}

func (s *Site) clockRoutes() []auth.Route {
	return []auth.Route{
		get(clockPath, access.Admins, blank(s.showClock)),
		post(clockPath, access.Admins, submit(clockPath, "clock_set", s.showClock, s.setClock)),
		post(clockPath+"/shift", access.Admins, submit(clockPath, "shifted", s.showClock, acceptShift)),
		post(clockPath+"/leave", access.Admins, submit(clockPath, "shift_declined", s.showClock, declineShift)),
		post(clockPath+"/suggest", access.Admins, submit(clockPath, "shift_suggested", s.showClock, suggestShift)),
	}
}

// showClock shows the time of the site, and the check-ins that may have a wrong one.
func (s *Site) showClock(r *auth.Request, status int, in ui.Inputs) error {
	keepLang(r)
	state := s.Node.Status().Time
	d := ui.ClockPage{Inputs: in, Doubt: string(state.Doubt)}
	err := readInputs(r, &d.Inputs, func(tx *access.Scope) error {
		zone := site(tx.Params().Zone)
		d.Now, d.Stored = zone.local(state.Time), zone.local(tx.Meta().Clock)
		if (state.Machine - state.Time).Duration().Abs() > time.Minute {
			d.Machine = zone.local(state.Machine)
		}

		offers, running, err := admin.ShiftOffers(tx.ReadTx)
		d.Running = running
		for _, o := range offers {
			d.Offers = append(d.Offers, ui.ShiftOffer{
				ID: o.ID(), CheckIns: o.CheckIns, Changes: o.Changes,
				Earliest: zone.local(o.Earliest), Latest: zone.local(o.Latest), Really: zone.local(o.Earliest + o.By),
			})
		}
		return err
	})
	if err != nil {
		return err
	}
	return s.screen(r, status, "admin", d)
}

// setClock takes the time of the browser, which a script sends, or a typed one.
func (s *Site) setClock(r *auth.Request, in *form) error {
	device, err := strconv.ParseInt(in.text("device"), 10, 64)
	t := attendance.Millis(device)
	if err != nil {
		if t, err = readMoment(r, in, "now"); err != nil {
			return err
		}
	}
	unrecorded, err := admin.SetTime(r.Context(), r.Caller, s.Timekeeper, in.key, t)
	if unrecorded != nil {
		s.Log.Warn("cannot record that the time was set", "request", r.ID, "user", r.User.ID, "error", unrecorded)
	}
	return err
}

func acceptShift(r *auth.Request, in *form) error {
	first, err := readMoment(r, in, "really")
	if err != nil {
		return err
	}
	return admin.AnswerShift(r.Context(), r.Caller, in.key, in.text("offer"), first)
}

func declineShift(r *auth.Request, in *form) error {
	return admin.AnswerShift(r.Context(), r.Caller, in.key, in.text("offer"), 0)
}

func suggestShift(r *auth.Request, in *form) error {
	from, errFrom := readMoment(r, in, "dated_from")
	until, err := readMoment(r, in, "dated_until")
	if err := cmp.Or(errFrom, err); err != nil {
		return err
	}
	return admin.SuggestShift(r.Context(), r.Caller, in.key, attendance.Span{From: from, Until: until + 60_000})
}

// readMoment reads a field of the type datetime-local, in the time zone of the site.
func readMoment(r *auth.Request, in *form, field string) (attendance.Millis, error) {
	zone, err := readZone(r)
	if err != nil {
		return 0, err
	}
	wall, err := time.Parse(ui.MomentLayout, in.text(field))
	if err != nil || wall.Year() <= 1970 {
		return 0, problem.InvalidField(field, invalid.Malformed)
	}
	return attendance.Zone(zone).Instant(attendance.MillisOf(wall)), nil
}
