package servers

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
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/paths"
	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/site/admin"
)

// On the Clock page, an administrator sets the cluster's time, and corrects data that a wrong clock has dated. A time
// correction is called a shift, and a proposed correction an offer. For example, if check-ins from 06:45 were stored as
// 13:45, the administrator enters when the earliest of them really happened, and all of them move by seven hours.

func (s *Pages) clockRoutes() []auth.Route {
	p := page.New(s.Site, "admin", s.readClock)
	return []auth.Route{
		page.Get(paths.Clock, access.Admins, p.Show),
		page.Post(paths.Clock, access.Admins, p.Form(s.setClock)),
		page.Post(paths.Clock+"/shift", access.Admins, p.Form(acceptTimeCorrection)),
		page.Post(paths.Clock+"/count", access.Admins, p.Form(s.countTimeCorrection)),
		page.Post(paths.Clock+"/leave", access.Admins, p.Form(declineTimeCorrection)),
		page.Post(paths.Clock+"/suggest", access.Admins, p.Form(suggestTimeCorrection)),
	}
}

// readClock reads the cluster's time, and the proposed time corrections.
func (s *Pages) readClock(r *page.Request, d *ClockPage) error {
	status := s.Node.Status()
	state := status.Time
	d.Doubt = string(state.Doubt) // Why the cluster's time is unknown; "" while it is known.
	differ := state.Doubt == siteclock.Split || status.ClocksDiffer()
	return r.ReadState(func(tx *access.Scope) error {
		// If the servers' clocks differ, show each clock. Otherwise show this machine's clock only if it is more than a
		// minute away from the cluster's time.
		zone := page.Zone(tx.Params().Zone)
		d.Now, d.Stored = zone.Local(state.Time), zone.Local(tx.Meta().Clock)
		if !differ && (state.Machine-state.Time).Duration().Abs() > time.Minute {
			d.Machine = zone.Local(state.Machine)
		}
		for _, n := range status.Nodes {
			if differ && n.Reachable {
				shows := state.Machine + attendance.Millis(n.ClockAhead.Milliseconds())
				d.Servers = append(d.Servers, ServerClock{Name: n.Name, At: zone.Local(shows)})
			}
		}

		// List the proposed corrections. By is the amount of a correction, or 0 if the amount is unknown.
		offers, running, err := admin.TimeCorrectionOffers(tx)
		if err != nil {
			return err
		}
		d.Running = running
		for _, o := range offers {
			d.Offers = append(d.Offers, TimeCorrectionOffer{
				ID: o.ID(), CheckIns: o.CheckIns, Changes: o.Changes, Rolls: o.Rolls, Lessons: o.Lessons,
				BeforeRestart: o.BeforeRestart, IsUnknown: o.By == 0,
				Earliest: zone.Local(o.Earliest), Latest: zone.Local(o.Latest), Really: zone.Local(o.Earliest + o.By),
			})
		}

		// Preview the corrections of a known amount, unless the submitted form has a preview or it would take too long.
		proposed := slices.DeleteFunc(offers, func(o admin.TimeCorrectionOffer) bool { return o.By == 0 })
		if len(proposed) > 0 && d.Previews == nil && admin.IsPreviewQuick(tx) {
			d.Previews = s.previewTimeCorrections(r, tx, proposed...)
		}
		return nil
	})
}

// previewTimeCorrections counts the attendance codes that each proposed time correction would change. An error only
// marks the previews as failed, because the administrator must still be able to answer.
func (s *Pages) previewTimeCorrections(
	r *page.Request, tx *access.Scope, offers ...admin.TimeCorrectionOffer,
) map[string]*TimeCorrectionPreview {
	changes, err := s.previewer.Count(r.Context(), tx, offers, s.Node.Status().MinFree)
	if err != nil {
		s.Log.Warn("cannot preview a time correction", "request", r.ID, "error", err)
	}

	previews := make(map[string]*TimeCorrectionPreview)
	for _, o := range offers {
		p := &TimeCorrectionPreview{Really: page.Zone(tx.Params().Zone).Local(o.Suggested()), HasFailed: err != nil}
		for _, c := range changes[o.ID()] {
			p.Total += c.Count
			p.Changes = append(p.Changes, CodeChange{From: c.From.String(), To: c.To.String(), Count: c.Count})
		}
		previews[o.ID()] = p
	}
	return previews
}

