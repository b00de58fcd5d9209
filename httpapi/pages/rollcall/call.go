package rollcall

import (
	"cmp"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/paths"
	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/facts"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/register"
	"github.com/hadir-school/hadir/school/undo"
	"github.com/hadir-school/hadir/ui"
)

// In a roll call, a teacher records who is present in one session of a group. The form has a row (a Seat) for each
// member, prefilled from evidence such as check-ins and leave notes. Other users may change the same data while the
// form is open, so each row also sends what it showed, and the server can tell which rows the teacher has changed.
//
// A row is "ticked" if it is marked present. Besides present, late, sick, excused and absent, there are two answers for
// a member who was seen earlier: Away (not in the room, but the attendance stays) and Never (did not come after all).
//
// The row of the member with id 42 has these fields. was.42 is the answer that the row showed. pick.42 is the checkbox
// for "present". why.42 is the answer that applies if that box is unchecked. all.42 means that the button "all are
// present" has checked the box. report_42 names a guardian's report, which is a request for leave.

// Route is the route of a group's roll call, and MaxForm limits the size of its form.
const (
	Route   = "/groups/{id}/roll-call"
	MaxForm = 256 << 10 // bytes; holds five fields for each of attendance.MaxMissing members
)

func (s *Pages) rollCallRoutes() []auth.Route {
	p := page.New(s.Site, "class", readRollCall, page.WithParts("date", "session", "all")...)
	class := access.Staff.About(access.OneGroup)
	return []auth.Route{
		page.Get(Route, class, p.Show).FromHome(),
		page.Post(Route, class, p.Form(Resendable(rollCallKind, takeRollCall))).WithBody(MaxForm).FromHome(),
		page.Post("/groups/{id}/arrivals", class, s.NoPage().Form(Resendable(arrivalKind, cameButton))).FromHome(),
	}
}

// readRollCall reads the form of a session. A submitted form keeps the teacher's changes. Its other rows show the
// stored answers for the time at which the teacher saved the form.
func readRollCall(r *page.Request, d *RollCall) (err error) {
	if d.ID, err = r.PathID(); err != nil {
		return err
	}
	day, _ := r.Params.Day("date")
	session := uint8(r.Params.Number("session", 1, attendance.MaxSessions, 0))
	ticksAll := r.Params.Flag("all") || d.Values.Has("all") // The teacher has pressed "all are present".
	// After a save, the URL names the rows that were not stored: another entry overruled them, or the member has left.
	overruled, left := readOverruled(r), r.ReadRanges("left")
	part := r.ReadPartChoice()

	sent, err := sentAnswers(d.Values)
	if err != nil { // The action has reported the error, or no form was sent.
		sent = register.Answers{Day: day, Session: session}
	}
	sent.GroupID, r.Days = d.ID, sent.Day.Only()
	return r.ReadState(func(tx *access.Scope) error {
		call, err := sent.Read(tx)
		if err != nil {
			return err
		}
		if call.Obstacle == register.OnlyMeets {
			d.Meeting = page.URL(paths.NewMeeting, "group_id", fmt.Sprint(d.ID), "date",
				call.Session.Day.String())
		}
		conflicts := overruled.openIn(call)
		if d.Conflicts, err = readConflicts(r, tx, call, conflicts); err != nil {
			return err
		}
		if d.Disputes, err = readDisputes(r, tx, call, conflicts); err != nil {
			return err
		}
		if d.Skipped, err = ReadSkippedRows(tx, d.ID, call.Session.Day, left); err != nil {
			return err
		}
		if call.IsTaken {
			if d.Undo, err = undoAllButton(tx, call); err != nil {
				return err
			}
		}
		call, d.Parts = chooseRollPart(call, part, sent)
		return Fill(tx, call, sent, ticksAll, d)
	})
}

// undoAllButton returns the button that undoes all saves of a roll call, or zero if the caller may not do that.
func undoAllButton(tx *access.Scope, call register.RollCall) (ui.Undo, error) {
	isOffered, err := undo.Offered(tx, undo.Ref{Seq: call.Seq})
	if err != nil || !isOffered {
		return ui.Undo{}, err
	}
	return ui.Undo{Seq: call.Seq, AllSaves: true, Label: "call.undo"}, nil
}

