package pages

import (
	"cmp"
	"errors"
	"net/http"
	"slices"
	"strconv"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster/siteclock"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/site/admin"
	"github.com/hadir-school/hadir/ui"
)

// On the Clock page, an administrator sets the cluster's time, and corrects data that a wrong clock has dated. A time
// correction is called a shift, and a proposed correction an offer. For example, if check-ins from 06:45 were stored as
// 13:45, the administrator enters when the earliest of them really happened, and all of them move by seven hours.

func (s *Site) clockRoutes() []auth.Route {
	p := newPage(s, "admin", s.readClock)
	return []auth.Route{
		get(clockPath, access.Admins, p.show),
		post(clockPath, access.Admins, p.form(s.setClock)),
		post(clockPath+"/shift", access.Admins, p.form(acceptTimeCorrection)),
		post(clockPath+"/count", access.Admins, p.form(s.countTimeCorrection)),
		post(clockPath+"/leave", access.Admins, p.form(declineTimeCorrection)),
		post(clockPath+"/suggest", access.Admins, p.form(suggestTimeCorrection)),
	}
}

// readClock reads the cluster's time, and the proposed time corrections.
func (s *Site) readClock(r *request, d *ui.ClockPage) error {
	status := s.Node.Status()
	state := status.Time
	d.Doubt = string(state.Doubt) // Why the cluster's time is unknown; "" while it is known.
	differ := state.Doubt == siteclock.Split || status.ClocksDiffer()
	return r.readState(func(tx *access.Scope) error {
		// If the servers' clocks differ, show each clock. Otherwise show this machine's clock only if it is more than a
		// minute away from the cluster's time.
		zone := siteZone(tx.Params().Zone)
		d.Now, d.Stored = zone.local(state.Time), zone.local(tx.Meta().Clock)
		if !differ && (state.Machine-state.Time).Duration().Abs() > time.Minute {
			d.Machine = zone.local(state.Machine)
		}
		for _, n := range status.Nodes {
			if differ && n.Reachable {
				shows := state.Machine + attendance.Millis(n.ClockAhead.Milliseconds())
				d.Servers = append(d.Servers, ui.ServerClock{Name: n.Name, At: zone.local(shows)})
			}
		}

		// List the proposed corrections. By is the amount of a correction, or 0 if the amount is unknown.
		offers, running, err := admin.TimeCorrectionOffers(tx.ReadTx)
		if err != nil {
			return err
		}
		d.Running = running
		for _, o := range offers {
			d.Offers = append(d.Offers, ui.TimeCorrectionOffer{
				ID: o.ID(), CheckIns: o.CheckIns, Changes: o.Changes, Rolls: o.Rolls, Lessons: o.Lessons,
				BeforeRestart: o.BeforeRestart, IsUnknown: o.By == 0,
				Earliest: zone.local(o.Earliest), Latest: zone.local(o.Latest), Really: zone.local(o.Earliest + o.By),
			})
		}

		// Preview the corrections of a known amount, unless the submitted form has a preview or it would take too long.
		proposed := slices.DeleteFunc(offers, func(o admin.TimeCorrectionOffer) bool { return o.By == 0 })
		if len(proposed) > 0 && d.Previews == nil && admin.IsPreviewQuick(tx.ReadTx) {
			d.Previews = s.previewTimeCorrections(r, tx, proposed...)
		}
		return nil
	})
}

// previewTimeCorrections counts the attendance codes that each proposed time correction would change. An error only
// marks the previews as failed, because the administrator must still be able to answer.
func (s *Site) previewTimeCorrections(
	r *request, tx *access.Scope, offers ...admin.TimeCorrectionOffer,
) map[string]*ui.TimeCorrectionPreview {
	changes, err := s.previewer.Count(r.Context(), tx, offers, s.Node.Status().MinFree)
	if err != nil {
		s.Log.Warn("cannot preview a time correction", "request", r.ID, "error", err)
	}

	previews := make(map[string]*ui.TimeCorrectionPreview)
	for _, o := range offers {
		p := &ui.TimeCorrectionPreview{Really: siteZone(tx.Params().Zone).local(o.Suggested()), HasFailed: err != nil}
		for _, c := range changes[o.ID()] {
			p.Total += c.Count
			p.Changes = append(p.Changes, ui.CodeChange{From: c.From.String(), To: c.To.String(), Count: c.Count})
		}
		previews[o.ID()] = p
	}
	return previews
}

