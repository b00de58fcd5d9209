package ui

// SetupRestore is the form that restores a backup.
type SetupRestore struct {
	Key      string // as it was typed
	Refusal  string // selects the text restorestop.REFUSAL, whose value is Detail
	Detail   any
	Obstacle *SetupObstacle // optional

	Found []FoundBackup // on the disks of this machine, the best first
}

// FoundBackup is a backup that the server can read without an upload.
type FoundBackup struct {
	BackupFile
	Path   string
	Chosen bool
}

var restoreTexts = map[string][2]string{
	"restore.about":      {"Absen setelah cadangan dibuat tidak ikut pulih. Cadangan boleh dicoba selagi server sekolah menyala: salinannya tidak mengirim apa pun sampai Anda menjadikannya server sekolah.", "Check-ins after the backup do not come back. You may try a backup while the school's server runs: the copy sends nothing until you make it the school's server."},
	"restore.key":        {"Kunci dari lembar pemulihan", "Key from the recovery sheet"},
	"restore.key.about":  {"Ketik 14 kelompok tanpa nomornya; huruf kecil juga boleh. Tanpa lembar, tempelkan isi berkas cluster.key. Kosongkan untuk cadangan yang tidak terenkripsi.", "Type the 14 groups without their numbers; lower case is fine. Without a sheet, paste the content of the file cluster.key. Leave it empty for an unencrypted backup."},
	"restore.file":       {"Berkas cadangan", "Backup file"},
	"restore.file.about": {"Pilih berkas .backup terbaru. Tanggalnya ada di nama berkas.", "Choose the newest .backup file. Its name has the date."},
	"restore.found":      {"Cadangan di disk komputer ini", "Backups on this computer's disks"},
	"restore.more":       {"Cadangan lain ({0})", "Other backups ({0})"},
	"restore.nodisk":     {"Punya disk USB bernama HADIR? Colokkan ke server, lalu muat ulang halaman ini.", "Do you have the USB disk named HADIR? Plug it into the server, and reload this page."},
	"restore.other":      {"Atau unggah berkas lain", "Or upload another file"},
	"restore.send":       {"Pulihkan sekolah", "Restore the school"},
	"restore.wait":       {"Berkas besar perlu beberapa menit. Biarkan halaman ini terbuka.", "A large file takes a few minutes. Keep this page open."},
	"restore.done":       {"Data sekolah sudah pulih, sampai {0} pukul {1}. Masuklah dengan kata sandi lama.", "The school is restored, up to {0} at {1}. Sign in with the old password."},
	"restore.copy":       {"Pada awalnya ini hanya salinan, yang tidak mengirim apa pun. Setelah masuk, jadikan server sekolah lewat tautan di bagian atas halaman.", "At first it is a copy, which sends nothing. After you sign in, the link at the top of the page makes it the school's server."},
	"restore.next":       {"Lembar pemulihan Anda tetap berlaku.", "Your recovery sheet stays valid."},
	"restore.newkey":     {"Cetak lembar pemulihan baru di Admin, Cadangan data: cadangan berikutnya dikunci dengan kunci server ini.", "Print a new recovery sheet in Admin, Backups: the next backups are locked with this server's key."},
	"restore.sheet":      {"Cetak lembar pemulihan", "Print the recovery sheet"},

	"restorestop.group":   {"Kelompok {0} salah ketik atau belum lengkap. Cocokkan dengan lembar, lalu pilih lagi berkasnya.", "Group {0} has a typing mistake, or is incomplete. Compare it with the sheet, then choose the file again."},
	"restorestop.typing":  {"Kunci salah ketik. Cocokkan ke-14 kelompok dengan lembar, lalu pilih lagi berkasnya.", "The key has a typing mistake. Compare all 14 groups with the sheet, then choose the file again."},
	"restorestop.key":     {"Cadangan ini memerlukan kunci {0}. Ketik kunci dari lembar yang memuat pengenal itu, lalu pilih lagi berkasnya.", "This backup needs the key {0}. Type the key from the sheet with that id, then choose the file again."},
	"restorestop.nofile":  {"Berkas belum dipilih, atau kosong. Pilih berkas cadangan.", "No file was chosen, or it is empty. Choose a backup file."},
	"restorestop.damaged": {"Berkas ini terpotong, rusak, atau bukan cadangan hadir. Belum ada yang dipulihkan. Salin ulang, atau pilih cadangan sebelumnya.", "This file is cut off, damaged, or no backup of hadir. Nothing was restored. Copy it again, or choose the backup before it."},
	"restorestop.newer":   {"Cadangan ini dibuat oleh hadir yang lebih baru. Pasang versi terbaru, lalu coba lagi.", "A newer hadir made this backup. Install the newest version, then try again."},
	"restorestop.space":   {"Disk server terlalu penuh untuk cadangan ini. Kosongkan paling sedikit {0} MB, lalu coba lagi.", "The server's disk is too full for this backup. Free at least {0} MB, then try again."},
}
