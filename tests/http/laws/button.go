package laws

import (
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/hadir-school/hadir/tests/http/presstest"
	"github.com/hadir-school/hadir/tests/http/world"
)

// button is the action of a form.
type button struct {
	presstest.Button
	dice  dice
	known []string // the kinds of the buttons on its page
}

// open returns a page with its buttons. A page that the actor may not see has none.
func (s *site) open(who actor, address string) []presstest.Button {
	page, err := s.browser(who).Visit(s.t.Context(), origin+address)
	s.must(err)
	if page.Status != http.StatusOK {
		return nil
	}
	return s.buttonsOn(page)
}

func (s *site) buttonsOn(page presstest.Page) []presstest.Button {
	buttons, err := page.Buttons()
	s.must(err)
	return slices.DeleteFunc(buttons, func(b presstest.Button) bool { return isLeftOut(b.Action().Path) })
}

// chooseButton opens a page, and fills in a form. It reports false if the page lacks the step's button.
func (s *site) chooseButton(step Step) (_ action, ok bool) {
	d := step.dice
	all := s.open(step.who, s.expand(step.page, d))
	candidates := slices.DeleteFunc(slices.Clone(all), func(b presstest.Button) bool {
		if step.button == "" {
			return !b.IsInMain()
		}
		return !strings.HasPrefix(b.Kind(), step.button)
	})
	if len(candidates) == 0 {
		return nil, false
	}
	b := s.vary(s.fill(pick(candidates, d), d), d)
	return button{s.set(b, step.fields), d, kindsOfButtons(all)}, true
}

// set gives some fields the values of a query. An empty value unticks a box.
func (s *site) set(b presstest.Button, query string) presstest.Button {
	values, err := url.ParseQuery(query)
	s.must(err)
	fields := b.Fields()
	for i, f := range fields {
		if values.Has(f.Name) {
			fields[i].Value, fields[i].IsOff = values.Get(f.Name), values.Get(f.Name) == ""
		}
	}
	return b.With(fields)
}

// pick returns a button, preferably one about the pupil. Its choice rarely depends on which other buttons exist, so a
// walk presses the same button after a step is removed.
func pick(buttons []presstest.Button, d dice) presstest.Button {
	best := slices.MinFunc(buttons, func(a, b presstest.Button) int { return d.roll(a.Kind()) - d.roll(b.Kind()) })
	buttons = slices.DeleteFunc(slices.Clone(buttons), func(b presstest.Button) bool { return b.Kind() != best.Kind() })
	for _, b := range buttons {
		if strings.Contains(b.Action().Path, fmt.Sprint("/people/", pupilID, "/")) {
			return b
		}
	}
	return oneOf(d, "button", buttons...)
}

func kindsOfButtons(buttons []presstest.Button) (kinds []string) {
	for _, b := range buttons {
		kinds = append(kinds, b.Kind())
	}
	return kinds
}

// fill types into the blank fields of a form, and ticks its confirmations.
func (s *site) fill(b presstest.Button, d dice) presstest.Button {
	fields := b.Fields()
	for i, f := range fields {
		switch {
		case f.Type == "checkbox" && slices.Contains([]string{"confirm", "confirmed", "anyway", "closed"}, f.Name):
			f.IsOff = false
		case f.Type == "select" && f.Value == "" && slices.Contains([]string{"class", "user_id", "group_id"}, f.Name):
			f.Value, f.IsOff = oneOf(d, f.Name, f.Options...), false
		case f.Value == "" && f.Type != "hidden" && f.Options == nil:
			f.Value = s.answer(f.Name, d)
		}
		fields[i] = f
	}
	return b.With(fields)
}

// answer returns what an actor types into a blank field; "" for nothing.
func (s *site) answer(field string, d dice) string {
	switch field {
	case "text", "reason", "note", "topic", "name":
		return d.marker(field)
	case "phone":
		return "0" + d.phone()
	case "photo":
		return oneOf(d, field, "", s.letter(d))
	case "current_password":
		return world.TestPassword
	case "password", "repeated_password":
		return "perahu-hijau-2718"
	case "first", "on", "last_day":
		return s.someDay(d, field).String()
	case "file":
		return s.expand(roster, d)
	}
	return fixedAnswers[field]
}

var fixedAnswers = map[string]string{"subject": "IPA", "who": "Ani", "card": "0087654321"}

// vary changes up to two fields of a form, preferably those about the pupil.
func (s *site) vary(b presstest.Button, d dice) presstest.Button {
	fields := b.Fields()
	var editable []int
	for i, f := range fields {
		if f.Type != "checkbox" && f.Type != "date" && f.Type != "time" && f.Options == nil {
			continue
		}
		editable = append(editable, i)
		if strings.HasSuffix(f.Name, fmt.Sprint(".", pupilID)) {
			editable = append(editable, i, i, i, i)
		}
	}
	if len(editable) == 0 {
		return b
	}

	r := rand.New(rand.NewPCG(uint64(d), 0))
	for range d.changes() {
		i := editable[r.IntN(len(editable))]
		f := &fields[i]
		switch f.Type {
		case "checkbox":
			f.IsOff = !b.Fields()[i].IsOff
		case "date":
			f.Value = s.someDay(d, f.Name).String()
		case "time":
			f.Value = oneOf(d, f.Name, "06:40", "07:30", "09:00", "12:00")
		default:
			f.Value, f.IsOff = oneOf(d, f.Name, f.Options...), false
		}
	}
	return b.With(fields)
}

// maxQuestions bounds the pages between a button and its result.
const maxQuestions = 3

