package pages

import (
	"errors"
	"fmt"
	"net/http"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/grade"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/input"
	"github.com/hadir-school/hadir/school/people"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/ui"
)

const tokensPath = "/admin/tokens"

func (s *Site) tokenRoutes() []auth.Route {
	p := newPage(s, "admin", s.readTokens, "cursor", "scope")
	return []auth.Route{
		get(tokensPath, access.Admins, p.show),
		post(tokensPath, access.Admins, p.form(s.createToken)),
		post(tokensPath+"/{id}/revoke", access.Admins, p.form(revokeToken)),
	}
}

// maxChoices bounds the groups that the form offers.
const maxChoices = 1_000

// connectedFor is for how long after its last request a device counts as connected. A kiosk asks every 20 s.
const connectedFor attendance.Millis = 2 * 60_000

// readTokens reads the list of devices, which has the form for a new one.
func (s *Site) readTokens(r *request, d *ui.Tokens) error {
	if r.query.Has("scope") {
		d.Scope, d.Open = r.query.Text("scope"), true
	}
	heard, complete := s.Devices.Last(r.Context())
	d.Partial = !complete
	return r.readList(&d.List, tokensPath, nil, func(tx *access.Scope, after uint64) (uint64, error) {
		tokens, next, err := people.Tokens(tx.ReadTx, after, input.DefaultLimit)
		if err != nil {
			return 0, err
		}
		names, zone := namesOf(tx.ReadTx), site(tx.Params().Zone)
		for _, t := range tokens {
			row := ui.Token{
				ID: t.ID, Name: t.Name, Revoked: t.Revoked, Created: zone.local(t.CreatedAt), Everybody: len(t.Groups) == 0,
				Scope: t.Scope.String(), Unpaired: t.PairBy != 0,
				Expired: t.PairBy != 0 && !t.CanPair(attendance.MillisOf(r.Began), tx.Meta().SetBack),
			}
			if at := heard[t.ID]; at != 0 {
				row.Heard, row.Connected = zone.local(at), tx.Now()-at < connectedFor
			}
			if row.Owner, err = names(t.Owner); err != nil {
				return 0, err
			}
			for _, id := range t.Groups {
				switch g, err := tx.Group(id); {
				case err == nil:
					row.Groups = append(row.Groups, g.Name)
				case !errors.Is(err, store.ErrNotFound): // a token keeps the ids of deleted groups
					return 0, err
				}
			}
			grade.Sort(row.Groups, func(name string) string { return name })
			d.Rows = append(d.Rows, row)
		}
		groups, _, err := people.GroupsByName(tx, people.GroupFilter{}, 0, maxChoices)
		for _, g := range groups {
			picked := d.Values.Has(fmt.Sprint("pick.", g.ID))
			d.Groups = append(d.Groups, ui.Choice{ID: g.ID, Name: g.Name, Picked: picked})
		}
		return next, err
	})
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
