package link

import (
	"context"
	"errors"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/fsm"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/store"
)

// A link is the secret URL at which guardians see a pupil's attendance. It is printed on paper, which other people may
// see. So a new device must also enter the last four digits of a guardian's phone number. This file checks those
// digits, locks the link after too many wrong attempts, and refuses a slip that has expired.

// askedDigits is how many of the last digits of a guardian's number open a link.
const askedDigits = 4

// These errors are returned for an attempt to open a link.
var (
	ErrWrongDigits = problem.New(problem.CodeWrongPassword, "These are not the last digits of a guardian's number.")
	ErrLocked      = problem.New(problem.CodeRateLimited, "The link is locked. A teacher can unlock it.")
	ErrExpired     = problem.New(problem.CodeNotNow, "The slip admits no new device. A teacher can unlock it.")
	ErrNoPhone     = problem.New(problem.CodeNotNow, "The school has no number of a guardian.")
)

// IsClosed reports whether err is a reason why a link accepts no attempts; see Entrance.Closed.
func IsClosed(err error) bool {
	return errors.Is(err, ErrExpired) || errors.Is(err, ErrLocked) || errors.Is(err, ErrNoPhone)
}

// Visit is a device's request for a link.
type Visit struct {
	Code string // the part of the URL that contains the pupil's id and the secret
	// Outside identifies the network of a visitor who connects from outside the school, through a tunnel. It is "" at
	// school. Wrong attempts from outside are counted separately.
	Outside string
}

// Entrance contains what a valid link reveals before a device has opened it with the digits of a phone number.
type Entrance struct {
	Pupil     uint64
	TriesLeft int
	Closed    error // ErrExpired, ErrLocked or ErrNoPhone; nil if a device may try

	link    attendance.Link
	visitor string // a hash of Visit.Outside, under which wrong attempts are counted; "" at school
	phones  []attendance.PhoneNumber
}

// Find returns the entrance of the link of a visit, or access.ErrNoLink. It changes nothing.
func Find(ctx context.Context, n *access.Cluster, v Visit, how cluster.Read) (e Entrance, err error) {
	err = n.View(ctx, how, func(tx *store.ReadTx) (err error) {
		today, _ := tx.Params().Zone.Day(attendance.MillisOf(n.Clock.Now()))
		e, err = readEntrance(tx, v, today)
		return err
	})
	return e, err
}

func readEntrance(tx *store.ReadTx, v Visit, today attendance.Day) (e Entrance, err error) {
	pupil, secret, ok := attendance.ParseLinkCode(v.Code)
	if !ok {
		return e, access.ErrNoLink
	}
	link, err := fsm.OpenLink(tx, pupil)
	if err != nil && !errors.Is(err, store.ErrNotFound) {
		return e, err
	}
	if !link.HasSecret(secret) {
		return e, access.ErrNoLink
	}

	e = Entrance{Pupil: pupil, link: link}
	if v.Outside != "" {
		e.visitor = link.Tag(v.Outside)
	}
	e.TriesLeft = link.TriesLeft(e.visitor, today)

	e.phones, err = phonesOf(tx, pupil)
	if err != nil {
		return Entrance{}, err
	}
	expiry, err := tx.SlipExpiry(link, today)
	if err != nil {
		return Entrance{}, err
	}
	switch {
	case today >= expiry:
		e.Closed = ErrExpired
	case e.TriesLeft == 0:
		e.Closed = ErrLocked
	case len(e.phones) == 0:
		e.Closed = ErrNoPhone
	}
	return e, nil
}

// Open records an attempt to open a link with the last digits of a guardian's phone number. If the digits are right, it
// returns the token for the device. index is the Raft index of the attempt, and is also set with ErrWrongDigits. Open
// needs a quorum.
func Open(ctx context.Context, n *access.Cluster, v Visit, digits string) (token string, index uint64, err error) {
	e, err := Find(ctx, n, v, access.Strong)
	if err != nil {
		return "", 0, err
	}
	if e.Closed != nil {
		return "", 0, e.Closed
	}
	digits = strings.NewReplacer(" ", "", "-", "").Replace(digits)
	if len(digits) != askedDigits || strings.Trim(digits, "0123456789") != "" {
		return "", 0, problem.InvalidField("digits", invalid.Digits, askedDigits)
	}

	// The attempt is wrong unless a number ends in the digits. It is committed before the device learns the result.
	try := attendance.Link{UserID: e.Pupil, Change: attendance.LinkMissed, Secret: e.link.Secret, Visitor: e.visitor}
	var signIn attendance.SignInID
	for _, phone := range e.phones {
		if strings.HasSuffix(string(phone), digits) {
			try.Change, signIn = attendance.LinkOpened, e.link.SignIn(phone)
			break
		}
	}
	if index, err = submitAttempt(ctx, n, try); err != nil {
		return "", 0, err
	}
	if try.Change != attendance.LinkOpened {
		return "", index, ErrWrongDigits
	}

	_, err = n.Node.Read(ctx, cluster.Read{}, func(tx *store.ReadTx) error {
		secret, err := access.SignInSecret(tx)
		if err != nil {
			return err
		}
		token = access.GuardianToken(secret, e.Pupil, signIn)
		return nil
	})
	return token, index, err
}

// submitAttempt commits an attempt, so that it is counted. Its errors are the same for right and for wrong digits. It
// uses a random idempotency key, because a client that could repeat a key would learn the result of an attempt without
// having it counted.
func submitAttempt(ctx context.Context, n *access.Cluster, try attendance.Link) (index uint64, err error) {
	key, err := access.NewKey(n.Rand)
	if err != nil {
		return 0, err
	}
	result, err := n.Submit(ctx, attendance.Command{
		Principal: attendance.Principal{Kind: attendance.GuardianPrincipal, ID: try.UserID},
		Key:       key, Node: n.Node.Name(), Body: attendance.PutFact{Content: try},
	})
	switch {
	case err != nil:
		return 0, access.Uncertain(err)
	case result.Outcome.Reason == attendance.TooMany:
		return 0, ErrLocked
	case result.Outcome.Status != attendance.DoneStatus:
		return 0, access.ErrNoLink
	}
	return result.Index, nil
}