// Fill fills the form. Pupils whom a guardian has reported sick or on leave come first.
func Fill(
	tx *access.Scope, call register.RollCall, sent register.Answers, ticksAll bool, d *RollCall,
) (err error) {
	describeRollCall(tx, call, d)
	if call.Obstacle != "" && len(sent.Changes) == 0 {
		return nil // The roll call cannot be saved, and there is no input to keep.
	}

	d.OffersAll = call.OffersAll()
	for _, seat := range call.Rows {
		// A row that the submitted form lacks is new to the teacher, and may open with a suggested answer.
		change := sent.Changes[seat.ID]
		if _, isSent := sent.Opened[seat.ID]; !isSent && change.Answer == register.Unknown {
			change = seat.Suggestion()
		}
		// A teacher who unchecks a box takes back her own mark. After the session, that applies to any mark in this
		// roll call, because she can no longer look into the room.
		takesBack, err := seat.RestsOnCaller(tx)
		if err != nil {
			return err
		}
		takesBack = takesBack || (call.IsOver && !seat.IsVouchedFor)
		row := uiSeat(tx, seat, change, ticksAll && d.OffersAll, takesBack)

		// The teacher sees the room, and so can verify a doubtful arrival, such as one from a shared phone.
		arrival, err := schoolday.EvidenceAt(tx, seat.Arrival)
		if err != nil {
			return err
		}
		if arrival.IsDoubtful() {
			row.Member.Evidence = arrival
		}

		// A changed row keeps the evidence that the teacher saw when she changed it.
		if sent.Changes[seat.ID].Shown {
			row.Evidence = string(sent.Opened[seat.ID].Evidence)
		} else if row.Was != "" {
			row.Evidence = string(seat.Evidence())
		}

		// A new form preselects a guardian's report. A submitted form keeps the report only if it has accepted it.
		if seat.Report.Seq != 0 && (sent.Shown == nil || sent.Reports[seat.ID] == seat.Report.Seq) {
			row.Report = new(schoolday.PlainNote(tx, seat.Report))
			row.Why = string(row.Report.Code)
		}
		d.Seats = append(d.Seats, row)
	}
	slices.SortStableFunc(d.Seats, func(a, b Seat) int {
		return schoolday.OneIf(b.Report != nil) - schoolday.OneIf(a.Report != nil)
	})
	d.IsStarted = call.IsTaken || IsStarted(d.RollForm)
	d.RecordsUser, err = facts.MakesCallerPresent(tx, call.Session)
	return err
}

// describeRollCall fills d, except for the rows.
func describeRollCall(tx *access.Scope, call register.RollCall, d *RollCall) {
	session := call.Session
	d.Name, d.Obstacle = call.Group.Name, string(call.Obstacle)
	d.Action = page.URL(paths.Class(d.ID)+"/roll-call", append(sessionParams(call), partParams(d.Parts.Number)...)...)
	d.Day, d.Date = session.Day.Time(), session.Day.String()
	d.Today, d.DaysBack = tx.Today().String(), int(tx.Today()-tx.EarliestDayOfGroup(call.Group))
	d.Session, d.IsTaken = session.Number, call.IsTaken
	d.IsToday = schoolday.IsForToday(d.Values, session.Day == tx.Today() || !call.IsOver)
	if call.Obstacle == register.BeforeFirstDay && call.FirstDay != attendance.Undecided {
		d.FirstDay, d.IsSchoolsFirstDay = call.FirstDay.Time(), call.FirstDay == tx.Params().CountsFrom
	}
	if !call.IsOver && session.Day < tx.Today() { // A night session has run past midnight.
		d.Nights = []ui.Night{{Day: d.Day, Start: page.WallTime(session.Start), End: page.WallTime(session.End)}}
	}
	for number := uint8(1); call.Sessions > 1 && int(number) <= call.Sessions; number++ {
		d.Sessions = append(d.Sessions, SessionLink{
			Number: number, Href: schoolday.RollCallPath(d.ID, session.Day, number),
		})
	}
}

