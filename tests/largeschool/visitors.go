package largeschool

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/tests/http/presstest"
	"github.com/hadir-school/hadir/tests/system/harness"
)

// These are the roles that benchmarks use on their own.
const (
	Administrator   = "administrator"
	HomeroomTeacher = "homeroom teacher" // of the first class
	Principal       = "principal"
	Guardian        = "guardian" // of the first pupil
)

var deviceScopes = []attendance.TokenScope{attendance.DisplayScope, attendance.KioskScope, attendance.GateScope}

// Roles returns all roles. A role comes after those whose accounts it can change.
func Roles() []string {
	roles := []string{Guardian}
	for _, scope := range deviceScopes {
		roles = append(roles, scope.String())
	}
	return slices.Concat(roles, []string{pupilRole, HomeroomTeacher}, staffRoles, []string{Administrator})
}

// SignIn returns a browser of a role, at the address of the administrator's client. It pairs a new device for the role
// of a device.
func (s *School) SignIn(ctx context.Context, admin api.Client, role string) (v presstest.Visitor, err error) {
	defer func() {
		if err != nil {
			err = fmt.Errorf("cannot sign in as %s: %w", role, err)
		}
	}()
	for _, scope := range deviceScopes {
		if scope.String() == role {
			return pair(ctx, admin, scope)
		}
	}

	login := emailOf(role)
	switch role {
	case Guardian:
		phone := string(phoneOf(1))
		form := url.Values{auth.FamilyCode: {s.link.Code()}, "digits": {phone[len(phone)-4:]}}
		return enter(ctx, admin, auth.FamilyPath, form)
	case Administrator:
		login = harness.AdminEmail
	case HomeroomTeacher:
		login = TeacherEmail(1)
	}
	return signInAs(ctx, admin, login)
}

// SignInTeacher is like [School.SignIn] for the homeroom teacher of any class.
func (s *School) SignInTeacher(ctx context.Context, admin api.Client, class int) (presstest.Visitor, error) {
	return signInAs(ctx, admin, TeacherEmail(class))
}

func signInAs(ctx context.Context, site api.Client, login string) (presstest.Visitor, error) {
	return enter(ctx, site, "/sign-in", url.Values{"login": {login}, "password": {harness.AdminPassword}})
}

func pair(ctx context.Context, admin api.Client, scope attendance.TokenScope) (presstest.Visitor, error) {
	var token struct {
		Code string `json:"pairing_code"`
	}
	body := map[string]string{"name": scope.String(), "scope": scope.String()}
	if err := admin.Call(ctx, http.MethodPost, "/api/v1/tokens", api.NewKey(), body, &token); err != nil {
		return presstest.Visitor{}, err
	}
	return enter(ctx, admin, auth.PathOf(scope), url.Values{"code": {token.Code}})
}

// enter posts a form, and returns a visitor with the cookies of the response. The visitor starts at its redirect.
func enter(ctx context.Context, site api.Client, path string, form url.Values) (presstest.Visitor, error) {
	r, err := http.NewRequestWithContext(ctx, http.MethodPost, site.Base+path, strings.NewReader(form.Encode()))
	if err != nil {
		return presstest.Visitor{}, err
	}
	r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	response, err := site.HTTP.Transport.RoundTrip(r)
	if err != nil {
		return presstest.Visitor{}, err
	}

	if response.StatusCode != http.StatusSeeOther {
		err = fmt.Errorf("POST %s: %s", path, response.Status)
	}
	v := presstest.Visitor{Start: []string{site.Base + response.Header.Get("Location")}, Cookies: response.Cookies()}
	return v, errors.Join(err, response.Body.Close())
}
