package roster

import (
	"crypto/sha256"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/attendance/grade"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/school/input"
	"github.com/hadir-school/hadir/store"
)

// This file decides whether an import may be applied. It waits, and becomes a dry run, while a question is open, while
// an implausible result is unconfirmed, or if its plan is no longer the one that its preview has shown. For example,
// last year's list moves 198 pupils down a year, and is applied only after the user has confirmed MovesDown.

// Need is something that an import waits for. Its value is also the name of its field in a form.
type Need string

// All needs. The user meets NeedMatches with [Answers], and confirms the others.
const (
	NeedMatches Need = "matches"     // a Question is open
	MovesDown   Need = "moves_down"  // many pupils move to a lower grade
	StaffClass  Need = "staff_class" // pupils join a new class that is named like the staff

	// Only an import with a preview has these needs.
	ChangesAdmins   Need = "admins"
	DeactivatesMany Need = "confirm" // more than a fifth of the school
)

// ReadConfirmed reads the needs in the parameter confirm, a list with commas.
func ReadConfirmed(q *input.Query) (all []Need) {
	for word := range strings.FieldsFuncSeq(q.Text("confirm"), func(r rune) bool { return r == ',' }) {
		if word == confirmFirstDays { // See ReadFirstDays.
			continue
		}
		if need := Need(word); need != MovesDown && need != StaffClass {
			q.Wrong("confirm", invalid.Choice, "moves_down, staff_class, first_days")
			return nil
		}
		all = append(all, Need(word))
	}
	return all
}

// NeedOf returns the need of which a warning names one row, or "".
func NeedOf(warning invalid.Code) Need {
	return map[invalid.Code]Need{
		invalid.MovesDown: MovesDown, invalid.StaffClass: StaffClass,
		invalid.GainsAdmin: ChangesAdmins, invalid.LosesAdmin: ChangesAdmins,
	}[warning]
}

// manyMovingDown is the number of pupils who are too many to be repeating a year, in a file of any size.
const manyMovingDown = 10

// checkMovesDown warns of each pupil who moves to a lower grade, if they are at least manyMovingDown, or several and
// more than a fifth of the file.
func (p *planner) checkMovesDown() {
	down := slices.DeleteFunc(slices.Clone(p.rows), func(w *work) bool { return !w.movesDown() })
	isImplausible := len(down) >= manyMovingDown || len(down) > 1 && isMany(len(down), len(p.rows))
	if !isImplausible {
		return
	}
	for _, w := range down {
		w.warnings = append(w.warnings, warning{Field: invalid.New(classField, invalid.MovesDown)})
	}
}

// movesDown reports whether a pupil leaves a class for one of a lower grade.
func (w *work) movesDown() bool {
	var from, to int
	for _, m := range w.moves {
		if !m.isClass() || m.part != store.Member {
			continue
		}
		switch year := grade.Parse(m.group.Name).Year; m.step {
		case join:
			to = year
		case leave:
			from = max(from, year)
		}
	}
	return w.Status == Moved && 0 < to && to < from
}

// staffWords matches the compact form of a word for the staff that is not a job title.
var staffWords = regexp.MustCompile(`^((dewan|majelis)guru|staf|karyawan|pegawai|(tenaga)?pengajar|ustad|asatid|` +
	`[pg]tk$|teachers|employee)`)

// isNamedLikeStaff reports whether the name of a class, such as "Guru & Staf" or "Tata Usaha", describes the staff.
func isNamedLikeStaff(class string) bool {
	word := compact(class)
	isStaff := staffWords.MatchString(word) || teachingPosts.MatchString(word) || otherPosts.MatchString(word)
	return isStaff && !hasYear(class)
}

// checkStaffClass warns of a pupil who joins a new class that is named like the staff.
func (w *work) checkStaffClass(e *entry) {
	for _, m := range w.moves {
		if m.group.ID == 0 && m.isClass() && m.part == store.Member && isNamedLikeStaff(m.group.Name) {
			e.warn(classField, invalid.StaffClass, shorten(m.group.Name))
		}
	}
}

// needs returns what the user has yet to answer or confirm.
func (r *run) needs() (all []Need) {
	has := map[Need]bool{
		NeedMatches:     slices.ContainsFunc(r.questions, func(q Question) bool { return q.Answer == "" }),
		DeactivatesMany: isMany(len(r.deactivated()), r.active),
	}
	for _, w := range r.rows {
		for _, why := range w.warnings {
			has[NeedOf(why.Code)] = true
		}
	}

	if has[NeedMatches] {
		all = append(all, NeedMatches)
	}
	ticks := []Need{MovesDown, StaffClass}
	if r.KeepFile || r.hasPreview() {
		ticks = append(ticks, DeactivatesMany, ChangesAdmins)
	}
	for _, need := range ticks {
		if has[need] && !slices.Contains(r.Accepted, need) {
			all = append(all, need)
		}
	}
	return all
}

// isOutdated reports whether the import would do something that its preview has not shown. An import that resumes has
// only the rest of its plan left, so only its needs and its past days can be compared.
func (r *run) isOutdated() bool {
	if !r.hasPreview() {
		return false
	}
	return r.resumed == 0 && r.digest() != r.Plan || len(r.needs()) > 0 || !r.Confirmed.Covers(r.impact)
}

// refuseUnconfirmed refuses the rows that cause an unmet need, so that an API client that checks only the number of
// errors notices that the import waits.
func (r *run) refuseUnconfirmed(needs []Need) {
	for _, w := range r.rows {
		for _, why := range w.warnings {
			if need := NeedOf(why.Code); slices.Contains(needs, need) {
				w.refuse(invalid.New(why.Name, invalid.Unconfirmed, need))
			}
		}
	}
}

// digest returns a hash of the planned changes and refusals. It contains no password.
func (r *run) digest() string {
	var plan []byte
	for _, w := range slices.Concat(r.rows, r.deactivated(), r.replaced) {
		u := w.put.Apply(w.old)
		plan = fmt.Appendf(plan, "%q %d %s %s %q\n", w.Place(), w.ID, w.Status, w.Code, w.Changed)
		if w.Status == Refused {
			continue
		}
		setsPassword := w.password != "" || r.GeneratePasswords && w.oldHash == ""
		plan = fmt.Appendf(plan, "%q %q %s %t\n", w.OldName, u.Name, u.Role, setsPassword)
		for _, m := range w.moves {
			plan = fmt.Appendf(plan, "%q %d %d %d %d\n", m.group.Name, m.part, m.step, m.days.Since, m.days.Until)
		}
		for _, g := range w.guardians {
			plan = fmt.Appendf(plan, "%d %d %s\n", g.id, g.seq, g.Relation)
		}
	}
	for _, h := range r.homerooms {
		plan = fmt.Appendf(plan, "%q %q\n", h.Class, h.After)
	}
	return fmt.Sprintf("%x", sha256.Sum256(plan))
}

// RowsWith returns the rows that cause a need.
func (r *Report) RowsWith(need Need) []Row {
	places := make(map[string]bool)
	for _, d := range r.Warnings {
		if NeedOf(d.Code) == need {
			places[d.Place()] = true
		}
	}
	return slices.DeleteFunc(slices.Clone(r.Items), func(row Row) bool { return !places[row.Place()] })
}
