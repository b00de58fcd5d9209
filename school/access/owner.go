package access

import (
	"context"
	"errors"
	"fmt"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/store"
)

// Owner returns the caller for a background job: the administrator who started it, with their current permissions. The
// error is ErrNotAdmin if they are no longer an administrator, or if the API token that started the job is revoked.
//
// by is the sign-in that started the job, and the job's commands carry it. If by is zero, they carry the current
// sign-in epochs instead. An epoch is a counter that is raised to end all earlier sign-ins.
func (n *Cluster) Owner(ctx context.Context, user, apiToken uint64, by attendance.Sender) (*Caller, error) {
	return n.OwnerAmong(ctx, Admins, user, apiToken, by)
}

// OwnerAmong is like [Cluster.Owner], but accepts any owner whom the permissions in who admit. If they require a duty,
// such as being the principal, each read of the job checks that duty.
func (n *Cluster) OwnerAmong(
	ctx context.Context, who Access, user, apiToken uint64, by attendance.Sender,
) (*Caller, error) {
	c := &Caller{cluster: n, access: who}
	c.APIToken, c.secret = apiToken, by.Secret
	c.claims = Claims{ID: by.SignIn, Epoch: by.Epoch, Global: by.Global}
	_, err := c.read(ctx, cluster.Read{}, func(tx *store.ReadTx) (err error) {
		if c.User, err = tx.User(user); err != nil {
			return err
		}
		if by == (attendance.Sender{}) {
			secret, err := tx.Secret(SecretName)
			if err != nil {
				return err
			}
			c.claims = Claims{Epoch: c.User.SignInEpoch, Global: tx.Meta().SignInEpoch}
			c.secret = secret.ID
		}
		return c.checkAPIToken(tx)
	})
	switch {
	case errors.Is(err, store.ErrNotFound), errors.Is(err, errUnknownDevice):
		return nil, cluster.ErrBehind // users and tokens are never deleted
	case errors.Is(err, ErrNoSignIn):
		return nil, fmt.Errorf("%w: the API token is revoked", ErrNotAdmin)
	case err != nil:
		return nil, err
	case !c.User.Active || who.Check(c) != nil:
		return nil, ErrNotAdmin
	}
	return c, nil
}

// ErrNotAdmin means that the owner of a job has lost the permissions that the job needs.
var ErrNotAdmin = errors.New("owner is no longer an administrator")
