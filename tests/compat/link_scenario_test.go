package compat_test

import (
	"strings"

	"github.com/hadir-school/hadir/attendance"
)

// links covers a guardian's link that is issued twice, locked, unlocked, opened and replaced.
func (w *writer) links() {
	pupil := w.mustDo(admin, "", attendance.PutUser{Name: "Dewi", Role: attendance.Student, Active: new(true)}).ID
	holder := attendance.Principal{Kind: attendance.GuardianPrincipal, ID: pupil}
	link := func(change attendance.LinkChange, digit string) attendance.PutFact {
		secret := strings.Repeat(digit, 26)
		return attendance.PutFact{Content: attendance.Link{UserID: pupil, Change: change, Secret: secret}}
	}

	w.mustDo(admin, "", link(attendance.LinkIssued, "1"))
	w.mustReject(admin, "", link(attendance.LinkIssued, "2"), attendance.FactChanged)
	for range attendance.MaxWrongTries {
		w.mustDo(holder, "", link(attendance.LinkMissed, "1"))
	}
	w.mustReject(holder, "", link(attendance.LinkOpened, "1"), attendance.TooMany)
	w.mustDo(admin, "", link(attendance.LinkUnlocked, ""))
	w.mustDo(holder, "", link(attendance.LinkOpened, "1"))
	w.mustDo(admin, "replace-link", link(attendance.LinkReplaced, "2"))
	w.mustReject(holder, "", link(attendance.LinkOpened, "1"), attendance.UnknownFact)
}

// outside has a check-in through a tunnel, and a visitor who locks a link only for their own address.
func (w *writer) outside() {
	pupil := w.mustDo(admin, "", attendance.PutUser{Name: "Eka", Role: attendance.Student, Active: new(true)}).ID
	holder := attendance.Principal{Kind: attendance.GuardianPrincipal, ID: pupil}
	link := func(change attendance.LinkChange, visitor string) attendance.PutFact {
		content := attendance.Link{UserID: pupil, Change: change, Secret: strings.Repeat("3", 26), Visitor: visitor}
		return attendance.PutFact{Content: content}
	}

	w.mustDo(admin, "", link(attendance.LinkIssued, ""))
	for range attendance.MaxWrongTries {
		w.mustDo(holder, "", link(attendance.LinkMissed, "aaa"))
	}
	w.mustReject(holder, "", link(attendance.LinkOpened, "aaa"), attendance.TooMany)
	w.mustDo(holder, "", link(attendance.LinkOpened, "bbb"))

	self := attendance.Principal{Kind: attendance.UserPrincipal, ID: pupil}
	checkIn := attendance.CheckIn{UserID: pupil, Kind: attendance.In, FromOutside: true}
	w.propose(self, "from-outside", checkIn, attendance.AcceptedStatus, attendance.NoReason)
}
