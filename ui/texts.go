package ui

import (
	"fmt"
	"maps"
	"strconv"
	"strings"
	"time"
)

// Lang is a language of the pages.
type Lang string

// The languages; Indonesian is the default.
const (
	Indonesian Lang = "id"
	English    Lang = "en"
)

// ParseLang returns the language of a tag such as "en" or "en-GB", and whether the pages have it.
func ParseLang(tag string) (Lang, bool) {
	tag, _, _ = strings.Cut(strings.ToLower(strings.TrimSpace(tag)), "-")
	switch Lang(tag) {
	case Indonesian, "in": // the tag that Java has used for Indonesian
		return Indonesian, true
	case English:
		return English, true
	}
	return Indonesian, false
}

// PreferredLang returns the language to use for an Accept-Language header.
func PreferredLang(header string) Lang {
	best, quality := Indonesian, 0.0
	for part := range strings.SplitSeq(header, ",") {
		tag, params, _ := strings.Cut(part, ";")
		lang, known := ParseLang(tag)
		q := 1.0
		if v, ok := strings.CutPrefix(strings.TrimSpace(params), "q="); ok {
			q, _ = strconv.ParseFloat(v, 64) // 0 if it is not a number
		}
		if known && q > quality && q <= 1 {
			best, quality = lang, q
		}
	}
	return best
}

// column returns the index of the language in texts.
func (l Lang) column() int {
	if l == English {
		return 1
	}
	return 0
}

// Text returns the text with a key, filled with values; "" for an unknown key.
func (l Lang) Text(key string, values ...any) string { return fill(texts[key][l.column()], values) }

// Letter returns the letter of a code.
func (Lang) Letter(code string) string { return Code(code).Letter() }

// Month returns a month with its year.
func (l Lang) Month(t time.Time) string { return monthName(t, l) + " " + strconv.Itoa(t.Year()) }

// Date returns a date for lists, such as 23 Nov 2026.
func (l Lang) Date(t time.Time) string {
	return fmt.Sprintf("%d %s %d", t.Day(), monthName(t, l)[:3], t.Year())
}

// Decimal returns a number with as many decimals as it needs.
func (l Lang) Decimal(n float64) string {
	return strings.Replace(strconv.FormatFloat(n, 'f', -1, 64), ".", l.decimalPoint(), 1)
}

func (l Lang) decimalPoint() string { return [...]string{",", "."}[l.column()] }

// texts has every text of the pages by key, in Indonesian and in English. {0}, {1} and so on stand for
// values, in templates and in scripts.
var texts = merge(
	guideTexts,
	setupTexts,
	pageTexts, adminTexts, inputTexts, deskTexts, recapTexts, gateTexts, retentionTexts,
	machineTexts,
	ownHoursTexts, timesheetTexts, requestTexts,
	scheduleTexts, calendarTexts, calendarFileTexts, countingTexts, dutyTexts, placeTexts, serverTexts,
	addressTexts, gatewayTexts, demoGatewayTexts,
	importTexts,
	noticeTexts,
	leaveTexts,
	menuTexts, checklistTexts, groupTexts, letterheadTexts,
	backupTexts, restoreTexts, restoredTexts,
	clockTexts, healthTexts,
	printedTexts,
	guardianTexts,
	familyTexts, linkTexts,
	riskTexts, summonsTexts,
)

// merge combines parts of the catalogue, which have no key in common.
func merge(parts ...map[string][2]string) map[string][2]string {
	all := make(map[string][2]string)
	for _, part := range parts {
		maps.Copy(all, part)
	}
	return all
}

