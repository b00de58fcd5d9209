package compat_test

import "github.com/hadir-school/hadir/attendance"

// replacedSecrets covers the replacement of a class's links and cards. Its second pupil has neither.
func (w *writer) replacedSecrets() {
	b := attendance.ReplaceSecrets{Seed: [32]byte{1}}
	card := attendance.Identifier{Kind: attendance.PrintedCard, Value: b.CardFor(1)}
	for _, cards := range [][]attendance.Identifier{{card}, nil} {
		pupil := attendance.PutUser{Name: "Hana", Role: attendance.Student, Active: new(true), Identifiers: cards}
		b.Users = append(b.Users, w.mustDo(admin, "", pupil).ID)
	}
	w.mustDo(admin, "", attendance.PutFact{Content: b.LinkFor(b.Users[0])})
	b.GroupID = w.mustDo(admin, "", attendance.PutGroup{Name: "Slip", Kind: attendance.Class, AddMembers: b.Users}).ID

	for _, b.Kind = range []attendance.PrintedSecret{attendance.GuardianLinks, attendance.PrintedCards} {
		w.mustDo(admin, "replace "+b.Kind.String(), b)
	}
}
