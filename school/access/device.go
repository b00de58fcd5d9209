package access

import (
	"context"
	"crypto/sha256"
	"encoding/base64"
	"errors"
	"fmt"
	"io"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/store"
)

// A device, such as a card reader or a wall display, authenticates with a device token, which is a random secret. The
// state stores only its hash, so the secret can be shown only once, when it is created.
const (
	devicePrefix = "hd1."
	deviceBytes  = 32
)

// NewDeviceSecret returns a secret and its hash.
func NewDeviceSecret(rand io.Reader) (secret string, hash [32]byte, err error) {
	b, err := RandomBytes(rand, deviceBytes)
	if err != nil {
		return "", hash, err
	}
	secret = devicePrefix + base64.RawURLEncoding.EncodeToString(b)
	return secret, sha256.Sum256([]byte(secret)), nil
}

// Machine returns the caller for an attendance machine, such as a fingerprint terminal, or ErrNoSignIn. Such a machine
// presents its serial number instead of a secret.
func (n *Cluster) Machine(ctx context.Context, serial string) (*Caller, error) {
	c := &Caller{cluster: n, access: Access{}.And(Device), checksIn: true}
	find := func(tx *store.ReadTx) (err error) {
		c.identity, err = deviceOf(tx, attendance.MachineHash(serial))
		return err
	}

	_, err := c.read(ctx, cluster.Read{}, find)
	// The machine may have been registered on another node a moment ago, so catch up before refusing it.
	if errors.Is(err, ErrNoSignIn) && c.CatchUp(ctx) == nil {
		_, err = c.read(ctx, cluster.Read{}, find)
	}
	if err != nil {
		return nil, err
	}
	return c, nil
}

// errUnknownDevice means that the state of this node has no such token.
var errUnknownDevice = fmt.Errorf("unknown device: %w", ErrNoSignIn)

// deviceOf returns the device that a secret with a hash belongs to.
func deviceOf(tx *store.ReadTx, hash [32]byte) (identity, error) {
	token, err := tx.TokenByHash(hash)
	return identity{Device: &token, principals: tx.Principals()}, checkDevice(token, err)
}

// checkDevice returns ErrNoSignIn for a token that was revoked or not found. err is the
// error of reading it.
func checkDevice(token attendance.Token, err error) error {
	switch {
	case errors.Is(err, store.ErrNotFound):
		return errUnknownDevice
	case err == nil && token.Revoked:
		return ErrNoSignIn
	}
	return err
}
