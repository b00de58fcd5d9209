package people

import (
	"context"
	"io"

	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/problem"
)

// ReissueCard replaces the printed card of a pupil, for example after it was lost. The caller must be an administrator,
// or a teacher of the pupil's current class.
func ReissueCard(ctx context.Context, c *access.Caller, random io.Reader, key string, pupil uint64) error {
	if err := needToReissue(ctx, c, pupil); err != nil {
		return problem.NotDone(key, err)
	}
	return ReplaceCard(ctx, c, random, key, pupil)
}

func needToReissue(ctx context.Context, c *access.Caller, pupil uint64) error {
	_, err := c.Read(ctx, access.Strong, func(s *access.Scope) error { return s.NeedToReissue(pupil) })
	return err
}
