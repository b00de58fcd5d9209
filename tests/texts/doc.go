// Package texts checks that the keys in ui/texts match the keys that templates, JavaScript and Go code use, and that
// a language can be added with a single file. It contains only tests.
//
// A key counts as used if it appears as a string literal, or if the source builds it from a pattern such as printf
// "role.%s". composed_test.go lists each pattern with the declaration that defines its values.
package texts
