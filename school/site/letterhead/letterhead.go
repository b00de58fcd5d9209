// Package letterhead stores the logo and header lines of the school's printed documents.
//
// An uploaded image is never stored or served as received. It is decoded within size limits, scaled down and
// re-encoded, which also strips metadata such as the location and author.
package letterhead

import (
	"context"
	"errors"
	"regexp"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/attendance/names"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/site/items"
	"github.com/hadir-school/hadir/school/structure"
)

// Letterhead contains the text that is printed around the school's name. Each field may be empty.
type Letterhead struct {
	Above   []string `json:"above,omitempty"`   // lines above the name, such as the province or the foundation
	Address []string `json:"address,omitempty"` // lines below it
	Place   string   `json:"place,omitempty"`   // the town, printed before the date of a signature
	Phone   string   `json:"phone,omitempty"`   // the school's number, shown to guardians
	// Principal and NIP, the employee number, are printed below the principal's signature. They replace the name and
	// the number of the teacher who is recorded as the principal.
	Principal string `json:"principal,omitempty"`
	NIP       string `json:"nip,omitempty"`
}

// Limits of a letterhead, so that a printed attendance report still fits its page.
const (
	maxLines     = 2
	maxLineBytes = 100
	maxNIPBytes  = 30
)

// phonePattern matches a number as a school writes it, such as (0266) 531-001.
var phonePattern = regexp.MustCompile(`^\(?\+?([0-9][ ().-]{0,2}){4,14}[0-9]$`)

// Dial returns Phone as a phone dials it.
func (l Letterhead) Dial() string {
	return strings.NewReplacer(" ", "", "(", "", ")", "", ".", "", "-", "").Replace(l.Phone)
}

// Names reports whether Principal refers to u: the NIPs are equal, or Principal contains u's name, perhaps among
// academic titles.
func (l Letterhead) Names(u attendance.User) bool {
	words := func(name string) string { return " " + names.Key(name) + " " }
	return l.HasNIPOf(u) || strings.Contains(words(l.Principal), words(u.Name))
}

// HasNIPOf reports whether NIP is the number of u.
func (l Letterhead) HasNIPOf(u attendance.User) bool {
	digits := func(nip string) string { return strings.ReplaceAll(nip, " ", "") }
	return l.NIP != "" && digits(l.NIP) == digits(u.NIP)
}

var stored = items.Plain[Letterhead]("letterhead")

// Get returns the letterhead, which is zero until one is set.
func Get(tx structure.Reader) (Letterhead, error) {
	l, _, err := stored.Get(unchecked.Tx(tx))
	return l, err
}

// Set replaces the letterhead, or returns an invalid.Field. key is the request's idempotency key. The caller must be an
// administrator.
func Set(ctx context.Context, c *access.Caller, key string, l Letterhead) error {
	if err := l.check(); err != nil {
		return err
	}
	put, err := stored.Put(l)
	if err == nil {
		_, err = c.Change(ctx, key, put)
	}
	return err
}

func (l Letterhead) check() error {
	if l.NIP != "" && l.Principal == "" {
		return invalid.New("principal", invalid.Missing)
	}
	if l.Phone != "" && !phonePattern.MatchString(l.Phone) {
		return invalid.New("school_phone", invalid.Malformed)
	}
	return errors.Join(
		checkLines("above", l.Above), checkLines("address", l.Address),
		attendance.CheckText("place", l.Place, maxLineBytes),
		attendance.CheckText("principal", l.Principal, maxLineBytes),
		attendance.CheckText("principal_nip", l.NIP, maxNIPBytes),
	)
}

func checkLines(field string, lines []string) error {
	if len(lines) > maxLines {
		return invalid.New(field, invalid.TooLong, maxLines*maxLineBytes)
	}
	for _, line := range lines {
		if err := attendance.CheckText(field, line, maxLineBytes); err != nil {
			return err
		}
	}
	return nil
}

// Lines returns the lines of a typed text, without empty ones and with single spaces.
func Lines(text string) (lines []string) {
	for line := range strings.Lines(text) {
		if words := strings.Fields(line); len(words) > 0 {
			lines = append(lines, strings.Join(words, " "))
		}
	}
	return lines
}
