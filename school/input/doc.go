// Package input reads the fields of a JSON object or a form ([Body]) and the parameters of a query ([Query]).
//
// Unknown fields and parameters are errors, never ignored. All errors of a request are reported together.
//
// JSON objects are read field by field instead of into structs, because encoding/json ignores case and repeated
// fields, and stops at the first mistake.
package input
