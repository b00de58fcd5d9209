//go:build !race

package http_test

import (
	"cmp"
	"fmt"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"
	"unicode"

	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/tests/http/presstest"
	"github.com/hadir-school/hadir/tests/http/world"
	"github.com/hadir-school/hadir/ui/texts"
)

// The kinds of values that a form must show.
const (
	aDate   = "date"
	aMonth  = "month"
	aTime   = "time"
	aPerson = "person"
	aClass  = "class"
)

// exception exempts a part of the forms with some actions from the rule. Spaces separate the items of both lists.
type exception struct{ actions, parts, reason string }

const (
	inPath    = "path:" // begins a part that is a kind of value in the path of an action, as in "path:date"
	allFields = "*"
)

// unshown has the hidden fields, query parameters and parts of a path that a form need not show.
var unshown = []exception{
	{
		"/people/*/days/*/notes /people/*/days/*/notes/end /groups/*/notes", "path:date path:class",
		"the path only selects the page; the fields select the days and the pupils",
	},
	{
		"/groups/*/stand-in/delete /groups/*/stand-in/rights /admin/calendar/delete", "date month",
		"the parameter only selects the next page",
	},
	{"/people/*/check-in", "date", "a check-in has the present time; the date only reveals an outdated page"},
	{"/meetings/new", "date from until", "the query only identifies the form on a phone; visible fields replace it"},
	{"/lessons/new", "first last", "these are numbers of periods, and visible fields replace them"},
	{
		"/admin/people/selection /admin/people/move /admin/people/leavers /admin/people/returns " +
			"/admin/people/removal",
		"pick class",
		"the button counts the ticked people, whose list follows the form; the class is only a filter of that list",
	},
	{"/admin/params", allFields, "the confirmation repeats all settings, below a table of those that change"},
}

// unnamed has the kinds of values that a success message need not name. An action may require a field.
var unnamed = []exception{
	{"/admin/people/*/erase", aPerson, "the name has just been erased"},
	{"/admin/clock/leave", "date time", "this button saves no time, although its form has one"},
	{"/groups/*/stand-in?alone=true", "person class", "this button assigns no stand-in, although its form has one"},
	{
		"/admin/calendar?kind=off /admin/calendar/entries/*?kind=off", aTime,
		"a day off has no hours, although its form has the fields for special hours",
	},
}

// usedExceptions has the pointers to the exceptions that a crawl has met.
var usedExceptions sync.Map

var idsAndDates = regexp.MustCompile(`/\d[\d-]*`)

// actionOf returns a path with a star for each id and date.
func actionOf(path string) string { return idsAndDates.ReplaceAllString(path, "/*") }

// isExempt reports whether one of some exceptions covers a part of the form with a path.
func isExempt(all []exception, path, part string) bool {
	for i, e := range all {
		hasPart := e.parts == allFields || slices.Contains(strings.Fields(e.parts), part)
		if hasPart && slices.Contains(strings.Fields(e.actions), actionOf(path)) {
			usedExceptions.Store(&all[i], true)
			return true
		}
	}
	return false
}

// idFields has the kind of the id in a field's value, or else at the end of its name, as in pick.7. An action precedes
// a name that has several meanings.
var idFields = map[string]string{
	"user_id": aPerson, "teacher_id": aPerson, "for_id": aPerson, "group_id": aClass, "class": aClass,

	"/admin/promotion/undo pick": aClass, "/admin/promotion/strays pick": aPerson,
	"/admin/groups/*/join pick": aPerson, "/admin/groups/*/leave pick": aPerson,
}

// idPaths has the kind of the id that follows a segment of a path.
var idPaths = map[string]string{"people": aPerson, "family": aPerson, "groups": aClass, "recap": aClass}

