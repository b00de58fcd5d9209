package attendance

import (
	"cmp"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/attendance/pb"
)

// The school hands out two kinds of secret on paper: the URL at which guardians see a pupil's attendance ([Link]), and
// the QR code on a printed card. If a class's sheets are lost, all of its secrets must be replaced at once. This file
// defines that command, and the audit events that record who saw or replaced such secrets.

// PrintedSecret is a kind of secret that the school hands out on paper. The values are append-only.
type PrintedSecret uint8

// Kinds of printed secret.
const (
	GuardianLinks PrintedSecret = 1
	PrintedCards  PrintedSecret = 2
)

// String returns the name used in audit events.
func (k PrintedSecret) String() string { return nameOf(printedSecretNames, k) }

var printedSecretNames = map[PrintedSecret]string{GuardianLinks: "links", PrintedCards: "cards"}

// ShownAction returns the action of the audit event that records that such secrets were shown to a user.
func (k PrintedSecret) ShownAction() string { return k.String() + ".shown" }

// ReplacedAction returns the action of the audit event that ends a ReplaceSecrets.
func (k PrintedSecret) ReplacedAction() string { return k.String() + ".replaced" }

// Holders identifies whose secrets an audit event is about: one user or, if User is 0, members of a group.
type Holders struct{ Group, User uint64 }

// String returns the subject of the audit event, such as user:7 or group:3. It contains no name, so it need not be
// erased.
func (h Holders) String() string {
	if h.User != 0 {
		return fmt.Sprint("user:", h.User)
	}
	return fmt.Sprint("group:", h.Group)
}

// Holders returns the subject of an event about printed secrets. It is zero for any other action.
func (d AuditNote) Holders() (h Holders) {
	for k := range printedSecretNames {
		if d.Action != k.ShownAction() && d.Action != k.ReplacedAction() {
			continue
		}
		if _, err := fmt.Sscanf(d.Subject, "user:%d", &h.User); err == nil {
			return h
		}
		if _, err := fmt.Sscanf(d.Subject, "group:%d", &h.Group); err == nil {
			return h
		}
	}
	return Holders{}
}

// ReplaceSecrets is the command that atomically replaces the guardian links or printed cards of a group's people. Each
// replacement gets its own event, and users without such a secret are skipped. The last event supplies the outcome.
type ReplaceSecrets struct {
	GroupID uint64
	Kind    PrintedSecret
	Users   []uint64 // ascending; the receiving node finds them
	Seed    [32]byte // random; all new secrets are derived from it, so that a large group fits in a command
}

// Op implements Body.
func (ReplaceSecrets) Op() Op { return OpReplaceSecrets }

// LinkFor returns the change of a pupil's link.
func (b ReplaceSecrets) LinkFor(pupil uint64) Link {
	random := b.derive(pupil)
	return Link{UserID: pupil, Change: LinkReplaced, Secret: linkSecretOf([linkSecretLen]byte(random[:]))}
}

// CardFor returns the new code of a user's printed card.
func (b ReplaceSecrets) CardFor(user uint64) string { return printedCardOf(b.derive(user)).Value }

// derive returns the random bytes for one user's secret. They reveal neither the seed nor another user's bytes.
func (b ReplaceSecrets) derive(user uint64) [32]byte {
	mac := hmac.New(sha256.New, b.Seed[:])
	mac.Write(binary.BigEndian.AppendUint64([]byte{byte(b.Kind)}, user))
	return [32]byte(mac.Sum(nil))
}

func (b ReplaceSecrets) check() error {
	switch {
	case b.Seed == [32]byte{}:
		return errors.New("seed is missing")
	case len(b.Users) > MaxBatch:
		return invalid.New("members", invalid.TooMany, MaxBatch)
	}
	return cmp.Or(
		need("group_id", b.GroupID), checkRange("kind", b.Kind, GuardianLinks, PrintedCards), checkIDs(b.Users),
	)
}

// canon writes the input of the hash that recognizes a retry ([Command.BodyHash]). It omits Users and Seed, because a
// retry may find other users, and generates a new seed.
func (b ReplaceSecrets) canon(c codec) { c.fields(&b.GroupID, (*uint8)(&b.Kind)) }

func (b ReplaceSecrets) wire() message {
	return &pb.ReplaceSecrets{GroupId: b.GroupID, Kind: uint32(b.Kind), Users: b.Users, Seed: b.Seed[:]}
}

func decodeReplaceSecrets(m *pb.ReplaceSecrets) (Body, error) {
	b := ReplaceSecrets{GroupID: m.GroupId, Kind: PrintedSecret(m.Kind), Users: m.Users}
	if m.Kind > 255 || len(m.Seed) != len(b.Seed) {
		return nil, errRange
	}
	b.Seed = [32]byte(m.Seed)
	return b, nil
}