// uiSeat returns the row of a member. c is the teacher's change of the row, or zero. ticksAll applies the button "all
// are present". takesBack means that unchecking the box removes the evidence that the member has come.
func uiSeat(tx *access.Scope, seat register.Row, c register.Change, ticksAll, takesBack bool) Seat {
	if !c.Shown {
		c.Was = seat.Answer
	}
	answer, isUnknown := cmp.Or(c.Answer, seat.Answer), seat.Expected == attendance.ExpectUnknown

	// "All are present" ticks only members whose whereabouts are unknown, and keeps answers such as sick. It also ticks
	// a member whose only check-ins may have been made away from school.
	isRemote := answer == register.Away && seat.IsUnconfirmed()
	isOpen := answer == register.Unknown || answer == register.Absent || isRemote
	if ticksAll && isUnknown && isOpen {
		c = register.Change{Was: seat.Answer, ByAll: true}
		answer = register.Present
	}

	// missed contains the answers for a member who is missing without a reason. Its first answer is preselected when
	// the box is unchecked.
	missed := []string{string(register.Absent)}
	if seat.Arrived() || answer == register.Away {
		missed = []string{string(register.Away), string(register.Never)}
	}
	if takesBack {
		slices.Reverse(missed)
	}

	row := Seat{
		ID: seat.ID, Member: schoolday.MemberView(tx, tx.NameInClass(seat.ID, seat.Name), seat.Mark),
		Was:      string(c.Was),
		ByAll:    c.ByAll || (c.Answer == register.Absent && c.Was == register.Unknown),
		IsTicked: answer == register.Present, Why: string(answer), Request: requestKind(tx, seat.Member),
		IsUnknown: isUnknown, IsRemote: isRemote, Seen: SeenView(tx, seat.Seen),
	}
	if c.At != 0 {
		row.Was = fmt.Sprintf("%s@%d", c.Was, c.At) // See sentChange.
	}

	// Whys are the answers that the row offers while its box is unchecked.
	row.Whys = slices.Concat([]string{string(register.Sick), string(register.Excused)}, missed)
	row.Whys = append(row.Whys, string(register.Late))
	if c.Was == register.OnDuty {
		row.Whys = append(row.Whys, string(register.OnDuty))
	}
	if !slices.Contains(row.Whys, row.Why) {
		row.Why = missed[0]
	}
	row.HasEvidence = seat.ArrivedAt != 0 || seat.Leave != 0 || seat.Skipping()
	return row
}

// requestKind returns the kind of a member's undecided leave request, such as "sick", or "" if there is none.
func requestKind(tx *access.Scope, m register.Member) string {
	for _, f := range m.Notes {
		n, _ := facts.Shown(tx, f).Content.(attendance.Note)
		if n.State == attendance.Requested && n.Code != attendance.Late {
			return cmp.Or(n.Reason.String(), n.Code.String())
		}
	}
	return ""
}

// IsStarted reports whether at least half of the rows are marked present. The teacher's task is then to uncheck the
// missing members.
func IsStarted(roll RollForm) bool {
	ticked := 0
	for _, row := range roll.Seats {
		ticked += schoolday.OneIf(row.IsTicked)
	}
	return 2*ticked >= len(roll.Seats)
}

// seenKinds maps the attendance code that another teacher has recorded to the key of its text on the page.
var seenKinds = map[attendance.Code]string{
	attendance.Present: "ticked", attendance.Late: "ticked", attendance.Absent: "missed", attendance.Skipped: "skipped",
}

// SeenView describes where and when another roll call or lesson has recorded a member.
func SeenView(tx *access.Scope, seen register.Seen) Seen {
	kind := seenKinds[seen.Code]
	if seen.IsOwn {
		kind = "at_work"
	}
	return Seen{
		Kind: kind, At: page.Zone(tx.Params().Zone).Local(seen.At),
		Group: seen.Group, Subject: seen.Subject, Periods: seen.Periods,
	}
}

