// Package input parses request input: the fields of a JSON object or form ([Body]), and query parameters ([Query]).
//
// Unknown fields and parameters are errors. All errors in a request are reported together.
//
// JSON is read field by field rather than into structs, because encoding/json ignores case, accepts duplicate fields,
// and reports only the first error.
package input
