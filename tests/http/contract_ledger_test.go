package http_test

import (
	"bytes"
	"encoding/json"
	"flag"
	"fmt"
	"maps"
	"mime"
	"net/http"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/santhosh-tekuri/jsonschema/v6"

	"github.com/hadir-school/hadir/httpapi/openapi"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/problem"
)

// ledger compares all responses of the tests with the contract, and records which parts of it they
// cover.
type ledger struct {
	doc map[string]any

	compiling sync.Mutex
	compiler  *jsonschema.Compiler
	schemas   map[string]*jsonschema.Schema

	mu       sync.Mutex
	statuses map[string]bool            // "GET /path 200"
	fields   map[string]map[string]bool // of request bodies, by operation
	queries  map[string][]string        // by operation
}

const documentURL = "urn:hadir:contract"

// contract is shared by all tests of the package, which together must cover it.
var contract = sync.OnceValues(func() (*ledger, error) {
	text, err := openapi.JSON()
	if err != nil {
		return nil, err
	}
	doc, err := jsonschema.UnmarshalJSON(bytes.NewReader(text))
	if err != nil {
		return nil, err
	}
	strict, err := strictContract(text)
	if err != nil {
		return nil, err
	}
	l := &ledger{
		compiler: jsonschema.NewCompiler(), schemas: make(map[string]*jsonschema.Schema), statuses: make(map[string]bool),
		fields: make(map[string]map[string]bool), queries: make(map[string][]string),
	}
	l.doc, _ = doc.(map[string]any)
	l.compiler.DefaultDraft(jsonschema.Draft2020)
	l.compiler.AssertFormat()
	return l, l.compiler.AddResource(documentURL, strict)
})

// lookup returns the value at a path of a document, or nil.
func lookup(v any, keys ...string) any {
	for _, key := range keys {
		m, _ := v.(map[string]any)
		v = m[key]
	}
	return v
}

func object(v any) map[string]any { m, _ := v.(map[string]any); return m }

func pointer(keys ...string) string {
	escape := strings.NewReplacer("~", "~0", "/", "~1", "%", "%25", "{", "%7B", "}", "%7D")
	var b strings.Builder
	for _, key := range keys {
		b.WriteString("/" + escape.Replace(key))
	}
	return b.String()
}

// schema compiles the schema at a place of the document, once.
func (l *ledger) schema(keys ...string) (*jsonschema.Schema, error) {
	at := documentURL + "#" + pointer(keys...)
	l.compiling.Lock()
	defer l.compiling.Unlock()
	if s := l.schemas[at]; s != nil {
		return s, nil
	}
	s, err := l.compiler.Compile(at)
	l.schemas[at] = s
	return s, err
}

const problemMedia = "application/problem+json"

// check compares a response with the description of its operation. It ignores routes
// without one; TestContractIsComplete finds them.
func (l *ledger) check(r *http.Request, status int, header http.Header, body []byte) error {
	key, path, found := operationOf(r)
	method := strings.ToLower(r.Method)
	if r.Method == http.MethodHead {
		method = "get"
	}
	op := lookup(l.doc, "paths", path, method)
	if !found || op == nil {
		return nil
	}
	code := fmt.Sprint(status)
	media, _, err := mime.ParseMediaType(header.Get("Content-Type"))
	if err == nil && media == problemMedia {
		return l.checkProblem(key, op, r.Method, body)
	}
	l.mu.Lock()
	l.statuses[key+" "+code] = true
	l.mu.Unlock()
	response := object(lookup(op, "responses", code))
	if response == nil {
		return fmt.Errorf("%s: the status %s is not described: %s", key, code, body)
	}
	if err := l.checkHeader(key+" "+code, op, object(response["headers"]), header); err != nil {
		return err
	}
	content := object(response["content"])
	if len(content) == 0 {
		if len(body) > 0 {
			return fmt.Errorf("%s %s: the body is not described: %s", key, code, body)
		}
		return nil
	}
	if err != nil || content[media] == nil {
		return fmt.Errorf("%s %s: the media type %q is not described", key, code, header.Get("Content-Type"))
	}
	if r.Method == http.MethodHead || !strings.HasSuffix(media, "json") {
		return nil
	}
	return l.validate(body, "paths", path, method, "responses", code, "content", media, "schema")
}

