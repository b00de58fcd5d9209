package attendance

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"hash/crc32"
	"iter"
	"math"
	"regexp"
	"strings"

	"github.com/hadir-school/hadir/attendance/invalid"
)

// An attendance machine is a fingerprint or face terminal that keeps its own log. It identifies a person by a number,
// the PIN, and uploads its log as lines of PIN and time. Lines that need a person's approval wait in the machine's
// bundle, a queue that hadir keeps for each machine. An administrator can also ask a machine to resend its whole log.
// Names in this file call that log the machine's memory.

// FileUploadedAction is the action of the audit event that precedes the lines of a file. Its subject is the name of the
// machine.
const FileUploadedAction = "machine.file_uploaded"

// Limits of attendance machines.
const (
	MaxMachineLines = 100     // per command
	MaxPIN          = 24      // bytes, as in the machines
	MaxStamp        = 32      // bytes
	MaxBundle       = 500_000 // lines that await approval; more than a machine can store
)

// CheckSerial returns an invalid.Field named serial unless s can be the serial number of a machine.
func CheckSerial(s string) error { return checkWord("serial", s, MaxIdentifier) }

// CheckStamp returns an invalid.Field named stamp unless s is a valid upload cursor; see [Upload.Stamp].
func CheckStamp(s string) error { return checkWord("stamp", s, MaxStamp) }

// MachineHash returns the Token.Hash of a machine, which identifies itself by its serial number instead of a secret.
// The prefix keeps the hash apart from those of other devices' secrets.
func MachineHash(serial string) [32]byte { return sha256.Sum256([]byte("machine " + serial)) }

// MachineLine is one check-in in the log of an attendance machine.
type MachineLine struct {
	PIN  string
	Wall Millis // the date and time that the machine showed, encoded as if they were UTC
	Kind Kind   // the button that was pressed; 0 for none
}

// buttons maps the status field of a line to a direction. The statuses 0 to 5 are arrival, departure, start of a break,
// end of a break, start of overtime and end of overtime.
var buttons = map[string]Kind{"0": In, "1": Out, "2": Out, "3": In, "4": In, "5": Out}

// ButtonOf returns the check-in type for the status field of a line, or 0 for an unknown status.
func ButtonOf(status string) Kind { return buttons[status] }

// UnreadableLine returns a placeholder for an uploaded text that lacks a readable PIN or time. Its time is 0, and its
// PIN consists of the beginning of the text and a hash of the whole text.
func UnreadableLine(text string) MachineLine {
	hash := fmt.Sprintf("~%08x", crc32.ChecksumIEEE([]byte(text)))
	beginning := []byte(text[:min(len(text), MaxPIN-len(hash))])
	for i, c := range beginning {
		if c <= ' ' || c > '~' {
			beginning[i] = '_'
		}
	}
	return MachineLine{PIN: string(beginning) + hash}
}

var unreadableHash = regexp.MustCompile(`~[0-9a-f]{8}$`)

// Unreadable reports whether the line is an UnreadableLine, and returns the beginning of its text.
func (l MachineLine) Unreadable() (beginning string, is bool) {
	if l.Wall != 0 || !unreadableHash.MatchString(l.PIN) {
		return "", false
	}
	return unreadableHash.ReplaceAllString(l.PIN, ""), true
}

// BarePIN normalizes a PIN. It strips the leading zeros from a numeric PIN, and converts any other PIN to lower case.
func BarePIN(pin string) string {
	if !isNumber(pin) {
		return Fold(pin)
	}
	// The last digit always stays, so 000 becomes 0.
	return strings.TrimLeft(pin[:len(pin)-1], "0") + pin[len(pin)-1:]
}

func isNumber(s string) bool { return s != "" && strings.Trim(s, "0123456789") == "" }

// PINSpellings yields a PIN of digits with each number of leading zeros that a machine can send, the shortest first.
// It yields any other PIN as it is.
func PINSpellings(pin string) iter.Seq[string] {
	return func(yield func(string) bool) {
		if !isNumber(pin) {
			yield(pin)
			return
		}
		for s := BarePIN(pin); yield(s) && len(s) < max(MaxPIN, len(pin)); {
			s = "0" + s
		}
	}
}

// Badge returns the PIN as an identifier by which a device checks a user in.
func (l MachineLine) Badge() Identifier { return Identifier{MachinePIN, l.PIN} }

// Key returns the idempotency key of a machine's line: a UUID of version 8 that begins with the time, so keys sort by
// it. The rest is a salted hash, so streams and exports reveal neither serial number nor PIN.
func (l MachineLine) Key(machine Token) string {
	sum := sha256.Sum256(EncodeRow(machine.Salt[:], &machine.Serial, &l.PIN, &l.Wall))
	sum[0], sum[2] = 0x80|sum[0]&0x0f, 0x80|sum[2]&0x3f // version and variant
	return fmt.Sprintf("%s-%x-%x-%x", LineKeyPrefix(l.Wall), sum[:2], sum[2:4], sum[4:10])
}

