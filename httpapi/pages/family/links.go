package family

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/pages/devices"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/paths"
	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/httpapi/pages/servers"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/bulk"
	"github.com/hadir-school/hadir/school/parents/link"
	"github.com/hadir-school/hadir/school/people"
	"github.com/hadir-school/hadir/school/site/domain"
	"github.com/hadir-school/hadir/school/site/home"
	"github.com/hadir-school/hadir/ui"
)

// This file prints slips. A slip is a piece of paper with the secret link, also as a QR code, through which guardians
// see one pupil's attendance. Staff can also issue, unlock and replace the links here.

// SlipsPerSheet is how many slips fit on A4.
const SlipsPerSheet = 8

func (s *Pages) linkRoutes() []auth.Route {
	p := page.New(s.Site, "class", s.readLinks, page.WithParts("user_id")...)
	class := access.Staff.About(access.OneGroup)
	all := page.New(s.Site, "admin", s.readLinks, page.WithParts()...)
	return []auth.Route{
		page.Get(paths.AllLinks, access.Admins, page.ShowAfter(all, linksPrepared)),
		page.Post(paths.AllLinks, access.Admins, all.Form(prepareLinks)),
		page.Get(paths.Links, class, page.ShowAfter(p, linksPrepared)),
		page.Post(paths.Links, class, p.Form(prepareLinks)),
		page.Post(paths.Links+"/unlock", class, p.Form(unlockLink)),
		page.Post(paths.Links+"/replace", class, p.Form(s.replaceLink)),
	}
}

// LinkAddress returns the URL of a guardian's link. served is the school's domain, and way configures access from
// outside the school.
func LinkAddress(r *auth.Request, served domain.Served, way home.Settings, link attendance.Link) string {
	return linkAt(originOf(r, served, way), link)
}

func linkAt(origin string, link attendance.Link) string {
	return origin + page.URL(auth.FamilyPath, auth.FamilyCode, link.Code())
}

// originOf returns the scheme and host for guardians' links. A link is used at home, so originOf
// prefers the school's public address to its address on the school network.
func originOf(r *auth.Request, served domain.Served, way home.Settings) string {
	return cmp.Or(way.Origin(), servers.SchoolURL(r, served))
}

// readLinks reads the slips of the pupils whom the URL selects.
func (s *Pages) readLinks(r *page.Request, d *GuardianLinks) error {
	sel, err := devices.ReadSelection(r)
	if err != nil {
		return err
	}
	return s.FillLinks(r, sel, d)
}

// FillLinks reads the selected slips, or one part of them if the printout is too long. Each group begins a new sheet of
// paper.
func (s *Pages) FillLinks(r *page.Request, sel people.Selection, d *GuardianLinks) error {
	choice, only := r.ReadPartChoice(), r.LongParam(page.OnlyParam)
	var groups []groupSlips
	var way home.Settings
	err := r.ReadState(func(tx *access.Scope) error {
		all, unlinked, err := selectedPupils(tx, sel)
		if err != nil {
			return err
		}
		if way, err = home.Read(tx, tx.Hosting()); err != nil {
			return err
		}
		if d.Printout, err = devices.PrintoutOf(tx, sel, all, paths.Links, paths.AllLinks); err != nil {
			return err
		}

		isPupil := func(u attendance.User) bool { return u.Role == attendance.Student }
		if d.Omitted, err = devices.CountOmitted(tx, sel, isPupil); err != nil {
			return err
		}

		expired, err := link.Expired(tx, devices.IDsIn(all))
		if err != nil {
			return err
		}

		shown, parts := devices.ChooseGroups(choice, all, d.Path, page.OnlyParam, only)
		d.Missing, d.AllExpired = devices.LackingHere(r, d.Path, unlinked), devices.LackingHere(r, d.Path, expired)
		d.Parts, r.Parts = parts, parts
		groups, err = readGroupSlips(tx, shown)
		return err
	})
	if err != nil {
		return err
	}

	// A link is a credential, so record who has seen it before showing it.
	record := func(g groupSlips) error {
		printed := slices.DeleteFunc(slices.Clone(g.slips), func(slip link.Slip) bool { return slip.IsExpired })
		return link.RecordShown(r.Context(), r.Caller, g.ID, printed...)
	}
	if _, err := access.Batch(r.Context(), r.Caller, access.PeopleAtOnce, groups, record); err != nil {
		return err
	}

	d.Origin, d.IsLocal = originOf(r.Request, s.Address.Served(), way), way.Origin() == ""
	for _, g := range groups {
		if err := drawSlips(g.Group, g.slips, d); err != nil {
			return err
		}
	}
	return nil
}

