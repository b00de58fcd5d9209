package people

import (
	"cmp"
	"errors"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/grade"
	"github.com/hadir-school/hadir/attendance/names"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/store"
)

// This file finds people by what a user types: a part of a name, an email address or an identifier such as a pupil's
// number. [Search] serves a search box, and [Match] resolves a text to one person if it can. The file also returns
// pages of people and groups in the order of their names. Each function covers only the people whom the caller may see,
// unless it takes a plain transaction.

// search is a search query for people.
type search struct {
	folded string // case-folded query, for email addresses and identifiers
	key    string // query normalized by [names.Key], for names

	// name and label are the parts of a query such as "Budi (4711)", which is how lists show a namesake. name is
	// normalized like key.
	name, label string

	byWords bool // names match as in [names.FindWords]
}

func newSearch(text string) search {
	text = strings.TrimSpace(text)
	q := search{folded: attendance.Fold(text), key: names.Key(text)}
	if i := strings.LastIndex(text, "("); i > 0 && strings.HasSuffix(text, ")") {
		q.name, q.label = names.Key(text[:i]), text[i+1:len(text)-1]
	}
	return q
}

// isLabelOf reports whether the query is a user's name followed by their nickname, pupil number or #id in brackets.
func (q search) isLabelOf(u attendance.User, name string) bool {
	if q.label == "" || q.name != name {
		return false
	}
	labels := []string{u.Nickname, u.NIS, u.NISN, "#" + strconv.FormatUint(u.ID, 10)}
	return slices.ContainsFunc(labels, func(label string) bool { return strings.EqualFold(label, q.label) })
}

// fit returns how well the query matches a user. It tries the name, then a whole identifier, then a part of the email
// address, and finally, if byWords is set, the separate words of the name. name must be the user's name as normalized
// by [names.Key].
func (q search) fit(u attendance.User, name string) names.Fit {
	if q.isLabelOf(u, name) {
		return names.Whole
	}
	if fit := names.Find(q.key, name); fit != names.None || q.folded == "" {
		return fit
	}
	if slices.ContainsFunc(u.Identifiers(), func(id attendance.Identifier) bool {
		return strings.EqualFold(id.Value, q.folded)
	}) {
		return names.WordStart
	}
	if strings.Contains(attendance.Fold(u.Email), q.folded) {
		return names.Inside
	}
	if q.byWords {
		return names.FindWords(q.key, name)
	}
	return names.None
}

// rank is a user's sort key in a list: active people first, then the better match, then by name.
type rank struct {
	active bool
	fit    names.Fit
	name   string // normalized by [names.Key]
	id     uint64
}

func rankOf(u attendance.User) rank { return rank{active: u.Active, name: names.Key(u.Name), id: u.ID} }

func (a rank) compare(b rank) int {
	switch {
	case a.active && !b.active:
		return -1
	case b.active && !a.active:
		return 1
	}
	return cmp.Or(cmp.Compare(b.fit, a.fit), strings.Compare(a.name, b.name), cmp.Compare(a.id, b.id))
}

// top keeps the best ranks that it receives, up to a limit.
type top struct {
	limit int
	ranks []rank // ascending
	more  bool   // further ranks were dropped because of the limit
}

func (t *top) add(r rank) {
	if i, _ := slices.BinarySearchFunc(t.ranks, r, rank.compare); i < t.limit {
		t.ranks = slices.Insert(t.ranks, i, r)
	} else {
		t.more = true
	}
	if len(t.ranks) > t.limit {
		t.ranks, t.more = t.ranks[:t.limit], true
	}
}

func (t *top) read(tx *store.ReadTx) (Found, error) {
	found := Found{More: t.more}
	for _, r := range t.ranks {
		u, err := tx.User(r.id)
		if err != nil {
			return Found{}, err
		}
		found.Users = append(found.Users, u)
	}
	return found, nil
}

// Found contains the first users of a list, and whether more follow.
type Found struct {
	Users []attendance.User
	More  bool
}