// sentAnswers decodes a submitted roll call. The field was.ID marks each row that the form showed. Members without a
// row keep their attendance.
func sentAnswers(v url.Values) (register.Answers, error) {
	day, err := page.ReadDay(v, "date")
	if err != nil {
		return register.Answers{}, err
	}
	session, err := strconv.ParseUint(v.Get("session"), 10, 8)
	if err != nil || session < 1 || session > attendance.MaxSessions {
		return register.Answers{}, invalid.New("session", invalid.Range, 1, attendance.MaxSessions)
	}

	takenAt, err := strconv.ParseUint(cmp.Or(v.Get("taken_at"), "0"), 10, schoolday.DeviceTimeBits)
	if err != nil {
		return register.Answers{}, invalid.New("taken_at", invalid.NotNumber)
	}

	t := register.Answers{
		Day: day, Session: uint8(session), TakenAt: attendance.Millis(takenAt), Reason: v.Get("reason"),
		Changes: make(map[uint64]register.Change), Reports: make(map[uint64]uint64),
		Opened: make(map[uint64]register.OpenedRow),
	}
	// Each field of a row, such as was.42 or pick.42, decodes the whole row. Decoding it again has the same result.
	for name := range v {
		field, id, isOfRow := strings.Cut(name, ".")
		if !isOfRow {
			continue
		}
		user, err := strconv.ParseUint(id, 10, 63)
		if err != nil {
			return register.Answers{}, invalid.New("marks", invalid.BadItem)
		}
		if field == "was" {
			t.Shown = append(t.Shown, user)
			t.Opened[user] = openedRow(v, id)
		}
		if seq := sentReport(v, id); seq != 0 {
			t.Reports[user] = seq
			continue
		}
		change, ok := sentChange(v, id)
		if !ok {
			return register.Answers{}, invalid.New("marks", invalid.BadItem)
		}
		if change.Answer != register.Unknown {
			t.Changes[user] = change
		}
	}
	if len(t.Shown) == 0 {
		return register.Answers{}, invalid.New("marks", invalid.Missing)
	}
	slices.Sort(t.Shown)
	return t, nil
}

// openedRow returns a row as the form showed it. A row is blank if the phone was offline, and so could not show the
// stored answer.
func openedRow(v url.Values, id string) register.OpenedRow {
	return register.OpenedRow{
		Answer: register.Answer(v.Get("was." + id)), Evidence: register.Evidence(v.Get("evidence_" + id)),
		IsBlank: !v.Has("pick."+id) && !v.Has("why."+id),
	}
}

// sentReport returns the seq of the report that a row accepts, or 0. The field report_ID contains its attendance code
// and its seq, as in sick_120.
func sentReport(v url.Values, id string) uint64 {
	code, text, _ := strings.Cut(v.Get("report_"+id), "_")
	seq, err := strconv.ParseUint(text, 10, 63)
	if err != nil || v.Has("pick."+id) || v.Get("why."+id) != code {
		return 0
	}
	return seq
}

// sentChange reads one row. The change is zero if the teacher has left the row as it was shown. If she has changed the
// row while the roll call waited to be sent, the field "was" contains the time of that change, as in
// sick@1800000000000.
func sentChange(v url.Values, id string) (_ register.Change, ok bool) {
	was, changedAt, isChanged := strings.Cut(v.Get("was."+id), "@")
	at, err := strconv.ParseUint(cmp.Or(changedAt, "0"), 10, schoolday.DeviceTimeBits)
	if err != nil {
		return register.Change{}, false
	}

	c := register.Change{Shown: v.Has("was." + id), Was: register.Answer(was), At: attendance.Millis(at)}
	name, wasTickedByAll := cmp.Or(v.Get("why."+id), string(register.Away)), v.Has("all."+id)
	if v.Has("pick." + id) {
		name, c.ByAll = string(register.Present), wasTickedByAll
	}
	// A row that showed no answer had "absent" preselected.
	isAsShown := !wasTickedByAll && !isChanged && name == string(cmp.Or(c.Was, register.Absent))
	if c.Shown && (openedRow(v, id).IsBlank || isAsShown) {
		return register.Change{}, true
	}

	c.Answer, ok = register.ParseAnswer(name)
	return c, ok
}

// takeRollCall saves the form. The button "all are present" saves nothing, and returns the form with the boxes checked.
// Many unchecked rows are more often a mistake than an empty room, so the first save of such a form asks for
// confirmation instead. So does the first save of a form for today, if the browser's date differs.
func takeRollCall(r *page.Request, in *page.Form, d *RollCall) (page.Next, error) {
	group, errGroup := r.PathID()
	t, err := sentAnswers(in.Values)
	if err := cmp.Or(errGroup, err); err != nil {
		return nil, err
	}
	if in.Values.Has("all") {
		return page.Stay(http.StatusOK), nil
	}

	t.GroupID = group
	if !in.Values.Has("anyway") { // The field anyway is the teacher's confirmation.
		if err := readQuestions(r, in, t, &d.RollForm); err != nil || d.Asks() {
			return page.Stay(http.StatusOK), err
		}
	}

	_, err = register.TakeRollCall(r.Context(), r.Caller, in.Key, t)
	if problem.IsCode(err, problem.CodeForbidden) {
		// The day may be too old for this teacher, so show the form again with its input. If she lacks the permission
		// for the group itself, readRollCall refuses that page.
		d.Form.Problem = page.ProblemKey(problem.Of(err))
		return page.Stay(http.StatusForbidden), nil
	}
	if err != nil {
		return nil, err
	}
	return afterRollCall(r, in, t)
}

