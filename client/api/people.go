package api

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
)

// SignIn returns a client with a new session of a person.
func (c Client) SignIn(ctx context.Context, login, password string) (Client, error) {
	var out struct {
		Token string `json:"token"`
	}
	in := map[string]string{"email": login, "password": password} // email accepts any login
	if err := c.Call(ctx, http.MethodPost, "/api/v1/session", "", in, &out); err != nil {
		return c, fmt.Errorf("sign in as %s: %w", login, err)
	}
	if out.Token == "" {
		return c, fmt.Errorf("sign in as %s: the response has no token", login)
	}
	c.Token = out.Token
	return c, nil
}

// User is a person.
type User struct {
	ID          uint64       `json:"id"`
	Name        string       `json:"name"`
	Email       string       `json:"email"`
	Role        string       `json:"role"`
	Active      bool         `json:"active"`
	Identifiers []Identifier `json:"identifiers"`
}

// Identifier is a value that identifies a user, such as a login name, a student number (kinds nis and nisn), a staff
// number (nip) or a card.
type Identifier struct {
	Kind  string `json:"kind"`
	Value string `json:"value"`
}

// SignsInAs reports whether the user can sign in with login.
func (u User) SignsInAs(login string) bool {
	return strings.EqualFold(u.Email, login) || slices.ContainsFunc(u.Identifiers, func(id Identifier) bool {
		return slices.Contains([]string{"login", "nis", "nisn", "nip"}, id.Kind) && strings.EqualFold(id.Value, login)
	})
}

// Users returns all users that the caller may see.
func (c Client) Users(ctx context.Context) ([]User, error) {
	return list(ctx, c, "/api/v1/users", nil, func(User) bool { return false })
}

// People returns the ids of the active users who are not administrators. It returns an error if
// there is none.
func (c Client) People(ctx context.Context) ([]uint64, error) {
	all, err := c.Users(ctx)
	if err != nil {
		return nil, err
	}
	return PeopleOf(all)
}

// PeopleOf returns the ids of the active users in all who are not administrators, or an error if there is none.
func PeopleOf(all []User) (ids []uint64, err error) {
	for _, u := range all {
		if u.Active && u.Role != "admin" {
			ids = append(ids, u.ID)
		}
	}
	if len(ids) == 0 {
		return nil, errors.New("no user can check in: every active user is an administrator")
	}
	return ids, nil
}

// OnLeave returns the users who are sick, excused or away on official duty for some part of today.
func (c Client) OnLeave(ctx context.Context) (map[uint64]bool, error) {
	type day struct {
		UserID   uint64 `json:"user_id"`
		Sessions []struct {
			Code string `json:"code"`
		} `json:"sessions"`
	}
	days, err := list(ctx, c, "/api/v1/days", url.Values{"limit": {"5000"}}, func(day) bool { return false })
	if err != nil {
		return nil, err
	}
	away := make(map[uint64]bool)
	for _, d := range days {
		for _, s := range d.Sessions {
			if s.Code == "sick" || s.Code == "excused" || s.Code == "on_duty" {
				away[d.UserID] = true
			}
		}
	}
	return away, nil
}

// Me returns the user who is signed in.
func (c Client) Me(ctx context.Context) (User, error) {
	var out struct {
		User User `json:"user"`
	}
	err := c.Get(ctx, "/api/v1/session", &out)
	return out.User, err
}

// UserByLogin returns the user who signs in with login. ok is false when the caller can see no such user.
func (c Client) UserByLogin(ctx context.Context, login string) (u User, ok bool, err error) {
	// A strong read includes what another node has just decided.
	q := url.Values{"q": {login}, "consistency": {"strong"}}
	_, err = list(ctx, c, "/api/v1/users", q, func(found User) bool {
		if found.SignsInAs(login) {
			u, ok = found, true
		}
		return ok
	})
	return u, ok, err
}

// NewUser is a user to create. Without a password the user cannot sign in yet.
type NewUser struct {
	Name        string       `json:"name"`
	Email       string       `json:"email,omitempty"`
	Identifiers []Identifier `json:"identifiers,omitempty"`
	Role        string       `json:"role"`
	Password    string       `json:"password,omitempty"`
}

// AddUser creates a user. A retry with the same idempotency key creates no second user.
func (c Client) AddUser(ctx context.Context, key string, n NewUser) (u User, err error) {
	err = c.Call(ctx, http.MethodPost, "/api/v1/users", key, n, &u)
	return u, err
}

// SetPassword sets the password of a user. Callers who change their own must send the current one.
func (c Client) SetPassword(ctx context.Context, key string, user uint64, password, current string) error {
	in := map[string]string{"password": password}
	if current != "" {
		in["current_password"] = current
	}
	return c.Call(ctx, http.MethodPost, fmt.Sprintf("/api/v1/users/%d/password", user), key, in, nil)
}
