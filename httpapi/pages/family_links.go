package pages

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/parents/link"
	"github.com/hadir-school/hadir/school/people"
	"github.com/hadir-school/hadir/school/site/domain"
	"github.com/hadir-school/hadir/school/site/home"
	"github.com/hadir-school/hadir/ui"
)

// slipsPerSheet is how many slips fit on A4.
const slipsPerSheet = 8

func (s *Site) linkRoutes() []auth.Route {
	p, class := newPage(s, "class", s.readLinks, "user_id"), access.Staff.About(access.OneGroup)
	all := newPage(s, "admin", s.readLinks)
	return []auth.Route{
		get(allLinksPath, access.Admins, all.show),
		post(allLinksPath, access.Admins, all.form(s.issueLinks)),
		get(linksPath, class, p.show),
		post(linksPath, class, p.form(s.issueLinks)),
		post(linksPath+"/unlock", class, p.form(unlockLink)),
		post(linksPath+"/replace", class, p.form(s.replaceLink)),
	}
}

// LinkAddress returns the address of a guardian's link.
func LinkAddress(r *auth.Request, served domain.Served, way home.Settings, link attendance.Link) string {
	return linkAt(originOf(r, served, way), link)
}

func linkAt(origin string, link attendance.Link) string {
	return origin + address(auth.FamilyPath, auth.FamilyCode, link.Code())
}

// originOf returns the origin of the links. A slip lasts for years and is used at home, so it has the public address,
// or else the school's.
func originOf(r *auth.Request, served domain.Served, way home.Settings) string {
	return cmp.Or(way.Origin(), schoolURL(r, served))
}

// readLinks reads the slips that the address names.
func (s *Site) readLinks(r *request, d *ui.GuardianLinks) error {
	sel, err := readSelection(r)
	if err != nil {
		return err
	}
	return s.fillLinks(r, sel, d)
}

// fillLinks reads the selected slips. Each group begins a sheet.
func (s *Site) fillLinks(r *request, sel people.Selection, d *ui.GuardianLinks) error {
	var groups []people.Coming
	var slips map[uint64][]link.Slip
	var way home.Settings
	err := r.readState(func(tx *access.Scope) (err error) {
		if way, err = home.Read(tx.ReadTx, tx.Hosting()); err != nil {
			return err
		}
		groups, slips, err = selectedSlips(tx, sel)
		return err
	})
	if err != nil {
		return err
	}

	d.Printout = printoutOf(sel, groups, linksPath, allLinksPath)
	d.Origin, d.IsLocal = originOf(r.Request, s.Address.Served(), way), way.Origin() == ""
	var missing []uint64
	for _, g := range groups {
		if err := link.RecordShown(r.Context(), r.Caller, g.ID, slips[g.ID]...); err != nil {
			return err
		}
		if err := drawSlips(g.Group, slips[g.ID], d); err != nil {
			return err
		}
		for _, slip := range slices.DeleteFunc(slips[g.ID], func(s link.Slip) bool { return s.Link.IsIssued() }) {
			missing = append(missing, slip.Pupil.ID)
		}
	}
	d.Missing = lacking(d.Path, missing)
	return nil
}

// selectedSlips returns the groups of a selection, and the slips of their pupils by group.
func selectedSlips(tx *access.Scope, sel people.Selection) ([]people.Coming, map[uint64][]link.Slip, error) {
	if err := tx.NeedLinks(sel.Group); err != nil {
		return nil, nil, err
	}
	groups, err := sel.Read(tx)
	if err != nil {
		return nil, nil, err
	}

	slips := make(map[uint64][]link.Slip)
	for _, g := range groups {
		for _, u := range g.Pupils() {
			slip, err := link.ReadSlip(tx, u.ID)
			if err != nil {
				return nil, nil, err
			}
			slip.Pupil = labelled(tx, slip.Pupil)
			slips[g.ID] = append(slips[g.ID], slip)
		}
	}
	return groups, slips, nil
}

func drawSlips(g attendance.Group, slips []link.Slip, d *ui.GuardianLinks) error {
	var issued []ui.LinkSlip
	for _, slip := range slips {
		drawn := ui.LinkSlip{Group: g.ID, User: slip.Pupil.ID, Name: slip.Pupil.Name}
		if !slip.HasPhone {
			d.NoPhone = append(d.NoPhone, drawn.Name)
		}
		if slip.Locked && g.ID != 0 { // The button that unlocks needs a group.
			d.Locked = append(d.Locked, drawn)
		}
		if !slip.Link.IsIssued() {
			continue
		}
		drawn.Address = linkAt(d.Origin, slip.Link)
		issued = append(issued, drawn)
	}
	if err := drawCodes(issued, func(s *ui.LinkSlip) (string, *ui.QR) { return s.Address, &s.Code }); err != nil {
		return err
	}
	d.Sheets = append(d.Sheets, sheetsOf(g, issued, slipsPerSheet)...)
	return nil
}

// issueLinks makes the selected links that are missing, and shows the selection.
func (s *Site) issueLinks(r *request, _ *form, _ *ui.GuardianLinks) (next, error) {
	sel, err := readSelection(r)
	if err != nil {
		return errorPage(err), nil
	}
	err = people.IssueLinks(r.Context(), r.Caller, s.Rand, sel)
	return done(r.Route.Path, "links_issued", onlyParam, r.longParam(onlyParam)), err
}

func unlockLink(r *request, in *form, _ *ui.GuardianLinks) (next, error) {
	pupil, err := in.number("user_id", 63)
	if err != nil {
		return nil, err
	}
	key := in.keyFor(fmt.Sprint("unlock.", pupil))
	return done(linksPath, "link_unlocked"), link.Unlock(r.Context(), r.Caller, key, pupil)
}

// replaceLink replaces the link of the pupil in the query, and shows the new slip.
func (s *Site) replaceLink(r *request, in *form, _ *ui.GuardianLinks) (next, error) {
	pupil, err := queriedMember(r)
	if err != nil {
		return errorPage(err), nil
	}
	err = link.Replace(r.Context(), r.Caller, s.Rand, in.key, pupil)
	return done(linksPath, "link_replaced", "user_id", fmt.Sprint(pupil)), err
}
