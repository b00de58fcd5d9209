package family

import (
	"cmp"
	"net/http"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/pages/leave"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/paths"
	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/parents/link"
	"github.com/hadir-school/hadir/school/register"
	"github.com/hadir-school/hadir/ui"
)

// This file contains the guardians' start page. It shows a card for each child, with today's attendance, the last days,
// and the leave requests. To "report" a child is to request leave, for example because the child is sick. The form for
// that is the sheet: a dialog that opens over the cards.

const (
	cardDays    = 5  // past school days whose attendance a child's card shows
	reportDays  = 15 // coming school days to search for a day without leave
	reportTiles = 2  // coming school days that the sheet offers
)

// familyHomeRoutes returns the routes of the guardians' start page, which lists the children for whom the browser has a
// cookie, and of the form that reports a child's sickness or leave.
func (s *Pages) familyHomeRoutes() []auth.Route {
	list, slip := page.New(s.Site, "", s.readFamily, "code"), page.New(s.Site, "", s.readEntrance, auth.FamilyCode)
	show := func(r *auth.Request) error {
		if r.HTTP.URL.Query().Has(auth.FamilyCode) {
			return slip.Show(r)
		}
		return list.Show(r)
	}
	return []auth.Route{
		page.Get(auth.FamilyPath, linkHolders, show).FromAnywhere(),
		page.Get(paths.Report, access.Guardians, list.Show).FromAnywhere(),
		page.Post(paths.Report, access.Guardians, list.Form(reportChild)).FromAnywhere(),
	}
}

// readFamily reads a card for each child. If the path names a child, it also opens the sheet for that child.
func (s *Pages) readFamily(r *page.Request, d *FamilyHome) error {
	known, err := s.Auth.Guardians(r.Request)
	if err != nil {
		return err
	}
	if len(known) == 0 {
		return s.askKeyPage().ShowWith(http.StatusOK, FamilyAsk{})(r)
	}
	if d.OffersKey, err = s.offersKeys(r.Request); err != nil {
		return err
	}

	d.Form.PhotoPath = "" // The child's card offers the upload.
	d.Cards = make([]FamilyCard, len(known))
	var in ui.LeaveForm
	// known has a caller for each child's cookie. r.Caller is among them if the path names a child.
	if slices.Contains(known, r.Caller) {
		in = leave.TakeForm(&d.Inputs)
	}
	code := cmp.Or(in.Values.Get("code"), r.Params.Text("code"), attendance.Sick.String())
	read := func(i int, tx *access.Scope, child link.Child) (err error) {
		d.Cards[i], err = readCard(tx, child)
		if err != nil || known[i] != r.Caller {
			return err
		}
		d.Sheet = leave.NewSheet(tx, in, code)
		return fillChildsSheet(tx, d.Cards[i], d.Sheet)
	}
	return s.readChildren(r, known, link.Weeks, &d.FamilyLive, read)
}

// fillChildsSheet fills the sheet in which a guardian reports the child of a card. It offers the card's coming days,
// because the card takes into account that this node may lack check-ins.
func fillChildsSheet(tx *access.Scope, card FamilyCard, sheet *leave.LeaveSheet) error {
	allowed, err := link.FirstDays(tx)
	if err != nil {
		return err
	}
	days, err := register.ReadLeaveDays(tx, tx.Viewer.ID, allowed.Days().Has)
	if err != nil {
		return err
	}

	days.Coming, days.Likely = nil, 0
	for i, coming := range card.Coming {
		day := tx.Today() + attendance.Day(coming.FromToday)
		days.Coming = append(days.Coming, day)
		days.Absent = slices.DeleteFunc(days.Absent, func(absent attendance.Day) bool { return absent >= day })
		if i == card.Chosen {
			days.Likely = day
		}
	}

	sheet.Name = card.Name
	sheet.Action, sheet.Close = card.Path+"/report", auth.FamilyPath
	sheet.IsRequest, sheet.MaxDays = true, link.MaxLeaveDays
	sheet.Earliest, sheet.Latest = allowed.First.String(), allowed.Last.String()
	leave.OfferDays(tx, days, sheet)
	return leave.OfferPhoto(tx, tx.Viewer.ID, sheet)
}

// readCard returns a child's card.
func readCard(tx *access.Scope, child link.Child) (card FamilyCard, err error) {
	requests, err := link.Requests(tx, attendance.Always())
	if err != nil {
		return card, err
	}
	requests = slices.DeleteFunc(requests, func(n link.Request) bool { return !isOnCard(tx, child, n) })
	slices.Reverse(requests)

	if card.FamilyToday, err = readFamilyToday(tx, child); err != nil {
		return card, err
	}
	for _, day := range child.PastDays(cardDays) {
		past := FamilyDay{Date: day.Time()}
		for _, m := range child.Result(day).Marks {
			code := schoolday.CodeOf(m)
			if m.IsUnconfirmed() && day == child.Session.Day { // Only a remote check-in shows the arrival.
				code = ui.Unknown
			}
			past.Codes = append(past.Codes, code)
		}
		card.Week = append(card.Week, past)
	}
	card.Requests, err = familyRequests(tx, child, requests)
	if err != nil {
		return card, err
	}
	offerDays(tx, child, &card)
	return card, nil
}

// offerDays sets the days that the leave form offers: the next school days that have no leave yet. It preselects the
// first of them, but skips the current day if the child is unlikely to miss it.
func offerDays(tx *access.Scope, child link.Child, card *FamilyCard) {
	var before register.Cover // the leave of the school day before the preselected day
	for _, day := range child.ComingDays(reportDays) {
		cover := child.CoverOn(tx, day)
		if len(card.Coming) <= card.Chosen && cover.Code != 0 {
			before = cover
		}
		if cover.Code != 0 || len(card.Coming) == reportTiles {
			continue
		}
		card.Coming = append(card.Coming, leave.ComingDayView(tx.Today(), day))
		if day == child.Session.Day && !child.MayMissToday() {
			card.Chosen = 1
		}
	}
	if before.ByGuardian && card.Chosen < len(card.Coming) {
		card.Continued = ui.Code(before.Code.String())
	}
}

// reportChild requests the leave entered in a sheet, and then redirects to the guardians' start page.
func reportChild(r *page.Request, in *page.Form, _ *FamilyHome) (page.Next, error) {
	n, err := leave.ReadNote(in)
	if err != nil {
		return nil, err
	}
	// Special kinds of leave, such as annual leave, are only for staff.
	if n.Reason != 0 {
		return nil, invalid.New("code", invalid.Choice, "sick, excused")
	}

	asked := link.Leave{
		Dates: n.Dates, Gaps: n.Gaps, Code: n.Code, Text: n.Text,
		From: n.From, Until: n.Until, Continuous: n.Continuous,
	}
	stored, err := link.RequestLeave(r.Context(), r.Caller, in.Key, asked, in.Get("confirmed"))
	if err != nil {
		return leave.AskAboutOverlap(r, in, err)
	}
	leave.OfferPhotoAfter(r, stored)
	return page.Done(auth.FamilyPath, "requested").Naming(leave.NoteDetails(stored)), nil
}