// eachUser calls visit for each user whom the caller may see. If an index exists for f, it may skip users who do not
// match f, but visit must still apply the filter. Card numbers and PINs are masked as in [Users], except for the front
// desk, which needs them to look up the owner of a found card.
func eachUser(s *access.Scope, f UserFilter, visit func(attendance.User)) error {
	read := shownPage
	if s.IsFrontDesk() {
		read = userPage
	}

	for after := uint64(0); ; {
		page, err := read(s, f, after)
		if err != nil {
			return err
		}
		for _, u := range page {
			visit(u)
		}
		if len(page) < store.MaxPage {
			return nil
		}
		after = page[len(page)-1].ID
	}
}

// UsersByName returns a page of the users that a filter selects: active people first, and then by name.
// It searches names by words.
func UsersByName(s *access.Scope, f UserFilter, after uint64, limit int) ([]attendance.User, uint64, error) {
	if err := f.check(s); err != nil {
		return nil, 0, err
	}
	f.text.byWords = true
	return pageByName(unchecked.Tx(s), after, limit, func(visit func(attendance.User)) error {
		return eachUser(s, f, func(u attendance.User) {
			if f.keeps(u) {
				visit(u)
			}
		})
	})
}

// ActiveTeachers returns all active teachers whom the caller may see, by name.
func ActiveTeachers(s *access.Scope) ([]attendance.User, error) {
	all, _, err := UsersByName(s, UserFilter{Role: attendance.Teacher, Active: new(true)}, 0, math.MaxInt)
	return all, err
}

// ByName returns a page of some users: active people first, and then by name.
func ByName(s *access.Scope, users []uint64, after uint64, limit int) ([]attendance.User, uint64, error) {
	if err := s.NeedEveryone(); err != nil {
		return nil, 0, err
	}
	tx := unchecked.Tx(s)
	return pageByName(tx, after, limit, func(visit func(attendance.User)) error {
		for _, id := range users {
			u, err := tx.User(id)
			if err != nil {
				return err
			}
			visit(u)
		}
		return nil
	})
}

// pageByName returns up to limit of the users that each visits, in rank order, after the user with the id after. next
// is the id after which the list continues, or 0.
func pageByName(tx *store.ReadTx, after uint64, limit int, each func(visit func(attendance.User)) error) (
	users []attendance.User, next uint64, err error,
) {
	var last rank
	if after != 0 {
		u, err := tx.User(after)
		if err != nil {
			return nil, 0, err
		}
		last = rankOf(u)
	}
	page := top{limit: limit}
	if err := each(func(u attendance.User) {
		if r := rankOf(u); after == 0 || r.compare(last) > 0 {
			page.add(r)
		}
	}); err != nil {
		return nil, 0, err
	}

	found, err := page.read(tx)
	if err != nil {
		return nil, 0, err
	}
	if found.More {
		next = found.Users[limit-1].ID
	}
	return found.Users, next, nil
}

// GroupsByName returns a page of the groups that match f, in natural order of class names (see [grade.Sort]). The page
// follows the group with the id after. If that group is no longer in the list, the page starts at the beginning. Names
// are matched word by word, as in [grade.FitsWords].
func GroupsByName(s *access.Scope, f GroupFilter, after uint64, limit int) ([]attendance.Group, uint64, error) {
	groups, err := s.VisibleGroups()
	if err != nil {
		return nil, 0, err
	}
	groups = slices.DeleteFunc(groups, func(g attendance.Group) bool { return !f.keeps(g, grade.FitsWords) })
	grade.Sort(groups, func(g attendance.Group) string { return g.Name })
	// IndexFunc returns -1 if the group is missing, so the page then starts at 0.
	groups = groups[1+slices.IndexFunc(groups, func(g attendance.Group) bool { return g.ID == after }):]
	if len(groups) <= limit {
		return groups, 0, nil
	}
	return groups[:limit], groups[limit-1].ID, nil
}

// maxMatches is the number of people that a search offers.
const maxMatches = 20

