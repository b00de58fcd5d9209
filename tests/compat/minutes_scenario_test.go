package compat_test

import "github.com/hadir-school/hadir/attendance"

// closedMinutes covers a revision with an edition, and one that also has minutes.
func (w *writer) closedMinutes() {
	today, _ := berlin.Day(w.now)
	month := today.Month().Until.Month().Until.Month()
	days := make([]attendance.DayCodes, month.Len())
	days[0] = attendance.DayCodes{attendance.Late}
	x := attendance.Closing{
		GroupID: 1, Month: month.Since, Revision: 1, Name: "Guru", Lines: []attendance.Line{{UserID: 3, Days: days}},
		Edition: attendance.RollHoursEdition,
	}
	w.mustDo(admin, "", attendance.PutFact{Content: x})

	x.Revision, x.HasMinutes = 2, true
	x.Lines[0].Minutes = attendance.WorkMinutes{Worked: 400, Late: 20, Early: 15}
	w.mustDo(admin, "", attendance.PutFact{Content: x})
}

// largeClosing covers a revision of more than 100 people.
func (w *writer) largeClosing() {
	group := w.mustDo(admin, "", attendance.PutGroup{Name: "Yayasan", Kind: attendance.Department}).ID
	month := attendance.UTCDay(w.now).Month()
	x := attendance.Closing{GroupID: group, Month: month.Since, Revision: 1, Name: "Yayasan"}
	for range 101 {
		user := w.mustDo(admin, "", attendance.PutUser{Name: "Guru", Role: attendance.Teacher, Active: new(true)}).ID
		x.Lines = append(x.Lines, attendance.Line{UserID: user, Days: make([]attendance.DayCodes, month.Len())})
	}
	w.mustDo(admin, "large-closing", attendance.PutFact{Content: x})
	w.mustReject(admin, "", attendance.PutFact{Content: x}, attendance.FactChanged)
}

// imprints covers a revision with a letterhead and signers, and the name and the logo that are kept for it.
func (w *writer) imprints() {
	group := w.mustDo(admin, "", attendance.PutGroup{Name: "7B", Kind: attendance.Class}).ID
	teacher := put("Dewi", "dewi.lestari@sekolah.example", attendance.Teacher, true)
	teacher.UserID = w.mustDo(admin, "", teacher).ID
	imprint := attendance.Imprint{
		School: "SMP 1", Above: []string{"Yayasan"}, Address: []string{"Jalan Melati 1"}, Place: "Bogor",
		Teachers: []uint64{teacher.UserID}, AreActing: true, Principal: "Dra. Sari", NIP: "19700101",
	}
	w.mustDo(admin, "", attendance.PutFact{Content: attendance.Closing{
		GroupID: group, Month: attendance.UTCDay(w.now).Month().Since, Revision: 1, Name: "7B",
		Edition: attendance.RollHoursEdition, Imprint: &imprint, Cause: 1,
	}})

	teacher.Name = "Dewi Lestari"
	w.mustDo(admin, "", teacher)
	w.mustDo(admin, "", attendance.PutItem{Name: attendance.LogoItem, Value: []byte("picture")})
}