// countTimeCorrection previews the time correction in the form: it counts the attendance codes that would change. It
// stores nothing.
func (s *Site) countTimeCorrection(r *request, in *form, d *ui.ClockPage) (next, error) {
	first, err := readMoment(r, in, "really")
	if err != nil {
		return nil, err
	}
	return stay(http.StatusOK), r.readState(func(tx *access.Scope) error {
		offer, err := admin.FindOffer(tx.ReadTx, in.text("offer"))
		if err != nil {
			return err
		}
		if offer.TimeCorrection, err = offer.Answer(first, tx.Now()); err != nil {
			return err
		}
		if offer.State == attendance.TimeCorrectionDeclined { // The form has the stored time, so nothing would move.
			d.Previews = map[string]*ui.TimeCorrectionPreview{
				offer.ID(): {Really: siteZone(tx.Params().Zone).local(first)},
			}
			return nil
		}
		d.Previews = s.previewTimeCorrections(r, tx, offer)
		return nil
	})
}

// setClock sets the time to the browser's time, which JavaScript sends, or to a typed time. It asks for confirmation if
// that time is far off.
func (s *Site) setClock(r *request, in *form, d *ui.ClockPage) (next, error) {
	given, err := readGivenTime(r, in)
	if err != nil {
		return nil, err
	}
	unrecorded, err := admin.SetTime(r.Context(), r.Caller, s.Timekeeper, in.key, given)
	if errors.Is(err, admin.ErrFarOff) {
		zone, err := readZone(r.Request)
		if err != nil {
			return nil, err
		}
		d.Given = zone.local(given.Time)
		return stay(http.StatusUnprocessableEntity), nil
	}
	if unrecorded != nil {
		s.Log.Warn("cannot record that the time was set", "request", r.ID, "user", r.User.ID, "error", unrecorded)
	}
	return done(clockPath, "clock_set").naming(details{at: given.Time}), err
}

// readGivenTime reads the browser's time from the field device, in Unix milliseconds, or else the typed time.
func readGivenTime(r *request, in *form) (admin.Given, error) {
	given := admin.Given{IsConfirmed: in.text("confirmed") != ""}
	if device, err := strconv.ParseInt(in.text("device"), 10, 64); err == nil {
		given.Time = attendance.Millis(device)
		return given, nil
	}

	typed, err := readMoment(r, in, "now")
	if err != nil {
		return admin.Given{}, err
	}
	given.Time, given.IsTyped = typed, true
	return given, nil
}

func acceptTimeCorrection(r *request, in *form, _ *ui.ClockPage) (next, error) {
	first, err := readMoment(r, in, "really")
	if err != nil {
		return nil, err
	}
	return answerTimeCorrection(r, in, first)
}

func declineTimeCorrection(r *request, in *form, _ *ui.ClockPage) (next, error) {
	return answerTimeCorrection(r, in, 0)
}

// answerTimeCorrection accepts the proposed correction in the form, or declines it if first is 0. first is the real
// time of the earliest affected entry.
func answerTimeCorrection(r *request, in *form, first attendance.Millis) (next, error) {
	moves, err := admin.AnswerTimeCorrection(r.Context(), r.Caller, in.key, in.text("offer"), first)
	if err != nil {
		return nil, err
	}
	if moves {
		return done(clockPath, "shifted").naming(details{at: first}), nil
	}
	return done(clockPath, "shift_declined").naming(details{at: first}), nil
}

// suggestTimeCorrection proposes a time correction for the data in the form's time range, including the range's last
// minute.
func suggestTimeCorrection(r *request, in *form, _ *ui.ClockPage) (next, error) {
	from, errFrom := readMoment(r, in, "dated_from")
	until, err := readMoment(r, in, "dated_until")
	if err := cmp.Or(errFrom, err); err != nil {
		return nil, err
	}
	dated := attendance.Span{From: from, Until: until + 60_000} // One minute, in milliseconds.
	then := done(clockPath, "shift_suggested").naming(details{at: from})
	return then, admin.SuggestTimeCorrection(r.Context(), r.Caller, in.key, dated)
}
