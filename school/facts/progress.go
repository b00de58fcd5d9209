package facts

import (
	"context"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/input"
)

// This file determines where each day of a leave request stands, and decides some of its days. One rule covers closed
// months, stand-ins, the front desk and old days alike: a caller decides those days of a request for which she could
// approve a request of their own. The other days stay open, as a separate request.
//
// A day needs no decision once staff have recorded leave for it by hand. That is computed on each read, so undoing
// their entry makes the request wait again.

// Span contains consecutive school days of a request that stand alike.
type Span struct {
	attendance.Dates
	Recorded attendance.Code // the leave that staff have recorded meanwhile; 0 if the days are open

	// The following fields are set only for open days.
	IsWithTeacher bool // a homeroom teacher may decide the days; otherwise they are listed for administrators
	IsOffered     bool // the days belong to Progress.Offer
}

func (x Span) isOpen() bool { return x.Recorded == 0 }

// Progress describes an open or a refused request, for one caller.
type Progress struct {
	// Spans is empty for a note in another state, and for days that were divided from a request and have no school.
	Spans []Span
	// Offer contains the days that the caller may decide with one press. It is zero for none.
	Offer attendance.Dates
	// NeedsReason means that approving Offer changes a closed month, and stores a revision of its report.
	NeedsReason bool
}

// IsOpen reports whether some day is not recorded.
func (p Progress) IsOpen() bool { return slices.ContainsFunc(p.Spans, Span.isOpen) }

// HasOffer reports whether the caller may decide some days.
func (p Progress) HasOffer() bool { return p.Offer != attendance.Dates{} }

// Waits reports whether f is a request that awaits a decision about one of the given days.
func Waits(s *access.Scope, f attendance.Fact, days attendance.DayRange) (bool, error) {
	if as[attendance.Note](f.Content).State != attendance.Requested {
		return false, nil
	}
	spans, err := readDays(s, f)
	if err != nil {
		return false, err
	}
	return slices.ContainsFunc(spans, func(x Span) bool { return x.isOpen() && !x.Days().Within(days).IsEmpty() }), nil
}

// ReadProgress returns where the days of a request stand. The caller must be allowed to see the request.
func ReadProgress(s *access.Scope, f attendance.Fact) (p Progress, _ error) {
	n := as[attendance.Note](f.Content)
	if n.State != attendance.Requested && n.State != attendance.Refused {
		return p, nil
	}
	days, err := readDays(s, f)
	if err != nil {
		return p, err
	}
	open := slices.DeleteFunc(slices.Clone(days), func(x Span) bool { return !x.isOpen() })
	p.Offer, p.NeedsReason, err = offerOf(s, n, open)
	if err != nil {
		return p, err
	}
	isTaught, err := hasHomeroomTeacher(s, n)
	if err != nil {
		return p, err
	}

	for _, x := range days {
		if x.isOpen() {
			x.IsWithTeacher, x.IsOffered = isTaught, p.Offer.Days().Has(x.First)
		}
		if x.isOpen() && !isTaught {
			part, _ := n.Within(x.Days())
			x.IsWithTeacher, err = hasHomeroomTeacher(s, part)
			if err != nil {
				return p, err
			}
		}
		p.Spans = withSpan(p.Spans, x)
	}
	if len(p.Spans) == 1 { // The whole request stands alike, so its days without school need no distinction.
		p.Spans[0].Dates = n.Dates
	}
	return p, nil
}

// withSpan appends x to spans, or extends the last span if it stands alike.
func withSpan(spans []Span, x Span) []Span {
	if last := len(spans) - 1; last >= 0 {
		extended := x
		extended.Dates = spans[last].Dates
		if extended == spans[last] {
			spans[last].Last = x.Last
			return spans
		}
	}
	return append(spans, x)
}

// readDays returns a span for each school day of a request, with only its Recorded set. A request that was sent for no
// school day gets a span for each of its days, so that it can still be decided.
func readDays(s *access.Scope, f attendance.Fact) (days []Span, _ error) {
	n := as[attendance.Note](f.Content)
	person, err := scheduleOf(s, n.UserID, n.Days())
	if err != nil {
		return nil, err
	}

	var free []Span
	hasNight := false
	for day := n.First; day <= n.Last; day++ {
		if !n.Includes(day) {
			continue
		}
		x := Span{Dates: attendance.Dates{First: day, Last: day}}
		var codes []attendance.Code
		for i, hours := range person.Timetable(day) {
			hasNight = hasNight || hours.End > attendance.DayMinutes
			if _, applies := person.NoteOn(n, day, uint8(i+1)); applies {
				codes = append(codes, person.Recorded(f, day, uint8(i+1)))
			}
		}
		if len(codes) == 0 {
			x.Recorded = person.Recorded(f, day, max(n.Session, 1))
			free = append(free, x)
			continue
		}
		x.Recorded = slices.Min(codes) // It is 0 if one session is open.
		days = append(days, x)
	}
	if len(days) == 0 && n.PartOf == 0 {
		days = free
	}

	// The times of one span follow the calendar, and those of a single day follow its sessions. With night sessions,
	// the parts of a span would therefore mean other hours, so the span is decided as a whole.
	if n.Continuous && hasNight && len(days) > 0 {
		whole := Span{Dates: n.Dates, Recorded: days[0].Recorded}
		if slices.ContainsFunc(days, Span.isOpen) {
			whole.Recorded = 0
		}
		return []Span{whole}, nil
	}
	return days, nil
}

