package compat_test

import (
	"bytes"

	"github.com/hadir-school/hadir/attendance"
)

// photos covers a photo of two parts that is sent, removed and sent again, unfinished uploads, an erasure, and a
// photo that comes too late.
func (w *writer) photos() {
	image := bytes.Repeat([]byte{1, 2, 3}, 3000)
	var pupils, notes []uint64
	today, _ := attendance.DefaultParams().Zone.Day(w.now)
	for _, name := range []string{"Citra", "Dimas", "Elok", "Fajar"} {
		pupil := w.mustDo(admin, "", attendance.PutUser{Name: name, Role: attendance.Student, Active: new(true)}).ID
		note := attendance.Note{
			UserID: pupil, Dates: attendance.Dates{First: today - 1, Last: today - 1},
			Code: attendance.Sick, State: attendance.Approved,
		}
		pupils, notes = append(pupils, pupil), append(notes, w.mustDo(admin, "", attendance.PutFact{Content: note}).ID)
	}

	send := func(note uint64, image []byte) {
		parts, finish := attendance.SplitPhoto(note, image)
		for _, part := range parts {
			w.mustDo(admin, "", part)
		}
		w.mustDo(admin, "", finish)
	}
	send(notes[0], image[:100])
	parts, finish := attendance.SplitPhoto(notes[0], image[:200])
	w.mustReject(admin, "", parts[0], attendance.PhotoExists)
	w.mustReject(admin, "", finish, attendance.FactChanged)
	w.mustDo(admin, "", attendance.PutPhoto{NoteID: notes[0], Remove: true})
	send(notes[0], image)

	for i := range attendance.MaxPhotoUploads {
		parts, _ = attendance.SplitPhoto(notes[1], image[:300+i])
		w.mustDo(admin, "", parts[0])
	}
	parts, _ = attendance.SplitPhoto(notes[1], image[:299])
	w.mustReject(admin, "", parts[0], attendance.TooManyPhotos)

	send(notes[2], image[:400])
	w.mustDo(admin, "", attendance.DeactivateUser{UserID: pupils[2]})
	w.mustDo(admin, "", attendance.EraseUser{UserID: pupils[2]})

	w.now += (attendance.PhotoDays + 1) * attendance.DayMillis
	parts, _ = attendance.SplitPhoto(notes[3], image[:1])
	w.mustReject(admin, "", parts[0], attendance.PhotoTooLate)
}
