package devices

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/pages/frontdesk"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/paths"
	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/people"
	"github.com/hadir-school/hadir/ui"
)

// This file contains the pages that assign ("enrol") chip cards to people. Card readers type the same card's number in
// different formats, such as decimal or hexadecimal. The reader test learns the format from a card that is already
// enrolled, and a cookie stores it in the browser. A badge is anything that identifies a person at a check-in, such as
// a chip card or an attendance machine's PIN.

func (s *Pages) cardRoutes() []auth.Route {
	test := page.New(s.Site, "admin", readReaderTest)
	enrolment := page.New(s.Site, "admin", readEnrolment, "user_id", "after")
	owner := page.New(s.Site, "desk", s.readCardOwner, "q")
	return []auth.Route{
		page.Get(paths.Cards, access.Admins, page.New(s.Site, "admin", readCards).Show),
		page.Get(paths.Cards+paths.Reader, access.Admins, test.Show), // before {id}, which would match
		page.Post(paths.Cards+paths.Reader, access.Admins, test.Form(testReader)),
		page.Get(auth.KioskPath+paths.Reader, access.Kiosks, test.Show),
		page.Post(auth.KioskPath+paths.Reader, access.Kiosks, test.Form(testReader)),
		page.Get(paths.Cards+"/{id}", access.Admins, enrolment.Show),
		page.Post(paths.Cards+"/{id}", access.Admins, enrolment.Form(enrol)),
		page.Get(paths.Desk+"/cards/{id}", access.FrontDesk, owner.Show),
		page.Post(paths.Desk+"/cards/{id}", access.FrontDesk, owner.Form(s.linkCard)),
	}
}

// readerCookie stores the format of the card reader that the browser uses.
const readerCookie = "hadir_reader"

// readerFormat returns the format of the browser's reader.
func readerFormat(r *auth.Request) attendance.CardFormat {
	cookie, err := r.HTTP.Cookie(readerCookie)
	if err != nil || !attendance.CardFormat(cookie.Value).IsKnown() {
		return attendance.UntestedFormat
	}
	return attendance.CardFormat(cookie.Value)
}

// keepReader returns the format of the browser's card reader, and renews its cookie.
func keepReader(r *auth.Request) attendance.CardFormat {
	format := readerFormat(r)
	if format != attendance.UntestedFormat {
		page.KeepChoice(r, readerCookie, string(format))
	}
	return format
}

// afterReaderTest returns the path of the page from which the reader test was opened.
func afterReaderTest(r *page.Request) string { return strings.TrimSuffix(r.Route.Path, paths.Reader) }

func readReaderTest(r *page.Request, d *ReaderTest) error {
	d.Path, d.Back = r.Route.Path, afterReaderTest(r)
	return nil
}

// testReader learns the format of a reader from one card, and stores it in the browser.
func testReader(r *page.Request, in *page.Form, _ *ReaderTest) (page.Next, error) {
	var format attendance.CardFormat
	if _, err := r.Read(cluster.Read{}, func(tx *access.Scope) (err error) {
		format, err = people.LearnFormat(tx, readerFormat(r.Request), in.Get("card"))
		return err
	}); err != nil {
		return nil, err
	}
	page.KeepChoice(r.Request, readerCookie, string(format))
	return page.GoTo(afterReaderTest(r)), nil
}

// readCards reads how many members of each group have a card.
func readCards(r *page.Request, d *Cards) error {
	d.Format = string(keepReader(r.Request))
	return r.ReadState(func(tx *access.Scope) error {
		d.Counting = page.CountingOn(tx.Params(), tx.Today())
		groups, err := people.Selection{}.Read(tx)
		if err != nil {
			return err
		}
		for _, g := range groups {
			if len(g.People) > 0 {
				d.Groups = append(d.Groups, cardGroup(g))
			}
		}
		d.Missing = LackingOf(paths.AllCards, people.WithoutCard(groups...))
		return nil
	})
}

func cardGroup(g people.Coming) CardGroup {
	missing := people.WithoutCard(g)
	return CardGroup{
		ID: g.ID, Name: g.Name, People: len(g.People), Cards: len(g.People) - len(missing),
		Missing: LackingOf(paths.WithID(paths.Print, g.ID), missing),
	}
}

// holderOf returns a user with their badge of the given kind, for display.
func holderOf(u attendance.User, kind attendance.IdentifierKind) CardHolder {
	badge := frontdesk.BadgeView(attendance.Identifier{Kind: kind, Value: u.Identifier(kind)})
	return CardHolder{
		ID: u.ID, Name: u.Name, Badge: badge, IsPrinted: u.PrintedCard != "", HasCard: u.HasBadge(),
	}
}

// readEnrolment reads the page that asks for one member's card. The parameter "user_id" selects the member. Otherwise
// it is the first member without a card who follows the member in "after". If both parameters are absent and the school
// has more printed cards than chip cards, the page sets d.Prints and selects no member.
func readEnrolment(r *page.Request, d *Enrolment) error {
	id, err := r.PathID()
	if err != nil {
		return err
	}
	picked, after := r.Params.ID("user_id"), r.Params.ID("after")
	d.Format = string(readerFormat(r.Request))
	err = r.ReadState(func(tx *access.Scope) error {
		lists, err := people.Selection{Group: id}.Read(tx)
		if err != nil {
			return err
		}
		d.CardGroup = cardGroup(lists[0])
		for _, u := range lists[0].People {
			d.Members = append(d.Members, holderOf(schoolday.Labelled(tx, u), attendance.Card))
		}
		if picked != 0 || after != 0 {
			return nil
		}

		printed, enrolled, err := people.CountCards(tx)
		if err != nil {
			return err
		}
		d.Prints = printed > enrolled
		return nil
	})
	if err != nil || d.Prints {
		return err
	}

	// last is the index of the member whose card was just saved or skipped, or -1. Digits is "" without a card.
	last := slices.IndexFunc(d.Members, func(m CardHolder) bool { return m.ID == after })
	if last >= 0 && d.Form.Done != "" {
		d.Saved = d.Members[last].Name
	}
	for i, m := range d.Members {
		if m.ID == picked || picked == 0 && i > last && m.Digits == "" {
			d.Turn = m
			break
		}
	}
	return nil
}

