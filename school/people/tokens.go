package people

import (
	"context"
	"errors"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/input"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/structure"
	"github.com/hadir-school/hadir/store"
)

// A token is the credential of a device or of an API client. Its scope states what it is for: a kiosk (a browser at
// which people check in), a card reader (checkin), a wall-mounted attendance machine, a screen (display, gate), or the
// API. A device may be limited to some groups. Some devices are paired: an administrator types a short code into the
// device, which exchanges it for its secret.

// MaxTokenGroups bounds the groups of a device token, so that its Raft command stays within the size limit.
const MaxTokenGroups = 100

// Tokens returns, by id, up to limit tokens that follow the id after. next is the id after which the list continues, or
// 0.
func Tokens(s *access.Scope, after uint64, limit int) (page []attendance.Token, next uint64, err error) {
	if err := s.NeedEveryone(); err != nil {
		return nil, 0, err
	}
	return filtered(
		func(after uint64) ([]attendance.Token, error) { return unchecked.Tx(s).Tokens(after, store.MaxPage) },
		func(attendance.Token) bool { return true },
		func(t attendance.Token) uint64 { return t.ID }, after, limit, false)
}

// ActiveTokens returns the tokens that are not revoked, by id.
func ActiveTokens(s *access.Scope) (active []attendance.Token, _ error) {
	if err := s.NeedEveryone(); err != nil {
		return nil, err
	}
	for after := uint64(0); ; {
		page, err := unchecked.Tx(s).Tokens(after, store.MaxPage)
		if err != nil || len(page) == 0 {
			return active, err
		}
		after = page[len(page)-1].ID
		active = append(active, slices.DeleteFunc(page, func(t attendance.Token) bool { return t.Revoked })...)
	}
}

// TakesCheckIns reports whether a token is that of a kiosk, a reader or a machine.
func TakesCheckIns(t attendance.Token) bool {
	return t.Scope == attendance.KioskScope || t.Scope == attendance.CheckInScope || t.Scope == attendance.MachineScope
}

// deviceScopes are the scopes that can have groups.
const deviceScopes = "checkin, display, kiosk, machine, gate"

// ReadToken reads a new token that has its groups in the field groups.
func ReadToken(in *input.Body) (attendance.PutToken, error) {
	b := attendance.PutToken{Name: requiredName(in)}
	b.Groups, _ = in.IDs("groups", MaxTokenGroups)
	b.Scope = tokenScope(in)
	readMachine(in, &b)
	return b, in.Done()
}

// ReadPickedToken reads a new token for the groups that were picked in a form.
func ReadPickedToken(in *input.Body, picked []uint64) (attendance.PutToken, error) {
	b := attendance.PutToken{Name: requiredName(in), Groups: picked}
	if len(picked) > MaxTokenGroups {
		in.Wrong("pick", invalid.TooMany, MaxTokenGroups)
	}
	b.Scope = tokenScope(in)
	readMachine(in, &b)
	return b, in.Done()
}

// ReadMachineToken reads the token of a new machine that serves everyone.
func ReadMachineToken(in *input.Body) (attendance.PutToken, error) {
	b := attendance.PutToken{Name: requiredName(in), Scope: attendance.MachineScope}
	readMachine(in, &b)
	return b, in.Done()
}

func requiredName(in *input.Body) string {
	name, ok := Name(in)
	in.Require("name", ok)
	return name
}

// tokenScope reads the optional field scope.
func tokenScope(in *input.Body) attendance.TokenScope {
	name, given := in.Text("scope", attendance.MaxName)
	scope, known := attendance.ParseTokenScope(name)
	if given && !known {
		in.Wrong("scope", invalid.Choice, deviceScopes+", api")
	}
	return scope
}

// Names of the two ways in which an attendance machine's check-ins get their direction (in or out): from the person's
// schedule, or from a button on the machine.
const (
	bySchedule = "schedule"
	byButton   = "button"
)

