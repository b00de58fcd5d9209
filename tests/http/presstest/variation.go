package presstest

import (
	"net/http"
	"slices"
	"strconv"
	"time"
)

// withVariations puts copies before each posted form, in each of which a person has changed one field.
func withVariations(offers []offer, blankDate string) (all []offer) {
	for _, o := range offers {
		if o.method == http.MethodPost {
			for _, s := range o.form.variations(blankDate) {
				varied := o
				varied.form = &s
				all = append(all, varied)
			}
		}
		all = append(all, o)
	}
	return all
}

// variations returns a submission for each change of one field. Of the fields pick.7 and pick.12, only the first is
// changed in the same way.
func (s submission) variations(blankDate string) (all []submission) {
	seen := make(map[string]bool)
	for i, c := range s.controls {
		for _, changed := range c.changes(blankDate) {
			name := nameOfChange(c, changed)
			if seen[name] {
				continue
			}
			seen[name] = true

			varied := s
			varied.variation = name
			varied.controls = slices.Clone(s.controls)
			varied.controls[i] = changed
			all = append(all, varied)
		}
	}
	return all
}

// nameOfChange is equal for changes that differ only in ids and dates, or in the text that they replace.
func nameOfChange(c, changed control) string {
	name := shapeOfName(c.name)
	if c.options != nil || (c.kind == "checkbox" && c.isOff) {
		return name + "=" + shapeOfValue(changed.value)
	}
	if c.value == "" {
		return name + "=" + changed.value
	}
	return name
}

// changes returns the control with each other choice, with its box toggled, or with another text.
func (c control) changes(blankDate string) (all []control) {
	switch c.kind {
	case "hidden", "password", "file":
		return nil
	case "checkbox":
		c.isOff = !c.isOff
		return []control{c}
	case "select", "radio":
		for _, option := range c.options {
			if c.isOff || option != c.value {
				all = append(all, control{name: c.name, kind: c.kind, value: option})
			}
		}
		return all
	}
	for _, text := range c.otherTexts(blankDate) {
		all = append(all, control{name: c.name, kind: c.kind, value: text})
	}
	return all
}

// otherTexts returns values of the same type as the control's, such as the next day for a date.
func (c control) otherTexts(blankDate string) []string {
	const clock = "15:04"
	if day, err := time.Parse(time.DateOnly, c.value); err == nil {
		return []string{day.AddDate(0, 0, 1).Format(time.DateOnly)}
	}
	if at, err := time.Parse(clock, c.value); err == nil {
		return []string{at.Add(5 * time.Minute).Format(clock)}
	}
	if n, err := strconv.Atoi(c.value); err == nil {
		return []string{strconv.Itoa(n + 1)}
	}

	if c.value != "" {
		return []string{"x" + c.value}
	}
	if c.kind == "date" {
		return []string{blankDate}
	}
	return []string{"10", "10:00"} // A blank field may ask for any text, a number or a time.
}