// pageTexts are the texts of the pages that every user can open.
var pageTexts = map[string][2]string{
	"title":            {"hadir", "hadir"},
	"nav.home":         {"Absen", "Check in"},
	"nav.cluster":      {"Server", "Servers"},
	"nav.label":        {"Halaman", "Pages"},
	"nav.out":          {"Ganti akun", "Switch account"},
	"unbuilt":          {"Halaman ini dibuat tanpa skrip dan tetap dapat dipakai. Agar lengkap, pasang Node lalu jalankan make build.", "These pages were built without scripts and can still be used. For all features, install Node and run make build."},
	"skip":             {"Langsung ke isi", "Skip to content"},
	"role.student":     {"siswa", "student"},
	"role.teacher":     {"guru", "teacher"},
	"role.admin":       {"admin", "admin"},
	"lost":             {"Server tidak menjawab. Mencoba lagi…", "The server does not answer. Trying again…"},
	"pulse.leaderless": {"Absen tetap diterima dan akan dicatat.", "Check-ins are received and will be recorded."},
	"pulse.stale":      {"data mungkin belum terbaru", "data may be outdated"},
	"sign.heading":     {"Masuk", "Sign in"},
	"sign.with":        {"Masuk dengan NIS, NIP, atau email", "Sign in with your school number or email"},
	"sign.login":       {"NIS, NIP, atau email", "NIS, NIP or email"},
	"sign.password":    {"Kata sandi", "Password"},
	"sign.demo":        {"Demo: masuk dengan satu klik", "Demo: sign in with one click"},
	"demo.admin":       {"Admin: seluruh sekolah, dan matikan server", "Admin: the whole school, and kill a server"},
	"demo.counsellor":  {"Guru BK: siswa berisiko", "Counsellor: pupils at risk"},
	"demo.principal":   {"Kepala sekolah: ringkasan dan rekap", "Principal: overview and recap"},
	"demo.front_desk":  {"Guru piket: siswa yang terlambat", "Front desk: pupils who are late"},
	"demo.teacher":     {"Wali kelas: siapa yang belum datang", "Homeroom teacher: who is missing"},
	"demo.student":     {"Siswa: absen dari HP", "Pupil: check in on a phone"},
	"error.wrong":      {"Nomor atau email dan kata sandi tidak cocok. Lupa? Minta admin sekolah.", "Number or email and password do not match. Forgotten? Ask the school's admin."},
	"error.code":       {"Kode tidak cocok atau sudah kedaluwarsa. Minta kode baru kepada admin.", "The code is wrong or has expired. Ask the admin for a new one."},
	"error.limited":    {"Terlalu banyak percobaan gagal. Tunggu sebentar, lalu coba lagi.", "Too many failed attempts. Wait a moment, then try again."},
	"error.busy":       {"Server sedang sibuk. Tunggu sebentar, lalu coba lagi.", "The server is busy. Wait a moment, then try again."},
	"error.not_ready":  {"Server belum siap. Tunggu sebentar, lalu coba lagi.", "The server is not ready yet. Wait a moment, then try again."},
	"offline.heading":  {"Tanpa internet", "No connection"},
	"tap.in":           {"Saya hadir", "I'm here"},
	"tap.out":          {"Saya pulang", "I'm leaving"},
	"kind.in":          {"Hadir", "Arrived"},
	"kind.out":         {"Pulang", "Left"},
	"today.heading":    {"Hari ini", "Today"},
	"today.empty":      {"Belum ada.", "Nothing yet."},
	"today.seen":       {"hadir sejak {0}", "present since {0}"},
	"today.asof":       {"Data pukul {0}", "As of {0}"},
	"today.name":       {"Nama", "Name"},
	"today.type":       {"Jenis", "Type"},
	"today.node":       {"Server", "Server"},

	"result.again": {"Coba lagi", "Try again"},
	"result.back":  {"Kembali", "Back"},
	"result.key":   {"Kode bukti", "Receipt code"},

	"reason.unknown_user":  {"Orang ini tidak terdaftar.", "This person is not registered."},
	"reason.inactive_user": {"Akun ini tidak aktif.", "This account is not active."},
	"reason.key_reused":    {"Formulir ini sudah pernah dikirim dengan isi lain. Kembali dan mulai lagi.", "This form was sent before with other content. Go back and start again."},
	"reason.too_old":       {"Absen ini tertunda terlalu lama.", "This check-in was delayed for too long."},
	"reason.clock_suspect": {"Jam perangkat atau server mungkin salah.", "The clock of the device or the server may be wrong."},
	"reason.offline_claim": {"Jamnya baru dihitung setelah diterima.", "Its time counts once it is accepted."},
	"reason.too_many":      {"Terlalu banyak absen tanpa sinyal pada hari itu.", "There are too many check-ins without a signal on that day."},

	"checkin.sending":         {"Mengirim…", "Sending…"},
	"checkin.sending.text":    {"Tersimpan di HP ini.", "Saved on this phone."},
	"checkin.accepted.in":     {"Hadir {0}", "Arrived {0}"},
	"checkin.accepted.out":    {"Pulang {0}", "Left {0}"},
	"checkin.accepted.text":   {"HP boleh disimpan.", "You can put your phone away."},
	"checkin.on_time":         {"Tepat waktu. HP boleh disimpan.", "On time. You can put your phone away."},
	"checkin.late":            {"Terlambat {1} menit", "{1} min late"},
	"checkin.late.text":       {"Tercatat {0}.", "Recorded at {0}."},
	"checkin.late.pupil":      {"Tercatat {0}. Ke meja piket.", "Recorded at {0}. Go to the front desk."},
	"checkin.duplicate":       {"Sudah tercatat {0}", "Already recorded {0}"},
	"checkin.duplicate.text":  {"Tidak perlu mengulang.", "No need to repeat."},
	"checkin.review":          {"Sudah diterima", "Received"},
	"checkin.review.text":     {"Admin sekolah akan memeriksanya.", "The school's admin will check it."},
	"checkin.claimed":         {"Terkirim, ditekan {0}", "Sent, pressed at {0}"},
	"checkin.claimed.text":    {"Tadi tanpa sinyal. Sekolah mungkin memeriksa jamnya.", "There was no signal. The school may check the time."},
	"checkin.claim_exists":    {"Yang dipakai absen sebelumnya.", "Your earlier check-in is used instead."},
	"checkin.claim_expired":   {"Absen {0} terlambat terkirim. Hubungi guru.", "The one of {0} was sent too late. Tell a teacher."},
	"checkin.rejected":        {"Tidak dapat dicatat", "Cannot be recorded"},
	"checkin.rejected.text":   {"Tanyakan kepada guru atau admin.", "Ask a teacher or an admin."},
	"checkin.recorded":        {"Sudah diterima {0}", "Received at {0}"},
	"checkin.recorded.text":   {"Tidak perlu mengulang.", "No need to repeat."},
	"checkin.waiting":         {"Tersimpan di HP ini", "Saved on this phone"},
	"checkin.waiting.text":    {"Belum terkirim. Buka halaman ini lagi saat ada internet.", "Not sent yet. Open this page again when you are online."},
	"checkin.refused":         {"Belum dapat dicatat", "Cannot be recorded yet"},
	"checkin.refused.text":    {"Coba lagi, atau tanyakan kepada guru.", "Try again, or ask a teacher."},
	"checkin.unrecorded":      {"Belum tercatat", "Not recorded yet"},
	"checkin.unrecorded.text": {"Server sedang tidak dapat mencatat.", "The servers cannot record at the moment."},
	"checkin.unknown":         {"Belum ada kepastian", "Not certain yet"},
	"checkin.unknown.text":    {"Coba lagi: tidak akan tercatat dua kali.", "Try again: it will not be recorded twice."},
	"checkin.pending":         {"{0} absen menunggu dicatat.", "{0} check-ins are waiting to be recorded."},
	"checkin.pending.one":     {"1 absen menunggu dicatat.", "1 check-in is waiting to be recorded."},
	"checkin.skew":            {"Jam HP ini selisih {0} menit. Yang berlaku adalah jam server.", "This phone's clock is {0} minutes off. The server's clock is the one that counts."},
	"proof.heading":           {"Bukti", "Proof"},
	"proof.safe":              {"Bukti · aman di {0} server", "Proof · safe on {0} servers"},
	"proof.pressed":           {"Ditekan", "Pressed"},
	"proof.received":          {"Diterima", "Received"},
	"proof.confirmed":         {"Disahkan, nomor {0}", "Confirmed, number {0}"},
	"proof.unconfirmed":       {"Disahkan", "Confirmed"},
	"proof.copied":            {"Tersalin di {0} dari {1} server", "Copied to {0} of {1} servers"},
	"proof.uncopied":          {"Tersalin di semua server", "Copied to all servers"},
	"place.seeking":           {"Mencari lokasi…", "Looking for your location…"},
	"place.found":             {"Lokasi ditemukan (± {0})", "Location found (± {0})"},
	"place.poor":              {"Lokasi kurang tepat, ± {0}. Absen tetap bisa.", "Location not exact, ± {0}. You can still check in."},
	"place.denied":            {"Izin lokasi belum diberikan. Absen tetap bisa; izinkan lokasi di browser.", "Location is not allowed. You can still check in; allow it in the browser."},
	"place.unavailable":       {"Lokasi tidak tersedia. Absen tetap bisa.", "Location not available. You can still check in."},
	"place.timeout":           {"Lokasi belum ditemukan. Absen tetap bisa.", "Location not found yet. You can still check in."},
	"place.insecure":          {"Lokasi hanya tersedia di alamat https. Absen tetap bisa.", "Location is only available at an https address. You can still check in."},

	"account.first":         {"Buat kata sandi sendiri", "Choose your own password"},
	"account.first.hint":    {"Kata sandi dari sekolah hanya untuk masuk pertama kali.", "The password from the school is only for your first sign-in."},
	"account.password":      {"Ganti kata sandi", "Change the password"},
	"account.rule":          {"Paling sedikit 8 karakter, dan sulit ditebak.", "At least 8 characters, and hard to guess."},
	"account.repeat":        {"Ulangi kata sandi baru", "Repeat the new password"},
	"account.save":          {"Simpan kata sandi", "Save the password"},
	"account.continue":      {"Lanjut ke absen", "Continue to check in"},
	"account.sessions":      {"Perangkat yang masuk", "Signed-in devices"},
	"account.sessions.hint": {"Ada yang tidak Anda kenal? Ganti kata sandi. Daftar ini mungkin belum lengkap.", "One that you do not know? Change the password. This list may be incomplete."},
	"account.other":         {"Aplikasi lain", "Another program"},
	"account.since":         {"sejak {0}", "since {0}"},
	"account.current":       {"Perangkat ini", "This device"},
	"account.end":           {"Keluarkan", "Sign out"},

	"nav.history":      {"Riwayat", "History"},
	"nav.account":      {"Akun", "Account"},
	"nav.dashboard":    {"Ringkasan", "Overview"},
	"history.heading":  {"Riwayat saya", "My history"},
	"history.empty":    {"Absen pertama akan muncul di sini.", "Your first check-in will appear here."},
	"list.newest":      {"Terbaru", "Newest"},
	"list.older":       {"Lebih lama", "Older"},
	"groups.empty":     {"Tidak ada kelas atau bagian.", "There is no class or department."},
	"groups.nobody":    {"Tidak ada siapa pun di daftar ini.", "There is no one on this list."},
	"group.tally":      {"{0} dari {1} sudah datang", "{0} of {1} have arrived"},
	"group.minutes":    {"{0} menit", "by {0} min"},
	"group.out":        {"pulang {0}", "left {0}"},
	"group.empty":      {"Belum ada anggotanya.", "It has no members yet."},
	"group.fill":       {"Tambahkan siswa", "Add pupils"},
	"group.ask":        {"Minta admin sekolah menambahkannya.", "Ask the school's admin to add them."},
	"board.heading":    {"Kehadiran hari ini", "Attendance today"},
	"board.of":         {"dari {0} hadir", "of {0} present"},
	"board.complete":   {"lengkap", "complete"},
	"board.vacant":     {"kosong", "empty"},
	"board.others":     {"Bagian", "Departments"},
	"board.empty":      {"Belum ada kelas.", "There are no classes yet."},
	"board.create":     {"Buat kelas", "Create a class"},
	"board.unassigned": {"Anda belum memegang kelas. Minta admin sekolah.", "You have no class yet. Ask the school's admin."},
	"board.minutes":    {"Kedatangan per menit, seluruh sekolah", "Arrivals per minute, whole school"},
	"board.arrivals":   {"Absen terbaru", "Latest check-ins"},
	"board.peak":       {"Puncak {0}: {1} per menit", "Peak {0}: {1} per minute"},
	"board.quiet":      {"Belum ada yang datang.", "No one has arrived yet."},
	"board.off":        {"Hari ini libur.", "There is no school today."},
	"board.unset":      {"Atur jam sekolah", "Set the school hours"},
	"board.free":       {"libur", "no school"},
	"show.all":         {"Semua kelas", "All classes"},
	"show.arrived":     {"Sudah datang", "Arrived"},
	"show.leave":       {"Izin, dispensasi", "Excused, on duty"},
	"show.missing":     {"Alpa atau belum datang", "Absent or not here yet"},
	"show.requests":    {"Permohonan yang menunggu", "Open requests"},
	"show.visitors":    {"Datang saat libur", "Came on a day off"},
	"show.left":        {"Sudah pulang", "Left"},
	"sheet.close":      {"Tutup", "Close"},
	"print.now":        {"Cetak", "Print"},
	"print.at":         {"Dicetak pukul", "Printed at"},
	"wall.heading":     {"Layar dinding", "Wall display"},
	"wall.of":          {"dari {0}", "of {0}"},
	"wall.arrived":     {"sudah datang", "have arrived"},
	"banner.starts":    {"Masuk {0} · {1} menit lagi", "Starts at {0} · in {1} min"},
	"banner.started":   {"Masuk {0}", "Started at {0}"},
	"banner.share":     {"{1} % siswa sudah datang", "{1} % of the pupils have arrived"},
	"banner.ends":      {"Pulang {0}", "Ends at {0}"},
	"wall.on_leave":    {"{0} berhalangan", "{0} on leave"},
	"wall.cell":        {"Satu kotak = satu siswa", "One cell = one pupil"},
	"pair.heading":     {"Sambungkan layar ini", "Pair this display"},
	"pair.hint":        {"Admin sekolah membuat kodenya di {0}, {1}.", "The school's admin creates the code under {0}, {1}."},
	"pair.code":        {"Kode 6 angka", "Code of 6 digits"},
	"pair.send":        {"Sambungkan", "Pair"},
	"code.present":     {"Hadir", "Present"},
	"code.late":        {"Terlambat", "Late"},
	"code.sick":        {"Sakit", "Sick"},
	"code.excused":     {"Izin", "Excused"},
	"code.on_duty":     {"Dispensasi", "On school duty"},
	"code.absent":      {"Alpa", "Absent"},
	"code.no_school":   {"Libur", "No school"},
	"code.not_yet":     {"Belum datang", "Not here yet"},

	"flag.left_early":            {"pulang lebih awal", "left early"},
	"flag.no_check_out":          {"tanpa absen pulang", "no check-out"},
	"flag.on_leave":              {"izin beberapa jam", "leave for some hours"},
	"flag.sent_home":             {"dipulangkan", "sent home"},
	"flag.came_although_excused": {"datang meski ada izin", "came although excused"},
	"flag.offline":               {"tanpa sinyal", "without a signal"},
	"flag.corrected":             {"dikoreksi", "corrected"},
	"flag.not_in_class":          {"tidak di kelas {0}", "not in class {0}"},
	"flag.claim_pending":         {"jam HP menunggu keputusan", "the phone's time awaits a decision"},

	"view.healthy":      {"Absen berjalan. {0} server boleh mati.", "Check-ins work. {0} servers may fail."},
	"view.healthy.one":  {"Absen berjalan. Satu server boleh mati.", "Check-ins work. One server may fail."},
	"view.fragile":      {"Absen berjalan, tanpa cadangan. Nyalakan {0}.", "Check-ins work, with no spare. Start {0}."},
	"view.electing":     {"Absen menunggu, tidak ada yang ditolak.", "Check-ins wait; none is refused."},
	"view.refusing":     {"Absen ditolak: disk penuh.", "Check-ins are refused: a disk is full."},
	"view.stopped":      {"Absen diterima dan dicatat nanti. Nyalakan {0}.", "Check-ins are received and will be recorded. Start {0}."},
	"view.unreachable":  {"Tidak ada server yang menjawab.", "No server answers."},
	"view.died":         {"Server {0} mati.", "Server {0} is down."},
	"view.replaced":     {"Server {0} mati. {1} mengambil alih.", "Server {0} went down. {1} took over."},
	"view.stayed":       {"Server {0} mati. {1} tetap mencatat.", "Server {0} went down. {1} kept recording."},
	"view.waiting":      {"{0} absen menunggu, tidak ada yang ditolak.", "{0} check-ins wait; none is refused."},
	"view.waiting.one":  {"1 absen menunggu, tidak ditolak.", "1 check-in waits and is not refused."},
	"view.recorded":     {"{0} absen menunggu, lalu tercatat semua.", "{0} check-ins waited, then all were recorded."},
	"view.recorded.one": {"1 absen menunggu, lalu tercatat.", "1 check-in waited, then it was recorded."},
	"view.unharmed":     {"Tidak ada absen yang menunggu.", "No check-in had to wait."},
	"view.held":         {"ditahan", "held"},
	"view.sum":          {"{0} dikirim = {1} tercatat + {2} ketukan kedua + {3} menunggu", "{0} sent = {1} recorded + {2} second taps + {3} waiting"},
	"view.lost":         {"{0} hilang · dicek di {1}", "{0} lost · checked on {1}"},
	"view.unchecked":    {"belum dicek", "not checked yet"},
	"view.kill":         {"Matikan {0} (sedang mencatat)", "Kill {0} (it is recording)"},
	"view.start":        {"Nyalakan {0}", "Start {0}"},
	"view.refused":      {"Tidak bisa sekarang.", "Not possible now."},
	"view.unanswered":   {"Server tidak menjawab. Coba lagi.", "The server did not answer. Try again."},
	"cluster.seconds":   {"detik", "seconds"},
	"cluster.gap":       {"jeda pencatatan, dari mati sampai tercatat lagi", "without a recorded check-in after the failure"},
	"cluster.lanes":     {"Absen di setiap server", "Check-ins on each server"},
	"cluster.expand":    {"Layar penuh", "Full screen"},
	"cluster.heading":   {"Menurut {0}", "According to {0}"},
	"cluster.details":   {"Untuk teknisi", "For engineers"},
	"cluster.summary":   {"Dijawab oleh {0} · server pencatat (leader) {1} · periode (term) {2} · perlu {3} server", "Answered by {0} · recording server (leader) {1} · term {2} · servers needed: {3}"},
	"cluster.none":      {"tidak ada", "none"},
	"cluster.lose":      {"{0} server lagi boleh mati.", "{0} more servers may fail."},
	"cluster.lose.one":  {"{0} server lagi boleh mati.", "{0} more server may fail."},
	"cluster.lost":      {"Terlalu sedikit server yang menjawab: untuk sementara tidak ada yang dapat dicatat.", "Too few servers answer: nothing can be recorded for now."},
	"cluster.state":     {"Keadaan", "State"},
	"cluster.seq":       {"Kejadian", "Events"},
	"cluster.version":   {"Versi", "Version"},
	"cluster.started":   {"Mulai", "Started"},
	"cluster.elections": {"Pergantian server pencatat", "Changes of the recording server"},
	"cluster.election":  {"Periode {0}: {1}, {2}, {3} ms tanpa server pencatat", "Term {0}: {1}, {2}, {3} ms without a recording server"},
	"cluster.transfer":  {"Ganti server pencatat", "Change the recording server"},
	"cluster.demo":      {"Kendali demo", "Demo controls"},
	"cluster.identity":  {"Kode pengenal", "Identifier"},
	"state.leader":      {"mencatat", "records"},
	"state.follower":    {"menyalin", "copies"},
	"state.candidate":   {"calon", "candidate"},
	"state.joining":     {"bergabung", "joining"},
	"state.down":        {"mati", "down"},
	"state.stopping":    {"berhenti", "stopping"},
	"act.morning":       {"Mulai pagi sekolah", "Start a school morning"},
	"act.rest":          {"Hentikan pagi sekolah", "Stop the school morning"},
	"act.kill":          {"Matikan paksa", "Force off"},
	"act.freeze":        {"Bekukan", "Freeze"},
	"act.thaw":          {"Cairkan", "Unfreeze"},
	"act.start":         {"Jalankan", "Start"},
	"notice.404":        {"Halaman ini tidak ada.", "There is no such page."},
	"notice.403":        {"Akun ini tidak boleh melakukannya.", "This account may not do that."},
	"notice.duty":       {"Anda tidak sedang bertugas. Tugas berakhir tengah malam, atau di akhir sesi malam.", "You are not on duty. A duty ends at midnight, or with its night session."},
	"notice.429":        {"Terlalu banyak percobaan gagal. Tunggu sebentar, lalu coba lagi.", "Too many failed attempts. Wait a moment, then try again."},
	"notice.4xx":        {"Permintaan ini tidak dapat diterima.", "This request cannot be accepted."},
	"notice.5xx":        {"Server tidak dapat menjawab sekarang. Tunggu sebentar, lalu coba lagi.", "The server cannot answer right now. Wait a moment, then try again."},
	"notice.detail":     {"Kode {0} {1} · permintaan {2}", "Code {0} {1} · request {2}"},
	"notice.back":       {"Ke halaman depan", "To the first page"},
	"docs.heading":      {"API hadir {0}", "hadir API {0}"},
	"docs.machine":      {"Deskripsi OpenAPI 3.1 (JSON)", "OpenAPI 3.1 description (JSON)"},
	"docs.contents":     {"Isi", "Contents"},
	"docs.shapes":       {"Bentuk data", "Data types"},
	"docs.who":          {"Boleh dipakai oleh", "May be used by"},
	"docs.anyone":       {"siapa saja, tanpa masuk", "anyone, without signing in"},
	"visitor.student":   {"siswa", "students"},
	"visitor.teacher":   {"guru", "teachers"},
	"visitor.admin":     {"admin", "admins"},
	"visitor.device":    {"perangkat", "devices"},
	"reach.own":         {"miliknya sendiri", "their own"},
	"reach.group":       {"kelasnya", "their groups"},
	"reach.all":         {"semua", "all"},
	"docs.params":       {"Parameter", "Parameters"},
	"place.path":        {"di alamat", "in the path"},
	"place.query":       {"di kueri", "in the query"},
	"place.header":      {"di header", "in the header"},
	"docs.optional":     {"opsional", "optional"},
	"docs.request":      {"Isi permintaan", "Request body"},
	"docs.answers":      {"Respons", "Responses"},
	"docs.headers":      {"Header", "Header fields"},
	"docs.problems":     {"Kesalahan", "Errors"},
	"docs.example":      {"Contoh", "Example"},
	"sample.heading":    {"Komponen halaman", "Components of the pages"},
	"sample.day":        {"Kelas dan siswa", "Classes and pupils"},
	"sample.sheet":      {"Panel", "Sheet"},
	"sample.receipts":   {"Absen dan buktinya", "Check-in and receipts"},
	"sample.messages":   {"Pesan dan label", "Messages and labels"},
	"sample.forms":      {"Formulir", "Forms"},
	"sample.icons":      {"Ikon", "Icons"},
	"footer.language":   {"Bahasa", "Language"},
	"footer.api":        {"Dokumentasi API", "API documentation"},
	"footer.served":     {"Dilayani oleh server {0}", "Served by server {0}"},

	"stall.disk":           {"disk macet", "disk hangs"},
	"stall.undecided":      {"tidak bisa mencatat", "cannot record"},
	"stall.behind":         {"tidak menyusul", "does not catch up"},
	"view.stalled":         {"Server {0} macet.", "Server {0} is stuck."},
	"view.stall.disk":      {"Disknya tidak menjawab. Periksa disk server itu.", "Its disk does not respond. Check that disk."},
	"view.stall.undecided": {"Absen menunggu. Periksa jaringan dan server lain.", "Check-ins wait. Check the network and the other servers."},
	"view.stall.behind":    {"Salinannya tertinggal dan tidak menyusul. Baca log server itu.", "Its copy is behind and does not catch up. Read its log."},

	"cluster.damaged": {"data rusak", "damaged data"},
	"view.damaged":    {"Data di server {0} rusak.", "Server {0} has damaged data."},
	"view.damage":     {"Server itu meminta salinan yang baik. Periksa disk dan lognya.", "It is asking for a healthy copy. Check its disk and its log."},
}