// checkProblem checks that an operation lists the code of a problem, or that any
// operation may have it.
func (l *ledger) checkProblem(key string, op any, method string, body []byte) error {
	if method == http.MethodHead {
		return nil
	}
	if err := l.validate(body, "components", "schemas", "Problem"); err != nil {
		return fmt.Errorf("%s: %w", key, err)
	}
	var p struct{ Code string }
	if err := json.Unmarshal(body, &p); err != nil {
		return err
	}
	own, _ := lookup(op, "x-problems").([]any)
	if !slices.Contains(own, any(p.Code)) && !slices.Contains(l.generalProblems(), any(p.Code)) {
		return fmt.Errorf("%s does not list the problem %s", key, p.Code)
	}
	return nil
}

// generalProblems returns the codes that any operation may have.
func (l *ledger) generalProblems() []any {
	codes, _ := lookup(l.doc, "components", "responses", "Problem", "x-problems").([]any)
	return codes
}

// checkHeader checks that the header fields that matter to a client are described.
func (l *ledger) checkHeader(what string, op any, described map[string]any, header http.Header) error {
	known := make(map[string]bool)
	for name := range described {
		known[http.CanonicalHeaderKey(name)] = true
	}
	for _, p := range l.params(op) {
		if lookup(p, "name") == "Idempotency-Key" {
			known["Idempotency-Key"], known["Idempotency-Replayed"] = true, true
		}
	}
	for _, name := range []string{"Location", "Idempotency-Key", "Idempotency-Replayed", "Set-Cookie", "Content-Disposition"} {
		if header.Get(name) != "" && !known[name] {
			return fmt.Errorf("%s: %s is not described", what, name)
		}
	}
	return nil
}

// resolve follows a reference.
func (l *ledger) resolve(v any) any {
	ref, is := lookup(v, "$ref").(string)
	if !is {
		return v
	}
	return lookup(l.doc, strings.Split(strings.TrimPrefix(ref, "#/"), "/")...)
}

// params returns the parameters of an operation.
func (l *ledger) params(op any) (out []any) {
	params, _ := lookup(op, "parameters").([]any)
	for _, p := range params {
		out = append(out, l.resolve(p))
	}
	return out
}

// validate checks JSON against the schema at a place of the document.
func (l *ledger) validate(body []byte, keys ...string) error {
	schema, err := l.schema(keys...)
	if err != nil {
		return err
	}
	v, err := jsonschema.UnmarshalJSON(bytes.NewReader(body))
	if err != nil {
		return fmt.Errorf("%s: %w: %s", strings.Join(keys, " "), err, body)
	}
	if err := schema.Validate(v); err != nil {
		return fmt.Errorf("%w\n%s", err, body)
	}
	return nil
}

