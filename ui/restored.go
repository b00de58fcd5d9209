package ui

import "time"

// Restored is the page after a restore.
type Restored struct {
	Inputs
	IsCopy bool
	Until  time.Time // of the backup's last change; zero unless the setup has restored it
}

// RestoredTask is a line of that page. Its key selects the texts redo.KEY and hub.PAGE.
type RestoredTask struct{ Key, Page, Href string }

// Tasks returns what must be repeated or checked, the most urgent first.
func (Restored) Tasks() []RestoredTask {
	return []RestoredTask{
		{"old", "cluster", "/cluster"},
		{"disk", "backups", "/admin/backups"},
		{"rights", "people", "/admin/people"},
		{"devices", "tokens", "/admin/tokens"},
		{"days", "recap", "/recap"},
		{"messages", "desk", "/desk"},
		{"people", "groups", "/admin/groups"},
		{"cards", "cards", "/admin/cards"},
		{"programs", "export", "/admin/export"},
	}
}

// restoredTexts are the texts of Restored, and of the line that a copy shows on the pages of the staff.
var restoredTexts = map[string][2]string{
	"restored.banner": {
		"Ini salinan dari cadangan. Orang tua tidak menerima pesan, dan tidak ada cadangan tiap malam.",
		"This is a copy from a backup. Parents get no messages, and there are no nightly backups.",
	},
	"restored.decide": {"Jadikan server sekolah", "Make it the school's server"},
	"restored.tell":   {"Beri tahu admin.", "Tell the administrator."},

	"restored.title": {"Setelah pemulihan", "After a restore"},
	"restored.until": {
		"Cadangan memuat data sampai {0} pukul {1}.", "The backup has the data up to {0} at {1}.",
	},
	"restored.ask": {"Apakah ini server sekolah sekarang?", "Is this the school's server now?"},
	"restored.quiet": {
		"Sampai Anda menyatakannya, salinan ini tidak mengirim pesan, webhook, atau ekspor, tidak membuat cadangan tiap malam, dan tidak mengubah domain atau sertifikatnya.",
		"Until you say so, this copy sends no message, webhook or export, makes no nightly backup, and leaves the domain and its certificate alone.",
	},
	"restored.trial": {
		"Hanya mencoba cadangan? Jangan tekan tombol ini. Matikan salinan ini setelah selesai.",
		"Only trying a backup? Do not press the button. Switch this copy off when you are done.",
	},
	"restored.first": {
		"Jika bukan percobaan, matikan dulu semua server lama. Langkah ini tidak dapat dibatalkan.",
		"Otherwise switch all old servers off first. This step cannot be undone.",
	},
	"restored.confirm":   {"Ini server sekolah sekarang", "This is the school's server now"},
	"did.copy_confirmed": {"Ini server sekolah sekarang. Lanjutkan dengan daftar di bawah.", "This is the school's server now. Go on with the list below."},

	"restored.tasks": {"Yang perlu diulang atau diperiksa", "What to repeat or check"},
	"restored.since": {
		"Pemulihan membatalkan semua perubahan sesudah waktu cadangan, juga penghapusan.",
		"A restore undoes every change after the time of its backup, also every deletion.",
	},
	"restored.link": {"Yang perlu diulang setelah pemulihan", "What to repeat after a restore"},

	"redo.old": {
		"Biarkan PC lama tetap mati, juga setelah diperbaiki: PC itu akan mengambil kembali nama DuckDNS dan mengirim pesan yang salah. Tambahkan lagi server kedua dan ketiga sebagai server baru.",
		"Keep the old PC off, also after a repair: it would take a DuckDNS name back, and send wrong messages. Add a second and a third server anew.",
	},
	"redo.disk": {"Pilih lagi disk USB untuk cadangan.", "Choose the USB disk for backups again."},
	"redo.rights": {
		"Kata sandi lama, akun yang dinonaktifkan, tautan orang tua yang dicabut, dan orang yang datanya dihapus kembali lagi. Ganti, nonaktifkan, cabut, dan hapus lagi.",
		"Old passwords, deactivated accounts, revoked links of guardians and erased people are back. Change, deactivate, revoke and erase them again.",
	},
	"redo.devices": {
		"Cabut lagi perangkat yang sudah dicabut, dan pasangkan lagi perangkat yang lebih baru.",
		"Revoke the devices again that were revoked since, and pair newer ones again.",
	},
	"redo.days": {
		"Absen, keterangan, dan koreksi sesudah waktu itu hilang, sehingga siswa tampak alpa. Perbaiki hari-hari itu. Mesin absensi mengirim ulang catatannya sendiri.",
		"Later check-ins, notes and corrections are missing, so pupils seem absent. Correct those days. Attendance machines send their memory again by themselves.",
	},
	"redo.messages": {
		"Pesan dari sesi yang sudah dibuka ditahan sampai piket memutuskan. Pesan yang dikirim sesudah waktu itu tidak diralat: hubungi orang tuanya.",
		"Messages of a session that has opened are held for the desk. A message that went out after that time gets no retraction: call the parents.",
	},
	"redo.people": {
		"Ulangi perubahan siswa, kelas, nomor orang tua, tugas, jam sekolah, dan hari libur.",
		"Repeat the changes of pupils, classes, guardians' numbers, duties, hours and days off.",
	},
	"redo.cards": {
		"Daftarkan atau cetak lagi kartu yang lebih baru. Kartu lama yang sudah diganti berlaku lagi.",
		"Enrol or print newer cards again. A card that was replaced since works again.",
	},
	"redo.programs": {
		"Semua orang harus masuk lagi. Program lain memerlukan token API baru, dan ekspor SQL menunggu keputusan Anda.",
		"Everybody must sign in again. Other programs need new API tokens, and an SQL export waits for your decision.",
	},
}
