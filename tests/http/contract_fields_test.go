package http_test

import (
	"strings"
	"testing"

	"github.com/hadir-school/hadir/tests/http/world"
)

func TestContractForbidsFurtherFieldsOnlyInRequests(t *testing.T) {
	t.Parallel()
	l := loadContract(t)
	visited := make(map[string]bool)
	var wantOpen func(name string, v any)
	wantOpen = func(name string, v any) {
		world.Walk(v, func(schema map[string]any) {
			if schema["additionalProperties"] == false {
				t.Errorf("%s forbids further fields in a response", name)
			}
			if choice, ok := schema["oneOf"].([]any); ok && (len(choice) != 2 ||
				world.Lookup(choice[1], "type") != "null") {
				t.Errorf("%s has a oneOf whose alternatives may overlap: use anyOf", name)
			}
			if ref, ok := schema["$ref"].(string); ok && !visited[ref] {
				visited[ref] = true
				wantOpen(ref, l.Resolve(schema))
			}
		})
	}

	for path, item := range world.Object(l.Doc["paths"]) {
		for method, op := range world.Object(item) {
			wantOpen(method+" "+path, world.Lookup(op, "responses"))
			body := l.Resolve(world.Lookup(op, "requestBody", "content", "application/json", "schema"))
			if body != nil && world.Lookup(body, "additionalProperties") != false {
				t.Errorf("%s %s allows further fields in its request", method, path)
			}
		}
	}
}

func TestContractCheckFindsAnUndocumentedResponseField(t *testing.T) {
	t.Parallel()
	r := world.New(t).Get(world.AdminID, "/api/v1/cluster")
	for _, neighbour := range []string{`"cluster_id":`, `"server_id":`} { // at the top, and in a nested object
		body := strings.Replace(string(r.Bytes), neighbour, `"surplus":1,`+neighbour, 1)
		err := loadContract(t).Check(r.Request, r.StatusCode, r.Header, []byte(body))
		if err == nil || !strings.Contains(err.Error(), "'surplus' not allowed") {
			t.Errorf("undocumented field beside %s got error %v", neighbour, err)
		}
	}
}
