package pages

import (
	"errors"
	"fmt"
	"math"
	"net/http"
	"net/url"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/grade"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/access/activity"
	"github.com/hadir-school/hadir/school/input"
	"github.com/hadir-school/hadir/school/people"
	"github.com/hadir-school/hadir/school/settings"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/ui"
)

// This file contains the Devices page, on which an administrator creates and revokes tokens. A token is the credential
// of a script, of an attendance machine (a fingerprint or face terminal), or of a browser without a user, such as the
// kiosk that reads cards at the entrance. Such a browser is paired with its token by entering a code.

func (s *Site) tokensPage() page[ui.Tokens] {
	return newPage(s, "admin", s.readTokens, "cursor", "scope", "serial")
}

func (s *Site) tokenRoutes() []auth.Route {
	p := s.tokensPage()
	return []auth.Route{
		get(tokensPath, access.Admins, p.show),
		post(tokensPath, access.Admins, p.form(s.createToken)),
		post(tokensPath+"/{id}/revoke", access.Admins, p.form(revokeToken)),
	}
}

// connectedFor is for how long after its last request a device counts as connected. A kiosk asks every 20 s.
const connectedFor attendance.Millis = 2 * 60_000

// readTokens reads the devices and the machines, with the form for a new one.
func (s *Site) readTokens(r *request, d *ui.Tokens) error {
	if r.query.Has("scope") {
		d.Scope, d.Open = r.query.Text("scope"), true
	}
	if r.query.Has("serial") {
		d.Values = url.Values{"serial": {r.query.Text("serial")}}
	}
	heard := s.readMachineContacts(r)
	certificates := s.Certificates.Last(r.Context())
	d.Partial = !heard.isComplete
	return r.readList(&d.List, tokensPath, nil, func(tx *access.Scope, after uint64) (_ uint64, err error) {
		if d.Machines, err = heard.list(tx); err != nil {
			return 0, err
		}
		if err := readTokenForm(tx, langOf(r.Request), d); err != nil {
			return 0, err
		}
		tokens, next, err := people.Tokens(tx.ReadTx, after, input.DefaultLimit)
		if err != nil {
			return 0, err
		}

		for _, t := range tokens {
			// Machines have a list of their own.
			if slices.ContainsFunc(d.Machines.Known, func(m ui.Machine) bool { return m.ID == t.ID }) {
				continue
			}
			row := uiToken(tx, t, heard.times)
			row.LacksCertificate = certificates[t.ID].IsMissing && !row.Revoked && !row.Unpaired
			if err := addTokenNames(tx.ReadTx, t, &row); err != nil {
				return 0, err
			}
			d.Rows = append(d.Rows, row)
		}
		return next, nil
	})
}

// readTokenForm fills the form for a new token with the groups to choose from. It proposes a name only for a school's
// first kiosk, because further kiosks need names that tell them apart.
func readTokenForm(tx *access.Scope, lang ui.Lang, d *ui.Tokens) error {
	active, err := people.ActiveTokens(tx.ReadTx)
	if err != nil {
		return err
	}
	hasDevice := slices.ContainsFunc(active, people.TakesCheckIns)
	d.UsesGate = settings.Gate.IsOn(tx.ReadTx) || hasDevice
	if d.Scope == "kiosk" && d.Name == "" && !hasDevice {
		d.Name = lang.Text("tokens.name.first")
	}

	groups, _, err := people.GroupsByName(tx, people.GroupFilter{}, 0, math.MaxInt)
	if err != nil {
		return err
	}
	for _, g := range groups {
		picked := d.Values.Has(fmt.Sprint("pick.", g.ID))
		d.Groups = append(d.Groups, ui.Choice{ID: g.ID, Name: g.Name, Picked: picked})
	}
	return nil
}

// uiToken returns a device without the names of its owner and its groups. heard contains the time of each device's last
// request.
func uiToken(tx *access.Scope, t attendance.Token, heard activity.Heard) ui.Token {
	zone := siteZone(tx.Params().Zone)
	row := ui.Token{
		ID: t.ID, Name: t.Name, Revoked: t.Revoked, Created: zone.local(t.CreatedAt), Everybody: len(t.Groups) == 0,
		Scope: t.Scope.String(), Unpaired: t.PairBy != 0,
		Expired: t.PairBy != 0 && !t.CanPair(tx.Now(), tx.Meta().SetBack),
	}
	if at := heard[t.ID]; at != 0 {
		row.Heard, row.Connected = zone.local(at), tx.Now()-at < connectedFor
	}
	return row
}

func addTokenNames(tx *store.ReadTx, t attendance.Token, row *ui.Token) (err error) {
	if row.Owner, err = namesOf(tx)(t.Owner); err != nil {
		return err
	}
	for _, id := range t.Groups {
		switch g, err := tx.Group(id); {
		case err == nil:
			row.Groups = append(row.Groups, g.Name)
		case !errors.Is(err, store.ErrNotFound): // A token keeps the ids of deleted groups.
			return err
		}
	}
	grade.Sort(row.Groups, func(name string) string { return name })
	return nil
}

// createToken creates a device token and shows its secret or pairing code, once.
func (s *Site) createToken(r *request, in *form, d *ui.Tokens) (next, error) {
	d.Open = true
	d.Name, d.Scope = in.text("name"), in.text("scope")
	b, err := people.ReadPickedToken(in.Body, in.pickedIDs())
	if err != nil {
		return nil, err
	}
	token, secret, err := s.People.CreateToken(r.Context(), r.Caller, in.key, b)
	if err != nil {
		return nil, err
	}

	// The secret is empty if the form was sent again, because only the first response contains it.
	*d = ui.Tokens{Made: token.Name, Secret: secret, Lost: secret == "", ForScript: token.Owner != 0}
	if token.Scope.NeedsPairing() {
		d.PairAt = s.printedURL(r.Request) + auth.PathOf(token.Scope)
	}
	return stay(http.StatusCreated), nil
}

func revokeToken(r *request, in *form, _ *ui.Tokens) (next, error) {
	id, err := r.PathID()
	if err != nil {
		return nil, err
	}
	key := in.keyFor(fmt.Sprintf("revoke.%d", id))
	return done(tokensPath, "revoked"), people.RevokeToken(r.Context(), r.Caller, key, id)
}
