package pages

import (
	"errors"
	"fmt"
	"net/http"
	"slices"

	"hadir/attendance"
	"hadir/attendance/grade"
	"hadir/httpapi/auth"
	"hadir/school/access"
	"hadir/school/input"
	"hadir/school/people"
	"hadir/store"
	"hadir/ui"
)

func (s *Site) tokens(r *auth.Request) error { return s.showTokens(r, http.StatusOK, ui.Tokens{}, nil) }

// maxChoices bounds the groups that the form offers.
const maxChoices = 1_000

// connectedFor is for how long after its last request a device counts as connected. A kiosk asks every 20 s.
const connectedFor attendance.Millis = 2 * 60_000

// showTokens shows the list of devices with the form for a new one, in which groups may have
// been picked.
func (s *Site) showTokens(r *auth.Request, status int, d ui.Tokens, picked []uint64) error {
	q := query(r, "cursor", "scope")
	if q.Has("scope") {
		d.Scope, d.Open = q.Text("scope"), true
	}
	d.Form.Done = q.Text("did")
	if err := withKey(r, &d.Form); err != nil {
		return err
	}
	heard, complete := s.Devices.Last(r.Context())
	d.Partial = !complete
	var err error
	d.List, err = readList(r, q, tokensPath, nil, func(tx *access.Scope, after uint64) (uint64, error) {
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
			d.Groups = append(d.Groups, ui.Choice{ID: g.ID, Name: g.Name, Picked: slices.Contains(picked, g.ID)})
		}
		return next, err
	})
	if err != nil {
		return err
	}
	return s.screen(r, status, "admin", d)
}

// createToken creates a device token and shows its secret or pairing code, once.
func (s *Site) createToken(r *auth.Request) error {
	in, err := parseForm(r)
	if err != nil {
		return err
	}
	picked := in.pickedIDs()
	var token attendance.Token
	var secret string
	b, err := people.ReadPickedToken(in.Body, picked)
	if err == nil {
		token, secret, err = s.People.CreateToken(r.Context(), r.Caller, in.key, b)
	}
	if err != nil {
		return retry(r, in.key, err, func(form ui.Form, status int) error {
			return s.showTokens(r, status, ui.Tokens{Form: form, Open: true, Name: in.text("name"), Scope: in.text("scope")}, picked)
		})
	}
	d := ui.Tokens{Made: token.Name, Secret: secret, Lost: secret == "", ForScript: token.Owner != 0}
	if token.Scope.NeedsPairing() {
		d.PairAt = s.printedURL(r) + auth.PathOf(token.Scope)
	}
	return s.showTokens(r, http.StatusCreated, d, nil)
}

func (s *Site) revokeToken(r *auth.Request) error {
	id, err := r.PathID()
	if err != nil {
		return err
	}
	in, err := parseForm(r)
	if err != nil {
		return err
	}
	if err := people.RevokeToken(r.Context(), r.Caller, in.keyFor(fmt.Sprintf("revoke.%d", id)), id); err != nil {
		return retry(r, in.key, err, func(form ui.Form, status int) error {
			return s.showTokens(r, status, ui.Tokens{Form: form}, nil)
		})
	}
	return did(r, tokensPath, "revoked")
}
