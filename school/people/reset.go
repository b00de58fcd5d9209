package people

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/names"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/access/password"
	"github.com/hadir-school/hadir/school/internal/unchecked"
)

// MayResetPassword reports whether the caller may generate a user's password. An administrator may do so for every
// other active user, and a teacher for the active pupils of her current class. Changing one's own password requires the
// current password.
func MayResetPassword(s *access.Scope, user uint64) (bool, error) {
	if s.Viewer.Role != attendance.Admin {
		return s.Reissues(user)
	}
	if err := s.Need(user); err != nil {
		return false, err
	}
	u, err := unchecked.Tx(s).User(user)
	if err != nil {
		return false, err
	}
	return u.Active && u.ID != s.Viewer.ID, nil
}

// ResetPassword sets a new temporary password, ends the user's sessions, and returns the user and the password. A user
// who has no identifier to sign in with first gets a user name, which stays if setting the password fails.
func (p *People) ResetPassword(ctx context.Context, c *access.Caller, user uint64) (attendance.User, string, error) {
	u, err := prepareReset(ctx, c, user)
	if err != nil {
		return attendance.User{}, "", err
	}

	// The password is made to be printed on a slip of paper.
	random := make([]byte, password.SlipLen)
	if _, err := io.ReadFull(p.Rand, random); err != nil {
		return attendance.User{}, "", fmt.Errorf("cannot generate a password: %w", err)
	}
	text := password.ForSlip(random)
	hash, err := p.Hash(ctx, text)
	if err != nil {
		return attendance.User{}, "", err
	}

	if _, err := c.Step(ctx, attendance.SetPassword{UserID: user, PasswordHash: hash}); err != nil {
		return attendance.User{}, "", err
	}
	return u, text, nil
}

// prepareReset checks the caller's permission, stores a user name if the user needs one, and returns the user.
func prepareReset(ctx context.Context, c *access.Caller, user uint64) (u attendance.User, err error) {
	naming := attendance.PutUser{UserID: user}
	_, err = c.Read(ctx, access.Strong, func(s *access.Scope) error {
		may, err := MayResetPassword(s, user)
		if err != nil {
			return err
		}
		if !may {
			return s.NeedToReissue(user) // That permission is narrower, so this returns its refusal.
		}
		u, err = unchecked.Tx(s).User(user)
		// A user who already has a usable sign-in name needs no new one.
		if err != nil || u.WithoutPlaceholders().SignInName() != "" {
			return err
		}

		isTaken := func(login string) bool { return unchecked.Tx(s).Taken(attendance.User{Login: login}) != 0 }
		naming.SetIdentifier(attendance.Identifier{Kind: attendance.Login, Value: freeLogin(u.Name, isTaken)})
		return nil
	})
	if err != nil || naming.IsEmpty() {
		return u, err
	}

	_, err = c.Step(ctx, naming)
	return naming.Apply(u), err
}

// maxLoginWord is the number of letters that a user name takes from one word of a name.
const maxLoginWord = 12

// freeLogin returns an unused user name for a person. A namesake of sri.rahayu gets sri.rahayu2.
func freeLogin(name string, isTaken func(string) bool) string {
	stem := loginStem(name)
	login := stem
	for n := 2; isTaken(login); n++ {
		login = fmt.Sprint(stem, n)
	}
	return login
}

// HasGeneratedLogin reports whether a user has a user name of the kind that [People.ResetPassword] derives from their
// name.
func HasGeneratedLogin(u attendance.User) bool {
	return u.Login != "" && strings.TrimRight(u.Login, "0123456789") == loginStem(u.Name)
}

// loginStem returns a user name that is easy to type on a phone. It consists of the first two words of a name, without
// titles and initials: "Dra. Sri Rahayu, M.Pd." gets sri.rahayu.
func loginStem(name string) string {
	bare, _, _ := strings.Cut(name, ",")
	isAbbreviated := func(word string) bool { return strings.HasSuffix(word, ".") }
	bare = strings.Join(slices.DeleteFunc(strings.Fields(bare), isAbbreviated), " ")

	words := strings.FieldsFunc(names.Key(bare), func(r rune) bool { return r < 'a' || r > 'z' })
	words = words[:min(len(words), 2)]
	for i, word := range words {
		words[i] = word[:min(len(word), maxLoginWord)]
	}

	return cmp.Or(strings.Join(words, "."), "user")
}
