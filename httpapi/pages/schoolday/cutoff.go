package schoolday

import (
	"net/http"
	"net/url"
	"strconv"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/school/facts"
)

// Its cut-off (the field absent_from) is the time from which a missing person counts as absent. If the user moves the
// start from 07:00 to 08:30 and leaves the cut-off at 08:00, the cut-off should move to 09:30. JavaScript does that
// while the user types. This file does it for browsers without JavaScript.

// In a form for hours, each session has these fields besides start, tolerance, absent_from and end.
const (
	// ShownField contains the start and the cut-off that the form has shown, such as 07:00/08:00. JavaScript moves the
	// cut-off while the user types, and does not send this field.
	ShownField = "shown"
	// movedField is never sent. It makes the template say that the cut-off has moved.
	movedField = "moved"
)

// ShownValue returns the value of [ShownField] for a session, such as 07:00/08:00.
func ShownValue(h attendance.Hours) string {
	return h.Start.String() + "/" + h.AbsentFrom.OnClock().String()
}

// MovingCutOff wraps the action of a form for hours. If an unchanged cut-off has to move, it saves nothing, and shows
// the form with the new time. The user therefore sees every time before it is saved.
func MovingCutOff[T any](act page.Action[T]) page.Action[T] {
	return func(r *page.Request, in *page.Form, d *T) (page.Next, error) {
		if in.Get("kind") == "off" { // A day off ignores the hours.
			return act(r, in, d)
		}

		hasMoved := false
		// A form with one session uses no prefix. A form with two uses fields such as 1.start and 2.start.
		for _, prefix := range []string{"", "1.", "2."} {
			hasMoved = moveCutOff(r.Inputs.Values, prefix) || hasMoved
		}
		if hasMoved {
			return page.Stay(http.StatusOK), nil
		}
		return act(r, in, d)
	}
}

// moveCutOff applies [facts.MoveCutOff] to the session whose fields have a prefix, and reports whether its cut-off has
// moved. It leaves invalid fields for the action to refuse.
func moveCutOff(v url.Values, prefix string) bool {
	start, cutOff, _ := strings.Cut(v.Get(prefix+ShownField), "/")
	shownStart, hasStart := attendance.ParseMinute(start)
	shown, hasCutOff := attendance.ParseMinute(cutOff)
	sent, isTime := attendance.ParseTypedMinute(v.Get(prefix + "absent_from"))
	h, isValid := typedSession(v, prefix)
	// A cut-off that differs from the one shown was chosen by the user, and stays.
	if !hasStart || !hasCutOff || !isTime || !isValid || sent != shown {
		return false
	}

	// Keep the distance from the start. Adding a day makes it positive across midnight, as from 23:30 to 00:30.
	h.AbsentFrom = facts.MoveCutOff(h, (shown - shownStart + attendance.DayMinutes).OnClock())
	if h.AbsentFrom.OnClock() == sent {
		return false
	}
	v.Set(prefix+"absent_from", h.AbsentFrom.OnClock().String())
	v.Set(prefix+ShownField, ShownValue(h))
	v.Set(prefix+movedField, "true")
	return true
}

// typedSession returns the start, the tolerance (the minutes before an arrival is late) and the end of a session, and
// reports whether they are valid. The form of the school's week has an end for each ticked day, of which the earliest
// counts.
func typedSession(v url.Values, prefix string) (h attendance.Hours, ok bool) {
	start, hasStart := attendance.ParseTypedMinute(v.Get(prefix + "start"))
	tolerance, err := strconv.ParseUint(v.Get(prefix+"tolerance"), 10, 16)
	if !hasStart || err != nil {
		return h, false
	}

	ends := v[prefix+"end"]
	for i := range len(attendance.Week{}) {
		if !v.Has(prefix+"end") && v.Has(OnWeekday("pick", i)) {
			ends = append(ends, v.Get(OnWeekday("end", i)))
		}
	}
	h = attendance.Hours{Start: start, Tolerance: attendance.Minute(tolerance), End: start + attendance.DayMinutes}
	for _, text := range ends {
		end, isTime := attendance.ParseTypedMinute(text)
		if !isTime {
			return h, false
		}
		h.End = min(h.End, attendance.EndAfter(start, end))
	}
	return h, h.End > start
}
