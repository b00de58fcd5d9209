package admin

import (
	"cmp"
	"errors"
	"maps"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/grade"
	"github.com/hadir-school/hadir/attendance/names"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/pages/devices"
	"github.com/hadir-school/hadir/httpapi/pages/family"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/paths"
	"github.com/hadir-school/hadir/httpapi/pages/servers"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/imports/roster"
	"github.com/hadir-school/hadir/school/site/home"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/ui"
)

// readSlips reads the password slips of an import: small pieces of paper, each with one person's login and generated
// password, that are printed and cut apart.
func (s *Pages) readSlips(r *page.Request, d *Slips) error {
	choice := r.ReadPartChoice()
	job, instead := s.findImport(r)
	if instead != nil {
		return instead(r)
	}
	result, err := s.Importer.Result(r.Context(), r.Caller, job.ID)
	if err != nil {
		return err
	}
	var rows []roster.Row
	if err := r.ReadState(func(tx *access.Scope) (err error) {
		rows, err = rowsWithSlips(tx, result)
		return err
	}); err != nil {
		return err
	}

	// Group the slips by class, each in the order of the names.
	names.Sort(rows, func(row roster.Row) string { return row.Name })
	byClass := make(map[string][]Slip)
	for _, row := range rows {
		if row.Role != attendance.Student.String() {
			row.Class = "" // A teacher's slip must not be handed out with those of a class.
		}
		slip := Slip{Name: row.Name, Class: row.Class, Login: row.Login, Password: row.Password}
		byClass[row.Class] = append(byClass[row.Class], slip)
	}
	d.Back = paths.Imports + job.ID
	classes := slices.Collect(maps.Values(byClass))
	grade.Sort(classes, func(class []Slip) string { return class[0].Class })

	// A large printout is split into parts. Keep only the part that the request asks for.
	var pieces [][]Slip
	for _, class := range classes {
		pieces = slices.AppendSeq(pieces, slices.Chunk(class, page.MaxPerPart))
	}
	others := page.LangOf(r.Request).Text("slips.others")
	describe := func(slips []Slip) page.PrintSection {
		return page.PrintSection{Name: cmp.Or(slips[0].Class, others), Size: len(slips)}
	}
	pieces, d.Parts = page.ChoosePart(choice, pieces, describe, d.Back+"/slips")
	return s.FillSlips(r, d, pieces...)
}

// rowsWithSlips returns the rows of an import that have a generated password. It omits the people who were removed
// since, as by an undo. A node that is behind may not know a new person yet.
func rowsWithSlips(tx *access.Scope, result roster.Result) (rows []roster.Row, _ error) {
	for _, row := range result.Items {
		if row.Password == "" {
			continue
		}
		u, err := tx.User(row.ID)
		if err != nil && !errors.Is(err, store.ErrNotFound) {
			return nil, err
		}
		if !u.Removed {
			rows = append(rows, row)
		}
	}
	return rows, nil
}

// FillSlips adds the QR codes to the slips of some classes, and spreads the slips over sheets. If phones need the
// school's certificate, a code opens the page that installs it, which plain HTTP serves without a warning.
func (s *Pages) FillSlips(r *page.Request, d *Slips, classes ...[]Slip) error {
	if err := r.ReadState(func(tx *access.Scope) error { return s.addressSlips(r.Request, tx, d) }); err != nil {
		return err
	}

	start := cmp.Or(d.Certificate, d.Address+paths.First)
	code := func(slip *Slip) (string, *ui.QR) { return page.URL(start, "login", slip.Login), &slip.Code }
	for _, slips := range classes {
		if err := page.DrawCodes(slips, code); err != nil {
			return err
		}
		d.Sheets = append(d.Sheets,
			devices.SheetsOf(attendance.Group{Name: slips[0].Class}, slips, family.SlipsPerSheet)...)
	}
	return nil
}

// addressSlips sets the web addresses that the slips show. If a tunnel makes the school reachable from the internet,
// the slips still show the address in the school's network, because a check-in through the tunnel counts as remote.
func (s *Pages) addressSlips(r *auth.Request, tx *access.Scope, d *Slips) error {
	way, err := home.Read(tx, tx.Hosting())
	if err != nil {
		return err
	}
	d.Address, d.Home = s.ServerPages.PrintedURL(r), way.MembersOrigin()
	if way.IsDirect { // The server itself is public, so one address works everywhere.
		d.Address = cmp.Or(d.Home, d.Address)
	}

	// If that address uses the school's own certificate authority, phones must first install its certificate.
	served := s.Address.Served()
	if host := servers.OwnHost(r, served); served.OffersAuthority() && d.Address == "https://"+host {
		d.Certificate = "http://" + host + paths.Certificate
	}
	return nil
}
