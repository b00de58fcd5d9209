package pages

import (
	"net/url"

	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/site/admin"
	"github.com/hadir-school/hadir/ui"
)

// This file contains the page that sets the first day on which attendance counts. A new school can thus enter its
// pupils and try the system, without everyone being absent on the days before.

func (s *Site) firstDayRoutes() []auth.Route {
	p := newPage(s, "admin", readFirstDay)
	return []auth.Route{
		get(firstDayPath, access.Admins, p.show),
		post(firstDayPath, access.Admins, p.form(askingAboutPast(firstDayPath, setFirstDay))),
	}
}

func readFirstDay(r *request, d *ui.FirstDay) error {
	return r.readState(func(tx *access.Scope) error {
		d.Counting = firstCounted(tx.Params())
		if !d.Values.Has(countsField) {
			d.Values = url.Values{countsField: {countsText(tx.Params())}}
		}
		return nil
	})
}

// setFirstDay sets the day from which attendance counts. With the button "always", every day counts.
func setFirstDay(r *request, in *form, _ *ui.FirstDay) (next, error) {
	if in.values.Has("always") {
		_, err := admin.SetCountsFrom(r.Context(), r.Caller, in.keyFor("always"), 0)
		return done(firstDayPath, "counts_always"), err
	}

	day, err := readDay(in.values, countsField)
	if err != nil {
		return nil, err
	}
	_, err = admin.SetCountsFrom(r.Context(), r.Caller, in.key, day)
	return in.orReturn("first_day", done(firstDayPath, "first_day")).naming(details{days: day.Only()}), err
}