// Direction returns "schedule" or "button" for the token of an attendance machine, and "" for any other token.
func Direction(t attendance.Token) string {
	switch {
	case t.Scope != attendance.MachineScope:
		return ""
	case t.OwnDirection:
		return byButton
	}
	return bySchedule
}

// readMachine reads the fields serial and direction, which only a token with the scope machine has.
func readMachine(in *input.Body, b *attendance.PutToken) {
	serial, hasSerial := in.Text("serial", attendance.MaxName)
	direction, hasDirection := in.Text("direction", attendance.MaxName)
	switch {
	case hasDirection && direction != bySchedule && direction != byButton:
		in.Wrong("direction", invalid.Choice, bySchedule+", "+byButton)
	case b.Scope == attendance.MachineScope:
		in.Check(attendance.CheckSerial(serial))
		b.Serial, b.OwnDirection = serial, direction == byButton
	case hasSerial || hasDirection:
		in.Wrong("scope", invalid.Choice, attendance.MachineScope.String())
	}
}

// newSecret returns the secret of a new token, and its hash.
func (p *People) newSecret(b attendance.PutToken) (secret string, hash [32]byte, err error) {
	switch {
	case b.Scope == attendance.MachineScope:
		return "", attendance.MachineHash(b.Serial), nil
	case b.Scope.NeedsPairing():
		return access.NewPairingCode(p.Rand)
	}
	return access.NewDeviceSecret(p.Rand)
}

// CreateToken creates a device token, or an API token of the caller. A device without groups acts for everyone.
//
// For a scope that needs pairing, secret is the pairing code. It is "" for an attendance machine, which is identified
// by its serial number. It is also "" for a retry under the same key, because only the secret's hash is stored.
func (p *People) CreateToken(ctx context.Context, c *access.Caller, key string, b attendance.PutToken) (
	t attendance.Token, secret string, err error,
) {
	if b.Scope == attendance.APIScope && len(b.Groups) > 0 {
		return t, "", problem.InvalidBody(invalid.New("scope", invalid.Choice, deviceScopes))
	}
	// Check that the groups exist.
	err = c.Find(ctx, func(s *access.Scope) error {
		for _, id := range b.Groups {
			if _, err := s.Group(id); err != nil {
				return err
			}
		}
		return nil
	})
	if errors.Is(err, store.ErrNotFound) {
		return t, "", problem.InvalidField("groups", invalid.BadItem)
	}
	if err != nil {
		return t, "", problem.NotDone(key, err)
	}
	// Store the token with only the hash of its secret.
	secret, hash, err := p.newSecret(b)
	if err != nil {
		return t, "", err
	}
	b.Hash = hash[:]
	result, err := c.Change(ctx, key, b)
	if b.Serial != "" && problem.IsCode(err, problem.Code(attendance.TokenTaken.String())) {
		err = problem.InvalidField("serial", invalid.TakenSerial)
	}
	if err != nil {
		return t, "", err
	}
	if result.Outcome.Replayed {
		secret = ""
	}
	// Build the token as the state machine has stored it.
	t = b.NewToken(result.Outcome.DecidedAt)
	t.ID = result.Outcome.ID
	if b.Scope == attendance.APIScope {
		t.Owner = c.User.ID
	}
	return t, secret, nil
}

// RevokeToken revokes a device token. Each node refuses the device once it has applied the
// change.
func RevokeToken(ctx context.Context, c *access.Caller, key string, id uint64) error {
	err := c.Find(ctx, func(s *access.Scope) error {
		_, err := unchecked.Tx(s).Token(id)
		return err
	})
	if err != nil {
		return err
	}
	_, err = c.Change(ctx, key, attendance.RevokeToken{TokenID: id})
	return err
}

// DeviceName returns the name of a device's token, or "" if there is no such token.
func DeviceName(state structure.Reader, id uint64) (string, error) {
	token, err := unchecked.Tx(state).Token(id)
	if errors.Is(err, store.ErrNotFound) {
		return "", nil
	}
	return token.Name, err
}
