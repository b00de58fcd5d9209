package ui

import (
	"time"
)

// Hours are the times of a session. Their date has no meaning.
type Hours struct{ Start, LateFrom, AbsentFrom, End time.Time }

// LateAfterCutOff reports whether the tolerance lasts beyond the time "absent from".
func (h Hours) LateAfterCutOff() bool { return h.LateFrom.After(h.AbsentFrom) }

// OnTimeUntil returns the last minute in which an arrival is on time.
func (h Hours) OnTimeUntil() time.Time {
	if h.LateFrom.After(h.End) {
		return h.End
	}
	return h.LateFrom.Add(-time.Minute)
}

// Schedule is the page with the hours of the site.
type Schedule struct {
	Inputs
	ID         uint64    // 0 if the site has no schedule
	Versions   []Version // latest first
	Simplifies bool      // the present week has details that the form lacks
}

// Version is the week from a day on.
type Version struct {
	Since   time.Time
	Current bool
	Spans   []Weekdays
}

// Weekdays are adjacent days with the same sessions. Monday is 0.
type Weekdays struct {
	First, Last int
	Hours       []Hours
}

// scheduleTexts are the texts of Schedule.
var scheduleTexts = map[string][2]string{
	"hub.schedule":   {"Jam sekolah", "School hours"},
	"about.schedule": {"Jam masuk, toleransi, batas alpa, dan hari sekolah.", "Start, tolerance, time of absence and school days."},

	"schedule.weekdays":   {"Hari apa saja, dan pulang pukul berapa?", "On which days, and until when?"},
	"schedule.since":      {"Hari-hari sebelumnya tetap memakai jam yang lama. Jam yang tersimpan dengan tanggal sesudahnya tetap berlaku.", "Earlier days keep their hours. Hours that are saved for a later date still apply then."},
	"schedule.none":       {"Jam sekolah belum diatur. Simpan agar terlihat siapa yang terlambat.", "There are no school hours yet. Save them to see who is late."},
	"schedule.simplifies": {"Jadwal sekarang lebih rinci daripada formulir ini. Menyimpan akan mengganti rincian itu.", "The present schedule has more details than this form. Saving replaces them."},
	"schedule.versions":   {"Jam yang tersimpan", "Saved hours"},
	"schedule.from":       {"Mulai {0}", "From {0}"},
	"schedule.current":    {"berlaku", "in effect"},
	"schedule.tolerant":   {"{0}–{1} · tepat waktu sampai {2} · alpa mulai {3} selama belum datang", "{0}–{1} · on time until {2} · absent from {3} until they arrive"},
	"schedule.hours":      {"{0}–{1} · terlambat mulai {2} · alpa mulai {3}", "{0}–{1} · late from {2} · absent from {3}"},
}
