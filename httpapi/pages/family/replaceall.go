package family

import (
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/paths"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/people"
)

// A teacher who leaves a class may have kept copies of its secrets: the links at which guardians see their child's
// attendance, and the printed QR cards with which pupils check in. This file suggests replacing them, and replaces them
// for a whole group at once.

// replaceAllSuffix follows the path of the page that prints a group's links or cards.
const replaceAllSuffix = "/replace-all"

// FormerParam is the query parameter that lists the classes that a form has just taken from a teacher.
const FormerParam = "former"

// replacer is the page that replaces one kind of secret for a whole group.
type replacer struct {
	site  *page.Site
	kind  attendance.PrintedSecret
	print string // route of the page that prints them
}

func (s *Pages) replaceAllRoutes() []auth.Route {
	return slices.Concat(
		replacer{s.Site, attendance.GuardianLinks, paths.Links}.routes("class", access.Staff.About(access.OneGroup)),
		replacer{s.Site, attendance.PrintedCards, paths.Print}.routes("admin", access.Admins),
	)
}

func (x replacer) routes(nav string, who access.Access) []auth.Route {
	p, path := page.New(x.site, nav, x.read), x.print+replaceAllSuffix
	return []auth.Route{page.Get(path, who, p.Show), page.Post(path, who, p.Form(x.replace))}
}

// read reads the confirmation page, which names the people whose secrets will be replaced.
func (x replacer) read(r *page.Request, d *ReplaceAll) error {
	group, err := r.PathID()
	if err != nil {
		return err
	}

	d.Kind, d.Back = x.kind.String(), paths.WithID(x.print, group)
	return r.ReadState(func(tx *access.Scope) error {
		holders, err := people.ReadHolders(tx, x.kind, group)
		if err != nil {
			return err
		}
		d.Group, d.Names = holders.Name, nil
		for _, u := range holders.People {
			d.Names = append(d.Names, tx.NameInClass(u.ID, u.Name))
		}
		return nil
	})
}

// replace replaces the group's secrets, and redirects to the page that prints the new ones.
func (x replacer) replace(r *page.Request, in *page.Form, _ *ReplaceAll) (page.Next, error) {
	group, err := r.PathID()
	if err != nil {
		return nil, err
	}

	users, err := people.ReplaceAll(r.Context(), r.Caller, x.site.Rand, in.Key, x.kind, group)
	if err != nil {
		return nil, err
	}
	return page.Done(x.print, "all_replaced", page.OnlyParam, page.RangesOf(users).String()).
		Naming(page.Details{Group: group}), nil
}

// offersFor returns suggestions to replace the guardian links and printed cards of some classes. It omits classes that
// have neither.
func offersFor(tx *access.Scope, classes []attendance.Group) (offers []ReplaceOffer, err error) {
	for _, g := range classes {
		links, err := people.ReadHolders(tx, attendance.GuardianLinks, g.ID)
		if err != nil {
			return nil, err
		}
		cards, err := people.ReadHolders(tx, attendance.PrintedCards, g.ID)
		if err != nil {
			return nil, err
		}

		offer := ReplaceOffer{ID: g.ID, Name: g.Name}
		offer.HasLinks, offer.HasCards = len(links.People) > 0, len(cards.People) > 0
		if offer.HasLinks || offer.HasCards {
			offers = append(offers, offer)
		}
	}
	return offers, nil
}

// OffersAfter returns the suggestions of [offersFor] for the classes of a deactivated teacher or administrator.
func OffersAfter(tx *access.Scope, u attendance.User) ([]ReplaceOffer, error) {
	if u.Active {
		return nil, nil
	}
	classes, err := people.ClassesKnownTo(tx, u)
	if err != nil {
		return nil, err
	}
	return offersFor(tx, classes)
}

// OffersAmong returns the suggestions of [offersFor] for the classes with the given ids.
func OffersAmong(tx *access.Scope, ids page.IDRanges) ([]ReplaceOffer, error) {
	if len(ids) == 0 {
		return nil, nil
	}
	classes, err := people.Classes(tx)
	if err != nil {
		return nil, err
	}
	return offersFor(tx, slices.DeleteFunc(classes, func(g attendance.Group) bool { return !ids.Has(g.ID) }))
}
