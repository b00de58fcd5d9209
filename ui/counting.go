package ui

import "time"

// Counting is whether attendance counts today.
type Counting struct {
	NotYet bool
	From   time.Time // the first day that counts; zero unless it is chosen and still to come
	Unset  bool      // no day was chosen, so all days count
}

// countingTexts are the texts about the day from which attendance counts.
var countingTexts = map[string][2]string{
	"param.counts_from":   {"Kehadiran dihitung mulai", "Attendance counts from"},
	"explain.counts_from": {"Sebelum tanggal ini tidak ada yang alpa, misalnya selama kartu dibagikan. Absennya tetap terlihat. Jika kosong, semua hari dihitung.", "Nobody is absent before this day, such as while cards are handed out. Check-ins stay visible. If it is empty, every day counts."},
	"explain.undecided":   {"Belum ada hari yang dihitung. Pilih hari pertama setelah semua siswa punya kartu.", "No day counts yet. Choose the first day on which all pupils have their cards."},
	"wrong.counts_from":   {"Isi tanggal, misalnya 2027-07-19.", "Enter a date, such as 2027-07-19."},
	"unit.always":         {"semua hari", "every day"},
	"unit.undecided":      {"belum dipilih", "not chosen yet"},

	"counting.from":      {"Kehadiran dihitung mulai {0}. Sebelum itu tidak ada yang alpa.", "Attendance counts from {0}. Nobody is absent until then."},
	"counting.undecided": {"Kehadiran belum dihitung, jadi tidak ada yang alpa.", "Attendance does not count yet, so nobody is absent."},
	"counting.unset":     {"Kartu belum dibagikan? Siswa yang tidak absen sudah dihitung alpa.", "Still handing out cards? Pupils who do not check in already count as absent."},
	"counting.choose":    {"Pilih mulai kapan kehadiran dihitung", "Choose from when attendance counts"},
}
