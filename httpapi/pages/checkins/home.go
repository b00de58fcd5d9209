package checkins

import (
	"errors"
	"net/http"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/pages/leave"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/paths"
	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/checkin"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/register"
	"github.com/hadir-school/hadir/ui"
)

// This file contains the check-in page, on which users check in or out and see their own attendance today. A record is
// an accepted check-in. The running session is the one that applies now. A "mark" is a person's result for a session,
// with an attendance code such as present or late.

func (s *Pages) homeRoutes() []auth.Route {
	self, result := access.SignedIn.About(access.Self), page.New[Result](s.Site, "home", nil)
	return []auth.Route{
		page.Get(paths.CheckIn, self, s.ShowHome).FromHome(),
		page.Post(paths.CheckIn, self, result.Form(s.checkIn)).ForCheckIn().FromHome(),
		page.Part("/today", self, page.New(s.Site, "", readLatestToday).Part("today")).FromHome(),
		page.Part(paths.CheckIn+"/nodes", access.Browsers, page.New(s.Site, "", s.readNodeChoice).Part("nodechoice")).
			AboutMachine(),
		page.Part("/pulse", access.Browsers, s.pulsePart).FromAnywhere(),
	}
}

// ShowHome shows the check-in page, or to a guest the sign-in page.
func (s *Pages) ShowHome(r *auth.Request) error {
	if r.Caller == nil {
		return s.AccountPages.SignInPage().Show(r)
	}
	return page.New(s.Site, "home", s.readHome).Show(r)
}

// readHome reads the check-in page: today's attendance, and the buttons (Taps), each with its own idempotency key.
func (s *Pages) readHome(r *page.Request, d *Home) (err error) {
	if d.Today, err = ownToday(r, cluster.Read{}); err != nil {
		return err
	}
	d.Node, d.Nodes = s.ChosenNode(r.Request)
	d.Taps = tapsFor(d.Today.Next)
	if d.Today.NoCheckOut {
		d.Taps = d.Taps[:1]
	}
	for i := range d.Taps {
		if d.Taps[i].Key, err = r.NewKey(); err != nil {
			return err
		}
	}

	_, err = r.Read(cluster.Read{}, func(tx *access.Scope) (err error) {
		d.HasArea = len(tx.Places()) > 0
		// A check-in may need proof of being at school: a location, or the code from the screen at the gate.
		if d.NeedsProof, err = checkin.NeedsProof(tx, r.Caller); err != nil {
			return err
		}
		if d.NeedsProof {
			d.IsPublic = !r.IsOutside // Without a tunnel, only a public server needs proof.
			if d.HasGateCode, err = checkin.HasGateCode(tx); err != nil {
				return err
			}
		}
		if tx.Viewer.Role == attendance.Student { // The staff have another first page.
			if d.Decisions, err = leave.ReadDecisions(tx, nil); err != nil {
				return err
			}
		}
		d.Classes, err = schoolday.ClassesOf(tx, tx.Viewer.ID)
		return err
	})
	return err
}

// readNodeChoice reads the nodes that a demo's check-in page offers.
func (s *Pages) readNodeChoice(r *page.Request, d *Home) error {
	d.Node, d.Nodes = s.ChosenNode(r.Request)
	return nil
}

// checkIn handles a check-in from a browser without JavaScript, which sends neither a location nor a client time.
func (s *Pages) checkIn(r *page.Request, in *page.Form, d *Result) (page.Next, error) {
	kind, ok := attendance.ParseKind(in.Get("type"))
	if !ok {
		return nil, problem.InvalidField("type", invalid.Choice, "in, out")
	}
	if !in.Values.Has("key") {
		return nil, problem.New(problem.CodeInvalidKey, "")
	}
	d.Kind, d.Key = kind.String(), in.Key

	req := checkin.Request{Body: attendance.CheckIn{Kind: kind}, Key: in.Key, Received: s.Clock.Now()}
	answer, err := s.CheckIns.CheckIn(r.Context(), r.Caller, req)
	if err != nil {
		// If the cluster is unavailable, show a result page that states whether the check-in may have been stored. Look
		// selects the page's icon and text.
		p := problem.Of(err)
		if p.Status() != http.StatusServiceUnavailable {
			return nil, err
		}
		d.Look = "unrecorded"
		if p.Code == problem.CodeUnknownOutcome {
			d.Look = "unknown"
		}
		r.Fail(p, err)
		return page.Stay(p.Status()), nil
	}

	zone, err := page.ReadZone(r.Request)
	if err != nil {
		return nil, err
	}
	if answer.Queued != nil { // The node has stored the check-in, and the cluster will decide it later.
		d.Look, d.At = "recorded", zone.Local(answer.Queued.Receipt.Wall)
		d.Node = answer.Queued.Command.Node
		return page.Stay(http.StatusAccepted), nil
	}
	out := answer.Result.Outcome
	d.Look, d.Reason = out.Status.String(), out.Reason.String()
	d.At, d.Seq = zone.Local(out.At), out.Seq
	if !out.Replayed { // The node and the latency of a retry are not those of the check-in.
		d.Node, d.LatencyMS = s.Node.Name(), max(1, s.Clock.Now().Sub(r.Began).Milliseconds())
	}
	if out.Status == attendance.AcceptedStatus && out.Record != nil {
		d.Node = out.Record.Node
	}
	if out.IsRepeat() && out.Record != nil {
		d.At, d.FirstNode = zone.Local(out.Record.FirstSeenAt), out.Record.Node
	}
	if out.Reason == attendance.Reversal {
		d.Look, d.Reason = reversalLooks[kind], ""
	}
	if out.Status == attendance.AcceptedStatus && kind == attendance.In {
		err = addArrivalCode(r, answer.Result.Index, d)
	}
	return page.Stay(http.StatusOK), err // A duplicate gets 200, too: browsers treat other statuses as errors.
}