// Search returns the active users who match text and for whom keep returns true, with the best match first. A nil keep
// accepts all users. Names are matched word by word, as in [names.FindWords]. An exact match does not exclude partial
// matches: "Rahmat" also finds Rahmat Hidayat.
func Search(s *access.Scope, text string, keep func(attendance.User) bool) (Found, error) {
	named, _, err := mentioned(s, text)
	if err != nil {
		return Found{}, err
	}
	q, best := newSearch(text), top{limit: maxMatches}
	q.byWords = true
	if err := eachUser(s, UserFilter{}, func(u attendance.User) {
		if !u.Active || (keep != nil && !keep(u)) {
			return
		}
		r := rankOf(u)
		if r.fit = q.fit(u, r.name); u.ID == named.ID {
			r.fit = names.Whole
		}
		if r.fit != names.None {
			best.add(r)
		}
	}); err != nil {
		return Found{}, err
	}
	return best.read(unchecked.Tx(s))
}

// Match returns, for each text, the users to whom it may refer, with active users first. A text of the form #id matches
// only the user with that id. Any other text matches the active user with that sign-in name, or else the users with
// exactly that name, or else all partial matches. If only deactivated users match exactly and an active user matches
// partially, the partial matches are included.
//
// Match scans the users at most once. It does not match names word by word, because callers act on the result when
// there is exactly one match.
func Match(s *access.Scope, texts ...string) ([]Found, error) {
	// Resolve the ids and sign-in names directly. open contains the texts that need a scan, by index.
	all, open := make([]Found, len(texts)), make(map[int]*candidates)
	for i, text := range texts {
		named, byID, err := mentioned(s, text)
		switch {
		case err != nil:
			return nil, err
		case named.Active, byID && named.ID != 0:
			all[i].Users = []attendance.User{named}
		case !byID:
			open[i] = &candidates{newSearch(text), named.ID, top{limit: maxMatches}, top{limit: maxMatches}}
		}
	}
	if len(open) == 0 {
		return all, nil
	}

	err := eachUser(s, UserFilter{}, func(u attendance.User) {
		r := rankOf(u)
		for _, c := range open {
			c.add(u, r)
		}
	})
	for i, c := range open {
		if err == nil {
			all[i], err = c.best().read(unchecked.Tx(s))
		}
	}
	return all, err
}

// candidates contains the users who match one text passed to Match.
type candidates struct {
	search
	leaver     uint64 // id of the deactivated user whose sign-in name is the text; 0 for none
	exact, all top    // the best exact matches, and the best matches of any kind
}

func (c *candidates) add(u attendance.User, r rank) {
	if r.fit = c.fit(u, r.name); u.ID == c.leaver {
		r.fit = names.Whole
	}
	if r.fit == names.Whole {
		c.exact.add(r)
	}
	if r.fit != names.None {
		c.all.add(r)
	}
}

// best returns the exact matches. It returns all matches instead if there is no exact match, or if only deactivated
// users match exactly and an active user matches partially.
func (c *candidates) best() *top {
	if len(c.exact.ranks) > 0 && c.exact.ranks[0].active == c.all.ranks[0].active {
		return &c.exact
	}
	return &c.all
}

// mentioned returns the user whom text identifies by sign-in name or by #id (see [Mention]). It returns the zero user
// if there is no such user, or if the caller may not see them. byID reports whether text has the form #id.
func mentioned(s *access.Scope, text string) (u attendance.User, byID bool, err error) {
	number, marked := strings.CutPrefix(text, "#")
	id, notNumber := strconv.ParseUint(number, 10, 63)
	if byID = marked && notNumber == nil; byID {
		u, err = unchecked.Tx(s).User(id)
	} else {
		u, err = unchecked.Tx(s).Holder(attendance.ParseLogin(text))
	}
	if errors.Is(err, store.ErrNotFound) || (err == nil && !s.Sees(u.ID)) {
		return attendance.User{}, byID, nil
	}
	return u, byID, err
}
