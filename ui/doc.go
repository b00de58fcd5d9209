// Package ui renders the web pages. It contains their layout, the components that they share, and their style sheets,
// JavaScript and icon. It does not read stored data, handle requests or check permissions.
//
// A view is a struct that a template renders. The views and templates of single pages belong to the packages below
// httpapi/pages, whose templates are passed to [New]. The views of the components are in this package, and their
// templates are in the folder templates.
//
// # Words in the views
//
//   - An attendance code is a person's result for a session, such as present, late or sick; see [Code]. Most schools
//     have one session a day.
//   - In a roll call, a teacher marks who is present. A school "with a gate" also records arrivals with cards, kiosks
//     or attendance machines.
//   - A comment such as "selects the text told.STATUS" means that the field's value completes that key in package
//     texts.
//
// # Invariants
//
//   - All text on a page comes from package texts. A test fails if a key is missing or unused.
//   - Every page except the kiosk and the gate screen works without JavaScript. JavaScript fetches fragments of the
//     same pages and applies the differences.
//   - A binary built with only the Go toolchain contains the sources of the JavaScript, which [BuildScripts] builds
//     into a cache. Until then, it serves the style sheets from their sources, and no JavaScript. A template calls
//     "scripted" before it offers a feature that requires JavaScript.
//   - The indentation of a template never reaches a page. layout.go says which line breaks become spaces.
//   - Templates contain no inline scripts or styles, so the content security policy can forbid both.
//
// # Trade-offs
//
//   - Templates are parsed once per language, with that language's texts bound to the template functions. Templates
//     therefore do not need to pass the language to each other.
//   - An asset's name contains a hash of its content, so browsers may cache it indefinitely. A request with a different
//     hash gets the current content, marked as not cacheable. This is needed during an upgrade, when a load balancer
//     may fetch a page and its style sheet from nodes that run different versions.
package ui