// technicalFields are the hidden fields whose numbers are no date, time, person or class that the form saves.
var technicalFields = slices.Concat(
	// It is the answer for an unchecked box, which a meeting does not ask for.
	strings.Fields("why"),
	// They prevent a repetition, or detect a change since the page was shown.
	strings.Fields("key seq version seen was shown evidence confirmed open shape received_since received_until"),
	// They select the next page.
	strings.Fields("back return next cursor"),
	// They select the entries that the form's row or card describes.
	strings.Fields("delete end id ids seqs one note note_id duty offer only form session"),
	// They select a server, a file, an export or a queue, or are a guardian's secret.
	strings.Fields("node file default target where k"),
	// They describe the layout of an imported file.
	strings.Fields("sheet column"),
	// These buttons only tick boxes.
	strings.Fields("all whole"),
)

// SpellPath implements presstest.Speller.
func (s *pressedSite) SpellPath(path string) (all []presstest.Value, _ error) {
	segments := strings.Split(path, "/")
	for i, segment := range segments[1:] {
		names, err := s.spellID(idPaths[segments[i]], segment)
		if err != nil {
			return nil, err
		}
		all = slices.Concat(all, names, spellTimes(segment))
	}
	return slices.DeleteFunc(all, func(v presstest.Value) bool { return isExempt(unshown, path, inPath+v.Kind) }), nil
}

// SpellField implements presstest.Speller. A field with a number must be in one of the lists above, so that the author
// of a new field has to decide what it is.
func (s *pressedSite) SpellField(path string, fields url.Values, name string) ([]presstest.Value, bool, error) {
	value := fields.Get(name)
	// A correction saves only what has changed.
	if strings.HasPrefix(name, "was_") || value == fields.Get("was_"+name) {
		return nil, true, nil
	}

	base, suffix, _ := strings.Cut(name, ".")
	base, _, _ = strings.Cut(strings.TrimRight(base, "_0123456789"), "-")
	isForeign := strings.Contains("&"+s.query, "&"+name+"=")
	if isForeign || slices.Contains(technicalFields, base) || isExempt(unshown, path, base) {
		return nil, true, nil
	}
	if kind := cmp.Or(idFields[base], idFields[actionOf(path)+" "+base]); kind != "" {
		names, err := s.spellID(kind, value)
		if err != nil || len(names) > 0 {
			return names, true, err
		}
		names, err = s.spellID(kind, suffix)
		return names, true, err
	}
	times := spellTimes(value)
	return times, len(times) > 0 || !strings.ContainsFunc(name+value, unicode.IsDigit), nil
}

// spellID returns the name of a person or a class. It returns nothing for another kind, and for a text that is no id.
func (s *pressedSite) spellID(kind, text string) ([]presstest.Value, error) {
	id, _ := strconv.ParseUint(text, 10, 63) // 0 for a text that is no number
	if id == 0 || kind == "" {
		return nil, nil
	}

	var name string
	err := s.node.Machine.State().View(func(tx *store.ReadTx) error {
		if kind == aClass {
			g, err := tx.AnyGroup(id)
			if err != nil {
				return err
			}
			name = g.Name
			return nil
		}
		u, err := tx.User(id)
		if err != nil {
			return err
		}
		name = u.Name
		return nil
	})
	if err != nil {
		return nil, fmt.Errorf("%s %d: %w", kind, id, err)
	}
	return []presstest.Value{{Kind: kind, Text: name, Spelling: wholeWords(regexp.QuoteMeta(name)), IsName: true}}, nil
}

// spellTimes returns the month, the date and the time of day in a value.
func spellTimes(value string) (all []presstest.Value) {
	if month, err := time.Parse("2006-01", value); err == nil {
		spelling := inAnyLanguage(func(lang texts.Language) string { return lang.Month(month) })
		return []presstest.Value{{Kind: aMonth, Text: value, Spelling: spelling}}
	}

	date, clock, hasBoth := strings.Cut(value, "T")
	if !hasBoth {
		clock = value
	}
	if day, err := time.Parse(time.DateOnly, date); err == nil {
		all = append(all, presstest.Value{Kind: aDate, Text: date, Spelling: spellDate(day)})
	}
	if at, err := time.Parse("15:04", clock[:min(len(clock), len("15:04"))]); err == nil {
		all = append(all, presstest.Value{Kind: aTime, Text: clock, Spelling: wholeWords(at.Format(`15[.:]04`))})
	}
	return all
}