func (b button) send(s *site, who actor) reply {
	r := reply{route: "POST " + b.Kind(), isUndo: isUndo(b.Button), typed: make(map[string]string)}
	browser := s.browser(who)
	seq, versions := s.lastSeq(), s.itemVersions()
	for asked := 0; ; asked++ {
		page, err := browser.Submit(s.t.Context(), b.Button)
		s.must(err)
		r.add(b.Button, page)
		if asked == maxQuestions || len(s.changesAfter(seq)) > 0 || s.itemVersions() != versions {
			return r
		}

		next, ok := b.next(s, page)
		if !ok {
			return r
		}
		b = next
	}
}

func (r *reply) add(b presstest.Button, page presstest.Page) {
	values := b.Values()
	clear(r.typed)
	for _, f := range b.Fields() {
		if f.Type == "file" && f.Value != "" {
			values.Set(f.Name, strconv.Itoa(len(f.Value))+" bytes")
		} else if marker := markerPattern.FindString(f.Value); marker != "" && f.Type != "hidden" {
			r.typed[f.Name] = marker
		}
	}
	for name := range values {
		if name == "key" || name == "return" || values.Get(name) == "" {
			values.Del(name)
		}
	}
	if r.sent != "" {
		r.sent += ", and then "
	}
	r.sent += fmt.Sprintf("%q on %s: POST %s %s", b.Label(), b.Page().RequestURI(), b.Action().Path, readable(values))

	r.ids = numbers.FindAllString(b.Action().Path+" "+values.Get("id")+" "+values.Get("delete"), -1)
	r.paths = append(r.paths, "POST "+b.Action().Path)
	_, isSignedOut := page.FormTo("/sign-in")
	r.status = page.Status
	r.isRefused = page.Status >= http.StatusBadRequest || isSignedOut && page.Texts("unsaved") != nil
	r.read = slices.Concat(r.read, []string{b.Label()}, b.Sentences(), page.Messages())
	if !page.IsRedirected {
		r.read = append(r.read, page.Texts("p")...) // The page was written for this press.
	}
	r.page = page
}

func readable(values url.Values) string {
	return strings.NewReplacer("%3A", ":", "%2C", ",", "+", " ").Replace(values.Encode())
}

// next returns the button with which an actor continues after a press that has stored nothing: the same form with the
// answer to its question, or a form that the press has led to.
func (b button) next(s *site, page presstest.Page) (_ button, ok bool) {
	if page.Address().Query().Has("did") {
		return button{}, false
	}
	var fresh []presstest.Button
	buttons := s.buttonsOn(page)
	for _, other := range buttons {
		if other.Kind() == b.Kind() && other.Action().Path == b.Action().Path && !page.IsRedirected {
			again := s.fill(other, b.dice)
			isSame := withoutKey(again.Values()) == withoutKey(b.Values())
			return button{again, b.dice, b.known}, !isSame
		}
		if other.IsInMain() && !slices.Contains(b.known, other.Kind()) {
			fresh = append(fresh, other)
		}
	}
	isQuestion := page.Status == http.StatusOK || page.Status == http.StatusConflict ||
		page.Status == http.StatusUnprocessableEntity
	if len(fresh) == 0 || !isQuestion {
		return button{}, false
	}

	next := s.fill(pick(fresh, b.dice), b.dice)
	if isUndo(b.Button) {
		return button{next, b.dice, b.known}, !page.IsRedirected
	}
	return button{s.vary(next, b.dice), b.dice, kindsOfButtons(buttons)}, true
}

func withoutKey(values url.Values) string {
	values.Del("key")
	return values.Encode()
}

func isUndo(b presstest.Button) bool {
	return strings.HasPrefix(b.Label(), "Undo") || strings.HasPrefix(b.Label(), "Cancel")
}

// namesEarlierEvent reports whether a button is about an event from before a press. A withdrawal, for example, may
// uncover the row of an older note, with that note's Undo.
func namesEarlierEvent(b presstest.Button, p press) bool {
	return slices.ContainsFunc(b.Fields(), func(f presstest.Field) bool {
		seq, err := strconv.ParseUint(f.Value, 10, 64)
		return f.Name == "seq" && err == nil && seq < p.events[0].Seq
	})
}

// undos returns the buttons Undo and Cancel in the confirmation, and those that the press has added to its page.
func (b button) undos(before past, after *site, p press) (all []action) {
	buttons := after.buttonsOn(p.page)
	if !slices.ContainsFunc(buttons, isUndo) {
		return nil
	}
	formerPage := b.Page().RequestURI()
	if p.page.IsRedirected {
		to := *p.page.Address()
		query := to.Query()
		query.Del("min_index")
		query.Del("did")
		to.RawQuery = query.Encode()
		formerPage = to.RequestURI()
	}
	var former []string
	before(func(s *site) { former = kindsOfButtons(s.open(p.who, formerPage)) })

	// A bare Undo elsewhere on the page belongs to its row, unless the press offers no other.
	var inRows []action
	var seen []string
	for _, u := range buttons {
		isNew := u.FollowsMessage() || !slices.Contains(former, u.Kind())
		if !isUndo(u) || !isNew || slices.Contains(seen, u.Action().Path) {
			continue
		}
		seen = append(seen, u.Action().Path)
		offered := button{u, b.dice.next(), kindsOfButtons(buttons)}
		if u.Label() != "Undo" || u.FollowsMessage() {
			all = append(all, offered)
		} else if !namesEarlierEvent(u, p) {
			inRows = append(inRows, offered)
		}
	}
	if all == nil {
		return inRows
	}
	return all
}
