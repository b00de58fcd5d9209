package attendance

import (
	"errors"

	"github.com/hadir-school/hadir/attendance/invalid"
)

// PutToken creates (TokenID 0) or changes a device token or an API token. An API token belongs to the sender, and never
// changes.
//
// A token that needs pairing (see [TokenScope.NeedsPairing]) is created with the hash of its short pairing code. When
// the device enters that code within PairingTime, a second PutToken replaces the hash with that of the device's secret.
// That works only once, and changes nothing else.
type PutToken struct {
	TokenID uint64
	Name    string
	Hash    []byte // SHA-256 of the token; empty keeps the present one
	Groups  []uint64
	Scope   TokenScope // a change keeps the present one

	// Serial and OwnDirection apply to a new token with MachineScope; see [Token]. A revoked machine token with the
	// same hash is reactivated.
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
