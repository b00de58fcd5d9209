package attendance

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"strings"

	"hadir/attendance/invalid"
)

// Limits of attendance machines.
const (
	MaxMachineLines = 100     // of a command
	MaxPIN          = 24      // bytes, as in the machines
	MaxStamp        = 32      // bytes
	MaxBundle       = 500_000 // lines; more than the memory of a machine
)

// CheckSerial returns an invalid.Field named serial unless s can be the serial number of a machine.
func CheckSerial(s string) error { return checkWord("serial", s, MaxIdentifier) }

// CheckStamp returns an invalid.Field named stamp unless s can be the stamp of a machine.
func CheckStamp(s string) error { return checkWord("stamp", s, MaxStamp) }

// MachineHash returns the Token.Hash of a machine. No secret of another device has this hash.
func MachineHash(serial string) [32]byte { return sha256.Sum256([]byte("machine " + serial)) }

// MachineLine is one check-in in the memory of a machine.
type MachineLine struct {
	PIN  string
	Wall Millis // the machine's wall clock, read as UTC
	Kind Kind   // of the button that was pressed; 0 for none
}

// Badge returns the PIN as an identifier.
func (l MachineLine) Badge() Identifier { return Identifier{MachinePIN, l.PIN} }

// Key returns the idempotency key of a machine's line: a UUID of version 8 that begins with the time, so keys sort by
// it. The rest is a salted hash, so streams and exports reveal neither serial number nor PIN.
func (l MachineLine) Key(machine Token) string {
	sum := sha256.Sum256(EncodeRow(machine.Salt[:], &machine.Serial, &l.PIN, &l.Wall))
	sum[0], sum[2] = 0x80|sum[0]&0x0f, 0x80|sum[2]&0x3f // version and variant
	return fmt.Sprintf("%s-%x-%x-%x", LineKeyPrefix(l.Wall), sum[:2], sum[2:4], sum[4:10])
}

// LineKeyPrefix returns how the keys of all lines with a time begin.
func LineKeyPrefix(wall Millis) string { return fmt.Sprintf("%08x-%04x", wall>>16, wall&0xffff) }

// Check returns an error unless a command can have the line.
func (l MachineLine) Check() error {
	if !inRange(l.Wall) || l.Kind > Out {
		return errors.New("time or type of a line is out of range")
	}
	return checkWord("machine_pin", l.PIN, MaxPIN)
}

func (l *MachineLine) canon(c codec) { c.fields(&l.PIN, &l.Wall, (*uint8)(&l.Kind)) }

// Upload adds lines to the bundle of the machine that sends it, and sets its stamp. Lines that are in the bundle or were
// decided have no effect.
type Upload struct {
	Lines []MachineLine
	Stamp string // how far the machine has sent its memory, in a form of its own; "" keeps the present one
}

// DecideLines takes lines out of the bundle of a machine, for good. With Accept each becomes a check-in of its Kind,
// and those that cannot stay in the bundle.
type DecideLines struct {
	MachineID uint64 // of its token
	Accept    bool
	Lines     []MachineLine
}

func (b Upload) check() error {
	if b.Stamp != "" {
		if err := CheckStamp(b.Stamp); err != nil {
			return err
		}
	}
	return checkLines(b.Lines, false)
}

func (b DecideLines) check() error {
	return errors.Join(need("machine id", b.MachineID), checkLines(b.Lines, b.Accept))
}

func checkLines(lines []MachineLine, needKind bool) error {
	if len(lines) > MaxMachineLines {
		return fmt.Errorf("more than %d lines", MaxMachineLines)
	}
	for _, l := range lines {
		if needKind && l.Kind == 0 {
			return errors.New("type of a line is missing")
		}
		if err := l.Check(); err != nil {
			return err
		}
	}
	return nil
}

func (b Upload) canon(c codec) {
	items(c, &b.Lines, MaxMachineLines, (*MachineLine).canon)
	c.fields(&b.Stamp)
}

func (b DecideLines) canon(c codec) {
	c.fields(&b.MachineID, &b.Accept)
	items(c, &b.Lines, MaxMachineLines, (*MachineLine).canon)
}

// CanAccept reports whether a person can accept a line with a time: it is in the past, within the school years that
// are kept, and far enough above the floor for the rule.
func (p Params) CanAccept(level uint32, t, clock, floor Millis) bool {
	today, _ := p.Zone.Day(clock)
	return t <= clock && t >= p.Zone.StartFor(level, p.FirstKeptDay(today)) && p.NeighboursKept(t, floor)
}

// checkWord returns an invalid.Field unless s has 1 … maxBytes printable ASCII characters other than spaces.
func checkWord(field, s string, maxBytes int) error {
	switch {
	case s == "":
		return invalid.New(field, invalid.Missing)
	case len(s) > maxBytes:
		return invalid.New(field, invalid.TooLong, maxBytes)
	case !printable(s) || strings.Contains(s, " "):
		return invalid.New(field, invalid.NotWord)
	}
	return nil
}
