package ui

import "time"

// NoticeCounts are today's messages to guardians in figures.
type NoticeCounts struct {
	Held, Failed, Waiting, Sent, Expired int

	Fault string // why the gateway takes none; selects the text gatewayfault.FAULT
}

// NoticeLine is the line of the front desk about those messages.
type NoticeLine struct {
	NoticeCounts
	HasGateway bool
}

// Notices is the page of today's messages.
type Notices struct {
	Inputs
	NoticeCounts
	Now             time.Time
	Enabled, MaySet bool

	All      *HeldNotices // of several classes, with the reasons that they share
	Classes  []HeldNotices
	Failures []NoticeRow
	Rows     []NoticeRow // all others

	AbsentAgain []NoticeRow // sent retractions of a letter that has returned

	Untold        []NoticeRow // absent pupils without a number
	NoNumber      []PupilsOfClass
	WithoutNumber int
}

// PupilsOfClass has the names of some pupils.
type PupilsOfClass struct {
	Group  uint64
	Class  string
	Pupils []string
}

// HeldNotices are messages that one decision sends or discards.
type HeldNotices struct {
	PupilsOfClass
	Count   int
	IDs     string // separated by spaces
	Reasons []NoticeHold
}

// NoticeHold is a reason for the hold. It selects the text hold.REASON.
type NoticeHold struct {
	Reason, Name string
	Since        time.Time
	Count, Of    int
}

// NoticeRow is one message.
type NoticeRow struct {
	ID, User              uint64
	Name, Class, Guardian string
	Date                  string
	OtherDay              time.Time // zero for today
	Session               int
	Type, Code            string
	State, Fault          string
	Unsure                bool // the gateway may have taken it in an attempt without a response
	At                    time.Time
}

