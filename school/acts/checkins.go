package acts

import (
	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/checkin"
	"github.com/hadir-school/hadir/school/internal/unchecked"
)

// This file writes the activity log's lines about check-ins and check-outs, and about the decisions of their reviews.

// tap describes a check-in, or a later decision about it. In its sentence, {2} is the noun for the direction, and {3}
// the verb.
func (w *writer) tap(e attendance.Event, t attendance.Tap) Line {
	whom := plain(w.lang.Text("log.no_holder"))
	if t.UserID != 0 {
		whom = w.pupil(t.UserID, t.Day)
	}
	noun, verb := w.lang.Text("log.check_in"), w.lang.Text("log.checked_in")
	if t.Kind == attendance.Out {
		noun, verb = w.lang.Text("log.check_out"), w.lang.Text("log.checked_out")
	}
	deed, why := e.Type.String(), []string{w.reason(t.Reason)}
	if e.Type == attendance.TapReview && !w.isListedForReview(e.Seq) {
		deed, why = "unlisted", w.whyUnlisted(e.Seq, t)
	}

	l := Line{Sentence: w.sentence(e, deed, whom, plain(noun), plain(verb)), Day: t.Day}
	if t.CopyOf != 0 && isCheckIn(e) {
		l.Sentence = fill(w.lang.Text("log.earlier_copy"), whom)
	}
	if t.Day != w.dayOf(e) {
		l.add(w.days(t.Day.Only()))
	}
	l.add(w.passage(t.Kind, w.clock(attendance.Minute(t.Minute))))
	l.add(why...)
	l.add(quoted(t.Note))
	return l
}

// isListedForReview reports whether the page To review lists the check-in of an event now. For example, it omits an
// offline check-in from 07:10 if the pupil already has a record from 06:55.
func (w *writer) isListedForReview(seq uint64) bool {
	if w.reviews == nil {
		all, err := checkin.AllReviews(w.tx, 0)
		if !w.ok(err) {
			return false
		}
		w.reviews = make(map[uint64]bool)
		for _, r := range all {
			w.reviews[r.Event.Seq] = true
		}
	}
	return w.reviews[seq]
}

// whyUnlisted returns why a check-in did not count at once, and why it does not wait for a review now.
func (w *writer) whyUnlisted(seq uint64, t attendance.Tap) []string {
	cause := w.reason(t.Reason)
	if t.Reason == attendance.OfflineClaim { // The text of this reason announces a review.
		cause = w.lang.Text("log.offline")
	}
	if unchecked.Tx(w.tx).IsOpen(seq) {
		return []string{cause, w.lang.Text("log.no_review")}
	}
	return []string{cause, w.lang.Text("log.decided")}
}

// passage returns the words for the time of an arrival or a departure.
func (w *writer) passage(kind attendance.Kind, at string) string {
	if kind == attendance.Out {
		return w.lang.Text("log.out", at)
	}
	return w.lang.Text("log.in", at)
}
