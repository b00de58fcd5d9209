package family

import (
	"errors"
	"net/http"

	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/attendance/phonenumber"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/paths"
	"github.com/hadir-school/hadir/school/parents/link"
	"github.com/hadir-school/hadir/school/parents/notices"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/structure"
)

// A guardian who has lost the slip with the link can enter a phone number instead. hadir then sends a one-time key to
// that number, as a link in a chat message. Using the key gives the browser the same access as the slip.

// familyKeyRoutes returns the routes that request and use a one-time key.
func (s *Pages) familyKeyRoutes() []auth.Route {
	ask, key := s.askKeyPage(), page.New(s.Site, "", s.readKey, auth.FamilyCode)
	return []auth.Route{
		page.Get(paths.AskKey, linkHolders, ask.Show).FromAnywhere(),
		page.Post(paths.AskKey, linkHolders, ask.Form(s.requestKey)).FromAnywhere(),
		page.Get(auth.FamilyKeyPath, linkHolders, key.Show).FromAnywhere(),
		page.Post(auth.FamilyKeyPath, linkHolders, page.New[FamilyKey](s.Site, "", nil).Form(s.useKey)).FromAnywhere(),
	}
}

func (s *Pages) askKeyPage() page.Page[FamilyAsk] {
	return page.New(s.Site, "", func(r *page.Request, d *FamilyAsk) (err error) {
		d.OffersKey, err = s.offersKeys(r.Request)
		return err
	})
}

func (s *Pages) offersKeys(r *auth.Request) (isOffered bool, err error) {
	err = s.ReadStructure(r.Context(), cluster.Read{}, func(tx structure.Reader) (err error) {
		isOffered, err = notices.OffersKeys(tx, s.ItemKeys, s.Hosting)
		return err
	})
	return isOffered, err
}

// requestKey requests a one-time key for the number in the form. The response is the same for every mobile number, so
// it does not reveal which numbers the school knows.
func (s *Pages) requestKey(r *page.Request, in *page.Form, d *FamilyAsk) (page.Next, error) {
	phone, err := phonenumber.Parse("phone", in.Get("phone"))
	if err != nil {
		return nil, err
	}
	if !phone.IsMobile() {
		return nil, invalid.New("phone", invalid.NotPhone)
	}
	if err := s.Auth.AdmitKeyRequest(r.Request); err != nil {
		return nil, err
	}
	if err := s.Notices.RequestKey(r.Context(), phone); err != nil {
		return nil, err
	}
	d.SentTo = in.Get("phone")
	return page.Stay(http.StatusOK), nil
}

// readKey reads the page with the button that uses a key. Chat apps fetch a link to preview it, so this page changes
// nothing, and names no child.
func (s *Pages) readKey(r *page.Request, d *FamilyKey) error {
	d.Code = r.Params.Text(auth.FamilyCode)
	err := s.Auth.CheckKey(r.Request, d.Code)
	if problem.IsCode(err, problem.CodeNotFound) {
		return s.afterEndedKey(err)(r)
	}
	return err
}

func (s *Pages) useKey(r *page.Request, in *page.Form, d *FamilyKey) (page.Next, error) {
	d.Code = in.Get(auth.FamilyCode)
	err := s.Auth.UseKey(r.Request, d.Code, in.Key)
	if problem.IsCode(err, problem.CodeNotFound) {
		return s.afterEndedKey(err), nil
	}
	return page.GoTo(auth.FamilyPath), err
}

// afterEndedKey responds to a key that is used, expired or wrong. Guardians often reopen the message that first let
// them in. So a browser that already has a child's cookie is redirected to the guardians' start page, unless the key
// has expired unused.
func (s *Pages) afterEndedKey(why error) page.Next {
	return func(r *page.Request) error {
		known, err := s.Auth.Guardians(r.Request)
		if err != nil {
			return err
		}
		if len(known) > 0 && !errors.Is(why, link.ErrKeyExpired) {
			return r.Redirect(auth.FamilyPath)
		}
		return s.askKeyPage().ShowWith(http.StatusNotFound, FamilyAsk{IsKeyEnded: true})(r)
	}
}
