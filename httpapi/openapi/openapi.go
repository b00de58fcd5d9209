// Package openapi provides the OpenAPI 3.1 description of the HTTP API.
//
// The file openapi.yaml is maintained by hand. The tests in tests/http validate every response against it, and
// compare its paths with the route table.
//
// Later releases may add fields to responses, so "additionalProperties: false" appears only in schemas that no
// response uses. An object that allows extra fields can match several schemas, so alternatives use anyOf.
//
// The document uses two extensions:
//
//   - x-access lists the roles that may use an operation, and whose data each role may access: "own", "group" or
//     "all". The value is "allowed" if the operation does not concern other people.
//   - x-problems lists the problem codes that are specific to an operation. Any operation may also return the codes
//     of the shared Problem response.
//
// Language fields are declared as "enum: [id, en]". The served document replaces this list with all languages in
// ui/texts.
package openapi

import (
	_ "embed"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"go.yaml.in/yaml/v4"

	"github.com/hadir-school/hadir/ui/texts"
)

//go:embed openapi.yaml
var written string

// source returns openapi.yaml with the tags of all languages in each enum of languages.
func source() []byte {
	return []byte(strings.ReplaceAll(written, "enum: [id, en]", "enum: ["+texts.Tags()+"]"))
}

// JSON returns the description as JSON, with keys in the order of the file.
func JSON() ([]byte, error) {
	var file yaml.Node
	if err := yaml.Unmarshal(source(), &file); err != nil {
		return nil, fmt.Errorf("openapi.yaml: %w", err)
	}
	return appendJSON(nil, file.Content[0])
}

// appendJSON appends a YAML node to b as JSON. The Content of a mapping alternates between keys and values.
func appendJSON(b []byte, n *yaml.Node) ([]byte, error) {
	var err error
	switch n.Kind {
	case yaml.AliasNode:
		return appendJSON(b, n.Alias)
	case yaml.MappingNode:
		b = append(b, '{')
		for i := 0; i < len(n.Content); i += 2 {
			if i > 0 {
				b = append(b, ',')
			}
			if b, err = appendValue(b, n.Content[i].Value); err != nil {
				return nil, err
			}
			b = append(b, ':')
			if b, err = appendJSON(b, n.Content[i+1]); err != nil {
				return nil, err
			}
		}
		return append(b, '}'), nil
	case yaml.SequenceNode:
		b = append(b, '[')
		for i, item := range n.Content {
			if i > 0 {
				b = append(b, ',')
			}
			if b, err = appendJSON(b, item); err != nil {
				return nil, err
			}
		}
		return append(b, ']'), nil
	}
	var v any
	if err := n.Decode(&v); err != nil {
		return nil, err
	}
	return appendValue(b, v)
}

func appendValue(b []byte, v any) ([]byte, error) {
	text, err := json.Marshal(v)
	return append(b, text...), err
}

// Document is the part of the description that the documentation page shows.
type Document struct {
	Info struct {
		Title, Version, Description string
	}
	Tags       []struct{ Name, Description string }
	Paths      Map[Map[Operation]] // by path and method in lower case
	Components struct {
		Parameters Map[Parameter]
		Schemas    Map[*Schema]
	}
}

// Load reads the description.
func Load() (*Document, error) {
	d := &Document{}
	if err := yaml.Unmarshal(source(), d); err != nil {
		return nil, fmt.Errorf("openapi.yaml: %w", err)
	}
	return d, nil
}

// Map is a YAML mapping that preserves the order of its keys.
type Map[T any] []Entry[T]

// Entry is a key with its value.
type Entry[T any] struct {
	Name  string
	Value T
}

// UnmarshalYAML implements yaml.Unmarshaler.
func (m *Map[T]) UnmarshalYAML(n *yaml.Node) error {
	for i := 0; i+1 < len(n.Content); i += 2 {
		e := Entry[T]{Name: n.Content[i].Value}
		if err := n.Content[i+1].Decode(&e.Value); err != nil {
			return err
		}
		*m = append(*m, e)
	}
	return nil
}

// Find returns the value of a key, or the zero value.
func (m Map[T]) Find(name string) (value T) {
	for _, e := range m {
		if e.Name == name {
			return e.Value
		}
	}
	return value
}

