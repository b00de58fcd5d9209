package laws

import (
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"regexp"
	"strconv"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/internal/picture/picturetest"
)

// dice make the choices of one step. A choice depends only on the dice and on its name, so a step makes the same
// choices in another state of the school.
type dice uint64

func (d dice) roll(name string) int {
	sum := sha256.Sum256(fmt.Append(nil, uint64(d), " ", name))
	return int(binary.BigEndian.Uint32(sum[:]) >> 1)
}

// next returns other dice.
func (d dice) next() dice { return dice(d.roll("next")) }

// changes returns how many fields of a form an actor changes.
func (d dice) changes() int { return int(d % 3) }

func oneOf[T any](d dice, name string, values ...T) T { return values[d.roll(name)%len(values)] }

// markerPattern matches a text, a phone number without its prefix, and a longitude that the dice have made.
var markerPattern = regexp.MustCompile(`Rahasia[a-z]{6}|85700\d{6}|106\.7\d{3}7`)

// marker returns a unique word. It has no digits, so that it is valid as a name.
func (d dice) marker(name string) string {
	word, n := []byte("Rahasia"), d.roll(name)
	for range 6 {
		word = append(word, 'a'+byte(n%26))
		n /= 26
	}
	return string(word)
}

func (d dice) phone() string { return fmt.Sprintf("85700%06d", d.roll("phone")%1e6) }

func (d dice) longitude() string { return fmt.Sprintf("106.7%03d7", d.roll("longitude")%1e3) }

// letter returns a unique photo.
func (s *site) letter(d dice) string {
	return string(picturetest.JPEG(s.t, picturetest.Letter(64, 64, uint64(d)), 1))
}

// someDay returns a day in the closed month, or one near today.
func (s *site) someDay(d dice, name string) attendance.Day {
	today := s.today()
	return oneOf(d, name, closedDay, today-2, today-1, today, today, today+1, today+5)
}

var placeholders = regexp.MustCompile(`\$[a-z]+`)

// expand replaces the placeholders in a path or a body.
func (s *site) expand(template string, d dice) string {
	return placeholders.ReplaceAllStringFunc(template, func(name string) string {
		return fmt.Sprint(s.valueOf(name[1:], d))
	})
}

func (s *site) valueOf(name string, d dice) any {
	switch name {
	case "pupil":
		return pupilID
	case "teacher":
		return oneOf(d, name, homeroomID, otherTeacherID, coachID)
	case "class":
		return oneOf(d, name, classID, classID, otherClassID)
	case "group":
		return oneOf(d, name, classID, otherClassID, clubID, dormitoryID)
	case "today":
		return s.today()
	case "day":
		return s.someDay(d, name)
	case "past":
		return min(s.today(), s.someDay(d, name))
	case "until":
		return s.someDay(d, "day") + oneOf[attendance.Day](d, name, 0, 1, 4)
	case "soon":
		return s.today() + oneOf[attendance.Day](d, name, 0, 1, 2, 5)
	case "leave":
		return oneOf(d, name, "sick", "excused", "on_duty")
	case "absence":
		return oneOf(d, name, "missing", "sick")
	case "mark":
		return oneOf(d, name, "present", "late", "absent", "sick", "excused")
	case "text", "reason", "name":
		return d.marker(name)
	case "phone":
		return "0" + d.phone()
	case "longitude":
		return d.longitude()
	case "photo":
		return s.letter(d)
	case "latest":
		return s.lastSeq()
	case "event":
		return oneOf(d, name, s.eventsAbout(pupilID)...)
	case "note", "correction", "guardian", "lesson", "duty", "hours":
		return s.view().someID(kind(name), d)
	case "batch":
		return batchID
	case "roll":
		return s.view().someID(rollCall, d)
	}
	s.t.Fatalf("unknown placeholder $%s", name)
	return nil
}

// someID returns the id of an item, preferably of one about the pupil.
func (v *view) someID(k kind, d dice) string {
	var all, own []uint64
	for _, x := range v.items[k] {
		all = append(all, x.number("id"))
		if x.number("user_id") == pupilID {
			own = append(own, x.number("id"))
		}
	}
	if own != nil {
		all = own
	}
	if all == nil {
		return "1"
	}
	return strconv.FormatUint(oneOf(d, string(k), all...), 10)
}

// eventsAbout returns the seqs of the events about a person.
func (s *site) eventsAbout(person uint64) (seqs []uint64) {
	for _, e := range s.changesAfter(0) {
		if e.DataSubject() == person {
			seqs = append(seqs, e.Seq)
		}
	}
	return seqs
}
