package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/tests/system/harness"
)

// viewer is a signed-in person, or a paired browser.
type viewer struct {
	role string
	api.Client
}

func (s *site) signInViewers(ctx context.Context) error {
	s.viewers = []viewer{{"administrator", s.Admin}, {"homeroom teacher", s.teachers[0]}, {"gate", s.gates[0]}}
	for _, role := range append([]string{pupilRole}, staffRoles...) {
		client, err := s.Admin.SignIn(ctx, emailOf(role), harness.AdminPassword)
		if err != nil {
			return fmt.Errorf("cannot sign in as %s: %w", role, err)
		}
		s.viewers = append(s.viewers, viewer{role, client})
	}

	for _, scope := range []attendance.TokenScope{attendance.DisplayScope, attendance.KioskScope} {
		var token struct {
			Code string `json:"pairing_code"`
		}
		body := map[string]string{"name": scope.String(), "scope": scope.String()}
		if err := s.write(ctx, http.MethodPost, "/api/v1/tokens", body, &token); err != nil {
			return err
		}
		if err := s.addBrowser(ctx, scope.String(), auth.PathOf(scope), url.Values{"code": {token.Code}}); err != nil {
			return err
		}
	}

	phone := string(phoneOf(1))
	form := url.Values{auth.FamilyCode: {s.link.Code()}, "digits": {phone[len(phone)-4:]}}
	return s.addBrowser(ctx, "guardian", auth.FamilyPath, form)
}

// addBrowser adds a viewer with the cookie that a form sets.
func (s *site) addBrowser(ctx context.Context, role, path string, form url.Values) error {
	jar, err := cookiejar.New(nil)
	if err != nil {
		return err
	}
	browser := api.Client{HTTP: &http.Client{Jar: jar}, Base: s.Admin.Base}
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, browser.Base+path, strings.NewReader(form.Encode()))
	if err != nil {
		return err
	}
	req.Header.Set("Content-Type", "application/x-www-form-urlencoded")

	resp, err := browser.HTTP.Do(req)
	if err != nil {
		return err
	}
	if resp.StatusCode != http.StatusOK {
		err = fmt.Errorf("cannot open %s as %s: %s", path, role, resp.Status)
	}
	// The page to sign in does not count as the one that leads to it.
	browser.HTTP.CheckRedirect = func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }
	s.viewers = append(s.viewers, viewer{role, browser})
	return errors.Join(err, resp.Body.Close())
}
