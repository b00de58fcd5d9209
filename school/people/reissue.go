package people

import (
	"context"
	"io"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/access/password"
	"github.com/hadir-school/hadir/school/problem"
)

// ReissueCard replaces the printed card of a pupil, if the caller has the right of [access.Scope.NeedToReissue].
func ReissueCard(ctx context.Context, c *access.Caller, random io.Reader, key string, pupil uint64) error {
	if err := needToReissue(ctx, c, pupil); err != nil {
		return problem.NotDone(key, err)
	}
	return ReplaceCard(ctx, c, random, key, pupil)
}

// ResetPassword sets a pupil's temporary password, ends the pupil's sessions, and returns the password. Each call
// makes another one.
func (p *People) ResetPassword(ctx context.Context, c *access.Caller, pupil uint64) (string, error) {
	if err := needToReissue(ctx, c, pupil); err != nil {
		return "", err
	}

	random := make([]byte, password.SlipLen)
	if _, err := io.ReadFull(p.Rand, random); err != nil {
		return "", err
	}
	text := password.ForSlip(random)
	hash, err := p.Hash(ctx, text)
	if err != nil {
		return "", err
	}

	if _, err := c.Step(ctx, attendance.SetPassword{UserID: pupil, PasswordHash: hash}); err != nil {
		return "", err
	}
	return text, nil
}

func needToReissue(ctx context.Context, c *access.Caller, pupil uint64) error {
	_, err := c.Read(ctx, access.Strong, func(s *access.Scope) error { return s.NeedToReissue(pupil) })
	return err
}