// LineKeyPrefix returns the common prefix of the keys of all lines with the given time.
func LineKeyPrefix(wall Millis) string { return fmt.Sprintf("%08x-%04x", wall>>16, wall&0xffff) }

// Check returns an error if the line is not valid in a command.
func (l MachineLine) Check() error {
	if !inRange(l.Wall) || l.Kind > Out {
		return errors.New("time or type of a line is out of range")
	}
	return checkWord("machine_pin", l.PIN, MaxPIN)
}

func (l *MachineLine) canon(c codec) { c.fields(&l.PIN, &l.Wall, (*uint8)(&l.Kind)) }

// MemoryStage is the progress of a request that a machine resend its full log. There are two ways to ask: a command to
// the machine, and a stamp (upload cursor) of 0 in the response to the handshake with which the machine connects.
type MemoryStage uint8

// The stages, in their order. The numbers are stored.
const (
	MemoryWanted    MemoryStage = 0
	MemoryRefused   MemoryStage = 1 // the machine cannot carry out the command
	MemoryCommanded MemoryStage = 2 // the machine has acknowledged the command
	MemoryRewound   MemoryStage = 3 // a handshake reset the stamp to 0, but the response may have been lost
	MemoryRepeated  MemoryStage = 4 // retrying: the machine gets the command, and stamp 0 in each handshake
	MemoryTaken     MemoryStage = 5 // after a handshake, the machine answered the command or resent old lines
)

// NeverAsked is the Memory.Request of a newly added machine, which has not been asked to resend its log. No real
// request has this number.
const NeverAsked = math.MaxUint32

// Memory is the state of the last request that a machine resend its full log.
type Memory struct {
	Request       uint64 // its number; 0 for none
	Stage         MemoryStage
	AccessControl bool // the machine is in access-control mode, which needs a different command
}

// Upload is the command that adds lines to the sending machine's bundle, the set of lines that await approval, and
// updates the machine's upload cursor. It ignores lines that are already pending or decided.
type Upload struct {
	Lines []MachineLine
	Stamp string // the machine's opaque upload cursor; "" keeps the stored cursor
	// Memory replaces the stored request state, unless it is zero or an earlier stage of the same request.
	// MemoryRewound and later stages clear the stored stamp.
	Memory Memory
	// IsMisdated means that the machine had delivered all lines up to a later time, so its clock was slow.
	IsMisdated bool
}

// DecideLines is the command that accepts or discards lines that await approval, and removes them from the machine's
// bundle. With Accept, each line becomes a check-in of its Kind. A line that cannot be accepted stays in the bundle.
type DecideLines struct {
	MachineID uint64 // id of the machine's token
	Accept    bool
	Lines     []MachineLine
	Shift     Millis // time correction added to each accepted line; the line keeps its key
}

func (b Upload) check() error {
	if b.Stamp != "" {
		if err := CheckStamp(b.Stamp); err != nil {
			return err
		}
	}
	if b.Memory.Stage > MemoryTaken || b.Memory.Request == 0 && b.Memory != (Memory{}) {
		return errors.New("request for the memory is malformed")
	}
	return checkLines(b.Lines, false)
}

func (b DecideLines) check() error {
	if b.Shift != 0 && (!b.Accept || b.Shift < -MaxMillis || b.Shift > MaxMillis) {
		return errors.New("time correction is out of range, or applies to discarded lines")
	}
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

// The canon methods write the input of the hash that recognizes a retry ([Command.BodyHash]). A field that a later
// release added is written only if it is set, so that older commands keep their hash.
func (b Upload) canon(c codec) {
	items(c, &b.Lines, MaxMachineLines, (*MachineLine).canon)
	c.fields(&b.Stamp)
	if b.Memory != (Memory{}) {
		c.fields(&b.Memory.Request, (*uint8)(&b.Memory.Stage), &b.Memory.AccessControl)
	}
}

func (b DecideLines) canon(c codec) {
	c.fields(&b.MachineID, &b.Accept)
	items(c, &b.Lines, MaxMachineLines, (*MachineLine).canon)
	if b.Shift != 0 {
		c.fields(&b.Shift)
	}
}

// CanAccept reports whether a line dated t can be accepted manually. t must not be later than clock, and must lie
// within the retained school years. Check-ins before floor may have been deleted, so t must also be far enough above
// floor to check for duplicates. level is the cluster's command level; see [Level].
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
