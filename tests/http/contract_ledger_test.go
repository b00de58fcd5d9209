package http_test

import (
	"bytes"
	"flag"
	"fmt"
	"maps"
	"net/http"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/httpapi/openapi"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/tests/http/world"
	"github.com/santhosh-tekuri/jsonschema/v6"
)

// TestMain fails a run of all tests that does not cover the contract.
func TestMain(m *testing.M) {
	flag.Parse()
	code := m.Run()
	value := func(name string) string { return flag.Lookup("test." + name).Value.String() }
	all := slices.Contains([]string{"", "."}, value("run")) && value("skip") == "" && value("fuzz") == "" && value("list") == "" && value("bench") == ""
	if code == 0 && all && !testing.Short() {
		l, err := world.Contract()
		if err != nil {
			fmt.Println("contract:", err)
			os.Exit(1)
		}
		if missing := l.Missing(); len(missing) > 0 {
			fmt.Printf("FAIL: no test saw this of the contract:\n  %s\n", strings.Join(missing, "\n  "))
			code = 1
		}
	}
	os.Exit(code)
}

func loadContract(t testing.TB) *world.Ledger {
	t.Helper()
	l, err := world.Contract()
	if err != nil {
		t.Fatal(err)
	}
	return l
}

// accessOf returns the permissions of a route in the format of x-access.
func accessOf(r world.RouteInfo) map[string]any {
	out := make(map[string]any)
	for _, kind := range []string{"student", "teacher", "admin", "device"} {
		switch {
		case r.Reach[kind] == "none":
		case r.Subject == "nothing", r.Subject == "self":
			out[kind] = "allowed"
		default:
			out[kind] = r.Reach[kind]
		}
	}
	return out
}

// TestContractIsComplete compares the description with the route table, the problem
// codes and itself.
func TestContractIsComplete(t *testing.T) {
	t.Parallel()
	l := loadContract(t)
	routes := make(map[string]bool)
	for _, route := range world.New(t).Routes() {
		if route.Page || !strings.HasPrefix(route.Path, "/api/v1/") {
			continue
		}
		key := route.Method + " " + world.PlainPath(route.Path)
		routes[key] = true
		op := world.Object(world.Lookup(l.Doc, "paths", world.PlainPath(route.Path), strings.ToLower(route.Method)))
		if op == nil {
			t.Errorf("openapi.yaml does not describe %s", key)
			continue
		}
		if _, public := op["security"].([]any); route.Public() != (public && op["x-access"] == nil) {
			t.Errorf("%s: security and x-access do not match the route table", key)
		}
		if !route.Public() && !maps.Equal(world.Object(op["x-access"]), accessOf(route)) {
			t.Errorf("%s: x-access is %v, and the route table has %v", key, op["x-access"], accessOf(route))
		}
	}
	codes := make(map[any]bool)
	for _, code := range l.GeneralProblems() {
		codes[code] = true
	}
	for path, item := range world.Object(l.Doc["paths"]) {
		for method, op := range world.Object(item) {
			if key := strings.ToUpper(method) + " " + path; !routes[key] {
				t.Errorf("openapi.yaml describes %s, which has no route", key)
			}
			own, _ := world.Lookup(op, "x-problems").([]any)
			for _, code := range own {
				codes[code] = true
			}
		}
	}
	for _, code := range problem.Codes() {
		if !codes[string(code)] {
			t.Errorf("openapi.yaml does not list the problem %s", code)
		}
		delete(codes, string(code))
	}
	if len(codes) > 0 {
		t.Errorf("openapi.yaml lists problems that do not exist: %v", codes)
	}
	world.Walk(l.Doc, func(m map[string]any) {
		if m["type"] != "object" {
			return
		}
		for name, p := range world.Object(m["properties"]) {
			if world.Lookup(p, "description") == nil && world.Lookup(l.Resolve(p), "description") == nil {
				t.Errorf("the field %s has no description", name)
			}
		}
	})
}

