package ui

import (
	"fmt"
	"time"
)

// Backups is the page with the backups of all servers.
type Backups struct {
	Inputs
	Refused  string // the fault of a folder or a file that a form has named
	Nightly  bool
	Overdue  []string // servers
	OneDisk  bool     // the only recent backup is on the disk of the data
	Keyless  bool
	Sheet    bool // the recovery sheet was shown
	OldSheet bool // only with a former key
	Servers  []BackupServer
}

// BackupServer is the folder and the last result of a server.
type BackupServer struct {
	Name            string
	Silent, Running bool
	Good            time.Time // zero without a backup
	SameDisk, Alone bool
	Fault, Detail   string
	Dir             string
	Default         bool
	Files           []BackupFile
	Disks           []BackupDisk
}

// BackupFile is a stored backup.
type BackupFile struct {
	Name   string
	At     time.Time
	Size   Bytes
	OldKey string // the id of its key, unless the server still uses that

	Damaged, Future bool
}

// BackupDisk is a disk that can be chosen.
type BackupDisk struct {
	Dir  string
	Free Bytes // 0 if unknown
}

// Bytes is a size.
type Bytes uint64

// String returns the size as a whole number of the largest unit that leaves two digits.
func (b Bytes) String() string {
	size, units := (uint64(b)+999)/1000, []string{"kB", "MB", "GB", "TB"}
	for ; size >= 10_000 && len(units) > 1; units = units[1:] {
		size /= 1000
	}
	return fmt.Sprintf("%d %s", size, units[0])
}

// RecoverySheet is the page with the key of the backups. Without Keys it asks for the password.
type RecoverySheet struct {
	Inputs
	Keyless bool
	Keys    []SheetKey
	Servers []BackupServer
}

// SheetKey is a key in groups of characters.
type SheetKey struct {
	ID     string
	Groups []string
}

