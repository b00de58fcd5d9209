package promises_test

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
)

// object is a JSON object.
type object = map[string]any

// field returns the value at a path of names, or nil.
func field(v any, names ...string) any {
	for _, name := range names {
		o, _ := v.(object)
		v = o[name]
	}
	return v
}

func text(v any, names ...string) string {
	s, _ := field(v, names...).(string)
	return s
}

func number(v any, names ...string) float64 {
	n, _ := field(v, names...).(float64)
	return n
}

func list(v any, names ...string) []any {
	l, _ := field(v, names...).([]any)
	return l
}

func fields(v any, names ...string) object {
	o, _ := field(v, names...).(object)
	return o
}

// brief returns a value for a finding.
func brief(v any) string {
	if v == nil {
		return "null"
	}
	return fmt.Sprintf("%.80s", fmt.Sprint(v))
}

// changed returns what of old is missing or different in current, which may have more fields. It compares a scalar
// only if counts returns true for its place, such as .items[].name; of the others it compares the type.
func changed(old, current any, at string, counts func(place string) bool) (found []string) {
	if kindOf(old) != kindOf(current) {
		if counts(at) || old != nil && current != nil {
			found = append(found, fmt.Sprintf("%s was %s, is %s", at, brief(old), brief(current)))
		}
		return found
	}

	switch old := old.(type) {
	case object:
		for name, was := range old {
			if is, ok := fields(current)[name]; ok {
				found = append(found, changed(was, is, at+"."+name, counts)...)
			} else {
				found = append(found, at+"."+name+" is gone")
			}
		}
	case []any:
		if len(old) != len(list(current)) {
			return []string{fmt.Sprintf("%s had %d items, has %d", at, len(old), len(list(current)))}
		}
		for i, was := range old {
			found = append(found, changed(was, list(current)[i], at+"[]", counts)...)
		}
	default:
		if old != current && counts(at) {
			found = append(found, fmt.Sprintf("%s was %s, is %s", at, brief(old), brief(current)))
		}
	}
	return found
}

func kindOf(v any) string { return fmt.Sprintf("%T", v) }

// reshaped compares samples of a view whose content depends on the moment. It returns the fields that every old sample
// has and no current one, and those with another type.
func reshaped(old, current []any, at string) (found []string) {
	isNull := func(v any) bool { return v == nil }
	old = slices.DeleteFunc(slices.Clone(old), isNull)
	current = slices.DeleteFunc(slices.Clone(current), isNull)
	if len(old) == 0 || len(current) == 0 {
		return nil
	}
	for _, is := range current {
		if !slices.ContainsFunc(old, func(was any) bool { return kindOf(was) == kindOf(is) }) {
			return []string{fmt.Sprintf("%s was like %s, is like %s", at, brief(old[0]), brief(is))}
		}
	}

	oldFields, oldItems := parts(old)
	currentFields, currentItems := parts(current)
	for name, values := range oldFields {
		if len(values) == len(old) && len(currentFields[name]) == 0 {
			found = append(found, at+"."+name+" is gone")
		}
		found = append(found, reshaped(values, currentFields[name], at+"."+name)...)
	}
	if strings.HasSuffix(at, ".holds") {
		return append(found, reshapedHolds(oldItems, currentItems, at)...)
	}
	return append(found, reshaped(oldItems, currentItems, at+"[]")...)
}

// reshapedHolds compares the holds of notices. The fields of a hold depend on its reason, and the reasons depend on
// the moment, so it compares only holds with the same reason.
func reshapedHolds(old, current []any, at string) (found []string) {
	byReason := func(holds []any) map[string][]any {
		groups := map[string][]any{}
		for _, hold := range holds {
			reason := text(hold, "reason")
			groups[reason] = append(groups[reason], hold)
		}
		return groups
	}
	was := byReason(old)
	for reason, holds := range byReason(current) {
		if reason == "" {
			return []string{at + "[].reason is gone"}
		}
		found = append(found, reshaped(was[reason], holds, at+"["+reason+"]")...)
	}
	return found
}

// parts returns the fields of the objects, and the items of the lists, among some values.
func parts(values []any) (byName map[string][]any, items []any) {
	byName = map[string][]any{}
	for _, v := range values {
		for name, value := range fields(v) {
			byName[name] = append(byName[name], value)
		}
		items = append(items, list(v)...)
	}
	return byName, items
}

// without returns a copy of an object without some fields.
func without(o object, names ...string) object {
	o = maps.Clone(o)
	for _, name := range names {
		delete(o, name)
	}
	return o
}

func TestComparisonsAllowOnlyAdditions(t *testing.T) {
	onlyNames := func(place string) bool { return strings.HasSuffix(place, ".name") }
	old := object{"name": "Ani", "id": 7.0, "groups": []any{object{"name": "X-1"}}}
	for _, c := range []struct {
		current      object
		values, view string
	}{
		{object{"name": "Ani", "id": 8.0, "groups": []any{object{"name": "X-1", "new": true}}}, "", ""},
		{object{"name": "Ani", "id": nil, "groups": []any{object{"name": "X-1"}}}, "", ""},
		{object{"name": nil, "id": 7.0, "groups": []any{object{"name": "X-1"}}}, ".name was Ani, is null", ""},
		{object{"name": "Ani", "id": 7.0, "groups": []any{}}, ".groups had 1 items, has 0", ""},
		{
			object{"name": "Ani", "id": "7", "groups": []any{object{"name": "X-1"}}},
			".id was 7, is 7", ".id was like 7, is like 7",
		},
		{
			object{"name": "Ani", "id": 7.0, "groups": []any{object{}}},
			".groups[].name is gone", ".groups[].name is gone",
		},
	} {
		if got := strings.Join(changed(old, c.current, "", onlyNames), "; "); got != c.values {
			t.Errorf("values of %v: %q, want %q", c.current, got, c.values)
		}
		if got := strings.Join(reshaped([]any{old}, []any{c.current}, ""), "; "); got != c.view {
			t.Errorf("view %v: %q, want %q", c.current, got, c.view)
		}
	}
}

func TestHoldsAreComparedByReason(t *testing.T) {
	old := object{"holds": []any{object{"reason": "class_missing", "count": 14.0}}}
	for _, c := range []struct {
		holds []any
		want  string
	}{
		{[]any{object{"reason": "overdue"}}, ""},
		{[]any{object{"why": "overdue"}}, ".holds[].reason is gone"},
		{
			[]any{object{"reason": "class_missing"}, object{"reason": "undecided", "count": 1.0}},
			".holds[class_missing].count is gone",
		},
	} {
		found := reshaped([]any{old}, []any{object{"holds": c.holds}}, "")
		if got := strings.Join(found, "; "); got != c.want {
			t.Errorf("holds %v: %q, want %q", c.holds, got, c.want)
		}
	}
}
