// Package ui renders the web pages and embeds their style sheet, scripts and icon.
//
// Package httpapi/pages decides what a page shows: it fills the structs of this package. A page has its structs in
// one file, such as admin_duties.go. Package ui reads no data, and knows neither requests nor permissions.
//
// # Invariants
//
//   - Every text of a page is in the files of package texts. A test fails for a key that is missing or unused.
//   - Every page but the kiosk and the gate screen works without JavaScript. Scripts fetch parts of the same pages
//     and apply the differences.
//   - A program that Go alone has built has no scripts, and serves the sources of the style sheets. A page asks
//     "scripted" before it offers what only a script does.
//   - Templates have no inline styles or scripts, so the content security policy needs no exception.
//
// # Trade-offs
//
//   - Templates are parsed once for each language, with the texts bound to the functions, so that
//     templates need not pass the language on.
//   - The name of an asset has a hash of its content, so that browsers may cache it for ever. A
//     request with another hash gets the current content, marked as not cacheable: behind a
//     front, a page and its style sheet may come from two versions.
package ui