// record records what a handler has read of a request.
func (l *ledger) record(c tracedRequest) error {
	op := lookup(l.doc, "paths", c.Path, strings.ToLower(c.Method))
	if c.Scoped && c.Narrow && c.Subject == access.Nothing {
		return fmt.Errorf("%s consults its scope, but its subject is %s: set the subject in the route table", c.Key, c.Subject)
	}
	if op == nil {
		return nil
	}
	if documented := l.queryOf(c.Path, c.Method); c.Params != nil && !slices.Equal(slices.Sorted(slices.Values(c.Params)), documented) {
		return fmt.Errorf("%s reads the parameters %q, but the contract has %q", c.Key, c.Params, documented)
	}
	if c.Status == http.StatusBadRequest {
		return nil // a field may have been read only to reject it
	}
	documented := l.bodyOf(c.Path, c.Method)
	for _, field := range c.Fields {
		if documented[field] == nil {
			return fmt.Errorf("%s reads the field %s, which is not in the contract", c.Key, field)
		}
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if c.Params != nil {
		l.queries[c.Key] = c.Params
	}
	if l.fields[c.Key] == nil {
		l.fields[c.Key] = make(map[string]bool)
	}
	for _, field := range c.Fields {
		l.fields[c.Key][field] = true
	}
	return nil
}

// queryOf returns the documented parameters of the query, in order.
func (l *ledger) queryOf(path, method string) []string {
	names := []string{}
	for _, p := range l.params(lookup(l.doc, "paths", path, strings.ToLower(method))) {
		if lookup(p, "in") == "query" {
			names = append(names, fmt.Sprint(lookup(p, "name")))
		}
	}
	return slices.Sorted(slices.Values(names))
}

// bodyOf returns the documented fields of a JSON body.
func (l *ledger) bodyOf(path, method string) map[string]any {
	return object(lookup(l.doc, "paths", path, strings.ToLower(method), "requestBody", "content", "application/json", "schema", "properties"))
}

// missing returns the parts of the contract that no test covers: successful responses, fields of
// requests, and queries.
func (l *ledger) missing() (missing []string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	documented, seen := 0, 0
	for path, item := range object(l.doc["paths"]) {
		for method, op := range object(item) {
			key := strings.ToUpper(method) + " " + path
			for status := range object(lookup(op, "responses")) {
				if status == "default" {
					continue
				}
				documented++
				switch {
				case l.statuses[key+" "+status]:
					seen++
				case status[0] == '2':
					missing = append(missing, "response "+key+" "+status)
				}
			}
			for field := range l.bodyOf(path, method) {
				if !l.fields[key][field] {
					missing = append(missing, "field "+field+" of "+key)
				}
			}
			if len(l.queryOf(path, method)) > 0 && l.queries[key] == nil {
				missing = append(missing, "query of "+key)
			}
		}
	}
	slices.Sort(missing)
	fmt.Printf("contract: tests cover %d of %d documented responses\n", seen, documented)
	return missing
}

// TestMain fails a run of all tests that does not cover the contract.
func TestMain(m *testing.M) {
	flag.Parse()
	code := m.Run()
	value := func(name string) string { return flag.Lookup("test." + name).Value.String() }
	all := slices.Contains([]string{"", "."}, value("run")) && value("skip") == "" && value("fuzz") == "" && value("list") == "" && value("bench") == ""
	if code == 0 && all && !testing.Short() {
		l, err := contract()
		if err != nil {
			fmt.Println("contract:", err)
			os.Exit(1)
		}
		if missing := l.missing(); len(missing) > 0 {
			fmt.Printf("FAIL: no test saw this of the contract:\n  %s\n", strings.Join(missing, "\n  "))
			code = 1
		}
	}
	os.Exit(code)
}

func loadContract(t testing.TB) *ledger {
	t.Helper()
	l, err := contract()
	if err != nil {
		t.Fatal(err)
	}
	return l
}

// accessOf returns the permissions of a route in the format of x-access.
func accessOf(r routeInfo) map[string]any {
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
	for _, route := range newWorld(t).routes() {
		if route.Page || !strings.HasPrefix(route.Path, "/api/v1/") {
			continue
		}
		key := route.Method + " " + plainPath(route.Path)
		routes[key] = true
		op := object(lookup(l.doc, "paths", plainPath(route.Path), strings.ToLower(route.Method)))
		if op == nil {
			t.Errorf("openapi.yaml does not describe %s", key)
			continue
		}
		if _, public := op["security"].([]any); route.Public() != (public && op["x-access"] == nil) {
			t.Errorf("%s: security and x-access do not match the route table", key)
		}
		if !route.Public() && !maps.Equal(object(op["x-access"]), accessOf(route)) {
			t.Errorf("%s: x-access is %v, and the route table has %v", key, op["x-access"], accessOf(route))
		}
	}
	codes := make(map[any]bool)
	for _, code := range l.generalProblems() {
		codes[code] = true
	}
	for path, item := range object(l.doc["paths"]) {
		for method, op := range object(item) {
			if key := strings.ToUpper(method) + " " + path; !routes[key] {
				t.Errorf("openapi.yaml describes %s, which has no route", key)
			}
			own, _ := lookup(op, "x-problems").([]any)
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
	walk(l.doc, func(m map[string]any) {
		if m["type"] != "object" {
			return
		}
		for name, p := range object(m["properties"]) {
			if lookup(p, "description") == nil && lookup(l.resolve(p), "description") == nil {
				t.Errorf("the field %s has no description", name)
			}
		}
	})
}

// walk calls f with every object in a document.
func walk(v any, f func(map[string]any)) {
	switch v := v.(type) {
	case map[string]any:
		f(v)
		for _, x := range v {
			walk(x, f)
		}
	case []any:
		for _, x := range v {
			walk(x, f)
		}
	}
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
	if err := c.MustCompile("urn:openapi").Validate(l.doc); err != nil {
		t.Error(err)
	}
	walk(l.doc, func(m map[string]any) {
		if ref, ok := m["$ref"].(string); ok {
			keys, local := strings.CutPrefix(ref, "#/")
			if !local || lookup(l.doc, strings.Split(keys, "/")...) == nil {
				t.Errorf("the reference %s has no target", ref)
			}
		}
	})
	ids := make(map[string]string)
	for path, item := range object(l.doc["paths"]) {
		for method, op := range object(item) {
			key := strings.ToUpper(method) + " " + path
			id := fmt.Sprint(lookup(op, "operationId"))
			if other := ids[id]; other != "" {
				t.Errorf("%s and %s are both %s", key, other, id)
			}
			ids[id] = key
			variables := variablePattern.FindAllStringSubmatch(path, -1)
			named := 0
			for _, p := range l.params(op) {
				if lookup(p, "in") == "path" {
					named++
					if !strings.Contains(path, fmt.Sprintf("{%s}", lookup(p, "name"))) || lookup(p, "required") != true {
						t.Errorf("%s: the parameter %v is not in the path", key, lookup(p, "name"))
					}
				}
				if lookup(p, "description") == nil || lookup(p, "schema") == nil {
					t.Errorf("%s: the parameter %v is not described", key, lookup(p, "name"))
				}
			}
			if named != len(variables) {
				t.Errorf("%s has %d variables and %d parameters for them", key, len(variables), named)
			}
		}
	}
	for name := range object(lookup(l.doc, "components", "schemas")) {
		if _, err := l.schema("components", "schemas", name); err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
	t.Logf("contract: %d operations, %d schemas", len(ids), len(object(lookup(l.doc, "components", "schemas"))))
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
				err = l.validate(text, append(at, "content", body.Name, "schema")...)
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
	r := newWorld(t).get(0, "/api/v1/openapi.json")
	if r.StatusCode != http.StatusOK || !bytes.Equal(r.body, whole) {
		t.Errorf("%d, %d bytes of %d", r.StatusCode, len(r.body), len(whole))
	}
}

// The page has the whole content of the document, in both languages and without JavaScript.
func TestDocsPage(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	l := loadContract(t)
	for lang, text := range map[string]string{"id": "Isi permintaan", "en": "Request body"} {
		r := w.do(0, "GET", "/api/docs?lang="+lang, "")
		page := string(r.body)
		if r.StatusCode != http.StatusOK || !strings.Contains(page, `<html lang="`+lang+`">`) {
			t.Fatalf("%s: %d", lang, r.StatusCode)
		}
		wantParts(t, page, `href="/api/v1/openapi.json"`)
		wantBounded(t, "the index", page)
		var areas strings.Builder
		for _, link := range docsAreaLink.FindAllStringSubmatch(page, -1) {
			area := w.wantPage(w.get(0, link[1]+"&lang="+lang), http.StatusOK)
			wantBounded(t, link[1], area)
			areas.WriteString(area)
		}
		wantParts(t, areas.String(), text)

		// An old link to an operation or a shape leads to its line in the index.
		wantInBoth := func(parts ...string) {
			wantParts(t, page, parts...)
			wantParts(t, areas.String(), parts...)
		}
		for path, item := range object(l.doc["paths"]) {
			for _, op := range object(item) {
				if strings.HasPrefix(path, "/api/v1/") {
					wantInBoth(fmt.Sprintf(`id="%v"`, lookup(op, "operationId")), "<code>"+path+"</code>")
				}
			}
		}
		for name, schema := range object(lookup(l.doc, "components", "schemas")) {
			if lookup(schema, "properties") != nil {
				wantInBoth(fmt.Sprintf(`id="shape-%s"`, strings.ToLower(name)))
			}
		}
	}
}