// backupTexts are the texts of Backups and RecoverySheet.
var backupTexts = map[string][2]string{
	"hub.backups":   {"Cadangan data", "Backups"},
	"about.backups": {"Salinan tiap malam, disk USB, dan lembar pemulihan.", "Nightly copies, a USB disk, and the recovery sheet."},

	"warning.backup":    {"Sudah dua hari atau lebih tanpa cadangan di server {0}.", "No backup for two days or more on server {0}."},
	"remedy.backup":     {"Lihat sebabnya", "See why"},
	"warning.same_disk": {"Cadangan hanya ada di disk yang sama dengan data. Pilih disk USB, atau tambah server.", "The backups are only on the same disk as the data. Choose a USB disk, or add a server."},
	"remedy.same_disk":  {"Pilih folder", "Choose a folder"},
	"warning.sheet":     {"Kunci sudah diganti. Cetak lembar pemulihan baru, dan simpan yang lama untuk cadangan lama.", "The key was changed. Print a new recovery sheet, and keep the old one for the older backups."},
	"remedy.sheet":      {"Buka lembar pemulihan", "Open the recovery sheet"},

	"step.backup": {"Cadangan data", "Backups"},
	"todo.backup": {"Simpan cadangan tiap malam di disk USB atau di server kedua.", "Keep the nightly backup on a USB disk, or on a second server."},
	"step.sheet":  {"Lembar pemulihan", "Recovery sheet"},
	"todo.sheet":  {"Cetak dan simpan. Tanpa lembar itu cadangan tidak dapat dibuka.", "Print it and lock it away. Without it, no backup can be opened."},

	"did.backup_started": {"Pencadangan dijalankan. Hasilnya ada di bawah.", "The backup was started. Its result is below."},
	"did.backup_folder":  {"Tempat disimpan dan langsung dicoba. Hasilnya ada di bawah.", "The place is saved, and was tried at once. The result is below."},

	"backups.on":       {"Tiap server membuat cadangan setiap malam pukul 02.00. Jika sedang mati, segera setelah dinyalakan.", "Each server makes a backup every night at 02:00. If it is off then, soon after it starts."},
	"backups.copy":     {"Cadangan tiap malam dan pilihan disk USB tersedia setelah salinan ini menjadi server sekolah.", "Nightly backups and the choice of a USB disk begin when this copy becomes the school's server."},
	"backups.off":      {"Cadangan tiap malam belum aktif.", "Nightly backups are off."},
	"backups.start":    {"Aktifkan cadangan tiap malam", "Switch nightly backups on"},
	"backups.stop":     {"Hentikan cadangan tiap malam", "Switch nightly backups off"},
	"backups.stopping": {"Berkas yang ada tetap disimpan, tetapi absen baru tidak lagi dicadangkan.", "The files stay, but new check-ins are not backed up."},
	"backups.confirm":  {"Ya, hentikan", "Yes, switch them off"},
	"backups.now":      {"Cadangkan sekarang", "Back up now"},
	"backups.onedisk":  {"Cadangan hanya ada di disk yang sama dengan data. Jika disk itu rusak, keduanya hilang. Pilih disk USB di bawah, atau unduh cadangan ke komputer lain.", "The backup lies only on the same disk as the data. If that disk fails, both are lost. Choose a USB disk below, or download the backup to another computer."},
	"backups.keyless":  {"Server ini berjalan tanpa kunci. Siapa pun dapat membuka cadangannya, dan lembar pemulihan tidak diperlukan.", "This server runs without a key. Anyone can open its backups, and it needs no recovery sheet."},
	"backups.nosheet":  {"Lembar pemulihan belum dicetak. Tanpa lembar itu cadangan tidak dapat dibuka.", "The recovery sheet is not printed yet. Without it, no backup can be opened."},
	"backups.server":   {"Server {0}", "Server {0}"},
	"backups.running":  {"sedang mencadangkan", "backing up"},
	"backups.good":     {"berhasil dan diperiksa", "made and checked"},
	"backups.failed":   {"perlu tindakan", "needs attention"},
	"backups.last":     {"Cadangan terakhir", "Last backup"},
	"backups.none":     {"belum ada", "none yet"},
	"backups.folder":   {"Tempat", "Place"},
	"backups.samedisk": {"satu disk dengan data", "same disk as the data"},
	"backups.alone":    {"Dibuat saat server lain tidak terjangkau, jadi absen terbaru mungkin belum masuk.", "It was made without the other servers, so it may lack the newest check-ins."},
	"backups.older":    {"Cadangan sebelumnya ({0})", "Earlier backups ({0})"},
	"backups.download": {"Unduh", "Download"},
	"backups.oldkey":   {"perlu lembar dengan kunci {0}", "needs the sheet with key {0}"},
	"backups.damaged":  {"rusak", "damaged"},
	"backups.future":   {"bertanggal masa depan", "dated in the future"},
	"backups.choose":   {"Pilih tempat untuk server {0}", "Choose the place for server {0}"},
	"backups.disk":     {"Pakai disk {0}", "Use the disk {0}"},
	"backups.free":     {"sisa {0}", "{0} free"},
	"backups.nodisk":   {"Tidak ada disk USB yang terpasang. Beri nama HADIR pada disknya, colokkan (lagi) ke server, lalu muat ulang halaman ini.", "No USB disk is mounted. Name one HADIR, plug it into the server (again), and reload this page."},
	"backups.default":  {"Pakai folder di samping data", "Use the folder beside the data"},
	"backups.other":    {"Atau folder lain di server itu", "Or another folder on that server"},
	"backups.use":      {"Pakai folder ini", "Use this folder"},
	"backups.inside":   {"hadir membuat folder hadir-backups di dalamnya dan langsung mencobanya. Berkas lain tidak disentuh.", "hadir creates the folder hadir-backups in it, and tries it at once. It touches no other file."},
	"backups.kept":     {"Yang disimpan", "What is kept"},
	"backups.rule":     {"Tiga cadangan terbaru, serta satu untuk masing-masing 7 hari, 4 minggu, dan 12 bulan terakhir. Semuanya terenkripsi.", "The three newest backups, and one for each of the last 7 days, 4 weeks and 12 months. All are encrypted."},
	"backups.erased":   {"Orang yang datanya dihapus masih ada di cadangan lama sampai 12 bulan, atau lebih lama jika pencadangan terhenti. Berkas unduhan, berkas di disk yang tidak dipakai lagi, dan berkas dari sebelum pemulihan harus Anda hapus sendiri.", "People who were erased stay in older backups for up to 12 months, or longer if backups pause. Downloads, files on a disk that is out of use, and files from before a restore stay until you delete them."},

	"backupfault.missing":   {"Disk atau folder cadangan tidak ditemukan. Colokkan dan pasang disknya, atau pilih tempat lain.", "The backup disk or folder is missing. Plug the disk in and mount it, or choose another place."},
	"backupfault.full":      {"Disk cadangan penuh. Hapus berkas lain di disk itu, atau pilih disk yang lebih besar.", "The backup disk is full. Delete other files on it, or choose a larger disk."},
	"backupfault.data_full": {"Disk server hampir penuh, dan sisanya diperlukan untuk absen. Kosongkan ruang di disk itu, lalu simpan cadangan di disk USB.", "The server's disk is nearly full, and check-ins need the rest. Free space on it, and keep the backups on a USB disk."},
	"backupfault.denied":    {"hadir tidak diizinkan menulis di sana. Beri izin tulis kepada pengguna hadir, atau pilih tempat lain. Di Linux, pasang disk USB di /mnt atau /media dengan opsi uid=hadir.", "hadir may not write there. Give the user hadir the permission, or choose another place. On Linux, mount a USB disk in /mnt or /media with the option uid=hadir."},
	"backupfault.folder":    {"Tempat itu tidak dapat dipakai. Ketik alamat lengkap folder yang sudah ada, di luar folder data hadir.", "That place cannot be used. Type the full path of an existing folder, outside of hadir's data folder."},
	"backupfault.read_back": {"Cadangan rusak saat dibaca kembali, jadi tidak disimpan. Ganti disknya.", "The backup was damaged when it was read back, so it was not kept. Replace the disk."},
	"backupfault.damaged":   {"Data di server ini rusak. Simpan cadangan sebelumnya, dan lihat halaman Server.", "The data on this server is damaged. Keep the earlier backups, and look at the page Servers."},
	"backupfault.newest":    {"Cadangan terbaru di disk kosong atau rusak. Tekan Cadangkan sekarang. Jika terulang, ganti disknya.", "The newest backup on the disk is empty or damaged. Press Back up now. If it happens again, replace the disk."},
	"backupfault.no_file":   {"Berkas itu sudah tidak ada. Pilih yang lain dari daftar.", "That file is gone. Choose another from the list."},
	"backupfault.no_answer": {"Server atau disk cadangannya tidak menjawab. Periksa keduanya, lalu muat ulang halaman ini.", "The server or its backup disk does not answer. Check both, and reload this page."},
	"backupfault.other":     {"Disk melaporkan kesalahan. Colokkan ulang dan coba lagi, atau pilih tempat lain.", "The disk reports an error. Plug it in again and retry, or choose another place."},

	"recovery.title":   {"Lembar pemulihan", "Recovery sheet"},
	"recovery.about":   {"Jika server rusak atau hilang, lembar pemulihan dan satu berkas cadangan mengembalikan data sekolah di PC baru. Cetak sekarang.", "If the server breaks or is lost, the recovery sheet and one backup file bring the school back on a new PC. Print it now."},
	"recovery.ask":     {"Lembar ini memuat kunci rahasia sekolah. Karena itu, masukkan kata sandi Anda sekali lagi.", "The sheet has the school's secret key, so enter your password once more."},
	"recovery.show":    {"Tampilkan lembar", "Show the sheet"},
	"recovery.print":   {"Cetak", "Print"},
	"recovery.next":    {"Sudah dicetak, lanjutkan", "Printed, continue"},
	"recovery.secret":  {"Rahasia. Kunci ini membuka semua cadangan dan memberi kendali atas server. Simpan di tempat terkunci, jauh dari server dan disk cadangan. Kunci yang hilang tidak dapat dibuat ulang.", "Secret. This key opens all backups and gives control of the servers. Lock it away, apart from the server and the backup disk. A lost key cannot be made again."},
	"recovery.key":     {"Kunci (pengenal {0})", "Key (id {0})"},
	"recovery.several": {"Kunci sedang diganti. Saat pemulihan, halaman akan menyebut kunci mana yang diperlukan.", "The key is being changed. A restore names the key that it needs."},
	"recovery.steps":   {"Memulihkan di PC baru", "To restore on a new PC"},
	"recovery.step1":   {"Matikan semua server lama. Jika dua dari tiga server masih berjalan, jangan pulihkan: cukup tambah server baru.", "Switch all old servers off. If two of three servers still run, do not restore: add a new server instead."},
	"recovery.step2":   {"Pasang hadir di PC baru, lalu buka tautan penyiapan yang ditampilkannya.", "Install hadir on the new PC, and open the setup link that it shows."},
	"recovery.step3":   {"Pilih pemulihan dari cadangan. Ketik 14 kelompok kunci di atas, tanpa nomornya. Salah ketik akan diberitahukan.", "Choose to restore a backup. Type the 14 groups of the key above, without their numbers. A typing mistake is pointed out."},
	"recovery.step4":   {"Colokkan disk cadangan ke PC itu, muat ulang halaman, lalu pilih cadangan terbaru. Atau unggah berkas .backup.", "Plug the backup disk into that PC, reload the page, and choose the newest backup. Or upload a .backup file."},
	"recovery.step5":   {"Masuk dengan kata sandi lama. Ikuti tautan di bagian atas halaman, lalu tekan Ini server sekolah sekarang. Kerjakan daftar di sana. Lembar ini tetap berlaku.", "Sign in with the old password. Follow the link at the top of the page, and press This is the school's server now. Work through the list there. This sheet stays valid."},
	"recovery.where":   {"Tempat cadangan saat lembar ini dicetak", "Where the backups were when this was printed"},
	"recovery.change":  {"Jika kunci klaster diganti, cetak lembar baru. Simpan lembar ini selama cadangan lama masih ada, yaitu 12 bulan.", "If the cluster key is changed, print a new sheet. Keep this one as long as the older backups: 12 months."},
}
