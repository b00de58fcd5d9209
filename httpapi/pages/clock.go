package pages

import (
	"cmp"
	"strconv"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/site/admin"
	"github.com/hadir-school/hadir/ui"
)

const clockPath = "/admin/clock"

func (s *Site) clockRoutes() []auth.Route {
	p := newPage(s, "admin", s.readClock)
	return []auth.Route{
		get(clockPath, access.Admins, p.show),
		post(clockPath, access.Admins, p.form(s.setClock)),
		post(clockPath+"/shift", access.Admins, p.form(acceptShift)),
		post(clockPath+"/leave", access.Admins, p.form(declineShift)),
		post(clockPath+"/suggest", access.Admins, p.form(suggestShift)),
	}
}

// readClock reads the time of the site, and the check-ins that may have a wrong one.
func (s *Site) readClock(r *request, d *ui.ClockPage) error {
	state := s.Node.Status().Time
	d.Doubt = string(state.Doubt)
	return r.readState(func(tx *access.Scope) error {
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
}

// setClock takes the time of the browser, which a script sends, or a typed one.
func (s *Site) setClock(r *request, in *form, _ *ui.ClockPage) (next, error) {
	device, err := strconv.ParseInt(in.text("device"), 10, 64)
	t := attendance.Millis(device)
	if err != nil {
		if t, err = readMoment(r, in, "now"); err != nil {
			return nil, err
		}
	}
	unrecorded, err := admin.SetTime(r.Context(), r.Caller, s.Timekeeper, in.key, t)
	if unrecorded != nil {
		s.Log.Warn("cannot record that the time was set", "request", r.ID, "user", r.User.ID, "error", unrecorded)
	}
	return done(clockPath, "clock_set"), err
}

func acceptShift(r *request, in *form, _ *ui.ClockPage) (next, error) {
	first, err := readMoment(r, in, "really")
	if err != nil {
		return nil, err
	}
	return done(clockPath, "shifted"), admin.AnswerShift(r.Context(), r.Caller, in.key, in.text("offer"), first)
}

func declineShift(r *request, in *form, _ *ui.ClockPage) (next, error) {
	return done(clockPath, "shift_declined"), admin.AnswerShift(r.Context(), r.Caller, in.key, in.text("offer"), 0)
}

func suggestShift(r *request, in *form, _ *ui.ClockPage) (next, error) {
	from, errFrom := readMoment(r, in, "dated_from")
	until, err := readMoment(r, in, "dated_until")
	if err := cmp.Or(errFrom, err); err != nil {
		return nil, err
	}
	dated := attendance.Span{From: from, Until: until + 60_000}
	return done(clockPath, "shift_suggested"), admin.SuggestShift(r.Context(), r.Caller, in.key, dated)
}

// readMoment reads a field of the type datetime-local, in the time zone of the site.
func readMoment(r *request, in *form, field string) (attendance.Millis, error) {
	zone, err := readZone(r.Request)
	if err != nil {
		return 0, err
	}
	wall, err := time.Parse(ui.MomentLayout, in.text(field))
	if err != nil || wall.Year() <= 1970 {
		return 0, problem.InvalidField(field, invalid.Malformed)
	}
	return attendance.Zone(zone).Instant(attendance.MillisOf(wall)), nil
}