// spellDate matches 3 Dec, 3 December, 3–5 Dec and Thu 3. It does not match "today", because the page may have been
// open since yesterday.
func spellDate(day time.Time) *regexp.Regexp {
	return inAnyLanguage(func(lang texts.Language) string {
		_, month, _ := strings.Cut(lang.ShortDay(day), " ")
		return fmt.Sprintf(`%[1]d( ?– ?\d+)? %[2]s\w*|%.3[3]s\w*,? %[1]d`, day.Day(), month, lang.Weekday(day))
	})
}

// inAnyLanguage joins the patterns of all languages, because a crawl also follows the links that switch the language.
func inAnyLanguage(pattern func(texts.Language) string) *regexp.Regexp {
	var all []string
	for _, lang := range texts.All {
		all = append(all, pattern(lang))
	}
	return wholeWords(strings.Join(all, "|"))
}

var compiledSpellings sync.Map // by pattern

func wholeWords(pattern string) *regexp.Regexp {
	re, ok := compiledSpellings.Load(pattern)
	if !ok {
		re = regexp.MustCompile(`(^|\W)(` + pattern + `)($|\W)`)
		compiledSpellings.Store(pattern, re)
	}
	return re.(*regexp.Regexp)
}

// IsSuccess implements presstest.Speller.
func (*pressedSite) IsSuccess(to *url.URL) bool { return to.Query().Has("did") }

// IsGeneric implements presstest.Speller.
func (*pressedSite) IsGeneric(sentence string) bool { return isGenericMessage(sentence) }

// fillerWords say that something has worked, but not what.
var fillerWords = strings.Fields(`
	the your is are was has been it this saved added deleted removed changed updated noted done ok
	change changes choice decision request entry form
	sudah telah berhasil anda ini itu tersimpan disimpan ditambahkan dihapus diubah diperbarui dicatat tercatat selesai
	perubahan pilihan keputusan permintaan data formulir`)

// isGenericMessage reports whether the first sentence of a message has only fillerWords.
func isGenericMessage(message string) bool {
	first := message[:strings.IndexAny(message+".", ".;,")]
	return !slices.ContainsFunc(strings.Fields(strings.ToLower(first)), func(word string) bool {
		return !slices.Contains(fillerWords, word)
	})
}

// Excuses implements presstest.Speller.
func (*pressedSite) Excuses(path string, fields url.Values, kind string) bool {
	for name := range fields {
		if isExempt(unnamed, path+"?"+name+"="+fields.Get(name), kind) {
			return true
		}
	}
	return isExempt(unnamed, path, kind)
}

// wantAllExceptionsUsed checks that the crawls have met each exception.
func wantAllExceptionsUsed(t *testing.T) {
	t.Helper()
	for _, all := range [][]exception{unshown, unnamed} {
		for i, e := range all {
			if _, isUsed := usedExceptions.Load(&all[i]); !isUsed {
				t.Errorf("remove the exception for %s (%s): it is no longer needed", e.actions, e.reason)
			}
		}
	}
}

// This small part of TestEveryLinkAndFormOfEveryPageWorks is quick enough for the mutants.
func TestFormsOfATeacherShowWhatTheySave(t *testing.T) {
	t.Parallel()
	s := newLivedSchool(t, false)
	seen := &crawls{routes: make(map[string]bool)}
	teacher := map[string]presstest.Visitor{"homeroom teacher": s.user(world.ManagedNode.URL, world.TeacherID)}
	seen.crawl(t, "without a gate", s.site, teacher)
}

// The crawl reaches most success messages, and in one language. This test covers the others.
func TestNoSuccessMessageIsGeneric(t *testing.T) {
	t.Parallel()
	for _, lang := range texts.All {
		for key, text := range lang.Texts() {
			if strings.HasPrefix(key, "did.") && isGenericMessage(text) {
				t.Errorf("%s: %s = %s: say what was saved", lang.Tag, key, text)
			}
		}
	}
}