// readQuestions sets the confirmation questions that the answers require: many members are absent, an answer
// contradicts leave, or the browser's date differs. It sets none for a form that is already stored or cannot be stored.
func readQuestions(r *page.Request, in *page.Form, t register.Answers, d *RollForm) error {
	_, err := r.Read(r.Latest(), func(tx *access.Scope) error {
		call, err := t.Read(tx)
		if problem.IsCode(err, problem.CodeForbidden) {
			return nil // A former substitute teacher may save a roll call that she can no longer read.
		}
		if err != nil || call.Obstacle != "" {
			return err
		}
		if isRetry, err := r.HasUsed(tx, in.Key); err != nil || isRetry {
			return err // The idempotency key of a retry is already stored, and so is its form.
		}

		q := t.Questions(call)
		d.MissesMany = q.MissesMany
		for _, m := range q.AgainstLeave {
			d.AgainstLeave = append(d.AgainstLeave, tx.NameInClass(m.ID, m.Name))
		}
		d.DeviceDay, err = schoolday.OtherDeviceDay(in, tx.Params().Zone, t.Day, call.Session.End)
		return err
	})
	return err
}

// afterRollCall chooses the page to show after a roll call is saved. Normally that is the class page, which lists the
// days that still need a roll call. If other entries have overruled some answers, or members have left the group, it is
// the form again, which names those members. If the roll call has further parts, it is the next part.
func afterRollCall(r *page.Request, in *page.Form, t register.Answers) (then page.Next, _ error) {
	_, err := r.Read(r.Latest(), func(tx *access.Scope) error {
		call, err := register.ReadRollCall(tx, t.GroupID, t.Day, t.Session)
		if problem.IsCode(err, problem.CodeForbidden) { // as in readQuestions
			then = page.Done("/", "called_earlier")
			return nil
		}
		if err != nil {
			return err
		}

		overruled := readOverruled(r).openIn(call) // A conflict's form lists the other conflicts in its URL.
		overruled.addForm(in.Values, t, call, tx.Now())
		skipped, nextPart := t.Skipped(call), nextRollPart(call, t)
		switch {
		case len(overruled)+len(skipped) > 0:
			params := append(overruled.params(call.Session, skipped), partParams(nextPart)...)
			then = page.Done(Route, "called", params...)
		case nextPart != 0:
			then = page.Done(Route, "called_part", append(sessionParams(call), partParams(nextPart)...)...)
		case call.IsOver && t.Day < tx.Today():
			then = in.OrReturn("called", page.Done("/groups/{id}", "called_earlier"))
		default:
			then = in.OrReturn("called", page.Done("/groups/{id}", "called"))
		}
		return nil
	})
	return then.Naming(page.Details{Group: t.GroupID, Days: t.Day.Only()}).Undoable(in.Key), err
}

// cameButton records that a member who was marked absent in the roll call has arrived, at the time of the button press.
func cameButton(r *page.Request, in *page.Form, _ *page.NoView) (page.Next, error) {
	back, errBack := schoolday.Back(in)
	group, errGroup := r.PathID()
	user, errUser := in.Number("user_id", 63)
	day, errDay := page.ReadDay(in.Values, "date")
	takenAt, errTaken := in.Number("taken_at", schoolday.DeviceTimeBits)
	session, err := in.Session()
	if err := cmp.Or(errBack, errGroup, errUser, errDay, errTaken, err); err != nil {
		return nil, err
	}

	t := register.Answers{
		GroupID: group, Day: day, Session: max(session, 1), Shown: []uint64{user},
		Changes: map[uint64]register.Change{user: {Answer: register.Came}}, TakenAt: attendance.Millis(takenAt),
	}
	_, err = register.TakeRollCall(r.Context(), r.Caller, in.Key, t)
	saved := page.Details{User: user, Group: group, Days: day.Only()}
	return schoolday.AfterButton(back, "called").Naming(saved).Undoable(in.Key), err
}
