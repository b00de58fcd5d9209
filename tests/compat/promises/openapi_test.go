package promises_test

import (
	"cmp"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"
)

// document is an OpenAPI document.
type document struct {
	raw        any
	operations map[string]object // by route, such as "GET /users/{}"
}

var pathParameter = regexp.MustCompile(`\{\w+\}`)

func newDocument(raw any) *document {
	d := &document{raw, map[string]object{}}
	for template, item := range fields(raw, "paths") {
		template = pathParameter.ReplaceAllString(strings.TrimPrefix(template, prefix), "{}")
		for method, operation := range fields(item) {
			d.operations[strings.ToUpper(method)+" "+template] = fields(operation)
		}
	}
	return d
}

// route returns the route that serves a request, or "".
func (d *document) route(method, target string) string {
	line, _, _ := strings.Cut(method+" "+target, "?")
	if d.has(line) {
		return line
	}
	matches := func(want, got string) bool { return want == got || want == "{}" }
	for route := range d.operations {
		if slices.EqualFunc(strings.Split(route, "/"), strings.Split(line, "/"), matches) {
			return route
		}
	}
	return ""
}

func (d *document) has(route string) bool { return d.operations[route] != nil }

// takes reports whether a route has a parameter.
func (d *document) takes(route, parameter string) bool {
	return d.request(d.operations[route])["."+parameter] != nil
}

// resolve follows references.
func (d *document) resolve(node any) object {
	for ref := text(node, "$ref"); ref != ""; ref = text(node, "$ref") {
		node = field(d.raw, strings.Split(ref, "/")[1:]...)
	}
	return fields(node)
}

// choices returns the values that a place in a named schema may have.
func (d *document) choices(schema, at string) []any {
	all := places{}
	d.flatten(all, field(d.raw, "components", "schemas", schema), "", true)
	return cmp.Or(all[at], &place{}).choices
}

// place is what a document says about one field. Alternatives of a schema are united.
type place struct {
	types, choices []any
	free           bool // an alternative has no list of choices
	optional       bool
	limits         object
}

// places are the fields of a request or of the responses, by path, such as .200.body.items[].id.
type places map[string]*place

// maxDepth ends schemas that contain themselves.
const maxDepth = 12

func (d *document) flatten(all places, node any, at string, required bool) {
	schema := d.resolve(node)
	p := cmp.Or(all[at], &place{limits: object{}})
	all[at] = p
	p.optional = p.optional || !required
	if strings.Count(at, ".") > maxDepth {
		return
	}

	alternatives := slices.Concat(list(schema, "oneOf"), list(schema, "anyOf"), list(schema, "allOf"))
	for _, alternative := range alternatives {
		name := ""
		if ref := text(alternative, "$ref"); ref != "" && strings.HasSuffix(at, ".data") {
			name = "(" + path.Base(ref) + ")" // each type of event has its own fields
		}
		d.flatten(all, alternative, at+name, required)
	}
	p.types = append(p.types, list(schema, "type")...)
	if name := text(schema, "type"); name != "" {
		p.types = append(p.types, name)
	}
	p.choices = append(p.choices, list(schema, "enum")...)
	p.free = p.free || len(alternatives) == 0 && schema["enum"] == nil && schema["type"] != "null"
	for _, limit := range []string{"minimum", "maximum", "maxLength", "maxItems", "default"} {
		if value, ok := schema[limit]; ok {
			p.limits[limit] = value
		}
	}

	if items, ok := schema["items"]; ok {
		d.flatten(all, items, at+"[]", true)
	}
	for name, property := range fields(schema, "properties") {
		d.flatten(all, property, at+"."+name, slices.Contains(list(schema, "required"), any(name)))
	}
}

func (d *document) flattenBodies(all places, owner object, at string) {
	for media, content := range fields(owner, "content") {
		if media == "application/json" {
			media = "body"
		}
		d.flatten(all, field(content, "schema"), at+"."+media, false)
	}
}

func (d *document) request(operation object) places {
	all := places{"": {}}
	for _, parameter := range list(operation, "parameters") {
		if p := d.resolve(parameter); p["in"] != "path" {
			d.flatten(all, p["schema"], "."+text(p, "name"), p["required"] == true)
		}
	}
	d.flattenBodies(all, d.resolve(operation["requestBody"]), "")
	return all
}

