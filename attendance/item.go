package attendance

import (
	"errors"
	"fmt"
	"strings"

	"github.com/hadir-school/hadir/attendance/pb"
)

// SecretPrefix is the name prefix of items whose values are encrypted.
const SecretPrefix = "secret/"

// NoStaffItem is the name of the item that disables staff attendance. The state machine records the days on which the
// item exists. On those days, staff are neither present nor absent.
const NoStaffItem = "no-staff-attendance"

// RemoteAccessItem is the name of the item that says how the internet reaches the school.
const RemoteAccessItem = "home/settings"

// BarcodesItem is the name of the item that makes kiosks accept a pupil's number as a card, while its value is true.
const BarcodesItem = "barcodes"

// Limits of items.
const (
	MaxItemName  = 128
	MaxItemBytes = 256 << 10
	MaxItems     = 256
)

// Actions of the audit events about items. The subject is the name of the item.
const (
	ItemSetAction     = "item.set"
	ItemDeletedAction = "item.deleted"
)

// Item is a named value that all nodes share, such as the school's logo. No event contains an item's value, and the
// only item that affects decisions is NoStaffItem.
type Item struct {
	Name    string
	Value   []byte
	Version uint64 // number of the event that set the value; 0 for an item that does not exist
}

// PutItem is the command that sets an item, or deletes it if Value is empty. Outcome.Seq is the new version.
type PutItem struct {
	Name  string // lower-case letters, digits and . _ - /
	Value []byte
	// Compare makes the command a compare-and-swap: it is refused as FactChanged unless the item has Version.
	Compare bool
	Version uint64
}

// IfVersion returns a copy of the command that succeeds only if the item still has the given version. Version 0
// requires that the item does not exist.
func (b PutItem) IfVersion(version uint64) PutItem {
	b.Compare, b.Version = true, version
	return b
}

// Op implements Body.
func (PutItem) Op() Op { return OpPutItem }

func (b PutItem) check() error {
	switch {
	case b.Name == "" || len(b.Name) > MaxItemName,
		strings.Trim(b.Name, "abcdefghijklmnopqrstuvwxyz0123456789._-/") != "":
		return errors.New("item name is malformed")
	case len(b.Value) > MaxItemBytes:
		return fmt.Errorf("item has %d bytes, more than %d", len(b.Value), MaxItemBytes)
	case b.Version != 0 && !b.Compare:
		return errors.New("item has a version without a comparison")
	}
	return nil
}

func (b PutItem) canon(c codec) {
	c.fields(&b.Name, &b.Compare, &b.Version)
	c.w.Bytes(b.Value)
}

func (b PutItem) wire() message {
	return &pb.PutItem{Name: b.Name, Value: b.Value, Compare: b.Compare, Version: b.Version}
}
