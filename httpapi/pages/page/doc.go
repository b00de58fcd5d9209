// Package page contains what the handlers of all pages share: requests, forms, the frame around a page, and the
// navigation. A handler reads data through the packages under school, fills a view, and processes submitted forms.
//
// # Pages
//
// A page's file contains its routes, a reader that fills its view, and an action for each form. The method Routes of
// its area collects the routes. Package paths declares the paths, and sitemap.go lists the pages that are reached
// through a menu. For example, a page that edits a message of the day would look like this:
//
//	func (s *Pages) motdRoutes() []auth.Route {
//		p := page.New(s.Site, "admin", readMotd)
//		return []auth.Route{
//			page.Get(paths.Motd, access.Admins, p.Show),
//			page.Post(paths.Motd, access.Admins, p.Form(setMotd)),
//		}
//	}
//
//	func readMotd(r *page.Request, d *Motd) error {
//		return r.ReadState(func(tx *access.Scope) (err error) {
//			d.Text, err = motd.Get(tx)
//			return err
//		})
//	}
//
//	func setMotd(r *page.Request, in *page.Form, _ *Motd) (page.Next, error) {
//		return page.Done(paths.Motd, "motd_saved"), motd.Set(r.Context(), r.Caller, in.Key, in.Get("text"))
//	}
//
// The view Motd embeds [ui.Inputs], which this package fills. It contains the idempotency key, the action that has just
// succeeded, and whether the data may be stale. After a failure, it also contains the error, the invalid fields, and
// the submitted values except passwords. If Values is nil, the reader sets the form's defaults.
//
// # Forms
//
// An action decodes its form and calls a package under school, which implements the rules. The action's result selects
// the response:
//
//   - [Done] redirects to a page that shows a success message. Most actions return it.
//   - [Form.OrReturn] is like Done, but redirects to the page that linked to the form with [Returning].
//   - [GoTo] redirects without a message.
//   - [Stay] renders the same page with the data that the action has set. [Page.ShowWith] renders another page.
//   - [Attachment.Send] sends a download.
//   - [ErrorPage] shows an error without the form.
//
// If the action returns an error, the page is read and rendered again, with the error's HTTP status. The form gets a
// new idempotency key, unless the outcome is unknown: then it keeps its key, so that a retry is safe. A missing
// object results in the error page, and so does a missing permission unless other input would be permitted.
//
// Use [Page.Upload] for a form with files, [Page.Download] for a link to a file, and [Page.Part] for a fragment that
// JavaScript polls. A form that is submitted as a query reports its errors through [Request.RefuseQuery].
//
// # What a form saves
//
// Each date, time, person and class that a form saves is visible on the form or in its page's heading. A hidden field
// may only repeat such a value. A form sends the day that it shows, so the action never substitutes today: the page
// may have been open since yesterday.
//
// The success message says what was saved. Its sentence is the text did.WHAT, which names the kind of change ("The
// sick note is saved.", never "Saved."). [Next.Naming] lists the values below the sentence:
//
//	return page.Done(paths.Day, "note_saved").Naming(page.Details{User: id, Label: "code.sick", Days: days}), err
//
// For a single fact, Details{Key: in.Key} names what was stored under that idempotency key. The values travel in a
// short-lived cookie, never in the URL, so the sentence must also make sense alone. The templates outcome and done show
// both. TestEveryLinkAndFormOfEveryPageWorks in tests/http checks these rules.
//
// # Confirmations
//
// A new form follows one convention: the use case refuses an unconfirmed change with a typed error, and saves nothing.
// The page then shows the question with status 200, and sends the same form again with its key and the field confirmed.
// Some older forms use the fields confirm and anyway, or the statuses 409 and 422. They keep them, because phones store
// such forms.
//
// If a form can change past days, its route wraps the action in schoolday.AskingAboutPast, and the action needs no code
// for the question. The wrapper sets [access.Caller.Confirmation] from the fields past_since and closed.MONTH, which
// replace the field confirmed. Without the wrapper, the use case saves at once, as it does for the API.
//
// # School-wide work
//
// An action that changes many people passes a task to [Submit], and its page uses [ShowAfter]. A printout of many
// people selects one part with [ChoosePart], and shows the template printparts. A list that grows with the school
// passes through [Shorten] or [ShortenQueue], and shows the template byclass.
//
// # Query parameters
//
// A page ignores unknown parameters. A value is limited to 200 bytes, unless the page reads it with
// [Request.LongParam]. A list of ids is encoded as [IDRanges].
package page
