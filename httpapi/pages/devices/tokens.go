package devices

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
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/paths"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/access/activity"
	"github.com/hadir-school/hadir/school/input"
	"github.com/hadir-school/hadir/school/people"
	"github.com/hadir-school/hadir/school/settings"
	"github.com/hadir-school/hadir/school/structure"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/ui"
)

// This file contains the Devices page, on which an administrator creates and revokes tokens. A token is the credential
// of a script, of an attendance machine (a fingerprint or face terminal), or of a browser without a user, such as the
// kiosk that reads cards at the entrance. Such a browser is paired with its token by entering a code.

func (s *Pages) tokensPage() page.Page[Tokens] {
	return page.New(s.Site, "admin", s.readTokens, "cursor", "scope", "serial")
}

func (s *Pages) tokenRoutes() []auth.Route {
	p := s.tokensPage()
	return []auth.Route{
		page.Get(paths.Tokens, access.Admins, p.Show),
		page.Post(paths.Tokens, access.Admins, p.Form(s.createToken)),
		page.Post(paths.Tokens+"/{id}/revoke", access.Admins, p.Form(revokeToken)),
	}
}

// connectedFor is for how long after its last request a device counts as connected. A kiosk asks every 20 s.
const connectedFor attendance.Millis = 2 * 60_000

// readTokens reads the devices and the machines, with the form for a new one.
func (s *Pages) readTokens(r *page.Request, d *Tokens) error {
	if r.Params.Has("scope") {
		d.Scope, d.Open = r.Params.Text("scope"), true
	}
	if r.Params.Has("serial") {
		d.Values = url.Values{"serial": {r.Params.Text("serial")}}
	}
	heard := s.ReadMachineContacts(r)
	certificates := s.Certificates.Last(r.Context())
	d.Partial = !heard.IsComplete
	return r.ReadList(&d.List, paths.Tokens, nil, func(tx *access.Scope, after uint64) (_ uint64, err error) {
		if d.Machines, err = heard.List(tx); err != nil {
			return 0, err
		}
		if err := readTokenForm(tx, page.LangOf(r.Request), d); err != nil {
			return 0, err
		}
		tokens, next, err := people.Tokens(tx, after, input.DefaultLimit)
		if err != nil {
			return 0, err
		}

		for _, t := range tokens {
			// Machines have a list of their own.
			if slices.ContainsFunc(d.Machines.Known, func(m Machine) bool { return m.ID == t.ID }) {
				continue
			}
			row := TokenView(tx, t, heard.Times)
			row.LacksCertificate = certificates[t.ID].IsMissing && !row.Revoked && !row.Unpaired
			if err := addTokenNames(tx, t, &row); err != nil {
				return 0, err
			}
			d.Rows = append(d.Rows, row)
		}
		return next, nil
	})
}

// readTokenForm fills the form for a new token with the groups to choose from. It proposes a name only for a school's
// first kiosk, because further kiosks need names that tell them apart.
func readTokenForm(tx *access.Scope, lang ui.Lang, d *Tokens) error {
	active, err := people.ActiveTokens(tx)
	if err != nil {
		return err
	}
	hasDevice := slices.ContainsFunc(active, people.TakesCheckIns)
	d.UsesGate = settings.Gate.IsOn(tx) || hasDevice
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

// TokenView returns a device without the names of its owner and its groups. heard contains the time of each device's
// last request.
func TokenView(tx *access.Scope, t attendance.Token, heard activity.Heard) Token {
	zone := page.Zone(tx.Params().Zone)
	row := Token{
		ID: t.ID, Name: t.Name, Revoked: t.Revoked, Created: zone.Local(t.CreatedAt), Everybody: len(t.Groups) == 0,
		Scope: t.Scope.String(), Unpaired: t.PairBy != 0,
		Expired: t.PairBy != 0 && !t.CanPair(tx.Now(), tx.Meta().SetBack),
	}
	if at := heard[t.ID]; at != 0 {
		row.Heard, row.Connected = zone.Local(at), tx.Now()-at < connectedFor
	}
	return row
}

func addTokenNames(tx structure.Reader, t attendance.Token, row *Token) (err error) {
	if row.Owner, err = page.NamesOf(tx)(t.Owner); err != nil {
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
func (s *Pages) createToken(r *page.Request, in *page.Form, d *Tokens) (page.Next, error) {
	d.Open = true
	d.Name, d.Scope = in.Get("name"), in.Get("scope")
	b, err := people.ReadPickedToken(in.Body, in.PickedIDs())
	if err != nil {
		return nil, err
	}
	token, secret, err := s.People.CreateToken(r.Context(), r.Caller, in.Key, b)
	if err != nil {
		return nil, err
	}

	// The secret is empty if the form was sent again, because only the first response contains it.
	*d = Tokens{Made: token.Name, Secret: secret, Lost: secret == "", ForScript: token.Owner != 0}
	if token.Scope.NeedsPairing() {
		d.PairAt = s.ServerPages.PrintedURL(r.Request) + auth.PathOf(token.Scope)
	}
	return page.Stay(http.StatusCreated), nil
}

func revokeToken(r *page.Request, in *page.Form, _ *Tokens) (page.Next, error) {
	id, err := r.PathID()
	if err != nil {
		return nil, err
	}
	key := in.KeyFor(fmt.Sprintf("revoke.%d", id))
	return page.Done(paths.Tokens, "revoked"), people.RevokeToken(r.Context(), r.Caller, key, id)
}