// reversalLooks has the receipt's look for a duplicate that follows a check-in in the other direction.
var reversalLooks = map[attendance.Kind]string{attendance.In: "returned", attendance.Out: "accepted"}

// addArrivalCode adds the attendance code to the result of an accepted check-in, if that check-in is the arrival of the
// current session. It also marks a check-in that does not count.
func addArrivalCode(r *page.Request, index uint64, d *Result) error {
	today, err := ownToday(r, cluster.Read{MinIndex: index})
	if errors.Is(err, cluster.ErrBehind) {
		d.Look = "recorded" // The code is unknown, so the page must not say "on time".
		return nil
	}
	if m := today.Mark; m != nil && m.In.Equal(d.At) {
		d.Mark = *m
		if m.Code == ui.Late {
			d.Look = "late"
		}
	}
	if today.Uncounted.Equal(d.At) {
		d.Look = "uncounted"
	}
	return err
}

// maxRows limits the records in one list on the check-in page and the history page.
const maxRows = 50

// readLatestToday reads the caller's attendance today from this node's latest state, so that it includes a check-in
// that the page has just sent.
func readLatestToday(r *page.Request, d *Today) (err error) {
	if err := r.Params.Done(); err != nil {
		return err
	}
	*d, err = ownToday(r, r.Latest())
	return err
}

// ownToday returns the caller's attendance code and records of the running session.
func ownToday(r *page.Request, how cluster.Read) (d Today, err error) {
	err = page.ReadToday(r.Request, how, &d.Live, func(tx *access.Scope, day attendance.Day) error {
		now := attendance.MillisOf(r.Began)
		me, err := register.ReadAttendee(tx, tx.Viewer.ID, now)
		if err != nil {
			return err
		}
		page, err := register.CurrentRecords(tx, me, day, maxRows)
		if err != nil {
			return err
		}
		readOwnMark(tx, me, now, &d)
		if d.Mark != nil && len(page) > 0 && me.IsUncounted(page[0]) {
			d.Uncounted = page[0].FirstSeenAt.Time()
		}
		if d.Calendar, err = schoolday.ReadCalendarToday(tx, me.User); err != nil {
			return err
		}
		d.Next = me.NextKind(page, now, tx.Params().Window).String()
		if !schoolday.ChecksOut(tx, me.User) {
			d.Next, d.NoCheckOut = attendance.In.String(), true
		}
		d.Rows, err = RowsView(tx, page)
		return err
	})
	return d, err
}

// readOwnMark reads the caller's attendance code and hours of the running session.
func readOwnMark(tx *access.Scope, me register.Attendee, now attendance.Millis, d *Today) {
	f, s := me.Facts, me.Session
	// There is no attendance code for a person who is in no group, before attendance counts, or without any hours.
	if !f.IsMember(s.Day) || !f.Counts(s.Day) || (f.Version(s.Day) == nil && s.Number == 0) {
		return
	}
	mark := me.Mark()
	d.Mark = new(schoolday.MemberView(tx, "", mark))
	if s.Number == 0 {
		return
	}
	d.Hours = schoolday.HoursView([]attendance.Hours{s.Hours})
	leave := f.Leave(s)
	// Show from when the caller is late, if the caller is still expected: not arrived, not excused, and the session is
	// not over.
	if mark.ArrivedAt == 0 && now < f.Zone.At(s.Day, s.End) && leave.Excuse.Code == 0 {
		d.LateFrom = f.Zone.At(s.Day, leave.LateFrom()).Time()
	}
}

// pulsePart serves the line about the cluster's state that every page polls. An administrator's line also shows the
// health status.
func (s *Pages) pulsePart(r *auth.Request) error {
	status := s.Node.Status()
	if err := s.SendDirectory(r, status); err != nil {
		return err
	}
	f := s.FrameWith(r, status)
	f.Pulse.ReadQuery(r.HTTP.URL.Query())
	s.AddHealth(r, &f)
	return s.SendTemplate(r, http.StatusOK, "pulse", f, nil)
}

// byDay splits rows where their day changes.
func byDay(rows []Row) (days []Day) {
	for i, row := range rows {
		if i == 0 || !sameDay(rows[i-1], row) {
			days = append(days, Day{})
		}
		day := &days[len(days)-1]
		day.Rows = append(day.Rows, row)
	}
	return days
}

func sameDay(a, b Row) bool {
	return a.At.Year() == b.At.Year() && a.At.YearDay() == b.At.YearDay()
}

// SendOffline sends the check-in page that a phone caches for use without a connection. It is the same for all users,
// and contains no personal data.
func (s *Pages) SendOffline(r *auth.Request) error {
	d := Home{Taps: tapsFor(""), HasAuthority: s.Address.Served().OffersAuthority() && !r.IsOutside}
	return s.SendShell(r, "offline", d)
}

// tapsFor returns the check-in and check-out buttons. The button of the kind next comes first.
func tapsFor(next string) []Tap {
	taps := []Tap{{Kind: attendance.In.String()}, {Kind: attendance.Out.String()}}
	if next == attendance.Out.String() {
		slices.Reverse(taps)
	}
	return taps
}
