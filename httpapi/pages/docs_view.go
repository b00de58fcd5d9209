package pages

// Docs is the documentation of the HTTP API. Its texts come from the OpenAPI document: plain text,
// always in English.
type Docs struct {
	Version  string
	Document string   // URL of the OpenAPI document
	Intro    []string // paragraphs
	Areas    []DocArea
	// Shapes lists the object types that several bodies use.
	Shapes []DocShape

	// Shown is the id of the area that the page describes. With "", the page is an index, in which each operation and
	// each shape has the same id as in its area.
	Shown string
}

// ShapesArea is the value of Docs.Shown for the shapes.
const ShapesArea = "shapes"

// DocArea is a group of related API operations.
type DocArea struct {
	ID          string // id of the section in the page
	Name        string
	Description string
	Operations  []DocOperation
}

// DocOperation is one method of one path.
type DocOperation struct {
	ID        string
	Method    string
	Path      string
	Summary   string
	Detail    []string // paragraphs
	Public    bool
	Access    []DocAccess // kinds of callers that may use it
	Params    []DocField
	Body      *DocBody
	Responses []DocResponse
	Problems  []DocProblem
}

// DocAccess is the access of one kind of caller.
type DocAccess struct {
	Kind string // student, teacher, admin or device
	// Reach is whose data the caller may access: "own", "group" or "all". It is "" for a route that concerns no person.
	Reach string
}

// DocField is a parameter or a field of a body.
type DocField struct {
	Name        string
	Where       string // path, query or header; "" for a field of a body
	Type        DocType
	Optional    bool
	Description string
}

// DocType describes a type and, if it is a shape, links to its section.
type DocType struct {
	Text    string // such as "array of", "integer 1 … 200" or "in | out"
	ShapeID string // id of the section of the shape; "" for other types
	Name    string // name of the shape
}

// DocBody is the body of a request or a response.
type DocBody struct {
	Media   string
	Type    DocType
	Fields  []DocField
	Example string
}

// DocResponse is a successful response.
type DocResponse struct {
	Status      string
	Description string
	Headers     []string // names of the documented header fields
	Bodies      []DocBody
}

// DocProblem is an error status with its codes.
type DocProblem struct {
	Status string
	Codes  []string
}

// DocShape is an object type that several bodies use.
type DocShape struct {
	ID     string
	Name   string
	Fields []DocField
}
