package ui

import "time"

// Setup is the first page of the setup.
type Setup struct {
	Ways []string // new, join or restore
	Lost bool     // a node has run on this machine, and its data is gone
}

// SetupLocked is the setup for a browser without the link.
type SetupLocked struct {
	Wrong bool // the browser has a link, but another one
}

// SetupObstacle is why a valid form has not ended the setup.
type SetupObstacle struct {
	Kind   string // port, space or other
	Detail any    // the address, the MiB that are needed, or the error
}

// SetupNew is the form for a new school.
type SetupNew struct {
	Inputs
	Now      time.Time      // by the clock of the server, which a script compares with that of the browser
	Obstacle *SetupObstacle // optional
}

// OtherZone is the choice of the time zone that is typed into the field other_zone.
const OtherZone = "other"

// SetupZone is a time zone that the form offers.
type SetupZone struct{ Key, Name string }

// Zones returns the time zones to choose from.
func (SetupNew) Zones() []SetupZone {
	return []SetupZone{
		{"wib", "Asia/Jakarta"}, {"wita", "Asia/Makassar"}, {"wit", "Asia/Jayapura"}, {"other", OtherZone},
	}
}

// SetupDone is the last page of the setup.
type SetupDone struct {
	URL     string // of the node, without a path
	Late    bool   // another browser has ended the setup
	Joined  bool   // the node was added to a school
	Warning bool   // the next page is the first over HTTPS

	Restored time.Time // of the last change in the restored backup; zero without one
	NewKey   bool      // that backup had another key, or none
	Sheet    bool      // this browser has founded the school, and prints its recovery sheet next
}

var setupTexts = map[string][2]string{
	"setup.heading": {"Siapkan hadir", "Set up hadir"},
	"setup.ask":     {"Untuk apa komputer ini?", "What is this computer for?"},
	"setup.lost": {
		"Data sekolah tidak ada lagi di komputer ini. Pulihkan cadangan, atau gabung lagi ke server lain sekolah Anda.",
		"The school's data is no longer on this computer. Restore a backup, or join your school's other servers again.",
	},
	"setup.back": {"Pilihan lain", "Other choices"},

	"setupway.new":           {"Sekolah baru", "New school"},
	"setupway.new.about":     {"Ini server pertama sekolah Anda.", "This is your school's first server."},
	"setupway.join":          {"Gabung ke sekolah", "Join a school"},
	"setupway.join.about":    {"Sekolah Anda sudah memakai hadir. Komputer ini menjadi server tambahan.", "Your school already uses hadir. This computer becomes another server."},
	"setupway.restore":       {"Pulihkan cadangan", "Restore a backup"},
	"setupway.restore.about": {"Anda punya berkas cadangan dan lembar pemulihan.", "You have a backup file and the recovery sheet."},

	"setup.locked":       {"Server ini belum disiapkan", "This server is not set up yet"},
	"setup.locked.wrong": {"Tautan ini tidak cocok. Salin seluruhnya, sampai huruf terakhir.", "This link does not match. Copy all of it, up to the last letter."},
	"setup.locked.how": {
		"Penyiapan memerlukan tautan rahasia. Perintah ini menampilkannya di komputer server:",
		"The setup needs its secret link. This command shows it on the server's computer:",
	},
	"setup.locked.command": {"hadir setup-link", "hadir setup-link"},
	"setup.locked.sudo":    {"Jika dipasang dari paket, awali dengan sudo.", "If it was installed from the package, put sudo in front."},

	"setup.school":         {"Nama sekolah", "School's name"},
	"setup.zone":           {"Zona waktu", "Time zone"},
	"setup.other_zone":     {"Nama zona, seperti Asia/Dili", "Name of the zone, such as Asia/Dili"},
	"setupzone.wib":        {"WIB (Indonesia Barat)", "WIB (Western Indonesia)"},
	"setupzone.wita":       {"WITA (Indonesia Tengah)", "WITA (Central Indonesia)"},
	"setupzone.wit":        {"WIT (Indonesia Timur)", "WIT (Eastern Indonesia)"},
	"setupzone.other":      {"Zona lain", "Another zone"},
	"setup.admin":          {"Admin pertama", "First administrator"},
	"setup.name":           {"Nama Anda", "Your name"},
	"setup.email.about":    {"Dipakai untuk masuk. hadir tidak mengirim email.", "You sign in with it. hadir sends no email."},
	"setup.password.about": {"Paling sedikit 8 karakter, dan tidak mudah ditebak.", "At least 8 characters, and hard to guess."},
	"setup.again":          {"Ulangi kata sandi", "Repeat the password"},
	"setup.create":         {"Buat sekolah", "Create the school"},
	"setup.wrong":          {"Perbaiki isian yang ditandai, lalu ketik lagi kata sandinya.", "Correct the marked fields, then type the password again."},
	"wrong.school":         {"Wajib diisi: satu baris, paling banyak 200 karakter.", "Required: one line, at most 200 characters."},
	"wrong.zone":           {"Pilih WIB, WITA, atau WIT, atau tulis nama zona seperti Asia/Dili.", "Choose WIB, WITA or WIT, or write the name of a zone such as Asia/Dili."},
	"wrong.again":          {"Kedua kata sandi berbeda. Ketik lagi keduanya.", "The two passwords differ. Type both again."},

	"setupstop.port": {
		"Alamat {0} dipakai program lain. Hentikan program itu, lalu kirim lagi formulir ini.",
		"Another program uses the address {0}. Stop that program, then send this form again.",
	},
	"setupstop.space": {
		"Disk server hampir penuh. Sediakan paling sedikit {0} MB, lalu kirim lagi formulir ini.",
		"The server's disk is almost full. Free at least {0} MB, then send this form again.",
	},
	"setupstop.other": {
		"Pilihan Anda belum tersimpan. Periksa disk server, lalu kirim lagi formulir ini. ({0})",
		"Your choices are not stored yet. Check the server's disk, then send this form again. ({0})",
	},

	"setup.done":         {"Server sudah berjalan", "The server is running"},
	"setup.done.late":    {"Server ini sudah disiapkan lebih dulu. Isian terakhir Anda tidak dipakai.", "This server was already set up. Your last form was not used."},
	"setup.done.address": {"Alamatnya:", "Its address:"},
	"setup.done.open":    {"Buka hadir", "Open hadir"},
	"setup.done.warning": {
		"Peramban akan memperingatkan bahwa koneksi tidak pribadi, karena belum mengenal sertifikat sekolah Anda. Pilih Lanjutan, lalu Lanjutkan.",
		"Your browser will warn that the connection is not private, because it does not know your school's certificate yet. Choose Advanced, then Proceed.",
	},
}
