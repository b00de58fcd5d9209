package notices

import (
	"cmp"
	"context"
	"errors"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/phonenumber"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/export/gateway"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/input"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/site/backups"
	"github.com/hadir-school/hadir/school/site/home"
	"github.com/hadir-school/hadir/school/site/items"
)

var errNoGateway = problem.New(problem.CodeNotNow, "No gateway is set.")

// ReadRecipient reads the number for a trial message from a request.
func ReadRecipient(in *input.Body) (attendance.PhoneNumber, error) {
	text, _ := in.Text("phone", maxField)
	number, err := phonenumber.Parse("phone", text)
	in.Check(err)
	in.Require("phone", number != "")
	return number, in.Done()
}

// TryGateway sends a trial message from this node, also while messages are switched off. failure is nil if the gateway
// has taken it. A repeated request sends it again, under the same id.
func TryGateway(
	ctx context.Context, c *access.Caller, key string, keys items.Keys, to attendance.PhoneNumber,
) (failure *gateway.Error, err error) {
	var s Settings
	var sample Case
	if _, err := c.Read(ctx, cluster.Read{Consistency: cluster.Strong}, func(tx *access.Scope) (err error) {
		if err := backups.RefuseCopy(tx.ReadTx); err != nil {
			return err
		}
		way, err := home.Read(tx.ReadTx)
		if err != nil {
			return err
		}
		sample = Case{
			Class: "7A", School: tx.Params().School, Day: tx.Today(), Zone: tx.Params().Zone, Now: tx.Now(),
			Page: cmp.Or(way.Origin(), "https://example.org") + "/",
		}
		s, err = StoredSettings(tx.ReadTx, keys)
		return err
	}); err != nil && !errors.Is(err, items.ErrSealed) {
		return nil, err
	}
	if !s.IsSet() {
		return nil, errNoGateway
	}
	trial := attendance.Audit{Action: "gateway.trial", Subject: s.Gateway.Origin()}
	if _, err := c.AuditChange(ctx, key, trial); err != nil {
		return nil, err
	}

	sample.Name = s.phrases().samplePupil
	m := s.Message(gateway.Trial, sample)
	m.ID, m.Phone = "trial-"+key, string(to)
	err = s.Gateway.Send(ctx, m)
	if failure, ok := errors.AsType[*gateway.Error](err); ok {
		return failure, nil
	}
	return nil, err
}
