package admin

import (
	"net/url"

	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/paths"
	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/site/admin"
)

// This file contains the page that sets the first day on which attendance counts. A new school can thus enter its
// pupils and try the system, without everyone being absent on the days before.

func (s *Pages) firstDayRoutes() []auth.Route {
	p := page.New(s.Site, "admin", readFirstDay)
	return []auth.Route{
		page.Get(paths.FirstDay, access.Admins, p.Show),
		page.Post(paths.FirstDay, access.Admins, p.Form(schoolday.AskingAboutPast(paths.FirstDay, setFirstDay))),
	}
}

func readFirstDay(r *page.Request, d *FirstDay) error {
	return r.ReadState(func(tx *access.Scope) error {
		d.Counting = page.FirstCounted(tx.Params())
		if !d.Values.Has(page.CountsField) {
			d.Values = url.Values{page.CountsField: {page.CountsText(tx.Params())}}
		}
		return nil
	})
}

// setFirstDay sets the day from which attendance counts. With the button "always", every day counts.
func setFirstDay(r *page.Request, in *page.Form, _ *FirstDay) (page.Next, error) {
	if in.Values.Has("always") {
		_, err := admin.SetCountsFrom(r.Context(), r.Caller, in.KeyFor("always"), 0)
		return page.Done(paths.FirstDay, "counts_always"), err
	}

	day, err := page.ReadDay(in.Values, page.CountsField)
	if err != nil {
		return nil, err
	}
	_, err = admin.SetCountsFrom(r.Context(), r.Caller, in.Key, day)
	return in.OrReturn("first_day", page.Done(paths.FirstDay, "first_day")).Naming(page.Details{Days: day.Only()}), err
}
