package devices

import (
	"fmt"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/paths"
	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/bulk"
	"github.com/hadir-school/hadir/school/people"
	"github.com/hadir-school/hadir/store"
	qr "github.com/piglig/go-qr"
)

// This file contains the pages that print cards with a QR code, which people show to a kiosk (the check-in device at
// the entrance). A large printout is split into parts. Another page lets kiosks accept the barcodes on existing pupil
// cards.

// cardsPerSheet is how many cards of the size ID-1 fit on A4.
const cardsPerSheet = 10

func (s *Pages) printedRoutes() []auth.Route {
	p := page.New(s.Site, "admin", readPrintedCards, page.WithParts("user_id", "class")...)
	barcodes := page.New(s.Site, "admin", readBarcodes)
	return []auth.Route{
		page.Get(paths.AllCards, access.Admins, page.ShowAfter(p, cardsIssued)),
		page.Post(paths.AllCards, access.Admins, p.Form(issueCards)),
		page.Get(paths.Print, access.Admins, page.ShowAfter(p, cardsIssued)),
		page.Post(paths.Print, access.Admins, p.Form(issueCards)),
		page.Post(paths.Print+"/replace", access.Admins, p.Form(s.replacePrintedCard)),
		page.Get(paths.Barcodes, access.Admins, barcodes.Show),
		page.Post(paths.Barcodes, access.Admins, barcodes.Form(setBarcodes)),
		page.File(auth.KioskPath+"/assets/{name}", s.kioskWorker),
	}
}

// readPrintedCards reads the cards that the URL selects.
func readPrintedCards(r *page.Request, d *PrintedCards) error {
	d.WithClass = r.Params.Flag("class")
	sel, err := ReadSelection(r)
	if err != nil {
		return err
	}
	return FillCards(r, sel, d)
}

// FillCards reads one part of the selected cards. Each group begins a sheet.
func FillCards(r *page.Request, sel people.Selection, d *PrintedCards) error {
	choice := r.ReadPartChoice()
	// same contains the query parameters that the page's links must keep.
	same := []string{"user_id", r.Params.Text("user_id"), page.OnlyParam, r.LongParam(page.OnlyParam)}
	var groups []people.Coming
	err := r.ReadState(func(tx *access.Scope) error {
		all, err := sel.Read(tx)
		if err != nil {
			return err
		}
		if d.Printout, err = PrintoutOf(tx, sel, all, paths.Print, paths.AllCards); err != nil {
			return err
		}

		hasCard := func(u attendance.User) bool { return u.PrintedCard != "" }
		if d.Omitted, err = CountOmitted(tx, sel, hasCard); err != nil {
			return err
		}

		d.Missing = LackingHere(r, d.Path, people.WithoutPrintedCard(all...))
		groups, d.Parts = ChooseGroups(choice, all, d.Path, append(same, "class", r.Params.Text("class"))...)
		r.Parts = d.Parts
		for _, g := range groups {
			schoolday.LabelNumberless(tx, g.People)
		}
		return nil
	})
	if err != nil {
		return err
	}

	// A card's code is a credential, so record who has seen it before showing it.
	record := func(g people.Coming) error { return recordCards(r, g.ID, g.People...) }
	if _, err := access.Batch(r.Context(), r.Caller, access.PeopleAtOnce, groups, record); err != nil {
		return err
	}

	same = append(same, page.PartParam, r.Params.Text(page.PartParam), page.DivisionParam,
		r.Params.Text(page.DivisionParam))
	// Link to the same cards without and with the class, and then draw the cards.
	d.Plain, d.Classed = page.URL(d.Path, same...), page.URL(d.Path, append(same, "class", "true")...)
	for _, g := range groups {
		var cards []PrintedCard
		for _, u := range g.People {
			if u.PrintedCard == "" {
				continue
			}
			card, err := drawCard(u)
			if err != nil {
				return err
			}
			if d.WithClass && g.Kind == attendance.Class {
				card.Class, card.Year = g.Name, schoolYearOf(g.First)
			}
			cards = append(cards, card)
		}
		d.Sheets = append(d.Sheets, SheetsOf(g.Group, cards, cardsPerSheet)...)
	}
	return nil
}

// SheetsOf spreads the cards or the slips of a group over sheets.
func SheetsOf[T any](g attendance.Group, items []T, perSheet int) (sheets []CutSheet[T]) {
	chunks := slices.Collect(slices.Chunk(items, perSheet))
	for i, chunk := range chunks {
		sheets = append(sheets, CutSheet[T]{Group: g.ID, Name: g.Name, Number: i + 1, Of: len(chunks), Items: chunk})
	}
	return sheets
}