// countTimeCorrection previews the time correction in the form: it counts the attendance codes that would change. It
// stores nothing.
func (s *Pages) countTimeCorrection(r *page.Request, in *page.Form, d *ClockPage) (page.Next, error) {
	first, err := schoolday.ReadMoment(r, in, "really")
	if err != nil {
		return nil, err
	}
	return page.Stay(http.StatusOK), r.ReadState(func(tx *access.Scope) error {
		offer, err := admin.FindOffer(tx, in.Get("offer"))
		if err != nil {
			return err
		}
		if offer.TimeCorrection, err = offer.Answer(first, tx.Now()); err != nil {
			return err
		}
		if offer.State == attendance.TimeCorrectionDeclined { // The form has the stored time, so nothing would move.
			d.Previews = map[string]*TimeCorrectionPreview{
				offer.ID(): {Really: page.Zone(tx.Params().Zone).Local(first)},
			}
			return nil
		}
		d.Previews = s.previewTimeCorrections(r, tx, offer)
		return nil
	})
}

// setClock sets the time to the browser's time, which JavaScript sends, or to a typed time. It asks for confirmation if
// that time is far off.
func (s *Pages) setClock(r *page.Request, in *page.Form, d *ClockPage) (page.Next, error) {
	given, err := readGivenTime(r, in)
	if err != nil {
		return nil, err
	}
	unrecorded, err := admin.SetTime(r.Context(), r.Caller, s.Timekeeper, in.Key, given)
	if errors.Is(err, admin.ErrFarOff) {
		zone, err := page.ReadZone(r.Request)
		if err != nil {
			return nil, err
		}
		d.Given = zone.Local(given.Time)
		return page.Stay(http.StatusUnprocessableEntity), nil
	}
	if unrecorded != nil {
		s.Log.Warn("cannot record that the time was set", "request", r.ID, "user", r.User.ID, "error", unrecorded)
	}
	return page.Done(paths.Clock, "clock_set").Naming(page.Details{At: given.Time}), err
}

// readGivenTime reads the browser's time from the field device, in Unix milliseconds, or else the typed time.
func readGivenTime(r *page.Request, in *page.Form) (admin.Given, error) {
	given := admin.Given{IsConfirmed: in.Get("confirmed") != ""}
	if device, err := strconv.ParseInt(in.Get("device"), 10, 64); err == nil {
		given.Time = attendance.Millis(device)
		return given, nil
	}

	typed, err := schoolday.ReadMoment(r, in, "now")
	if err != nil {
		return admin.Given{}, err
	}
	given.Time, given.IsTyped = typed, true
	return given, nil
}

func acceptTimeCorrection(r *page.Request, in *page.Form, _ *ClockPage) (page.Next, error) {
	first, err := schoolday.ReadMoment(r, in, "really")
	if err != nil {
		return nil, err
	}
	return answerTimeCorrection(r, in, first)
}

func declineTimeCorrection(r *page.Request, in *page.Form, _ *ClockPage) (page.Next, error) {
	return answerTimeCorrection(r, in, 0)
}

// answerTimeCorrection accepts the proposed correction in the form, or declines it if first is 0. first is the real
// time of the earliest affected entry.
func answerTimeCorrection(r *page.Request, in *page.Form, first attendance.Millis) (page.Next, error) {
	moves, err := admin.AnswerTimeCorrection(r.Context(), r.Caller, in.Key, in.Get("offer"), first)
	if err != nil {
		return nil, err
	}
	if moves {
		return page.Done(paths.Clock, "shifted").Naming(page.Details{At: first}), nil
	}
	return page.Done(paths.Clock, "shift_declined").Naming(page.Details{At: first}), nil
}

// suggestTimeCorrection proposes a time correction for the data in the form's time range, including the range's last
// minute.
func suggestTimeCorrection(r *page.Request, in *page.Form, _ *ClockPage) (page.Next, error) {
	from, errFrom := schoolday.ReadMoment(r, in, "dated_from")
	until, err := schoolday.ReadMoment(r, in, "dated_until")
	if err := cmp.Or(errFrom, err); err != nil {
		return nil, err
	}
	dated := attendance.Span{From: from, Until: until + 60_000} // One minute, in milliseconds.
	then := page.Done(paths.Clock, "shift_suggested").Naming(page.Details{At: from})
	return then, admin.SuggestTimeCorrection(r.Context(), r.Caller, in.Key, dated)
}
