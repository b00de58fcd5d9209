package rollcall

import (
	"cmp"
	"fmt"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/school/register"
)

// overruledAnswer is a teacher's answer in a roll call that another entry has overruled. For example, she marked a
// pupil absent on an offline phone, and the office entered a sick note before the phone sent the form. It is zero if
// her answer is unknown.
type overruledAnswer struct {
	answer register.Answer
	at     attendance.Millis // when the teacher answered
}

// overruledAnswers contains the overruled answers of a roll call, by user; see conflicts.go.
//
// The server does not store them, so they travel in the URL to which the saved form redirects. A phone that sends a
// form in the background keeps that URL until the teacher opens it. The parameter kept lists the users whose stored
// answer was kept. The parameter answers has one ANSWER_TIME_USERS for each distinct answer and time. For example,
// 5_1800000000000_7-9 means that the teacher marked the users 7 to 9 absent. A URL that a phone has kept from
// version 0.6.0 lacks that parameter.
type overruledAnswers map[uint64]overruledAnswer

// urlAnswers numbers the answers, so that a proxy's log does not spell out who is sick. The list is append-only.
var urlAnswers = []register.Answer{
	register.Unknown, register.Present, register.Late, register.Sick, register.Excused, register.Absent,
	register.Away, register.Never,
}

// overruledParams is the decoded form of that URL: it maps each overruled answer to its users. The zero answer maps to
// all users in the parameter kept.
type overruledParams map[overruledAnswer]page.IDRanges

// readOverruled decodes the parameters answers and kept.
func readOverruled(r *page.Request) overruledParams {
	all := make(overruledParams)
	for text := range strings.FieldsSeq(r.LongParam("answers")) {
		users, own, ok := parseOverruled(text)
		if !ok {
			r.Params.Wrong("answers", invalid.Malformed)
			return nil
		}
		all[own] = users
	}
	all[overruledAnswer{}] = r.ReadRanges("kept")
	return all
}

// openIn returns the overruled answers that still differ from the stored rows of a roll call. It omits the
// disputed rows, which have a card of their own.
func (p overruledParams) openIn(call register.RollCall) overruledAnswers {
	open := make(overruledAnswers)
	for _, row := range call.Rows {
		for own, users := range p {
			if users.Has(row.ID) {
				open[row.ID] = cmp.Or(open[row.ID], own) // A known answer wins over the zero answer of kept.
			}
		}
		if own := open[row.ID]; row.IsDisputed || (own.answer != register.Unknown && row.AgreesWith(own.answer)) {
			delete(open, row.ID)
		}
	}
	return open
}

// parseOverruled parses one ANSWER_TIME_USERS.
func parseOverruled(text string) (users page.IDRanges, own overruledAnswer, ok bool) {
	parts := strings.Split(text, "_")
	if len(parts) != 3 {
		return nil, own, false
	}
	number, errNumber := strconv.ParseUint(parts[0], 10, 8)
	at, errAt := strconv.ParseUint(parts[1], 10, schoolday.DeviceTimeBits)
	if errNumber != nil || errAt != nil || int(number) >= len(urlAnswers) {
		return nil, own, false
	}
	users, ok = page.ParseRanges(parts[2])
	return users, overruledAnswer{urlAnswers[number], attendance.Millis(at)}, ok
}

// addForm adds the overruled answers of a form that was saved. call is the roll call after that save.
func (all overruledAnswers) addForm(v url.Values, t register.Answers, call register.RollCall, now attendance.Millis) {
	for _, user := range t.Overruled(call) {
		// Read the answer from the form, because t.Changes lacks the rows that accept a guardian's leave request.
		answer, ok := register.ParseAnswer(SentAnswer(v, fmt.Sprint(user)))
		if !ok {
			answer = register.Unknown
		}
		// The time is when the row was changed, or else when the form was saved. It is never in the future.
		all[user] = overruledAnswer{answer, min(cmp.Or(t.Changes[user].At, t.TakenAt, now), now)}
	}
}

// params returns the query parameters of the roll call page that shows these answers. The page also names the skipped
// users, whose rows were not stored because they have left the group.
func (all overruledAnswers) params(session attendance.DatedSession, skipped []uint64) []string {
	var users []uint64
	byAnswer := make(map[overruledAnswer][]uint64)
	for user, own := range all {
		users = append(users, user)
		byAnswer[own] = append(byAnswer[own], user)
	}
	slices.Sort(users)

	var answers []string
	for own, ids := range byAnswer {
		answers = append(answers,
			fmt.Sprintf("%d_%d_%s", slices.Index(urlAnswers, own.answer), own.at, page.RangesOf(ids)))
	}
	slices.Sort(answers)
	return append(KeptParams(users, skipped),
		"answers", strings.Join(answers, " "), "date", session.Day.String(), "session", fmt.Sprint(session.Number))
}