// The document is valid OpenAPI 3.1, and its schemas, references and examples are valid.
func TestContractIsOpenAPI(t *testing.T) {
	t.Parallel()
	l := loadContract(t)
	text, err := os.ReadFile("testdata/openapi-3.1.json")
	if err != nil {
		t.Fatal(err)
	}
	rules, err := jsonschema.UnmarshalJSON(bytes.NewReader(text))
	if err != nil {
		t.Fatal(err)
	}
	c := jsonschema.NewCompiler()
	if err := c.AddResource("urn:openapi", rules); err != nil {
		t.Fatal(err)
	}
	if err := c.MustCompile("urn:openapi").Validate(l.Doc); err != nil {
		t.Error(err)
	}
	world.Walk(l.Doc, func(m map[string]any) {
		if ref, ok := m["$ref"].(string); ok {
			keys, local := strings.CutPrefix(ref, "#/")
			if !local || world.Lookup(l.Doc, strings.Split(keys, "/")...) == nil {
				t.Errorf("the reference %s has no target", ref)
			}
		}
	})
	ids := make(map[string]string)
	for path, item := range world.Object(l.Doc["paths"]) {
		for method, op := range world.Object(item) {
			key := strings.ToUpper(method) + " " + path
			id := fmt.Sprint(world.Lookup(op, "operationId"))
			if other := ids[id]; other != "" {
				t.Errorf("%s and %s are both %s", key, other, id)
			}
			ids[id] = key
			variables := variablePattern.FindAllStringSubmatch(path, -1)
			named := 0
			for _, p := range l.Params(op) {
				if world.Lookup(p, "in") == "path" {
					named++
					if !strings.Contains(path, fmt.Sprintf("{%s}", world.Lookup(p, "name"))) || world.Lookup(p, "required") != true {
						t.Errorf("%s: the parameter %v is not in the path", key, world.Lookup(p, "name"))
					}
				}
				if world.Lookup(p, "description") == nil || world.Lookup(p, "schema") == nil {
					t.Errorf("%s: the parameter %v is not described", key, world.Lookup(p, "name"))
				}
			}
			if named != len(variables) {
				t.Errorf("%s has %d variables and %d parameters for them", key, len(variables), named)
			}
		}
	}
	for name := range world.Object(world.Lookup(l.Doc, "components", "schemas")) {
		if _, err := l.Schema("components", "schemas", name); err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
	t.Logf("contract: %d operations, %d schemas", len(ids),
		len(world.Object(world.Lookup(l.Doc, "components", "schemas"))))
}

// TestExamplesMatchTheirSchemas checks the written and the generated examples of all bodies.
func TestExamplesMatchTheirSchemas(t *testing.T) {
	t.Parallel()
	l := loadContract(t)
	d, err := openapi.Load()
	if err != nil {
		t.Fatal(err)
	}
	check := func(bodies openapi.Map[openapi.Media], at ...string) {
		for _, body := range bodies {
			text, err := d.Example(body.Value)
			if err == nil {
				err = l.Validate(text, append(at, "content", body.Name, "schema")...)
			}
			if err != nil {
				t.Errorf("%v: %v", at, err)
			}
		}
	}
	for _, path := range d.Paths {
		for _, op := range path.Value {
			check(op.Value.RequestBody.Content, "paths", path.Name, op.Name, "requestBody")
			for _, r := range op.Value.Responses {
				check(r.Value.Content, "paths", path.Name, op.Name, "responses", r.Name)
			}
		}
	}
}

func TestContractIsServed(t *testing.T) {
	t.Parallel()
	whole, err := openapi.JSON()
	if err != nil {
		t.Fatal(err)
	}
	r := world.New(t).Get(0, "/api/v1/openapi.json")
	if r.StatusCode != http.StatusOK || !bytes.Equal(r.Bytes, whole) {
		t.Errorf("%d, %d bytes of %d", r.StatusCode, len(r.Bytes), len(whole))
	}
}

// The page has the whole content of the document, in both languages and without JavaScript.
func TestDocsPage(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	l := loadContract(t)
	for lang, text := range map[string]string{"id": "Isi permintaan", "en": "Request body"} {
		r := w.Do(0, "GET", "/api/docs?lang="+lang, "")
		page := string(r.Bytes)
		if r.StatusCode != http.StatusOK || !strings.Contains(page, `<html lang="`+lang+`">`) {
			t.Fatalf("%s: %d", lang, r.StatusCode)
		}
		world.WantParts(t, page, `href="/api/v1/openapi.json"`)
		wantBounded(t, "the index", page)
		var areas strings.Builder
		for _, link := range docsAreaLink.FindAllStringSubmatch(page, -1) {
			area := w.WantPage(w.Get(0, link[1]+"&lang="+lang), http.StatusOK)
			wantBounded(t, link[1], area)
			areas.WriteString(area)
		}
		world.WantParts(t, areas.String(), text)

		// An old link to an operation or a shape leads to its line in the index.
		wantInBoth := func(parts ...string) {
			world.WantParts(t, page, parts...)
			world.WantParts(t, areas.String(), parts...)
		}
		for path, item := range world.Object(l.Doc["paths"]) {
			for _, op := range world.Object(item) {
				if strings.HasPrefix(path, "/api/v1/") {
					wantInBoth(fmt.Sprintf(`id="%v"`, world.Lookup(op, "operationId")), "<code>"+path+"</code>")
				}
			}
		}
		for name, schema := range world.Object(world.Lookup(l.Doc, "components", "schemas")) {
			if world.Lookup(schema, "properties") != nil {
				wantInBoth(fmt.Sprintf(`id="shape-%s"`, strings.ToLower(name)))
			}
		}
	}
}
