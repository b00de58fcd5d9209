package ui

// Calendar is the page with the special days.
type Calendar struct {
	Inputs
	Groups       []Choice
	Coming, Past []SpecialDay // nearest first
}

// SpecialDay is a row of the calendar.
type SpecialDay struct {
	Dates
	ID     uint64
	Name   string
	Hours  []Hours // empty for days off
	ForAll bool
	Groups []string
}

// CalendarPreview has the entries of a file before they are imported.
type CalendarPreview struct {
	Inputs
	New, Skipped []Holiday
}

// Holiday is an entry of a file.
type Holiday struct {
	Dates
	Name   string
	Value  string // of its checkbox
	Picked bool
	Flaw   string // why it is skipped
}

// calendarTexts are the texts of Calendar and CalendarPreview.
var calendarTexts = map[string][2]string{
	"hub.calendar":   {"Kalender sekolah", "School calendar"},
	"about.calendar": {"Hari libur dan jam khusus.", "Days off and special hours."},

	"calendar.add":     {"Tambah libur atau jam khusus", "Add days off or special hours"},
	"calendar.hours":   {"Jam khusus", "Special hours"},
	"calendar.keep":    {"Akhir pekan dan hari libur tetap libur", "Weekends and holidays stay free"},
	"calendar.groups":  {"Hanya untuk kelas tertentu", "Only for some classes"},
	"calendar.only":    {"hanya {0}", "only {0}"},
	"calendar.import":  {"Impor hari libur", "Import days off"},
	"calendar.sample":  {"tanggal,sampai,nama\n2027-08-17,,Hari Kemerdekaan\n2027-12-20,2027-12-31,Libur semester", "first,last,name\n2027-08-17,,Independence Day\n2027-12-20,2027-12-31,Term break"},
	"calendar.coming":  {"Mulai hari ini", "From today on"},
	"calendar.past":    {"Sudah lewat ({0})", "Past ({0})"},
	"calendar.empty":   {"Belum ada. Tambahkan hari libur agar siswa tidak tercatat alpa.", "Nothing yet. Add the days off, or pupils count as absent on them."},
	"calendar.pick":    {"Centang hari yang libur untuk seluruh sekolah. Hari yang sudah lewat perlu Anda centang sendiri.", "Tick the days that are off for the whole school. Past days are left for you to tick."},
	"calendar.apply":   {"Masukkan ke kalender", "Add to the calendar"},
	"calendar.nothing": {"Tidak ada hari libur baru di berkas ini.", "This file has no new days off."},
	"calendar.skipped": {"Dilewati ({0})", "Skipped ({0})"},

	"flaw.known":     {"Sudah ada di kalender.", "Already in the calendar."},
	"flaw.name":      {"Namanya kosong, terlalu panjang, atau tidak terbaca.", "The name is empty, too long or unreadable."},
	"flaw.dates":     {"Tanggalnya salah. Tulis seperti 2027-08-17 atau 17/08/2027.", "The dates are wrong. Write 2027-08-17 or 17/08/2027."},
	"flaw.repeats":   {"Acara berulang. Tambahkan sendiri.", "A repeating event. Add it by hand."},
	"flaw.part":      {"Bukan acara sehari penuh.", "Not an all-day event."},
	"flaw.cancelled": {"Dibatalkan.", "Cancelled."},
}
