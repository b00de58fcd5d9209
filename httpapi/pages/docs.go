package pages

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/openapi"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/web"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/problem"
)

// This file turns the OpenAPI description into the API reference at /api/docs. An area is an OpenAPI tag with its
// operations, and a shape is a named object schema.

func (s *Site) docsRoutes() []auth.Route {
	components := page.New(s.Site, "", readComponents)
	return []auth.Route{
		page.Get("/api/docs", access.Browsers, page.New(s.Site, "docs", readDocs, "area").Show),
		page.Get("/api/docs/components", access.Browsers, components.Show),
		page.Part("/api/docs/components/sheet", access.Browsers, components.Part("samplesheet")),
	}
}

// readDocs reads the index of the API, or the one area that the query selects.
func readDocs(r *page.Request, d *Docs) (err error) {
	if *d, err = apiDocs(); err != nil {
		return err
	}

	d.Shown = r.Params.Text("area")
	isShown := func(area DocArea) bool { return area.ID == d.Shown }
	if d.Shown != ShapesArea && !slices.ContainsFunc(d.Areas, isShown) {
		d.Shown = ""
	}
	return nil
}

// apiDocs is the description of the API as its page shows it.
var apiDocs = sync.OnceValues(func() (Docs, error) {
	d, err := openapi.Load()
	if err != nil {
		return Docs{}, err
	}
	page := Docs{
		Version: d.Info.Version, Document: web.Prefix + "/openapi.json",
		Intro: paragraphs(d.Info.Description),
	}
	for _, tag := range d.Tags {
		area := DocArea{ID: anchor("area", tag.Name), Name: tag.Name, Description: tag.Description}
		for _, path := range d.Paths {
			for _, method := range path.Value {
				if method.Value.Tags[0] != tag.Name {
					continue
				}
				op, err := docOperation(d, strings.ToUpper(method.Name), path.Name, method.Value)
				if err != nil {
					return page, fmt.Errorf("%s %s: %w", method.Name, path.Name, err)
				}
				area.Operations = append(area.Operations, op)
			}
		}
		page.Areas = append(page.Areas, area)
	}
	for _, s := range d.Components.Schemas {
		if len(s.Value.Properties) > 0 {
			page.Shapes = append(page.Shapes, DocShape{ID: anchor("shape", s.Name), Name: s.Name, Fields: docFields(d, s.Value)})
		}
	}
	return page, nil
})

func paragraphs(text string) []string {
	if text == "" {
		return nil
	}
	return strings.Split(text, "\n\n")
}

func anchor(kind, name string) string {
	return kind + "-" + strings.ToLower(strings.ReplaceAll(name, " ", "-"))
}

// docOperation converts an operation: who may call it, its parameters, its request body and its responses.
func docOperation(d *openapi.Document, method, path string, op openapi.Operation) (DocOperation, error) {
	out := DocOperation{
		ID: op.ID, Method: method, Path: path, Summary: op.Summary, Detail: paragraphs(op.Description), Public: len(op.Access) == 0,
		Problems: docProblems(op.Problems),
	}
	for _, role := range op.Access {
		a := DocAccess{Kind: role.Name, Reach: role.Value}
		// Reach describes a limit on the role's access. Unlimited access needs no remark.
		if a.Reach == "allowed" {
			a.Reach = ""
		}
		out.Access = append(out.Access, a)
	}
	for _, p := range op.Parameters {
		p = d.Parameter(p)
		out.Params = append(out.Params, DocField{
			Name: p.Name, Where: p.In, Type: docType(d, p.Schema), Optional: !p.Required, Description: p.Description,
		})
	}
	for _, content := range op.RequestBody.Content {
		body, err := docBody(d, content)
		if err != nil {
			return out, err
		}
		out.Body = &body
	}
	for _, r := range op.Responses {
		if r.Name == "default" {
			continue
		}
		response := DocResponse{Status: r.Name, Description: r.Value.Description}
		for _, h := range r.Value.Headers {
			response.Headers = append(response.Headers, h.Name)
		}
		for _, content := range r.Value.Content {
			body, err := docBody(d, content)
			if err != nil {
				return out, err
			}
			response.Bodies = append(response.Bodies, body)
		}
		out.Responses = append(out.Responses, response)
	}
	return out, nil
}

// docProblems groups problem codes by status.
func docProblems(codes []string) (out []DocProblem) {
	byStatus := make(map[int][]string)
	for _, c := range codes {
		status := problem.Code(c).Status()
		byStatus[status] = append(byStatus[status], c)
	}
	for _, status := range slices.Sorted(maps.Keys(byStatus)) {
		out = append(out, DocProblem{Status: fmt.Sprint(status), Codes: byStatus[status]})
	}
	return out
}

func docBody(d *openapi.Document, content openapi.Entry[openapi.Media]) (DocBody, error) {
	body := DocBody{Media: content.Name, Type: docType(d, content.Value.Schema)}
	if content.Value.Schema.Ref == "" {
		body.Fields = docFields(d, content.Value.Schema)
	}
	example, err := d.Example(content.Value)
	if err != nil {
		return body, err
	}
	if content.Name != "application/json" {
		return body, json.Unmarshal(example, &body.Example)
	}
	var pretty bytes.Buffer
	err = json.Indent(&pretty, example, "", "  ")
	body.Example = pretty.String()
	return body, err
}

func docFields(d *openapi.Document, s *openapi.Schema) (fields []DocField) {
	for _, p := range s.Properties {
		description := p.Value.Description
		if description == "" {
			description = d.Resolve(p.Value).Description
		}
		fields = append(fields, DocField{
			Name: p.Name, Type: docType(d, p.Value), Description: description,
			Optional: !slices.Contains(s.Required, p.Name),
		})
	}
	return fields
}

// docType describes a schema in a few words, with a link if it is a named object.
func docType(d *openapi.Document, s *openapi.Schema) DocType {
	target := d.Resolve(s)
	switch {
	case s.Ref != "" && len(target.Properties) > 0:
		return DocType{ShapeID: anchor("shape", s.Name()), Name: s.Name()}
	// The type is nullable. A link follows the text, so a named object reads "null or Name".
	case len(target.OneOf) == 2 && slices.Equal(target.OneOf[1].Type, openapi.Types{"null"}):
		t := docType(d, target.OneOf[0])
		if t.ShapeID == "" {
			return DocType{Text: t.Text + " or null"}
		}
		t.Text = strings.TrimSpace(t.Text + " null or")
		return t
	case len(target.AnyOf) > 0:
		var names []string
		for _, one := range target.AnyOf {
			names = append(names, docType(d, one).Name)
		}
		return DocType{Text: strings.Join(names, " | ")}
	case len(target.Enum) > 0:
		var words []string
		for _, w := range target.Enum {
			words = append(words, fmt.Sprint(w))
		}
		return DocType{Text: strings.Join(words, " | ")}
	case target.Items != nil:
		t := docType(d, target.Items)
		t.Text = strings.TrimSpace("array of " + t.Text)
		return t
	case len(target.Type) == 0:
		return DocType{Text: "anything"}
	}
	text := target.Type[0]
	if target.Format != "" {
		text = target.Format
	}
	if target.Minimum != nil && target.Maximum != nil {
		text += fmt.Sprintf(" %d … %d", *target.Minimum, *target.Maximum)
	}
	if target.Default != nil {
		text += fmt.Sprintf(", %v by default", target.Default)
	}
	if slices.Contains(target.Type[1:], "null") {
		text += " or null"
	}
	return DocType{Text: text}
}
