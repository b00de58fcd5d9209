// Package presstest follows every link and submits every form that the pages of a site offer to a visitor, and reports
// the offers that end in an error. It knows HTML, and nothing of hadir's routes.
//
// # What is pressed
//
// A page offers its links, the files that it loads, the parts that its scripts poll, and each button of its forms. A
// button is pressed with the form's own values, then with the visitor's [Visitor.Answers] in the blank fields, and
// in a wide crawl with each other choice of a list. Redirects are followed, and the resulting page is treated like
// any other.
//
// Each POST goes to a fork of the site. So a form that signs out or erases something changes only what follows it.
//
// Offers are a family if they stand on the same kind of page and differ only in values with digits, such as ids and
// days. Only a few of each family are pressed, so the crawl ends. A [Router] checks that the others have a route.
//
// A test that takes one way through the pages uses a [Browser], which reads and sends forms as the crawl does.
//
// # Invariants
//
//   - A request goes to the site's handler, never to a socket. Links to other hosts are left alone.
//   - The order of the requests depends only on the pages.
package presstest