// eightDigits matches a card number that is valid both as decimal and as hexadecimal.
var eightDigits = regexp.MustCompile(`^\d{8}$`)

// enrolledCard parses the card number in text. named comes from the page's JavaScript. It is "typed" if a person has
// entered the number, or else the format that the JavaScript has learned from several cards. If the reader is untested,
// enrolledCard stores the learned format in the cookie, and without one it rejects an ambiguous number.
func enrolledCard(r *auth.Request, text, named string) (attendance.Identifier, error) {
	format, learned := keepReader(r), attendance.CardFormat(named)
	switch {
	case named == "typed":
		return attendance.ParseIdentifier(attendance.Card, text)
	case format != attendance.UntestedFormat:
	case learned == attendance.Decimal || learned == attendance.Hex:
		format = learned
		page.KeepChoice(r, readerCookie, named)
	case eightDigits.MatchString(attendance.BareCard(text)):
		return attendance.Identifier{}, invalid.New("card", invalid.NotCard)
	}
	return format.Parse(text)
}

// enrol sets the card of the user in the query, and continues with the next member. If another person has the card,
// the page offers to move it. That form names her in the field "from".
func enrol(r *page.Request, in *page.Form, d *Enrolment) (page.Next, error) {
	user, err := QueriedMember(r)
	if err != nil {
		return page.ErrorPage(err), nil
	}
	card, err := enrolledCard(r.Request, in.Get("card"), in.Get("format"))
	if err != nil {
		return nil, err
	}

	then := page.Done(paths.Cards+"/{id}", "enrolled", "after", fmt.Sprint(user))
	if in.Get("from") == "" {
		err = people.SetBadge(r.Context(), r.Caller, in.Key, user, card)
	} else {
		from, errFrom := in.Number("from", 63)
		if errFrom != nil {
			return nil, errFrom
		}
		then = page.Done(paths.Cards+"/{id}", "card_moved", "after", fmt.Sprint(user)).Naming(page.Details{User: from})
		err = people.MoveBadge(r.Context(), r.Caller, in.KeyFor("move"), from, user, card)
	}
	if taken, ok := errors.AsType[people.TakenError](err); ok {
		d.Holder = ui.Choice{ID: taken.Owner, Name: taken.Name}
	}
	return then, err
}

// QueriedMember returns the user in the query of a form whose path names a group.
func QueriedMember(r *page.Request) (uint64, error) {
	user := r.Params.ID("user_id")
	_, err := r.PathID()
	return user, cmp.Or(r.Params.Done(), err)
}

// readCardOwner reads the page on which staff search for the owner of an unknown card. The id in the path is the event
// of the rejected check-in.
func (s *Pages) readCardOwner(r *page.Request, d *CardOwner) error {
	d.Query = strings.TrimSpace(r.Params.Text("q"))
	seq, err := r.PathID()
	if err := cmp.Or(err, r.Params.Done()); err != nil {
		return err
	}
	return r.Find(r.Context(), func(tx *access.Scope) (err error) {
		var badge attendance.Identifier
		if d.UnknownCard, badge, err = frontdesk.ReadUnknownCard(tx, s.FormerCards, seq); err != nil {
			return err
		}
		text := d.Query
		// The number is one user's card and another user's barcode, so search for it by default.
		if badge.Kind == attendance.Ambiguous {
			text = cmp.Or(text, badge.Value)
		}
		if text == "" {
			return nil
		}
		mayLink := func(u attendance.User) bool { return people.MayLinkBadge(r.Caller, u) }
		found, err := people.Search(tx.ToView(tx.Today().Only()), text, mayLink)
		if err != nil {
			return err
		}
		d.More = found.More
		for _, u := range found.Users {
			class, err := schoolday.ClassOf(tx, u.ID)
			if err != nil {
				return err
			}
			if u, err = tx.Shown(u); err != nil {
				return err
			}

			holder := CardHolder{ID: u.ID, Name: tx.NameInClass(u.ID, u.Name)}
			// Show the person's current badge of this kind. A scanned code cannot be assigned, so it has nothing to
			// replace.
			if !badge.Kind.IsScanned() {
				holder = holderOf(schoolday.Labelled(tx, u), badge.Kind)
			}
			holder.Class = class
			d.Found = append(d.Found, holder)
		}
		return nil
	})
}

// linkCard assigns the badge of the check-in in the path to a user.
func (s *Pages) linkCard(r *page.Request, in *page.Form, _ *CardOwner) (page.Next, error) {
	seq, errSeq := r.PathID()
	user, err := in.Number("user_id", 63)
	if err := cmp.Or(errSeq, err); err != nil {
		return nil, err
	}

	link := people.BadgeLink{Seq: seq, User: user, Revives: in.Values.Has("confirmed")}
	replaces, err := people.LinkBadge(r.Context(), r.Caller, in.Key, s.FormerCards, link)
	if err != nil {
		return nil, err
	}
	if replaces {
		return page.Done(paths.Desk, "card_relinked").Naming(page.Details{User: user}).Undoable(in.Key), nil
	}
	return page.Done(paths.Desk, "card_linked").Naming(page.Details{User: user}).Undoable(in.Key), nil
}
