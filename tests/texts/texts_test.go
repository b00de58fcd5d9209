package texts

import (
	"fmt"
	"maps"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/ui/texts"
)

func TestEveryKeyIsUsedAndNoneIsMissing(t *testing.T) {
	texts := readTexts()
	for _, fault := range readUsage(t, readSource(t), texts).faults(texts) {
		t.Error(fault)
	}
}

func TestRemovedKeyIsReported(t *testing.T) {
	s := readSource(t)
	for key, usedBy := range map[string]string{
		"skip":              "a template",
		"error.limited":     "Go, through a template",
		"sheet.sum":         "a report",
		"proof.copies":      "a script",
		"every.7":           "a select",
		"gatewayfault.url":  "the constants of a type",
		"event.user.erased": "a table of names",
		"about.duties":      "a field",
		"kiosk.camera.ask":  "a union in a script",
		"wrong.corners":     "a form",
	} {
		texts := readTexts()
		delete(texts, key)
		got := readUsage(t, s, texts).faults(texts)
		if len(got) != 1 || !strings.HasPrefix(got[0], key+" is missing") {
			t.Errorf("without %s, which is used by %s: %q", key, usedBy, got)
		}
	}
}

func TestAddedKeyIsReportedInEveryGroup(t *testing.T) {
	texts := readTexts()
	u := readUsage(t, readSource(t), texts)
	added := []string{"surplus", "surplus.text", "skip.one"}
	for group := range groupsOf(texts) {
		added = append(added, group+".surplus")
	}
	for _, key := range added {
		texts[key] = "a text"
	}

	got := u.faults(texts)
	for _, key := range added {
		if !slices.Contains(got, key+" is not used") {
			t.Errorf("%s is not reported", key)
		}
	}
}

func TestJavaScriptReceivesTheKeysThatItUses(t *testing.T) {
	s := readSource(t)
	groups := groupsOf(readTexts())
	for _, l := range s.strings {
		provides := func(p literal) bool { return p.call == "texts" && strings.HasPrefix(l.text, p.text) }
		if path.Ext(l.file) == ".ts" && l.isKey(groups) && !slices.ContainsFunc(s.strings, provides) {
			t.Errorf("%s uses %s, which no template passes on with the function texts", l.file, l.text)
		}
	}
}

func TestTranslatedMistakeHasOnlyTheValuesOfTheEnglishOne(t *testing.T) {
	for key, text := range readTexts() {
		code, isMistake := strings.CutPrefix(key, "mistake.")
		if !isMistake {
			continue
		}

		count := strings.Count(invalid.New("", invalid.Code(code)).Text(), "(MISSING)")
		for i := range count {
			text = strings.ReplaceAll(text, "{"+strconv.Itoa(i)+"}", "")
		}
		if strings.Contains(text, "{") {
			t.Errorf("%s has a placeholder beyond its %d values", key, count)
		}
	}
}

// readTexts returns the default texts by key. Package ui/texts checks that the other languages have the same keys.
func readTexts() map[string]string { return maps.Collect(texts.Of(texts.Default).Texts()) }

// groupsOf returns the first words of the keys that have several.
func groupsOf(texts map[string]string) map[string]bool {
	groups := make(map[string]bool)
	for key := range texts {
		if group, _, found := strings.Cut(key, "."); found {
			groups[group] = true
		}
	}
	return groups
}

// usage contains the keys that the code uses.
type usage struct {
	needed   map[string]string // the string that leads to a key
	optional map[string]bool   // keys without which the page shows another text
}

// faults returns the missing and the unused keys, sorted.
func (u usage) faults(texts map[string]string) (all []string) {
	for key, user := range u.needed {
		if texts[key] == "" {
			all = append(all, key+" is missing: "+user+" needs it")
		}
	}
	for key := range texts {
		if replaced, is := strings.CutPrefix(key, "hosted."); is && (u.needed[replaced] != "" || u.optional[replaced]) {
			continue
		}
		if u.needed[key] == "" && !u.optional[key] {
			all = append(all, key+" is not used")
		}
	}
	slices.Sort(all)
	return all
}

var (
	// users are the folders whose strings may be keys.
	users = regexp.MustCompile(`^(ui|httpapi/pages|school/reports|school/acts|school/imports/calendar|node/setup)/|` +
		`^school/imports/roster/download\.go$`)
	// lookups are the functions of templates and JavaScript whose first argument is a key.
	lookups = []string{"t", "count", "say", "text", "texts.get", "texts.count", "words.count", "words.byCount"}
	// namers are the functions of templates whose first argument names a template, a field or a prefix.
	namers = []string{"define", "template", "print", "texts"}
	// fileName matches the strings that only look like keys.
	fileName = regexp.MustCompile(`\.(js|css|svg|html|xml|csv|xlsx)$`)
	// variable matches where printf or JavaScript inserts a value, and the dot behind which Go appends one.
	variable = regexp.MustCompile(`%[sd]|\$\{.*?\}|\B$`)
)

// isKey reports whether a string is a key or a pattern of keys. The groups tell it from another string with a dot.
func (l literal) isKey(groups map[string]bool) bool {
	if path.Ext(l.file) != ".go" && slices.Contains(lookups, l.call) {
		return l.text != "%s.%s" // the keys of a select come from choose
	}

	group, _, hasDot := strings.Cut(l.text, ".")
	if path.Dir(l.file) == "school/parents/notices" { // Its other strings with a dot name items and actions.
		return hasDot && group == "message"
	}
	isOther := slices.Contains(namers, l.call) || fileName.MatchString(l.text) || strings.Contains(l.text, `"`)
	return hasDot && groups[group] && users.MatchString(l.file) && !isOther
}

// readUsage finds the keys in the source. It fails the test for a pattern without a row, and a row without a pattern.
func readUsage(t *testing.T, s *source, texts map[string]string) usage {
	t.Helper()
	u := usage{needed: make(map[string]string), optional: make(map[string]bool)}
	groups := groupsOf(texts)
	required, optional := composed(s)
	isComposed := make(map[string]bool)
	for _, l := range s.strings {
		if !l.isKey(groups) {
			continue
		}
		pattern := variable.ReplaceAllString(l.text, "*")
		if pattern == l.text {
			u.need(l, l.text)
			continue
		}

		isComposed[pattern] = true
		if required[pattern] == nil && optional[pattern] == nil {
			t.Errorf("%s composes the keys %s: add a row with their values to composed_test.go", l.file, pattern)
		}
		for _, value := range required[pattern] {
			u.need(l, fill(pattern, value))
		}
		for _, value := range optional[pattern] {
			u.optional[fill(pattern, value)] = true
		}
	}

	for _, rows := range []map[string]values{required, optional} {
		for pattern := range rows {
			if !isComposed[pattern] {
				t.Errorf("the program no longer composes the keys %s: delete their row in composed_test.go", pattern)
			}
		}
	}
	return u
}

// need records that a string leads to a key. A key that is counted may have a singular.
func (u usage) need(l literal, key string) {
	u.needed[key] = fmt.Sprintf("%q in %s", l.text, l.file)
	if strings.HasSuffix(strings.ToLower(l.call), "count") {
		u.optional[key+".one"] = true
	}
}

// fill returns the key with a value in place of all that is variable in its pattern.
func fill(pattern, value string) string {
	before, _, _ := strings.Cut(pattern, "*")
	return before + value + pattern[strings.LastIndex(pattern, "*")+1:]
}