// responses leaves out the statuses that have only a problem: documents list those in different ways.
func (d *document) responses(operation object) places {
	const problem = "application/problem+json"
	all := places{"": {}}
	for status, node := range fields(operation, "responses") {
		r := d.resolve(node)
		if content := fields(r, "content"); len(content) == 1 && content[problem] != nil {
			continue
		}
		all["."+status] = &place{optional: true}
		d.flattenBodies(all, object{"content": without(fields(r, "content"), problem)}, "."+status)
	}
	return all
}

// parent returns the path of the object or list that has a place.
func parent(at string) string {
	if list, ok := strings.CutSuffix(at, "[]"); ok {
		return list
	}
	return at[:max(0, strings.LastIndexByte(at, '.'))]
}

// missing returns the values of want that are not in have.
func missing(want, have []any) []any {
	return slices.DeleteFunc(slices.Clone(want), func(v any) bool { return v == nil || slices.Contains(have, v) })
}

// missingTypes returns the wanted types that a schema lacks. A number may be an integer.
func missingTypes(want, have []any) []any {
	if len(have) == 0 {
		return nil
	}
	if slices.Contains(have, "number") {
		have = append(slices.Clone(have), "integer")
	}
	return missing(want, have)
}

// comparePlaces returns what is gone, and what compare returns for the places that both have.
func comparePlaces(old, current places, compare func(was, is *place) []string) (found []string) {
	for at, was := range old {
		is := current[at]
		if is == nil {
			if current[parent(at)] != nil {
				found = append(found, at+" is gone")
			}
			continue
		}
		for _, line := range compare(was, is) {
			found = append(found, at+" "+line)
		}
	}
	return found
}

// stricter returns what makes a request of the release invalid.
func stricter(old, current places) []string {
	found := comparePlaces(old, current, func(was, is *place) (found []string) {
		if lost := missing(was.choices, is.choices); !is.free && len(lost) > 0 {
			found = append(found, fmt.Sprint("lacks the values ", lost))
		}
		// In a request, null is the same as an absent field.
		if lost := missing(missingTypes(was.types, is.types), []any{"null"}); len(lost) > 0 {
			found = append(found, fmt.Sprint("lacks the types ", lost))
		}
		for limit, before := range was.limits {
			if now, ok := is.limits[limit]; ok && isTighter(limit, before, now) {
				found = append(found, fmt.Sprintf("had the %s %v, has %v", limit, before, now))
			}
		}
		return found
	})
	for at, is := range current {
		was := old[at]
		if !is.optional && (was == nil && old[parent(at)] != nil || was != nil && was.optional) {
			found = append(found, at+" has become required")
		}
	}
	return found
}

func isTighter(limit string, before, now any) bool {
	switch limit {
	case "default":
		return now != before
	case "minimum":
		return number(now) > number(before)
	}
	return number(now) < number(before)
}

// looser returns what a client of the release does not expect in a response.
func looser(old, current places) []string {
	return comparePlaces(old, current, func(was, is *place) (found []string) {
		if added := missingTypes(is.types, was.types); len(added) > 0 {
			found = append(found, fmt.Sprint("may be of the types ", added))
		}
		if is.optional && !was.optional {
			found = append(found, "has become optional")
		}
		return found
	})
}

// reach orders the permissions in x-access.
var reach = map[any]int{"own": 1, "group": 2, "all": 3, "allowed": 3}

func (g *guard) compareDocuments(old, current *document) {
	isPublic := func(operation object) bool {
		security, ok := operation["security"]
		return ok && len(list(security)) == 0
	}
	for route, was := range old.operations {
		is := current.operations[route]
		if is == nil {
			g.add(programs, "%s is gone", route)
			continue
		}
		if isPublic(was) && !isPublic(is) {
			g.add(programs, "%s was public, needs a token", route)
		}
		for role, before := range fields(was, "x-access") {
			if now := field(is, "x-access", role); reach[now] < max(1, reach[before]) {
				g.add(programs, "%s: the rights of %s were %v, are %v", route, role, before, now)
			}
		}
		g.addAll(programs, route+": request", stricter(old.request(was), current.request(is)))
		g.addAll(programs, route+": response", looser(old.responses(was), current.responses(is)))
	}
	for schema, at := range map[string]string{"Problem": ".code", "Event": ".type"} {
		if lost := missing(old.choices(schema, at), current.choices(schema, at)); len(lost) > 0 {
			g.add(programs, "%s%s lacks the values %v", schema, at, lost)
		}
	}
}
