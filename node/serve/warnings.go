package serve

import (
	"context"
	"errors"
	"log/slog"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/access/password"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/ui"
)

// Some flags, such as --time-zone, take effect only when a cluster is created. An operator who changes such a flag
// later would see no effect and no error. This file logs warnings for that, and for other doubtful configurations.

// compareRetry is the pause between attempts to compare the flags with the cluster.
const compareRetry = time.Second

var errNotFounded = errors.New("the cluster is being set up")

// warnOfIgnoredFlags waits for the current state of the cluster. Then it logs the flags that apply
// only to a first start and differ from that state.
func (n *running) warnOfIgnoredFlags(ctx context.Context) {
	for {
		err := n.compareFlags(ctx)
		if err == nil {
			n.log.Debug("compared the flags with the cluster")
			return
		}
		n.log.Debug("cannot compare the flags with the cluster yet", "error", err)
		select {
		case <-time.After(compareRetry):
		case <-n.stopping:
			return
		}
	}
}

// compareFlags logs a warning for each first-start flag that differs from the cluster's state. It returns an error if
// that state cannot be read yet.
func (n *running) compareFlags(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, compareRetry)
	defer cancel()
	var zone, hash string
	var admin attendance.User
	_, err := n.node.Read(ctx, access.Strong, func(tx *store.ReadTx) (err error) {
		if !founded(tx) {
			return errNotFounded
		}
		zone = tx.Params().Zone.Name
		if n.AdminEmail != "" {
			if admin, err = tx.Holder(attendance.ParseLogin(n.AdminEmail)); err != nil {
				return err
			}
			hash = tx.PasswordHash(admin.ID)
		}
		return nil
	})
	if err != nil && !errors.Is(err, store.ErrNotFound) {
		return err
	}
	if n.TimeZoneGiven && n.TimeZone != zone {
		n.log.Warn("--time-zone applies only to a new cluster: change the zone on the page /admin/params, or correct the flag",
			"flag", n.TimeZone, "cluster", zone)
	}
	for _, member := range n.node.Status().Nodes {
		// This node runs with --non-voter, but already has a vote, which the flag does not take away.
		if n.NonVoter && member.Name == n.NodeID && member.Voter && member.Replica {
			n.log.Warn("--non-voter applies only to a new node: run hadir cluster remove, then start it with an empty --data-dir")
		}
	}
	n.compareAdmin(admin, hash)
	return nil
}

// compareAdmin compares the flags of the first administrator with the user who has that address.
func (n *running) compareAdmin(user attendance.User, hash string) {
	if n.AdminEmail == "" {
		return
	}
	if !user.Active || user.Role != attendance.Admin {
		n.log.Warn("--admin-email applies only to a new cluster: add an administrator with hadir user add --role admin")
		return
	}
	// An error means that the user has no usable password, which differs, too.
	if same, err := password.Verify(hash, n.password); err != nil || !same {
		n.log.Warn("--admin-password-file applies only to a new cluster: set the password with hadir user passwd --local, or delete the file")
	}
}

// warnOfMissingScripts logs that the pages have no JavaScript, and how to build it.
func warnOfMissingScripts(log *slog.Logger) {
	if err := ui.CheckScripts(); err != nil {
		log.Warn(ui.MissingScripts, "err", err)
	}
}