// offerOf returns the first consecutive days of a request that the caller may decide, and that include one of the open
// spans. An administrator gets all days, and needs a reason if an open day lies in a closed month.
func offerOf(s *access.Scope, n attendance.Note, open []Span) (offer attendance.Dates, needsReason bool, _ error) {
	if len(open) == 0 || n.UserID == s.Viewer.ID {
		return offer, false, nil
	}
	if mayDecide(s, n, n.Dates) {
		return n.Dates, false, nil
	}
	if s.Viewer.Role == attendance.Admin && n.State == attendance.Requested {
		isClosed, err := hasClosedDay(s, n, open)
		if err != nil || isClosed {
			return n.Dates, isClosed, err
		}
	}

	i := slices.IndexFunc(open, func(x Span) bool { return mayDecide(s, n, x.Dates) })
	if i < 0 {
		return offer, false, nil
	}
	offer = open[i].Dates
	for offer.First > n.First && mayDecide(s, n, attendance.Dates{First: offer.First - 1, Last: offer.Last}) {
		offer.First--
	}
	for offer.Last < n.Last && mayDecide(s, n, attendance.Dates{First: offer.First, Last: offer.Last + 1}) {
		offer.Last++
	}
	part, _ := n.Within(offer.Days())
	return part.Dates, false, nil
}

// mayDecide reports whether the caller may approve some days of a request, without giving a reason.
func mayDecide(s *access.Scope, n attendance.Note, days attendance.Dates) bool {
	part, _ := n.Within(days.Days())
	approved := part
	approved.State = attendance.Approved
	return MayChange(s, part, approved)
}

// hasClosedDay reports whether one of the spans of a request affects a closed month.
func hasClosedDay(s *access.Scope, n attendance.Note, spans []Span) (bool, error) {
	for _, x := range spans {
		part, _ := n.Within(x.Days())
		closed, err := closedMonthsOf(s, part)
		if err != nil || len(closed) > 0 {
			return len(closed) > 0, err
		}
	}
	return false, nil
}

// Decision approves or refuses some days of a request.
type Decision struct {
	attendance.Dates
	Approves bool
	Reason   string // is appended to the text of approved days; required in a closed month
}

// DecideDays stores a decision about a request, unless the request has changed since the caller read it at seq. The
// request keeps its id for the decided days. Its other days become new notes in the same command, and keep their state
// and the photo of the letter.
func DecideDays(ctx context.Context, c *access.Caller, key string, id, seq uint64, d Decision) error {
	old, err := base(ctx, c, key, Ref{attendance.NoteFact, id})
	if err != nil {
		return err
	}
	request := as[attendance.Note](old.Content)
	part, ok := request.Within(d.Days())
	isPart := part.Dates != request.Dates
	if !ok || (isPart && request.State != attendance.Requested && request.State != attendance.Refused) {
		return refusal(attendance.FactChanged)
	}

	if isPart {
		part.Rest = request.State
	}
	part.State = attendance.Refused
	if d.Approves {
		part.State, part.Text = attendance.Approved, withReason(part.Text, d.Reason)
	}
	if err := attendance.CheckText("text", part.Text, attendance.MaxText); err != nil {
		return err
	}
	// A higher seq could name a later version than the one whose permissions are checked.
	_, err = decide(ctx, c, key, old, attendance.PutFact{ID: id, Seq: min(seq, old.Seq), Content: part})
	return err
}

// withReason returns the sender's remark, followed by the reason for a decision. If both do not fit into a note, the
// remark loses its end.
func withReason(remark, reason string) string {
	if remark == "" || reason == "" {
		return remark + reason
	}
	const separator = " · "
	room := attendance.MaxText - len(separator) - len(reason)
	if len(remark) <= room {
		return remark + separator + reason
	}
	if room <= len("…") {
		return reason
	}
	return input.Shorten(remark, room-len("…")) + separator + reason
}

// dividedPart returns what a change affects if it divides a note: both versions of the days that the note keeps. The
// other days keep their state, and need no permission. Any other change is returned as it is.
func dividedPart(old, changed attendance.Content) (before, after attendance.Content) {
	whole, part := as[attendance.Note](old), as[attendance.Note](changed)
	kept, ok := whole.Within(part.Days())
	if !ok || part.Rest == 0 || part.Rest != whole.State {
		return old, changed
	}
	part.Rest = 0
	return kept, part
}
