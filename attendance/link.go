package attendance

import (
	"cmp"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"github.com/hadir-school/hadir/attendance/invalid"
)

// Parents have no accounts. They see their child's attendance at a secret URL, the link, which the school hands out on
// paper. Because paper can be lost, a new device must also enter digits of the guardian's phone number. This file
// defines the link, and limits the guesses at those digits. A link is stored as a [Fact].

// The teacher who prints a link knows the digits, too. So the paper, called the slip, admits new devices only for some
// days. A slip that is issued on 1 March admits them until 30 March. Devices that have opened it keep working.
const (
	SlipDays     = 30 // from the day on which the link is issued or replaced
	UnlockedDays = 7  // from the day on which a teacher unlocks it
)

// OlderSlipsItem is the name of the [Item] that marks a school with links from below SlipLevel. Its version is the
// last event before the upgrade.
const OlderSlipsItem = "older-slips"

// Limits on attempts to open a guardian link. They also limit the number of events that the holder of a link can cause.
const (
	MaxWrongTries = 5  // consecutive failures; the link is then locked until a teacher unlocks it
	MaxDailyTries = 30 // successful or not; the link is then locked for the rest of the day
)

// MaxOutsideMisses limits the consecutive failed attempts of all internet clients together. Each client has
// MaxWrongTries, so it takes four clients to lock out the others. The link remains usable on the school's network.
const MaxOutsideMisses = 4 * MaxWrongTries

// visitorLen is the length of a [Link.Tag]. Its 15 bits tell a few clients apart, but cannot identify an IP address.
const visitorLen = 3

// The secret of a link is written in Crockford's alphabet, which has no two characters that look alike.
const (
	linkAlphabet  = "0123456789abcdefghjkmnpqrstvwxyz"
	linkSecretLen = 26 // 130 bits
	linkGroupLen  = 5  // characters between two hyphens of a code
)

// LinkChange is what a command does to a link. The values are append-only.
type LinkChange uint8

// Changes to a link.
const (
	LinkIssued   LinkChange = 1 // creates the link of a pupil who has none
	LinkReplaced LinkChange = 2 // creates it, or sets a new secret
	LinkUnlocked LinkChange = 3
	LinkOpened   LinkChange = 4 // a device has sent the right digits
	LinkMissed   LinkChange = 5 // a device has sent wrong digits
)

// String returns the name used in the API.
func (c LinkChange) String() string { return nameOf(linkChangeNames, c) }

var linkChangeNames = map[LinkChange]string{
	LinkIssued: "issued", LinkReplaced: "replaced", LinkUnlocked: "unlocked", LinkOpened: "opened",
	LinkMissed: "wrong_digits",
}

// isTry reports whether c is an attempt to open the link.
func (c LinkChange) isTry() bool { return c == LinkOpened || c == LinkMissed }

// Link is the secret URL at which guardians view a pupil's attendance. A pupil has at most one link. To open it on a
// new device, a guardian must also enter digits of their phone number, and the link counts those attempts. A command
// sets only the first four fields, and [Link.With] applies it.
type Link struct {
	UserID  uint64     // the pupil
	Change  LinkChange // the most recent change
	Secret  string
	Visitor string // the [Link.Tag] of an attempt from the internet; not kept in the state

	Wrong  uint8  // failed attempts on the school's network since the last success
	Day    Day    // day of the last attempt
	Tries  uint8  // attempts on Day, excluding failures from the internet
	Misses string // concatenated tags of the failures from the internet since the last success

	// Expires is the first day on which the slip admits no new device, unless an upgrade or a restore gives it more
	// time. It is 0 for a link from below SlipLevel.
	Expires Day
}

// IsIssued reports whether the link exists. A pupil without a link has the zero value.
func (l Link) IsIssued() bool { return l.Secret != "" }

var linkDescriptor = descriptor{
	name: "guardian_link", empty: Link{}, changesNoCodes: true, immutable: true, permanent: true,
}

// NewLinkSecret generates a secret for a link. random must be cryptographically secure.
func NewLinkSecret(random io.Reader) (string, error) {
	var b [linkSecretLen]byte
	if _, err := io.ReadFull(random, b[:]); err != nil {
		return "", fmt.Errorf("cannot generate the secret of a link: %w", err)
	}
	return linkSecretOf(b), nil
}

// linkSecretOf maps each random byte to a character of linkAlphabet.
func linkSecretOf(random [linkSecretLen]byte) string {
	for i, b := range random {
		random[i] = linkAlphabet[int(b)%len(linkAlphabet)]
	}
	return string(random[:])
}