// noticeTexts are the texts of Notices and NoticeLine.
var noticeTexts = map[string][2]string{
	"notices.heading":    {"Pesan hari ini", "Today's messages"},
	"notices.link":       {"Pesan ke orang tua", "Messages to parents"},
	"notices.look":       {"Periksa", "Review"},
	"notices.again":      {"Muat ulang", "Reload"},
	"notices.settings":   {"Atur pesan", "Set up messages"},
	"notices.off":        {"Pesan ke orang tua tidak aktif.", "Messages to parents are switched off."},
	"notices.none":       {"Belum ada pesan hari ini.", "No messages today so far."},
	"notices.held":       {"{0} pesan ke orang tua ditahan.", "{0} messages to parents are held."},
	"notices.held.one":   {"{0} pesan ke orang tua ditahan.", "{0} message to parents is held."},
	"notices.failed":     {"{0} pesan perlu keputusan Anda.", "{0} messages need your decision."},
	"notices.failed.one": {"{0} pesan perlu keputusan Anda.", "{0} message needs your decision."},
	"notices.stuck":      {"{0} pesan menunggu gateway, dan dicoba lagi.", "{0} messages wait for the gateway."},
	"notices.stuck.one":  {"{0} pesan menunggu gateway, dan dicoba lagi.", "{0} message waits for the gateway."},
	"notices.tally":      {"{0} terkirim · {1} menunggu", "{0} sent · {1} waiting"},
	"notices.expired":    {"{0} kedaluwarsa", "{0} expired"},
	"notices.count":      {"{0} pesan", "{0} messages"},
	"notices.count.one":  {"{0} pesan", "{0} message"},
	"notices.hint": {
		"Pesan terkirim sendiri begitu alasannya selesai. Kirim hanya jika Anda yakin siswanya tidak ada di sekolah.",
		"They go out by themselves when the reason ends. Send them only if you know that these pupils are away.",
	},
	"notices.every":       {"Semua kelas", "All classes"},
	"notices.send":        {"Kirim", "Send"},
	"notices.discard":     {"Buang", "Discard"},
	"notices.send_all":    {"Kirim semua", "Send all"},
	"notices.discard_all": {"Buang semua", "Discard all"},
	"notices.retry":       {"Coba lagi", "Retry"},
	"notices.others":      {"Pesan", "Messages"},
	"notices.to":          {"untuk {0}", "to {0}"},
	"notices.session":     {"sesi {0}", "session {0}"},
	"notices.unsure":      {"mungkin sudah sampai", "may have arrived"},
	"notices.twice":       {"mungkin sampai dua kali", "may have arrived twice"},
	"notices.no_number":   {"Tanpa nomor HP orang tua", "Without a parent's mobile number"},
	"notices.untold":      {"alpa, dan orang tuanya tidak dikabari", "absent, and the parents get no message"},
	"notices.by_class":    {"Semua, per kelas", "All, by class"},
	"notices.numbers":     {"Setiap siswa punya nomor.", "Every pupil has a number."},

	"notices.call": {"Perlu dihubungi", "To call"},
	"notices.call.why": {
		"Hurufnya kembali A, dan tidak ada pesan lagi. Hubungi orang tuanya.",
		"The letter is A again, and no further message follows. Call the parents.",
	},

	"did.notices_released": {
		"Pesan segera dikirim, kecuali untuk siswa yang keterangannya sudah berubah.",
		"The messages go out shortly, except for pupils whose letter has changed.",
	},
	"did.notices_discarded": {"Pesan yang belum terkirim sudah dibuang.", "The unsent messages are discarded."},

	"event.notice": {"Pesan ke orang tua dibuat atau berubah", "Message to a parent created or changed"},

	"noticetype.absent":     {"Alpa", "Absence"},
	"noticetype.late":       {"Terlambat", "Lateness"},
	"noticetype.retraction": {"Ralat", "Retraction"},

	"noticestate.held":      {"Ditahan", "Held"},
	"noticestate.failed":    {"Tidak terkirim", "Not sent"},
	"noticestate.waiting":   {"Menunggu", "Waiting"},
	"noticestate.sending":   {"Sedang dikirim", "Being sent"},
	"noticestate.sent":      {"Terkirim", "Sent"},
	"noticestate.withdrawn": {"Tidak perlu lagi", "Not needed"},
	"noticestate.discarded": {"Dibuang", "Discarded"},
	"noticestate.expired":   {"Kedaluwarsa", "Expired"},

	// The values are the name, the time, the count and the size of the class.
	"hold.off": {"Pesan ke orang tua dinonaktifkan.", "Messages to parents are switched off."},
	"hold.no_leader": {
		"Server belum dapat memastikan bahwa semua absen sudah masuk.",
		"The servers cannot confirm yet that every check-in is in.",
	},
	"hold.node_away": {
		"Server {0} tidak menjawab, dan mungkin masih menyimpan absen.",
		"Server {0} does not answer, and may still have check-ins.",
	},
	"hold.queued": {"Masih ada absen dalam antrean server.", "Check-ins still wait in a server's queue."},
	"hold.set_aside": {
		"Ada absen yang disisihkan, atau jamnya mungkin salah. Beri tahu admin.",
		"Some check-ins are set aside, or may have a wrong time. Tell the administrator.",
	},
	"hold.gate_silent": {
		"{0} tidak terhubung sejak {1}, dan mungkin masih menyimpan absen.",
		"{0} has been silent since {1}, and may still have check-ins.",
	},
	"hold.gate_draining": {
		"{0} baru terhubung lagi, dan mungkin masih mengirim absen yang tertunda.",
		"{0} has just reconnected, and may still be sending earlier check-ins.",
	},
	"hold.bundle": {
		"Absen dari mesin {0} menunggu keputusan admin.", "Check-ins of the machine {0} wait for the administrator.",
	},
	"hold.undecided": {
		"Absen {2} siswa menunggu keputusan, misalnya jam dari HP tanpa sinyal.",
		"Check-ins wait for a decision, such as a phone's time without a signal. Pupils: {2}.",
	},
	"hold.requested": {
		"Permintaan izin {0} belum diputuskan, dan bukan dari orang tuanya.",
		"The request for leave of {0} waits for a decision, and is not from a parent.",
	},
	"hold.class_missing": {
		"{2} dari {3} siswa belum tercatat: lebih dari seperlima. Periksa kelasnya.",
		"{2} of {3} pupils are missing: over a fifth. Look into the classroom.",
	},
	"hold.restored": {
		"Data dipulihkan pada {1}. Absen dan pesan sebelum itu mungkin tidak tercatat.",
		"The data was restored at {1}. Earlier check-ins and messages may be missing from it.",
	},
	"hold.overdue": {
		"Siswa baru dimasukkan ke kelas setelah batas waktunya, atau pesan terlambat lebih dari satu jam.",
		"The pupil joined the class after the cut-off, or the message is over an hour late.",
	},
}
