package http_test

import (
	"bytes"
	"strings"
	"testing"

	"github.com/santhosh-tekuri/jsonschema/v6"
)

// strictContract decodes the description and closes its objects, so that a response with an undocumented field fails
// its test. A closed object must match exactly one alternative.
func strictContract(text []byte) (any, error) {
	doc, err := jsonschema.UnmarshalJSON(bytes.NewReader(text))
	if err != nil {
		return nil, err
	}
	walk(doc, func(schema map[string]any) {
		// A schema without a type only narrows some fields of the schema that it refers to.
		if schema["type"] != nil && schema["properties"] != nil && schema["additionalProperties"] == nil {
			schema["additionalProperties"] = false
		}
		if alternatives, ok := schema["anyOf"]; ok {
			schema["oneOf"] = alternatives
			delete(schema, "anyOf")
		}
	})
	return doc, nil
}

func TestContractForbidsFurtherFieldsOnlyInRequests(t *testing.T) {
	t.Parallel()
	l := loadContract(t)
	visited := make(map[string]bool)
	var wantOpen func(name string, v any)
	wantOpen = func(name string, v any) {
		walk(v, func(schema map[string]any) {
			if schema["additionalProperties"] == false {
				t.Errorf("%s forbids further fields in a response", name)
			}
			if choice, ok := schema["oneOf"].([]any); ok && (len(choice) != 2 || lookup(choice[1], "type") != "null") {
				t.Errorf("%s has a oneOf whose alternatives may overlap: use anyOf", name)
			}
			if ref, ok := schema["$ref"].(string); ok && !visited[ref] {
				visited[ref] = true
				wantOpen(ref, l.resolve(schema))
			}
		})
	}

	for path, item := range object(l.doc["paths"]) {
		for method, op := range object(item) {
			wantOpen(method+" "+path, lookup(op, "responses"))
			body := l.resolve(lookup(op, "requestBody", "content", "application/json", "schema"))
			if body != nil && lookup(body, "additionalProperties") != false {
				t.Errorf("%s %s allows further fields in its request", method, path)
			}
		}
	}
}

func TestContractCheckFindsAnUndocumentedResponseField(t *testing.T) {
	t.Parallel()
	r := newWorld(t).get(adminID, "/api/v1/cluster")
	for _, neighbour := range []string{`"cluster_id":`, `"server_id":`} { // at the top, and in a nested object
		body := strings.Replace(string(r.body), neighbour, `"surplus":1,`+neighbour, 1)
		err := loadContract(t).check(r.Request, r.StatusCode, r.Header, []byte(body))
		if err == nil || !strings.Contains(err.Error(), "'surplus' not allowed") {
			t.Errorf("undocumented field beside %s got error %v", neighbour, err)
		}
	}
}