// Code returns the part of the URL that identifies the link: the secret and the pupil's id, in hyphen-separated groups.
func (l Link) Code() string {
	var groups []string
	for group := range slices.Chunk(strconv.AppendUint([]byte(l.Secret), l.UserID, 10), linkGroupLen) {
		groups = append(groups, string(group))
	}
	return strings.Join(groups, "-")
}

// typedCode repairs the usual mistakes in a code that a person has copied from paper.
var typedCode = strings.NewReplacer("-", "", " ", "", "o", "0", "i", "1", "l", "1")

// ParseLinkCode is the inverse of [Link.Code]. It ignores case and hyphens.
func ParseLinkCode(code string) (pupil uint64, secret string, ok bool) {
	code = typedCode.Replace(Fold(code))
	if len(code) <= linkSecretLen {
		return 0, "", false
	}
	pupil, err := strconv.ParseUint(code[linkSecretLen:], 10, 48)
	return pupil, code[:linkSecretLen], err == nil
}

// HasSecret reports, in constant time, whether a text is the secret of the link.
func (l Link) HasSecret(text string) bool {
	return l.Secret != "" && hmac.Equal([]byte(l.Secret), []byte(text))
}

// SignIn returns the sign-in id shared by all devices of the guardian with the given phone number. Changing the secret
// or the number changes the id, which signs those devices out.
func (l Link) SignIn(phone PhoneNumber) SignInID {
	mac := hmac.New(sha256.New, []byte(l.Secret))
	mac.Write([]byte(phone))
	return SignInID(binary.BigEndian.Uint64(mac.Sum(nil)))
}

// IsLocked reports whether the link refuses all further attempts today. Devices that have already opened it keep
// working.
func (l Link) IsLocked(today Day) bool {
	return l.Wrong >= MaxWrongTries || (l.Day == today && l.Tries >= MaxDailyTries)
}

// Tag returns a short hash of an internet client's network, for use as Visitor.
func (l Link) Tag(network string) string {
	mac := hmac.New(sha256.New, []byte(l.Secret))
	mac.Write([]byte("visitor " + network))
	return linkSecretOf([linkSecretLen]byte(mac.Sum(nil)))[:visitorLen]
}

// WrongTries returns the number of failed attempts since the last success, from all networks.
func (l Link) WrongTries() int { return int(l.Wrong) + len(l.Misses)/visitorLen }

// TriesLeft returns how many more failed attempts a client may make today. visitor is a [Link.Tag], or "" for the
// school's network.
func (l Link) TriesLeft(visitor string, today Day) int {
	switch {
	case l.IsLocked(today):
		return 0
	case visitor == "":
		return MaxWrongTries - int(l.Wrong)
	}

	own := 0
	for tag := range slices.Chunk([]byte(l.Misses), visitorLen) {
		if string(tag) == visitor {
			own++
		}
	}
	return min(MaxWrongTries-own, MaxOutsideMisses-len(l.Misses)/visitorLen)
}

// IsLockedAnywhere reports whether the link is locked for the school's network or for any internet client.
func (l Link) IsLockedAnywhere(today Day) bool {
	for tag := range slices.Chunk([]byte(l.Misses), visitorLen) {
		if l.TriesLeft(string(tag), today) == 0 {
			return true
		}
	}
	return l.IsLocked(today)
}

// With returns the link after a command, or the reason to refuse the command. l is zero for a pupil without a link.
func (l Link) With(command Link, today Day) (Link, Reason) {
	exists := l.UserID != 0
	next := Link{UserID: command.UserID, Change: command.Change, Secret: cmp.Or(command.Secret, l.Secret)}
	next.Expires = l.Expires
	switch {
	case command.Change == LinkIssued && exists:
		// Another command has created the link first.
		return l, FactChanged
	case command.Change == LinkUnlocked && !exists:
		return l, UnknownFact
	case !command.Change.isTry():
		// Issuing, replacing or unlocking the link resets all counters.
		return next, NoReason
	case !l.HasSecret(command.Secret):
		// The remaining cases are attempts to open the link. This attempt has a secret that is not, or no longer,
		// valid.
		return l, UnknownFact
	case l.TriesLeft(command.Visitor, today) == 0:
		return l, TooMany
	case command.Change == LinkMissed && command.Visitor != "":
		// A failure from the internet counts only in Misses, so it cannot lock the link on the school's network.
		l.Change, l.Misses = LinkMissed, l.Misses+command.Visitor
		return l, NoReason
	}

	// Any other attempt counts towards the daily limit. A success clears the failures, because next has none.
	next.Day, next.Tries = today, 1
	if l.Day == today {
		next.Tries += l.Tries
	}
	if command.Change == LinkMissed {
		next.Wrong, next.Misses = l.Wrong+1, l.Misses
	}
	return next, NoReason
}

