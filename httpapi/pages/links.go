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
	"hadir/school/problem"
	"hadir/school/site/domain"
	"hadir/store"
	"hadir/ui"
)

const linksPath = "/groups/{id}/links"

// linksPerSheet is how many slips fit on A4.
const linksPerSheet = 8

func (s *Site) linkRoutes() []auth.Route {
	p, class := newPage(s, "class", s.readLinks, "user_id"), access.Staff.About(access.OneGroup)
	return []auth.Route{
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

// readLinks reads the slips of a group, or only that of the pupil in user_id.
func (s *Site) readLinks(r *request, d *ui.GuardianLinks) error {
	id, err := r.PathID()
	if err != nil {
		return err
	}
	d.Only, d.Origin = r.query.ID("user_id"), originOf(r.Request, s.Address.Served())
	d.IsLocal = isLocal(d.Origin)
	var slips []link.Slip
	err = r.readState(func(tx *access.Scope) (err error) {
		if slips, err = link.ReadSlips(tx, id); err != nil {
			return err
		}
		g, err := tx.Group(id)
		d.ID, d.Name = g.ID, g.Name
		return err
	})
	if err != nil {
		return err
	}

	if d.Only != 0 {
		slips = slices.DeleteFunc(slips, func(slip link.Slip) bool { return slip.Pupil.ID != d.Only })
		if len(slips) == 0 {
			return store.ErrNotFound
		}
	}
	return s.drawSlips(r.Request, slips, d)
}

func (s *Site) drawSlips(r *auth.Request, slips []link.Slip, d *ui.GuardianLinks) (err error) {
	var issued []ui.LinkSlip
	served := s.Address.Served()
	for _, slip := range slips {
		drawn := ui.LinkSlip{User: slip.Pupil.ID, Name: slip.Pupil.Name}
		if !slip.HasPhone {
			d.NoPhone = append(d.NoPhone, drawn.Name)
		}
		if slip.Locked {
			d.Locked = append(d.Locked, drawn)
		}
		if !slip.IsIssued() {
			d.Missing++
			continue
		}
		drawn.Address = LinkAddress(r, served, slip.Link)
		if drawn.Code, err = drawQR(drawn.Address, qrcode.Medium); err != nil {
			return problem.NotFound("The name of the host is too long.")
		}
		issued = append(issued, drawn)
	}
	d.Sheets = slices.Collect(slices.Chunk(issued, linksPerSheet))
	return nil
}

func (s *Site) issueLinks(r *request, _ *form, _ *ui.GuardianLinks) (next, error) {
	group, err := r.PathID()
	if err != nil {
		return nil, err
	}
	return done(linksPath, "links_issued"), link.Issue(r.Context(), r.Caller, s.Rand, group)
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
