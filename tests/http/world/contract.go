package world

import (
	"bytes"
	"encoding/json"
	"fmt"
	"mime"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/hadir-school/hadir/httpapi/openapi"
	"github.com/hadir-school/hadir/school/access"
	"github.com/santhosh-tekuri/jsonschema/v6"
)

// Ledger compares all responses of the tests with the contract, and records which parts of it they
// cover.
type Ledger struct {
	Doc map[string]any

	compiling sync.Mutex
	compiler  *jsonschema.Compiler
	schemas   map[string]*jsonschema.Schema

	mu       sync.Mutex
	statuses map[string]bool            // "GET /path 200"
	fields   map[string]map[string]bool // of request bodies, by operation
	queries  map[string][]string        // by operation
}

const documentURL = "urn:hadir:contract"

// Contract is shared by all tests of the package, which together must cover it.
var Contract = sync.OnceValues(func() (*Ledger, error) {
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
	l := &Ledger{
		compiler: jsonschema.NewCompiler(), schemas: make(map[string]*jsonschema.Schema), statuses: make(map[string]bool),
		fields: make(map[string]map[string]bool), queries: make(map[string][]string),
	}
	l.Doc, _ = doc.(map[string]any)
	l.compiler.DefaultDraft(jsonschema.Draft2020)
	l.compiler.AssertFormat()
	return l, l.compiler.AddResource(documentURL, strict)
})

// Lookup returns the value at a path of a document, or nil.
func Lookup(v any, keys ...string) any {
	for _, key := range keys {
		m, _ := v.(map[string]any)
		v = m[key]
	}
	return v
}

func Object(v any) map[string]any { m, _ := v.(map[string]any); return m }

func pointer(keys ...string) string {
	escape := strings.NewReplacer("~", "~0", "/", "~1", "%", "%25", "{", "%7B", "}", "%7D")
	var b strings.Builder
	for _, key := range keys {
		b.WriteString("/" + escape.Replace(key))
	}
	return b.String()
}

// Schema compiles the schema at a place of the document, once.
func (l *Ledger) Schema(keys ...string) (*jsonschema.Schema, error) {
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

// Check compares a response with the description of its operation. It ignores routes
// without one; TestContractIsComplete finds them.
func (l *Ledger) Check(r *http.Request, status int, header http.Header, body []byte) error {
	key, path, found := operationOf(r)
	method := strings.ToLower(r.Method)
	if r.Method == http.MethodHead {
		method = "get"
	}
	op := Lookup(l.Doc, "paths", path, method)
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
	response := Object(Lookup(op, "responses", code))
	if response == nil {
		return fmt.Errorf("%s: the status %s is not described: %s", key, code, body)
	}
	if err := l.checkHeader(key+" "+code, op, Object(response["headers"]), header); err != nil {
		return err
	}
	content := Object(response["content"])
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
	return l.Validate(body, "paths", path, method, "responses", code, "content", media, "schema")
}

// checkProblem checks that an operation lists the code of a problem, or that any
// operation may have it.
func (l *Ledger) checkProblem(key string, op any, method string, body []byte) error {
	if method == http.MethodHead {
		return nil
	}
	if err := l.Validate(body, "components", "schemas", "Problem"); err != nil {
		return fmt.Errorf("%s: %w", key, err)
	}
	var p struct{ Code string }
	if err := json.Unmarshal(body, &p); err != nil {
		return err
	}
	own, _ := Lookup(op, "x-problems").([]any)
	if !slices.Contains(own, any(p.Code)) && !slices.Contains(l.GeneralProblems(), any(p.Code)) {
		return fmt.Errorf("%s does not list the problem %s", key, p.Code)
	}
	return nil
}

// GeneralProblems returns the codes that any operation may have.
func (l *Ledger) GeneralProblems() []any {
	codes, _ := Lookup(l.Doc, "components", "responses", "Problem", "x-problems").([]any)
	return codes
}

// checkHeader checks that the header fields that matter to a client are described.
func (l *Ledger) checkHeader(what string, op any, described map[string]any, header http.Header) error {
	known := make(map[string]bool)
	for name := range described {
		known[http.CanonicalHeaderKey(name)] = true
	}
	for _, p := range l.Params(op) {
		if Lookup(p, "name") == "Idempotency-Key" {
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

// Resolve follows a reference.
func (l *Ledger) Resolve(v any) any {
	ref, is := Lookup(v, "$ref").(string)
	if !is {
		return v
	}
	return Lookup(l.Doc, strings.Split(strings.TrimPrefix(ref, "#/"), "/")...)
}

// Params returns the parameters of an operation.
func (l *Ledger) Params(op any) (out []any) {
	params, _ := Lookup(op, "parameters").([]any)
	for _, p := range params {
		out = append(out, l.Resolve(p))
	}
	return out
}

// Validate checks JSON against the schema at a place of the document.
func (l *Ledger) Validate(body []byte, keys ...string) error {
	schema, err := l.Schema(keys...)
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
func (l *Ledger) record(c TracedRequest) error {
	op := Lookup(l.Doc, "paths", c.Path, strings.ToLower(c.Method))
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
func (l *Ledger) queryOf(path, method string) []string {
	names := []string{}
	for _, p := range l.Params(Lookup(l.Doc, "paths", path, strings.ToLower(method))) {
		if Lookup(p, "in") == "query" {
			names = append(names, fmt.Sprint(Lookup(p, "name")))
		}
	}
	return slices.Sorted(slices.Values(names))
}

// bodyOf returns the documented fields of a JSON body.
func (l *Ledger) bodyOf(path, method string) map[string]any {
	return Object(Lookup(l.Doc, "paths", path, strings.ToLower(method), "requestBody", "content", "application/json", "schema", "properties"))
}

// Missing returns the parts of the contract that no test covers: successful responses, fields of
// requests, and queries.
func (l *Ledger) Missing() (missing []string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	documented, seen := 0, 0
	for path, item := range Object(l.Doc["paths"]) {
		for method, op := range Object(item) {
			key := strings.ToUpper(method) + " " + path
			for status := range Object(Lookup(op, "responses")) {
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

// Walk calls f with every object in a document.
func Walk(v any, f func(map[string]any)) {
	switch v := v.(type) {
	case map[string]any:
		f(v)
		for _, x := range v {
			Walk(x, f)
		}
	case []any:
		for _, x := range v {
			Walk(x, f)
		}
	}
}

// strictContract decodes the description and closes its objects, so that a response with an undocumented field fails
// its test. A closed object must match exactly one alternative.
func strictContract(text []byte) (any, error) {
	doc, err := jsonschema.UnmarshalJSON(bytes.NewReader(text))
	if err != nil {
		return nil, err
	}
	Walk(doc, func(schema map[string]any) {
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

// LongToken returns a token that does not expire while the clock advances.
func (w *World) LongToken(user uint64) string {
	return SignToken(bytes.Repeat([]byte{7}, 32), user, 0, 0, time.Date(9000, 1, 1, 0, 0, 0, 0, time.UTC))
}
