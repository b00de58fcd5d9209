// Package presstest crawls a site as a visitor. It follows every link, submits every form, and reports the actions
// that end in an error. It relies only on HTML, and is independent of hadir's routes.
//
// # Coverage
//
// The actions on a page are called offers: its links, the files that it loads, the fragments that its JavaScript
// polls, and every form button. A form is submitted with its default values, and then with [Visitor.Answers] in the
// blank fields. A wide crawl also tries every other option in each list. Redirects are followed, and the resulting
// page is crawled too.
//
// Each POST is sent to a fork of the site, so a form that signs out or deletes data affects only its own branch of
// the crawl.
//
// Offers form a family if they appear on the same kind of page and differ only in values that contain digits, such as
// ids and dates. To keep the crawl finite, only a few offers per family are tried. A [Router] verifies that the
// remaining offers match a route.
//
// With [Breadth.Refusals], each kind of form is also submitted with changed values to a [Refuser], and must come back
// with those values. Submitted without a session, it must lead to a page that says that nothing was saved.
//
// With [Breadth.Shown], a form must show each date, time, person and class that it sends in a hidden field, in the
// value of its button or in its action. The form's text counts, and so do its row and the page's heading. The success
// message must be specific, and name what the form has sent. A [Speller] tells how the site writes such values.
//
// A real process cannot be forked. [Walk] takes one offer of each kind on the site itself, waits for progress pages,
// and reports the time and the size of each response. [Remote] connects it to a socket.
//
// To follow one specific path through the pages, use a [Browser], which reads and submits forms as the crawler does.
// Package laws presses each [Button] that a crawl finds, and checks whether the result is right.
//
// # Invariants
//
//   - Requests go to the site's handler. Links to other hosts are ignored.
//   - The order of requests depends only on the pages.
package presstest
