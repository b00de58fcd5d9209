package ui

import "time"

// MomentLayout is that of a field of the type datetime-local.
const MomentLayout = "2006-01-02T15:04"

// ClockPage is the page about the time of the site.
type ClockPage struct {
	Inputs
	Doubt       string // selects the text clock.KEY; empty while the time is known
	Now, Stored time.Time
	Machine     time.Time // what the clock of the server shows; zero if that is about Now
	Offers      []ShiftOffer
	Running     bool // check-ins are being moved
}

// ShiftOffer is check-ins that may have a wrong time.
type ShiftOffer struct {
	ID                string
	CheckIns, Changes int
	Earliest, Latest  time.Time
	Really            time.Time // the suggestion for Earliest
}

// Really returns the field of an offer.
func (p ClockPage) Really(o ShiftOffer) Input {
	in := p.Input("really", "datetime-local")
	if p.Values.Get("offer") != o.ID {
		in.Value, in.Wrong = o.Really.Format(MomentLayout), ""
	}
	return in
}

// clockTexts are the texts of ClockPage, and of the line that compares the clock of an administrator's browser.
var clockTexts = map[string][2]string{
	"hub.clock":   {"Jam server", "Clock"},
	"about.clock": {"Betulkan jam server, dan absen yang jamnya salah.", "Correct the server's time, and check-ins with a wrong one."},

	"clock.differs": {
		"Jam server berbeda dari perangkat ini. Server: {0}, {1}.",
		"The server's clock differs from this device's. The server has {0}, {1}.",
	},
	"clock.compare": {"Bandingkan dan betulkan", "Compare and correct"},
	"clock.setup": {
		"Jam komputer server berbeda dari perangkat ini. Jika jam server yang salah, betulkan dulu, lalu muat ulang halaman ini.",
		"The clock of the server's computer differs from this device's. If it is wrong, set it first, then load this page again.",
	},

	"clock.ask": {"Jam berapa sekarang?", "What time is it?"},
	"clock.behind": {
		"Jam komputer server lebih awal dari data terakhir. Mungkin baterai jamnya habis.",
		"The clock of the server's computer is before the last stored data. Its battery may be flat.",
	},
	"clock.ahead": {
		"Jam komputer server lebih dari 100 hari sesudah data terakhir.",
		"The clock of the server's computer is more than 100 days after the last stored data.",
	},
	"clock.kept": {
		"Absen disimpan dulu. Setelah jamnya diketahui, semuanya dicatat dengan jam yang benar. Jangan matikan server sebelum itu.",
		"Check-ins are kept. Once the time is known, they are recorded at their right times. Do not switch the server off before that.",
	},
	"clock.site":    {"Jam di hadir", "Time in hadir"},
	"clock.machine": {"Jam komputer server", "The server's computer"},
	"clock.stored":  {"Data terakhir", "Last stored data"},
	"clock.device":  {"Perangkat ini", "This device"},
	"clock.use":     {"Pakai jam perangkat ini", "Use this device's time"},
	"clock.agrees":  {"Jam di hadir sama dengan perangkat ini.", "hadir has the time of this device."},
	"clock.type":    {"Ketik jamnya sendiri", "Type the time"},
	"clock.set":     {"Pakai jam ini", "Use this time"},
	"clock.lasts": {
		"Jam ini berlaku sampai server dinyalakan ulang. Betulkan juga jam komputernya.",
		"This time lasts until the server restarts. Set the clock of its computer, too.",
	},
	"input.now":     {"Tanggal dan jam sekarang", "Date and time now"},
	"wrong.now":     {"Isi tanggal dan jam sekarang.", "Enter today's date and the time."},
	"did.clock_set": {"Jam sudah diatur.", "The time is set."},

	"shift.ask":          {"{0} absen mungkin salah jam", "{0} check-ins may have a wrong time"},
	"shift.ask.one":      {"1 absen mungkin salah jam", "1 check-in may have a wrong time"},
	"shift.dated":        {"Tercatat dari {0}, {1} sampai {2}, {3}.", "Dated from {0}, {1} to {2}, {3}."},
	"shift.changes":      {"{0} perubahan daftar kelas ikut dipindah.", "{0} changes of class lists move, too."},
	"shift.changes.one":  {"1 perubahan daftar kelas ikut dipindah.", "1 change of a class list moves, too."},
	"shift.rest":         {"Semuanya digeser sama jauhnya. Tanggal keterangan dan koreksi tetap.", "All move by the same amount. Notes and corrections keep their dates."},
	"shift.move":         {"Pindahkan", "Move them"},
	"shift.leave":        {"Jamnya sudah benar", "Their times are right"},
	"shift.running":      {"Absen sedang dipindah. Muat ulang halaman ini sebentar lagi.", "Check-ins are being moved. Load this page again in a moment."},
	"input.really":       {"Yang pertama sebenarnya pada", "The first one really was at"},
	"wrong.really":       {"Isi tanggal dan jam. Absen terakhir tidak boleh sesudah sekarang.", "Enter a date and a time. The last check-in cannot be after now."},
	"did.shifted":        {"Absen dipindah ke jam yang benar.", "The check-ins have been moved to their right times."},
	"did.shift_declined": {"Absen tetap pada jamnya.", "The check-ins keep their times."},

	"shift.other":         {"Pindahkan absen lain", "Move other check-ins"},
	"shift.other.hint":    {"Untuk absen dalam sebulan terakhir, saat jam server salah.", "For check-ins of the last month, made while the server's clock was wrong."},
	"shift.find":          {"Cari absennya", "Find them"},
	"input.dated_from":    {"Tercatat mulai", "Dated from"},
	"input.dated_until":   {"Tercatat sampai", "Dated until"},
	"wrong.dated_from":    {"Tidak ada absen pada rentang ini.", "No check-in has a time in this span."},
	"wrong.dated_until":   {"Isi tanggal dan jam.", "Enter a date and a time."},
	"did.shift_suggested": {"Belum ada yang dipindah. Isi jam yang benar di bawah.", "Nothing has moved yet. Enter the right time below."},
}

// dated is a time with the key of its label.
type dated struct {
	Key string
	At  time.Time
}