// Renewed returns the link with the time that its last change, made today, gives to the slip.
func (l Link) Renewed(today Day) Link {
	if l.Change == LinkUnlocked {
		l.Expires = max(l.Expires, today+UnlockedDays)
	} else if !l.Change.isTry() {
		l.Expires = today + SlipDays
	}
	return l
}

// Kind implements Content.
func (Link) Kind() FactKind { return LinkFact }

// Subject implements Content.
func (l Link) Subject() uint64 { return l.UserID }

// Days implements Content.
func (Link) Days() DayRange { return Always() }

// NamedGroups implements Content.
func (Link) NamedGroups() []uint64 { return nil }

func (l Link) erase() Content {
	l.Secret = ""
	return l
}

// chosen omits the secret from the hash that recognizes a retry, because each retry generates a new secret.
func (l Link) chosen() Content { return l.erase() }

func (l Link) check() error {
	isSecret := len(l.Secret) == linkSecretLen && strings.Trim(l.Secret, linkAlphabet) == ""
	isTag := len(l.Visitor) == visitorLen && strings.Trim(l.Visitor, linkAlphabet) == ""
	switch {
	case l.UserID == 0:
		return invalid.New("user_id", invalid.Missing)
	case l != Link{UserID: l.UserID, Change: l.Change, Secret: l.Secret, Visitor: l.Visitor}:
		return errors.New("only the state machine counts tries and days")
	case l.Visitor != "" && (!l.Change.isTry() || !isTag):
		return errors.New("visitor is malformed, or the change is not a try")
	case l.Change == LinkUnlocked && l.Secret != "", l.Change != LinkUnlocked && !isSecret:
		return errors.New("secret of the link is malformed")
	}
	return checkRange("change", l.Change, LinkIssued, LinkMissed)
}

// canon writes or reads the fields of the stored form. Fields that were added later are appended in further layouts,
// each with a pair of methods: has… reports whether the layout is needed, and canon… encodes it.
func (l Link) canon(c codec) Content {
	c.fields(&l.UserID, (*uint8)(&l.Change), &l.Wrong, (*int32)(&l.Day), &l.Tries)
	c.personalFields(&l.Secret)
	return l
}

func (l Link) hasLayout3() bool { return l.Visitor != "" || l.Misses != "" }

func (l Link) canonLayout3(c codec) Content {
	c.fields(&l.Visitor, &l.Misses)
	return l
}

func (l Link) hasLayout4() bool { return l.Expires != 0 }

func (l Link) canonLayout4(c codec) Content {
	c.fields((*int32)(&l.Expires))
	return l
}

// checkGuardian returns an error unless a guardian's command is about their own child, and is one of these:
//
//   - an attempt to open the link, which is the only command that needs no sign-in
//   - a change of the guardian's [Choice] of messages
//   - a request for leave, or its withdrawal
//   - a photo for such a request; the state machine checks whose request it belongs to
func (c Command) checkGuardian() error {
	// At most one of link, note and guardian is non-zero. A guardian's Principal.ID is the id of the pupil.
	put, _ := c.Body.(PutFact)
	link, _ := put.Content.(Link)
	note, _ := put.Content.(Note)
	guardian, _ := put.Content.(Guardian)
	isChoice := guardian.UserID == c.Principal.ID && guardian.hasLayout3() && put.ID != 0
	isLeave := note.UserID == c.Principal.ID && note.ByGuardian && (note.Code == Sick || note.Code == Excused)
	isPhoto := c.Body.Op() == OpPutPhotoPart || c.Body.Op() == OpPutPhoto
	isWithdrawal := note.State == Withdrawn || note.Rest == Withdrawn
	switch {
	case link.Change.isTry() && link.UserID == c.Principal.ID && c.Sender == Sender{}:
		return nil
	case !isChoice && !isLeave && !isPhoto:
		return errors.New("a guardian can only request leave for the own child")
	case c.Sender == Sender{} || c.Sender != Sender{SignIn: c.Sender.SignIn, Secret: c.Sender.Secret}:
		return errors.New("a guardian's request needs a session, without a role or epochs")
	case isChoice, isPhoto, note.State == Requested && put.ID == 0, isWithdrawal && put.ID != 0:
		// A request must be new (ID 0), and a withdrawal must name a stored request.
		return nil
	}
	return errors.New("a guardian can only send a request, or withdraw it")
}
