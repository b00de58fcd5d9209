package attendance

import (
	"errors"

	"github.com/hadir-school/hadir/attendance/invalid"
)

// Devices, such as a card reader at the gate, and API clients authenticate with a token instead of a password. This
// file defines the commands that create, change and revoke tokens. A token's scope is what its holder may do.

// PutToken creates (TokenID 0) or changes a device token or an API token. An API token belongs to the sender, and never
// changes.
//
// A token that needs pairing (see [TokenScope.NeedsPairing]) is created with the hash of its short pairing code. When
// the device enters that code within PairingTime, a second PutToken replaces the hash with that of the device's secret.
// That works only once, and changes nothing else.
type PutToken struct {
	TokenID uint64
	Name    string
	Hash    []byte     // SHA-256 of the token; in a change, empty keeps the stored hash
	Groups  []uint64   // the groups that the device may check in or show; empty for all
	Scope   TokenScope // ignored in a change, which keeps the stored scope

	// Serial and OwnDirection apply to the new token of a fingerprint or face terminal (MachineScope); see [Token]. A
	// revoked token of such a machine with the same hash is reactivated.
	Serial       string
	OwnDirection bool
}

// NewToken returns the token that the command creates at a time, without its id and hash.
func (b PutToken) NewToken(now Millis) Token {
	t := Token{
		Name: b.Name, Groups: b.Groups, Scope: b.Scope, Serial: b.Serial, OwnDirection: b.OwnDirection,
		CreatedAt: now, UpdatedAt: now,
	}
	if b.Scope.NeedsPairing() {
		t.PairBy = now + PairingTime
	}
	return t
}

// RevokeToken revokes a device token.
type RevokeToken struct{ TokenID uint64 }

func (b PutToken) check() error {
	// Only a change may omit the hash.
	if len(b.Hash) != 32 && (len(b.Hash) != 0 || b.TokenID == 0) {
		return errors.New("token hash needs 32 bytes")
	}
	if _, known := scopeNames[b.Scope]; !known {
		return invalid.New("scope", invalid.Unknown)
	}
	if b.Scope == MachineScope {
		if err := CheckSerial(b.Serial); err != nil {
			return err
		}
	} else if b.Serial != "" || b.OwnDirection {
		return errors.New("only a machine has a serial number and a direction")
	}
	if b.Scope == APIScope && len(b.Groups) > 0 {
		return errors.New("an API token has no groups")
	}
	if err := checkIDs(b.Groups); err != nil {
		return err
	}
	return CheckName(b.Name)
}

func (b RevokeToken) check() error { return need("token id", b.TokenID) }
