// Package pages serves the web pages. It fills the structs of package ui, and takes the forms. Everything works without
// scripts; scripts replace parts of a page when something changes.
//
// # A page
//
// A page has one file: its routes, a reader that fills its data, and an action for each of its forms. routes.go gathers
// the routes, and menu.go and me.go list the pages that have no tab.
//
//	func (s *Site) motdRoutes() []auth.Route {
//		p := newPage(s, "admin", readMotd)
//		return []auth.Route{
//			get(motdPath, access.Admins, p.show),
//			post(motdPath, access.Admins, p.form(setMotd)),
//		}
//	}
//
//	func readMotd(r *request, d *ui.Motd) error {
//		return r.readState(func(tx *access.Scope) (err error) {
//			d.Text, err = motd.Get(tx)
//			return err
//		})
//	}
//
//	func setMotd(r *request, in *form, _ *ui.Motd) (next, error) {
//		return done(motdPath, "changed"), motd.Set(r.Context(), r.Caller, in.key, in.text("text"))
//	}
//
// ui.Motd embeds [ui.Inputs], which the page fills: the idempotency key, the action that has just succeeded, whether
// the state may be stale, and after a failure the problem, the invalid fields and what was typed. Passwords never
// return. The reader sets the defaults of the form if Values is nil.
//
// # A form
//
// An action decodes its form and calls package school, which has the rules. It returns what follows:
//
//   - done: a redirect to a page that reports the success. This is the usual end.
//   - form.orReturn: done for the page that has led to the form, by a link from returning.
//   - goTo: a redirect without a report.
//   - stay: the same page, with what the action has put into its data. page.with shows another page.
//   - attachment.send: a download.
//   - errorPage: an error without the form.
//
// If the action returns an error, the page is read and shown again, with the status of the problem. The form gets a new
// key, or keeps its key if the outcome is unknown. A missing right or a missing object gets the error page.
//
// A form with files uses page.upload, a link to a file page.download, and a part that a script polls page.part. A page
// whose form is its query passes its errors through request.refuseQuery.
//
// # An address
//
// A page ignores the parameters that it does not know. A value has at most 200 bytes, unless the page reads it with
// request.longParam. A list of ids travels as idRanges.
package pages
