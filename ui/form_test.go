package ui

import (
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// pressedByEnter lists the forms whose first button is neither highlighted nor hidden, by their action. The value is a
// part of that button, which Enter may safely press.
var pressedByEnter = map[string]string{
	"/admin/clock/shift":                   "shift.count",       // It only previews.
	"/admin/promotion/undo":                "promotion.undo",    // The other button belongs to another form.
	"/admin/servers/add":                   "addserver.another", // The only field is the password for a new token.
	"/admin/people/{{$.Person.ID}}/active": "person.deactivate", // The form shows one of its buttons at a time.
}

var (
	definition   = regexp.MustCompile(`\{\{define "(\w+)"\}\}`)
	inclusion    = regexp.MustCompile(`\{\{-? ?(?:template|memo) "(\w+)"[^}]*\}\}`)
	postForm     = regexp.MustCompile(`(?s)<form[^>]* method="post" action="([^"]*)".*?</form>`)
	inputSource  = regexp.MustCompile(`<input[^>]*>`)
	blockAction  = regexp.MustCompile(`\{\{-? ?(if|with|range|end)\b`)
	buttonSource = regexp.MustCompile(`(?s)<button.*?</button>`)
)

// Enter in a field presses the first submit button of its form. If a form has several, the first must be the one that
// the page highlights, or a hidden button that says what Enter does, such as the template noenter.
func TestEnterPressesNoArbitraryButton(t *testing.T) {
	sources := definitions(t)
	unused := maps.Clone(pressedByEnter)
	for name, source := range sources {
		for _, found := range postForm.FindAllStringSubmatch(source, -1) {
			form, action := expand(found[0], sources, name), found[1]
			fields := without(inputSource.FindAllString(form, -1), `type="hidden"`)
			buttons := without(buttonSource.FindAllString(form, -1), `type="button"`)
			if len(fields) == 0 || len(buttons) == 0 || len(buttons) == 1 && !isRepeated(form, buttons[0]) {
				continue
			}

			first := buttons[0]
			if strings.HasPrefix(first, `<button class="main`) || strings.HasPrefix(first, `<button class="unseen"`) {
				continue
			}
			if part, ok := pressedByEnter[action]; ok && strings.Contains(first, part) {
				delete(unused, action)
				continue
			}
			t.Errorf("%s: Enter in the form %s presses %s", name, action, first)
		}
	}
	if len(unused) > 0 {
		t.Errorf("pressedByEnter has unused entries: %v", unused)
	}
}

// definitions returns the source of each template by its name.
func definitions(t *testing.T) map[string]string {
	t.Helper()
	sources := make(map[string]string)
	eachTemplate(t, func(_, source string) {
		bodies := definition.Split(source, -1)[1:]
		for i, found := range definition.FindAllStringSubmatch(source, -1) {
			sources[found[1]] = bodies[i]
		}
	})
	return sources
}

// expand replaces each included template by its source. open lists the templates that are being expanded.
func expand(source string, sources map[string]string, open ...string) string {
	return inclusion.ReplaceAllStringFunc(source, func(call string) string {
		name := inclusion.FindStringSubmatch(call)[1]
		if slices.Contains(open, name) {
			return ""
		}
		return expand(sources[name], sources, append(slices.Clone(open), name)...)
	})
}

// isRepeated reports whether a button stands inside a range, so that each row has one.
func isRepeated(form, button string) bool {
	before, _, _ := strings.Cut(form, button)
	var open []string
	for _, found := range blockAction.FindAllStringSubmatch(before, -1) {
		if found[1] != "end" {
			open = append(open, found[1])
		} else if len(open) > 0 {
			open = open[:len(open)-1]
		}
	}
	return slices.Contains(open, "range")
}

func without(elements []string, attribute string) []string {
	return slices.DeleteFunc(elements, func(e string) bool { return strings.Contains(e, attribute) })
}