// schoolYearOf returns the name of the school year of a day, such as 2026/2027.
func schoolYearOf(day attendance.Day) string {
	year := day.FirstOfSchoolYear().Time().Year()
	return fmt.Sprintf("%d/%d", year, year+1)
}

// recordCards records that the caller is shown the printed cards of some users.
func recordCards(r *page.Request, group uint64, users ...attendance.User) error {
	codes := make(map[uint64]string)
	for _, u := range users {
		if u.PrintedCard != "" {
			codes[u.ID] = u.PrintedCard
		}
	}
	return people.RecordShown(r.Context(), r.Caller, attendance.PrintedCards, group, codes)
}

// drawCard returns the printed card of a user who has one.
func drawCard(u attendance.User) (PrintedCard, error) {
	code, err := page.DrawQR(u.PrintedCard, qr.Quartile)
	if err != nil {
		return PrintedCard{}, err
	}
	card := PrintedCard{User: u.ID, Name: u.Name, IsPupil: u.Role == attendance.Student, Code: code}
	card.Kind, card.Number = PrintedNumber(u)
	return card, nil
}

// PrintedNumber returns the number that is shown with a user's name, and its kind: the school's pupil number (NIS), the
// national one (NISN), or the civil servant number (NIP). Both are "" if there is none.
func PrintedNumber(u attendance.User) (kind, number string) {
	u = u.WithoutPlaceholders()
	for _, k := range []attendance.IdentifierKind{attendance.NIS, attendance.NISN, attendance.NIP} {
		if u.Identifier(k) != "" {
			return k.String(), u.Identifier(k)
		}
	}
	return "", ""
}

// issueCards makes the selected cards that are missing, and shows the selection.
func issueCards(r *page.Request, in *page.Form, d *PrintedCards) (page.Next, error) {
	sel, err := ReadSelection(r)
	if err != nil {
		return page.ErrorPage(err), nil
	}

	var groups []people.Coming
	if _, err := r.Read(access.Strong, func(tx *access.Scope) (err error) {
		groups, err = sel.Read(tx)
		return err
	}); err != nil {
		return nil, err
	}
	task := bulk.Task{Kind: bulk.IssueCards, Users: people.WithoutPrintedCard(groups...)}
	return page.Submit(r, in, d, r.Expand(r.Route.Path), task, cardsIssued)
}

// cardsIssued redirects to the printout once the background task of issueCards has ended.
func cardsIssued(r *page.Request, _ *page.Form, _ *PrintedCards, o bulk.Outcome) (page.Next, error) {
	return page.Done(r.Route.Path, "cards_issued", page.OnlyParam, r.LongParam(page.OnlyParam)), o.Err
}

// replacePrintedCard replaces the card of the user in the query, and shows the new one.
func (s *Pages) replacePrintedCard(r *page.Request, in *page.Form, _ *PrintedCards) (page.Next, error) {
	user, err := QueriedMember(r)
	if err != nil {
		return page.ErrorPage(err), nil
	}
	err = people.ReplaceCard(r.Context(), r.Caller, s.Auth.Rand, in.Key, user)
	return page.Done(paths.Print, "card_replaced", "user_id", fmt.Sprint(user)).Naming(page.Details{User: user}), err
}

func readBarcodes(r *page.Request, d *Barcodes) error {
	if d.Values != nil { // The form was refused.
		d.Admitted = d.Values.Has("admit")
		return nil
	}
	return r.ReadState(func(tx *access.Scope) (err error) {
		d.Admitted, err = people.AdmitsBarcodes(tx)
		return err
	})
}

func setBarcodes(r *page.Request, in *page.Form, _ *Barcodes) (page.Next, error) {
	admits, then := in.Get("admit") == "true", page.Done(paths.Barcodes, "barcodes_off")
	if admits {
		then = page.Done(paths.Barcodes, "barcodes_on")
	}
	return then, people.SetBarcodes(r.Context(), r.Caller, in.Key, admits)
}

// workerPolicy lets a worker compile WebAssembly. Safari 15 does not know the narrower 'wasm-unsafe-eval'. The policy
// of a worker has no effect on its page.
const workerPolicy = "default-src 'none'; script-src 'self' 'unsafe-eval'; connect-src 'self'"

// kioskWorker serves the web worker that decodes the camera's images. Its URL is below the kiosk's path, because a
// service worker serves only the workers in its own scope.
func (s *Pages) kioskWorker(r *auth.Request) error {
	if !strings.HasPrefix(r.Var("name"), "decoder.") {
		return store.ErrNotFound
	}
	r.Header().Set("Content-Security-Policy", workerPolicy)
	return s.SendAsset(r)
}
