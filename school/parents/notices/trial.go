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
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/site/backups"
	"github.com/hadir-school/hadir/school/site/home"
	"github.com/hadir-school/hadir/school/site/items"
	"github.com/hadir-school/hadir/school/structure"
)

// A trial is a test message that checks the settings of the gateway, the service that delivers WhatsApp or SMS
// messages. Gateways signal success in different ways, and some respond with status 200 even if they fail. So an
// administrator confirms that the trial has arrived, and the shape of its response then identifies a success.

var (
	errNoGateway = problem.New(problem.CodeNotNow, "No gateway is set.")
	errOldTrial  = problem.New(problem.CodeNotNow, "The gateway has changed since the trial. Send another one.")
)

// Trial is the outcome of a test message.
type Trial struct {
	Failure *gateway.Error // nil if the gateway has taken the message
	Shape   string         // a digest of the response, for ConfirmTrial; "" if there is nothing to confirm
}

// ReadRecipient reads the number for a trial message from a request.
func ReadRecipient(in *input.Body) (attendance.PhoneNumber, error) {
	text, _ := in.Text("phone", maxField)
	number, err := phonenumber.Parse("phone", text)
	in.Check(err)
	in.Require("phone", number != "")
	return number, in.Done()
}

// TryGateway sends a trial message from this node, also while messages are switched off. A repeated request sends it
// again, under the same id.
func TryGateway(
	ctx context.Context, c *access.Caller, key string, keys items.Keys, to attendance.PhoneNumber,
) (t Trial, err error) {
	var s Settings
	var sample Case
	// Read the settings and the values for the text. Settings that cannot be decrypted count as no gateway.
	if _, err := c.Read(ctx, cluster.Read{Consistency: cluster.Strong}, func(tx *access.Scope) (err error) {
		if err := backups.RefuseCopy(unchecked.Tx(tx)); err != nil { // A restored copy sends nothing.
			return err
		}
		way, err := home.Read(tx, tx.Hosting())
		if err != nil {
			return err
		}
		sample = Case{
			Class: "7A", School: tx.Params().School, Day: tx.Today(), Zone: tx.Params().Zone, Now: tx.Now(),
			Page: cmp.Or(way.Origin(), "https://example.org") + "/",
		}
		s, err = StoredSettings(tx, keys)
		return err
	}); err != nil && !errors.Is(err, items.ErrSealed) {
		return t, err
	}
	if !s.IsSet() {
		return t, errNoGateway
	}
	trial := attendance.Audit{Action: "gateway.trial", Subject: s.Gateway.Origin()}
	if _, err := c.AuditChange(ctx, key, trial); err != nil {
		return t, err
	}

	// Send the message. A failure of the gateway is the trial's outcome, and not an error.
	sample.Name = s.phrases().samplePupil()
	m := s.Message(gateway.Trial, sample)
	m.ID, m.Phone = "trial-"+key, string(to)
	endpoint := s.endpoint(c.Hosting())
	t.Failure = endpoint.CheckAccount(ctx, m)
	if t.Failure == nil {
		t.Shape, err = endpoint.Try(ctx, m)
	}
	if errors.As(err, &t.Failure) {
		return t, nil
	}
	return t, err
}

// ConfirmTrial records that a trial has arrived. From then on, only an answer with its shape counts as a success.
func ConfirmTrial(ctx context.Context, c *access.Caller, keys items.Keys, shape string) error {
	err := SettingsItem(keys).Update(ctx, items.For(c), func(s *Settings) error {
		if !s.Gateway.Fits(shape) {
			return errOldTrial
		}
		s.Gateway.Shape = shape
		return nil
	})
	if errors.Is(err, items.ErrSealed) {
		return errOldTrial
	}
	return err
}

// NeedsTrial reports whether messages go through a gateway whose sign of a success is unknown.
func NeedsTrial(tx structure.Reader, keys items.Keys) (bool, error) {
	s, err := settingsInForce(unchecked.Tx(tx), keys)
	if err != nil {
		return false, err
	}
	return s.Enabled && s.Gateway.NeedsTrial(), nil
}
