package domain

import (
	"context"
	"errors"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/site/items"
)

var errReplaced = problem.New(problem.Code(attendance.FactChanged.String()),
	"The certificate authority has just been replaced.")

// ReplaceAuthority replaces the school's own certificate authority (CA), which signs the HTTPS certificates of its
// nodes. It does so only if the stored CA still has the given version, so a repeated request replaces it only once. The
// caller has just confirmed their password.
func (s Service) ReplaceAuthority(ctx context.Context, c *access.Caller, version uint64) error {
	if !s.Served().Managed {
		return errNotManaged
	}

	err := s.Replace(ctx, items.For(c), version)
	if errors.Is(err, items.ErrChanged) {
		return errReplaced
	}
	return err
}