// Operation is one method of a path.
type Operation struct {
	ID          string `yaml:"operationId"`
	Tags        []string
	Summary     string
	Description string
	Access      Map[string] `yaml:"x-access"` // for each role, whose data it may access
	Problems    []string    `yaml:"x-problems"`
	Parameters  []Parameter
	RequestBody struct{ Content Map[Media] } `yaml:"requestBody"`
	Responses   Map[Response]                // by status, and "default" for problems
}

// Parameter is a parameter, or a reference to one.
type Parameter struct {
	Ref         string `yaml:"$ref"`
	Name        string
	In          string // path, query or header
	Description string
	Required    bool
	Schema      *Schema
}

// Response is a response other than a problem.
type Response struct {
	Description string
	Headers     Map[any]
	Content     Map[Media]
}

// Media is a body of one media type.
type Media struct {
	Schema  *Schema
	Example yaml.Node
}

// Schema is a JSON Schema, or a reference to one with further keys.
type Schema struct {
	Ref         string `yaml:"$ref"`
	Type        Types
	Format      string
	Description string
	Const       any
	Enum        []any
	Minimum     *int64
	Maximum     *int64
	Default     any
	Items       *Schema
	OneOf       []*Schema `yaml:"oneOf"` // a schema and null
	AnyOf       []*Schema `yaml:"anyOf"` // objects of several kinds
	Properties  Map[*Schema]
	Required    []string
	Examples    []yaml.Node
}

// Types are the types that a value may have.
type Types []string

// UnmarshalYAML implements yaml.Unmarshaler: a single type stands without a list.
func (t *Types) UnmarshalYAML(n *yaml.Node) error {
	if n.Kind == yaml.ScalarNode {
		*t = Types{n.Value}
		return nil
	}
	return n.Decode((*[]string)(t))
}

// Name returns the name of the schema that s refers to, or "".
func (s *Schema) Name() string { return s.Ref[strings.LastIndexByte(s.Ref, '/')+1:] }

// Resolve returns the schema that s refers to, or s itself.
func (d *Document) Resolve(s *Schema) *Schema {
	if s.Ref == "" {
		return s
	}
	return d.Components.Schemas.Find(s.Name())
}

// Parameter returns the parameter that p refers to, or p itself.
func (d *Document) Parameter(p Parameter) Parameter {
	if p.Ref == "" {
		return p
	}
	return d.Components.Parameters.Find(p.Ref[strings.LastIndexByte(p.Ref, '/')+1:])
}

// Example returns an example of a body as JSON. If the description has no example for m, Example builds one from the
// required fields of m's schema.
func (d *Document) Example(m Media) ([]byte, error) {
	if !m.Example.IsZero() {
		return appendJSON(nil, &m.Example)
	}
	return d.example(nil, m.Schema)
}

// example appends a sample value of a schema to b. It prefers a value that the schema names, and otherwise makes one up
// for the schema's type.
func (d *Document) example(b []byte, s *Schema) ([]byte, error) {
	target := d.Resolve(s)
	if target == nil {
		return nil, fmt.Errorf("openapi.yaml: %s does not exist", s.Ref)
	}
	switch {
	case target.Const != nil:
		return appendValue(b, target.Const)
	case len(target.Examples) > 0:
		return appendJSON(b, &target.Examples[0])
	case len(target.Enum) > 0:
		return appendValue(b, target.Enum[0])
	case len(target.OneOf) > 0:
		return d.example(b, target.OneOf[0])
	case len(target.AnyOf) > 0:
		return d.example(b, target.AnyOf[0])
	case target.Format == "date-time":
		return appendValue(b, "2026-11-23T06:58:14.011Z")
	case target.Items != nil:
		b, err := d.example(append(b, '['), target.Items)
		return append(b, ']'), err
	case slices.Contains(target.Type, "object"):
		return d.exampleObject(b, target)
	case slices.Contains(target.Type, "boolean"):
		return append(b, "false"...), nil
	case slices.Contains(target.Type, "string"):
		return append(b, `"text"`...), nil
	}
	return append(b, '0'), nil
}

func (d *Document) exampleObject(b []byte, s *Schema) ([]byte, error) {
	b = append(b, '{')
	for i, name := range s.Required {
		if i > 0 {
			b = append(b, ',')
		}
		var err error
		if b, err = appendValue(b, name); err != nil {
			return nil, err
		}
		if b, err = d.example(append(b, ':'), s.Properties.Find(name)); err != nil {
			return nil, err
		}
	}
	return append(b, '}'), nil
}
