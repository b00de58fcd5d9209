package person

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
	"github.com/hadir-school/hadir/httpapi/pages/paths"
	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/facts"
	"github.com/hadir-school/hadir/ui"
)

// A correction overrides a person's arrival, departure or attendance code in one session, or discards check-ins. The
// form shows the stored corrections, and repeats them in hidden fields such as was_in. Only the fields that differ from
// those are saved. So if one teacher corrects the arrival while another has the form open to correct the departure,
// both changes take effect.

// fixForms returns a form for each session that the caller may correct. sent contains the values of a refused form.
// Staff times count on a timesheet, so they can be corrected even on a day without an attendance code.
func (p personDay) fixForms(tx *access.Scope, sent ui.Inputs) (all []FixForm) {
	hasCode := len(p.marks) > 0 && len(p.facts.Sessions(p.day)) > 0
	if (!hasCode && p.user.Role == attendance.Student) ||
		!facts.MayChange(tx, nil, attendance.Correction{UserID: p.user.ID, Day: p.day, Reason: schoolday.AnyReason}) {
		return nil
	}
	for i := range max(1, len(p.facts.Sessions(p.day))) {
		form := p.fixForm(uint8(i + 1))
		form.TimesOnly = !hasCode
		// If this session's form was refused, open it again with what the user has entered.
		if sent.Values.Has("reason") && cmp.Or(sent.Values.Get("session"), "1") == fmt.Sprint(form.Session) {
			form.Inputs, form.Open = sent, true
			for k, box := range form.CheckIns {
				form.CheckIns[k].Picked = sent.Values.Has("pick." + box.Name)
			}
		}
		all = append(all, form)
	}
	return all
}

// fixForm returns the form of a session with its stored corrections.
func (p personDay) fixForm(session uint8) FixForm {
	stored := p.facts.Corrections(p.day, session)
	form := FixForm{Session: session, Inputs: ui.Inputs{Values: make(url.Values)}}
	show := func(field, value string) {
		form.Values.Set(field, value)
		form.Values.Set("was_"+field, value)
	}
	discards := slices.Clone(stored.Discards)
	showTime := func(kind attendance.Kind, o attendance.Override) {
		if o.At == attendance.NoTime {
			discards = append(discards, attendance.Discard{Kind: kind})
		} else if o.Set {
			show(kind.String(), o.At.OnClock().String())
		}
	}
	showTime(attendance.In, stored.In())
	showTime(attendance.Out, stored.Out())
	show("code", stored.Code.String())

	// List the discarded check-ins as checked boxes, and those that still count as unchecked boxes.
	var picked []string
	for _, d := range discards {
		if box := p.discardBox(d); !slices.Contains(picked, box.Name) {
			box.Picked = true
			form.CheckIns, picked = append(form.CheckIns, box), append(picked, box.Name)
		}
	}
	form.Values.Set("was_picked", strings.Join(picked, " "))
	for _, x := range p.facts.CheckIns(p.day, session) {
		form.CheckIns = append(form.CheckIns, p.discardBox(attendance.Discard{Kind: x.Kind, At: x.At}))
	}
	slices.SortStableFunc(form.CheckIns, func(a, b Discard) int { return a.At.Compare(b.At) })
	return form
}

// discardBox returns the checkbox that discards a check-in. If d.At is 0, it stands for all check-ins of d.Kind.
func (p personDay) discardBox(d attendance.Discard) Discard {
	return Discard{
		Name: fmt.Sprintf("%s.%d", d.Kind, int64(d.At)), Kind: d.Kind.String(), At: page.Zone(p.facts.Zone).Local(d.At),
	}
}

// parseDiscard parses a checkbox name from discardBox: the kind, a dot, and the time in milliseconds.
func parseDiscard(box string) (attendance.Discard, error) {
	name, millis, _ := strings.Cut(box, ".")
	kind, ok := attendance.ParseKind(name)
	at, err := strconv.ParseUint(millis, 10, 63)
	if !ok || err != nil {
		return attendance.Discard{}, invalid.New("discards", invalid.BadItem)
	}
	return attendance.Discard{Kind: kind, At: attendance.Millis(at)}, nil
}

// correct enters a correction with the fields that differ from what the form has shown.
func correct(r *page.Request, in *page.Form, _ *PersonPage) (page.Next, error) {
	var c attendance.Correction
	if _, err := r.Read(access.Strong, func(tx *access.Scope) error {
		p, err := readPersonDay(r, tx)
		if err != nil {
			return err
		}
		c, err = p.readCorrection(tx, in)
		return err
	}); err != nil {
		return nil, err
	}
	key := in.KeyFor("correct")
	_, err := facts.Replace(r.Context(), r.Caller, key, 0, c)
	then := in.OrReturn("correction_saved", page.Done(paths.Day, "correction_saved"))
	return then.Naming(correctionDetails(c)).Undoable(key), err
}

// correctionDetails returns the person, the day, and the code and the times that a correction sets.
func correctionDetails(c attendance.Correction) page.Details {
	d := page.Details{User: c.UserID, Days: c.Day.Only()}
	if c.Code != 0 {
		d.Label = "code." + c.Code.String()
	}
	for _, o := range []attendance.Override{c.In, c.Out} {
		if o.Set && o.At != attendance.NoTime {
			d.Times = append(d.Times, o.At)
		}
	}
	return d
}

// correctedParts maps each form field to the part of a correction that it shows.
var correctedParts = map[string]attendance.Parts{
	"in": attendance.InPart, "out": attendance.OutPart, "code": attendance.CodePart,
}

// readCorrection returns a correction that sets the changed fields, and reverts the parts whose fields were emptied.
func (p personDay) readCorrection(tx *access.Scope, in *page.Form) (attendance.Correction, error) {
	var clears attendance.Parts
	fields := in.Fact("session", "reason")
	fields["user_id"], fields["date"] = p.user.ID, p.day.String()
	for name, part := range correctedParts {
		switch value := in.Get(name); value {
		case in.Get("was_" + name):
		case "":
			clears |= part
		default:
			fields[name] = value
		}
	}

	discards, err := discards(in, &clears)
	if err != nil {
		return attendance.Correction{}, err
	}
	if clears != 0 {
		fields["clear"] = clears.Names()
	}
	return fields.Correction(tx, p.facts, discards)
}

// discards returns the check-ins that the form newly discards, and adds the parts to revert to clears. A correction
// cannot revert a single discard. So if the user unchecks one, the correction reverts all discards, and repeats those
// that are still checked.
func discards(f *page.Form, clears *attendance.Parts) (all []attendance.Discard, err error) {
	picked, was := f.Picked(), strings.Fields(f.Get("was_picked"))
	// Revert what the user has unchecked: a single check-in, or else all arrivals or all departures.
	for _, box := range was {
		switch d, err := parseDiscard(box); {
		case err != nil:
			return nil, err
		case slices.Contains(picked, box):
		case d.At != 0:
			*clears |= attendance.DiscardsPart
		case d.Kind == attendance.In:
			*clears |= attendance.InPart
		default:
			*clears |= attendance.OutPart
		}
	}
	for _, box := range picked {
		d, err := parseDiscard(box)
		if err != nil {
			return nil, err
		}
		// Include a box that is newly checked, or that must be repeated because all discards are reverted.
		if d.At != 0 && (*clears&attendance.DiscardsPart != 0 || !slices.Contains(was, box)) {
			all = append(all, d)
		}
	}
	return all, nil
}
