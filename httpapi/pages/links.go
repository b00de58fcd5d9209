package pages

import (
	"cmp"
	"fmt"
	"net/netip"
	"net/url"
	"slices"
	"strings"

	qrcode "github.com/skip2/go-qrcode"

	"hadir/attendance"
	"hadir/httpapi/auth"
	"hadir/school/access"
	"hadir/school/parents/link"
	"hadir/school/people"
	"hadir/school/problem"
	"hadir/school/site/domain"
	"hadir/ui"
)

const (
	linksPath    = "/groups/{id}/links"
	allLinksPath = "/admin/links"
)

// linksPerSheet is how many slips fit on A4.
const linksPerSheet = 8

func (s *Site) linkRoutes() []auth.Route {
	p, class := newPage(s, "class", s.readLinks, "user_id", onlyParam), access.Staff.About(access.OneGroup)
	all := newPage(s, "admin", s.readLinks, onlyParam)
	return []auth.Route{
		get(allLinksPath, access.Admins, all.show),
		post(allLinksPath, access.Admins, all.form(s.issueLinks)),
		get(linksPath, class, p.show),
		post(linksPath, class, p.form(s.issueLinks)),
		post(linksPath+"/unlock", class, p.form(unlockLink)),
		post(linksPath+"/replace", class, p.form(s.replaceLink)),
	}
}

// LinkAddress returns the address of a guardian's link. A slip lasts for years and is used at home, so the address has
// the school's domain if there is one. Otherwise it has the host of the request.
func LinkAddress(r *auth.Request, served domain.Served, link attendance.Link) string {
	return originOf(r, served) + address(auth.FamilyPath, auth.FamilyCode, link.Code())
}

func originOf(r *auth.Request, served domain.Served) string {
	host := reachableHost(r, served)
	if served.DomainURL == "" && !r.Secure() && host == r.HTTP.Host {
		return "http://" + host
	}
	return cmp.Or(served.DomainURL, "https://"+host)
}

// isLocal reports whether an origin is unlikely to work, or is unsafe, outside the school's network.
func isLocal(origin string) bool {
	u, err := url.Parse(origin)
	if err != nil || u.Scheme != "https" {
		return true
	}
	name := u.Hostname()
	if ip, err := netip.ParseAddr(name); err == nil {
		return ip.IsPrivate() || !ip.IsGlobalUnicast()
	}
	return !strings.Contains(name, ".") || strings.HasSuffix(name, ".local")
}

// readLinks reads the selected slips. Each group begins a sheet.
func (s *Site) readLinks(r *request, d *ui.GuardianLinks) error {
	sel, err := readSelection(r)
	if err != nil {
		return err
	}
	var groups []people.Coming
	var slips map[uint64][]link.Slip
	err = r.readState(func(tx *access.Scope) (err error) {
		groups, slips, err = selectedSlips(tx, sel)
		return err
	})
	if err != nil {
		return err
	}

	d.Printout, d.Origin = printoutOf(sel, groups, linksPath, allLinksPath), originOf(r.Request, s.Address.Served())
	d.IsLocal = isLocal(d.Origin)
	var missing []uint64
	for _, g := range groups {
		if err := s.drawSlips(r.Request, g.Group, slips[g.ID], d); err != nil {
			return err
		}
		for _, slip := range slices.DeleteFunc(slips[g.ID], link.Slip.IsIssued) {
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
			slips[g.ID] = append(slips[g.ID], slip)
		}
	}
	return groups, slips, nil
}

func (s *Site) drawSlips(r *auth.Request, g attendance.Group, slips []link.Slip, d *ui.GuardianLinks) (err error) {
	var issued []ui.LinkSlip
	served := s.Address.Served()
	for _, slip := range slips {
		drawn := ui.LinkSlip{Group: g.ID, User: slip.Pupil.ID, Name: slip.Pupil.Name}
		if !slip.HasPhone {
			d.NoPhone = append(d.NoPhone, drawn.Name)
		}
		if slip.Locked {
			d.Locked = append(d.Locked, drawn)
		}
		if !slip.IsIssued() {
			continue
		}
		drawn.Address = LinkAddress(r, served, slip.Link)
		if drawn.Code, err = drawQR(drawn.Address, qrcode.Medium); err != nil {
			return problem.NotFound("The name of the host is too long.")
		}
		issued = append(issued, drawn)
	}
	d.Sheets = append(d.Sheets, sheetsOf(g, issued, linksPerSheet)...)
	return nil
}

// issueLinks makes the selected links that are missing, and shows the selection.
func (s *Site) issueLinks(r *request, _ *form, _ *ui.GuardianLinks) (next, error) {
	sel, err := readSelection(r)
	if err != nil {
		return errorPage(err), nil
	}
	err = people.IssueLinks(r.Context(), r.Caller, s.Rand, sel)
	return done(r.Route.Path, "links_issued", onlyParam, r.query.Text(onlyParam)), err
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
