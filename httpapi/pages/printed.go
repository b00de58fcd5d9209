package pages

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	qrcode "github.com/skip2/go-qrcode"

	"hadir/attendance"
	"hadir/httpapi/auth"
	"hadir/school/access"
	"hadir/school/people"
	"hadir/store"
	"hadir/ui"
)

const (
	printPath    = cardsPath + "/{id}/print"
	barcodesPath = "/admin/barcodes"
)

// cardsPerSheet is how many cards of the size ID-1 fit on A4.
const cardsPerSheet = 10

func (s *Site) printedRoutes() []auth.Route {
	p, barcodes := newPage(s, "admin", readPrintedCards, "user_id"), newPage(s, "admin", readBarcodes)
	return []auth.Route{
		get(printPath, access.Admins, p.show),
		post(printPath, access.Admins, p.form(s.issueCards)),
		post(printPath+"/replace", access.Admins, p.form(s.replacePrintedCard)),
		get(barcodesPath, access.Admins, barcodes.show),
		post(barcodesPath, access.Admins, barcodes.form(setBarcodes)),
		file(auth.KioskPath+"/assets/{name}", s.kioskWorker),
	}
}

// readPrintedCards reads the cards of a group, or only that of the member in user_id.
func readPrintedCards(r *request, d *ui.PrintedCards) error {
	id, err := r.PathID()
	if err != nil {
		return err
	}
	d.Only = r.query.ID("user_id")
	var members []attendance.User
	err = r.readState(func(tx *access.Scope) (err error) {
		g, errGroup := tx.Group(id)
		d.ID, d.Name = g.ID, g.Name
		members, err = people.ActiveMembers(tx.ReadTx, id)
		return cmp.Or(errGroup, err)
	})
	if err != nil {
		return err
	}

	if d.Only != 0 {
		members = slices.DeleteFunc(members, func(u attendance.User) bool { return u.ID != d.Only })
		if len(members) == 0 {
			return store.ErrNotFound
		}
	}
	cards, err := drawCards(members)
	if err != nil {
		return err
	}
	d.Sheets, d.Missing = slices.Collect(slices.Chunk(cards, cardsPerSheet)), len(members)-len(cards)
	return nil
}

// drawCards returns the printed cards of the users who have one.
func drawCards(users []attendance.User) (cards []ui.PrintedCard, err error) {
	for _, u := range users {
		if u.PrintedCard == "" {
			continue
		}
		code, err := drawQR(u.PrintedCard, qrcode.High)
		if err != nil {
			return nil, err
		}
		card := ui.PrintedCard{User: u.ID, Name: u.Name, Code: code}
		for _, kind := range []attendance.IdentifierKind{attendance.NIS, attendance.NISN, attendance.NIP} {
			if card.Number == "" {
				card.Kind, card.Number = kind.String(), u.Identifier(kind)
			}
		}
		cards = append(cards, card)
	}
	return cards, nil
}

func (s *Site) issueCards(r *request, _ *form, _ *ui.PrintedCards) (next, error) {
	group, err := r.PathID()
	if err != nil {
		return nil, err
	}
	return done(printPath, "cards_issued"), people.IssueCards(r.Context(), r.Caller, s.Auth.Rand, group)
}

// replacePrintedCard replaces the card of the user in the query, and shows the new one.
func (s *Site) replacePrintedCard(r *request, in *form, _ *ui.PrintedCards) (next, error) {
	user, err := queriedMember(r)
	if err != nil {
		return errorPage(err), nil
	}
	err = people.ReplaceCard(r.Context(), r.Caller, s.Auth.Rand, in.key, user)
	return done(printPath, "card_replaced", "user_id", fmt.Sprint(user)), err
}

func readBarcodes(r *request, d *ui.Barcodes) error {
	return r.readState(func(tx *access.Scope) (err error) {
		d.Admitted, err = people.AdmitsBarcodes(tx.ReadTx)
		return err
	})
}

func setBarcodes(r *request, in *form, _ *ui.Barcodes) (next, error) {
	return done(barcodesPath, "changed"), people.SetBarcodes(r.Context(), r.Caller, in.key, in.text("admit") == "true")
}

// workerPolicy lets a worker compile WebAssembly. Safari 15 does not know the narrower 'wasm-unsafe-eval'. The policy
// of a worker has no effect on its page.
const workerPolicy = "default-src 'none'; script-src 'self' 'unsafe-eval'; connect-src 'self'"

// kioskWorker returns the script that reads the pictures of the camera. It is below the path of the kiosk, because a
// service worker serves only the workers of its own scope.
func (s *Site) kioskWorker(r *auth.Request) error {
	if !strings.HasPrefix(r.Var("name"), "decoder.") {
		return store.ErrNotFound
	}
	r.Header().Set("Content-Security-Policy", workerPolicy)
	return s.asset(r)
}
