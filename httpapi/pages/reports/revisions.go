package reports

import (
	"slices"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/reports/recap"
	"github.com/hadir-school/hadir/ui"
)

// A revision is the stored copy of a closed month's sheet. This file lists a sheet's revisions, and serves the form
// that stores a revision with today's names.

// maxListedChanges is the number of changed days, or of changed names, that a page lists.
const maxListedChanges = 12

// readRevisions lists a sheet's stored revisions, the latest first. If the request has selected a revision, it also
// links the sheet with the current data.
func readRevisions(tx *access.Scope, s recap.Sheet, selected bool, lang ui.Lang, d *Recap) error {
	history, err := s.ReadHistory(tx)
	if err != nil {
		return err
	}

	sel := s.Selection
	for _, x := range slices.Backward(history) {
		sel.Revision = x.Revision
		d.Revisions = append(d.Revisions, Revision{
			Number: x.Revision, Href: schoolday.RecapOf(sel), Fingerprint: x.Fingerprint(),
			At: page.Zone(tx.Params().Zone).Local(x.At), Author: x.Author, Reason: x.Why,
			Changes: x.Describe(maxListedChanges, lang),
			Current: x.Revision == s.Revision, IsSuperseded: int(x.Revision) < len(history),
		})
	}

	sel.Revision = 0
	if selected {
		d.Present = schoolday.RecapOf(sel)
	}
	d.IsLocked = len(history) > 0 && tx.Viewer.Role != attendance.Admin
	d.Renewal = uiRenewal(tx, schoolday.RecapOf(sel), lang, s)
	return nil
}

// uiRenewal returns the form that gives some sheets today's names. It is zero unless the caller is an administrator,
// and a sheet has outdated names.
func uiRenewal(tx *access.Scope, action string, lang ui.Lang, sheets ...recap.Sheet) (form Renewal) {
	if tx.Viewer.Role != attendance.Admin {
		return form
	}
	for _, s := range sheets {
		o := s.Outdated
		if o.Group != "" {
			form.Groups = append(form.Groups, s.Name+" → "+o.Group)
		}
		form.HasLetterhead = form.HasLetterhead || o.Letterhead
		for _, p := range o.People {
			line := labelsOf(p.Was, lang) + " → " + labelsOf(p.Is, lang)
			if len(form.People) > maxListedChanges || slices.Contains(form.People, line) {
				continue
			}
			if len(form.People) == maxListedChanges {
				line = "…"
			}
			form.People = append(form.People, line)
		}
	}
	if form.HasNames() || len(form.Groups) > 0 {
		form.Action = action
	}
	return form
}

// labelsOf returns what a sheet prints about some people, or a dash for none.
func labelsOf(users []attendance.User, lang ui.Lang) string {
	if len(users) == 0 {
		return "–"
	}
	var all []string
	for _, u := range users {
		parts := []string{u.Name, u.NIS, u.NISN, u.NIP, lang.Text("sheet.sex." + u.Sex.String())}
		all = append(all, strings.Join(slices.DeleteFunc(parts, func(part string) bool { return part == "" }), ", "))
	}
	return strings.Join(all, " / ")
}

// isRenewal reports whether a form that was sent to a closing's URL asks for today's names instead.
func isRenewal(in *page.Form) bool { return in.Get("form") == RenewalID }

// renew stores the revisions with today's names.
func renew(r *page.Request, in *page.Form, sel recap.Selection) error {
	return recap.Renew(r.Context(), r.Caller, sel, in.Get("group_names") != "")
}
