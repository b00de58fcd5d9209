package compat_test

import (
	"bytes"

	"github.com/hadir-school/hadir/attendance"
)

// printedCards covers a printed card that is issued twice and removed, a barcode, and an ambiguous number.
func (w *writer) printedCards() {
	printed := func(code string) attendance.Identifier {
		return attendance.Identifier{Kind: attendance.PrintedCard, Value: code}
	}
	first, second := printed("900000000000000000000000001"), printed("900000000000000000000000002")
	create := attendance.PutUser{Name: "Citra", Role: attendance.Student, Active: new(true)}
	create.Identifiers = []attendance.Identifier{{Kind: attendance.NIS, Value: "21.045"}, first}
	user := w.mustDo(admin, "", create).ID
	set := func(id attendance.Identifier) {
		w.mustDo(admin, "", attendance.PutUser{UserID: user, Identifiers: []attendance.Identifier{id}})
	}
	token := attendance.PutToken{Name: "Kamera", Hash: bytes.Repeat([]byte{47}, 32)}
	kiosk := device(w.mustDo(admin, "", token).ID)
	scan := func(id attendance.Identifier, status attendance.Status, reason attendance.Reason) {
		w.propose(kiosk, "", attendance.CheckIn{Badge: id, Kind: attendance.In}, status, reason)
	}

	set(second)
	scan(first, attendance.AcceptedStatus, attendance.NoReason)
	set(printed(""))
	set(second)
	scan(first, attendance.ReviewStatus, attendance.UnknownCard)
	number := attendance.Identifier{Kind: attendance.Barcode, Value: "21.045"}
	scan(number, attendance.DuplicateStatus, attendance.NoReason)
	number.Kind = attendance.Ambiguous
	scan(number, attendance.ReviewStatus, attendance.UnknownCard)
}