// selectedPupils returns the groups of a selection with only their pupils, and the ids of the pupils without a link.
func selectedPupils(tx *access.Scope, sel people.Selection) (groups []people.Coming, unlinked []uint64, err error) {
	if err := tx.NeedLinks(sel.Group); err != nil {
		return nil, nil, err
	}
	if sel.Group == 0 && sel.Keeps != nil {
		// The buttons on the slips of picked pupils lead here, and some of those pupils may be in no group.
		for id := uint64(1); id < tx.Meta().NextUser; id++ {
			if sel.Keeps(id) {
				sel.Picked = append(sel.Picked, id)
			}
		}
	}
	groups, err = sel.Read(tx)
	if err != nil {
		return nil, nil, err
	}

	for i := range groups {
		groups[i].People = groups[i].Pupils()
	}
	unlinked, err = people.WithoutLink(tx, groups...)
	return groups, unlinked, err
}

// groupSlips is a group with the slips of its pupils.
type groupSlips struct {
	attendance.Group
	slips []link.Slip
}

func readGroupSlips(tx *access.Scope, groups []people.Coming) ([]groupSlips, error) {
	all := make([]groupSlips, len(groups))
	for i, g := range groups {
		all[i].Group = g.Group
		for _, u := range g.People {
			slip, err := link.ReadSlip(tx, u.ID)
			if err != nil {
				return nil, err
			}
			slip.Pupil = schoolday.Labelled(tx, slip.Pupil)
			all[i].slips = append(all[i].slips, slip)
		}
	}
	return all, nil
}

// drawSlips adds a group's slips to d. It also lists the pupils whose links cannot be opened. Opening requires the last
// digits of a guardian's phone number, so a link is unusable without a number, and is locked after too many wrong
// tries. An expired slip is listed instead of printed. If it is also locked, it is listed only as locked.
func drawSlips(g attendance.Group, slips []link.Slip, d *GuardianLinks) error {
	var issued []LinkSlip
	for _, slip := range slips {
		drawn := LinkSlip{Group: g.ID, User: slip.Pupil.ID, Name: slip.Pupil.Name, Class: g.Name}
		if !slip.HasPhone {
			d.NoPhone = append(d.NoPhone, drawn.Name)
		}
		if slip.Locked {
			d.Locked = append(d.Locked, drawn)
		} else if slip.IsExpired {
			d.Expired = append(d.Expired, drawn)
		}
		if slip.IsExpired || !slip.Link.IsIssued() {
			continue
		}
		drawn.Address, drawn.LastDay = linkAt(d.Origin, slip.Link), slip.LastDay.Time()
		issued = append(issued, drawn)
	}
	if err := page.DrawCodes(issued, func(s *LinkSlip) (string, *ui.QR) { return s.Address, &s.Code }); err != nil {
		return err
	}
	d.Sheets = append(d.Sheets, devices.SheetsOf(g, issued, SlipsPerSheet)...)
	return nil
}

// prepareLinks creates links for the selected pupils who have none, or with the field unlock, unlocks their expired
// slips. It then shows the slips of the selection.
func prepareLinks(r *page.Request, in *page.Form, d *GuardianLinks) (page.Next, error) {
	sel, err := devices.ReadSelection(r)
	if err != nil {
		return page.ErrorPage(err), nil
	}

	var task bulk.Task
	if _, err := r.Read(access.Strong, func(tx *access.Scope) error {
		groups, unlinked, err := selectedPupils(tx, sel)
		if err != nil {
			return err
		}
		task = bulk.Task{Kind: bulk.IssueLinks, Users: unlinked}
		if in.Get("unlock") != "" {
			task = bulk.Task{Kind: bulk.UnlockLinks, Users: devices.IDsIn(groups)}
		}
		return nil
	}); err != nil {
		return nil, err
	}
	return page.Submit(r, in, d, r.Expand(r.Route.Path), task, linksPrepared)
}

// linksPrepared redirects to the slips once the task of prepareLinks has ended.
func linksPrepared(r *page.Request, _ *page.Form, _ *GuardianLinks, o bulk.Outcome) (page.Next, error) {
	if o.Kind == bulk.UnlockLinks {
		return page.Done(r.Route.Path, "links_unlocked", page.OnlyParam, r.LongParam(page.OnlyParam)), o.Err
	}
	return page.Done(r.Route.Path, "links_issued", page.OnlyParam, r.LongParam(page.OnlyParam)), o.Err
}

func unlockLink(r *page.Request, in *page.Form, _ *GuardianLinks) (page.Next, error) {
	pupil, err := in.Number("user_id", 63)
	if err != nil {
		return nil, err
	}
	key := in.KeyFor(fmt.Sprint("unlock.", pupil))
	return page.Done(paths.Links, "link_unlocked").Naming(page.Details{User: pupil}), link.Unlock(r.Context(), r.Caller,
		key, pupil)
}

// replaceLink replaces the link of the pupil in the query, and shows the new slip.
func (s *Pages) replaceLink(r *page.Request, in *page.Form, _ *GuardianLinks) (page.Next, error) {
	pupil, err := devices.QueriedMember(r)
	if err != nil {
		return page.ErrorPage(err), nil
	}
	err = link.Replace(r.Context(), r.Caller, s.Rand, in.Key, pupil)
	return page.Done(paths.Links, "link_replaced", "user_id", fmt.Sprint(pupil)).Naming(page.Details{User: pupil}), err
}
