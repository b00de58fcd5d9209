// Package texts has no code. Its tests compare the keys in ui/texts with those that templates, scripts and Go use,
// and add a language from one file.
//
// A key is used if the source has it as a string, or if the source composes it, as in printf "role.%s". Each such
// pattern has a row in composed_test.go, which names the declaration that has its values.
package texts
