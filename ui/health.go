package ui

import (
	"slices"
	"time"
)

// Warning is a finding of the verdict on health. Its key selects two texts: warning.KEY states the fact, and remedy.KEY
// is the link.
type Warning struct {
	Key, Href string
	Values    []any // of warning.KEY
	Grave     bool  // red instead of amber
}

// Text returns the fact.
func (w Warning) Text(lang Lang) string {
	values := slices.Clone(w.Values)
	for i, value := range values {
		if t, isTime := value.(time.Time); isTime {
			values[i] = lang.Date(t)
		}
	}
	return lang.Text("warning."+w.Key, values...)
}

// Line returns the fact and its remedy, for a terminal.
func (w Warning) Line(lang Lang) string {
	level := "warning: "
	if w.Grave {
		level = "error: "
	}
	return level + w.Text(lang) + " " + lang.Text("remedy."+w.Key) + ": " + w.Href
}

// healthTexts are the texts of the findings that no other page owns.
var healthTexts = map[string][2]string{
	"health.good": {"Semua baik", "All is well"},

	"warning.disk_full": {
		"Disk penuh di server {0}. Absen di sana ditolak. Hapus berkas lain dari komputer itu.",
		"The disk is full on server {0}. It refuses check-ins. Delete other files from that computer.",
	},
	"remedy.disk_full": {"Lihat caranya", "See how"},
	"warning.disk_low": {
		"Disk hampir penuh di server {0}. Hapus berkas lain dari komputer itu, sebelum absen ditolak.",
		"Little disk space is left on server {0}. Delete other files from that computer, before it refuses check-ins.",
	},
	"remedy.disk_low": {"Lihat caranya", "See how"},

	"warning.time_behind": {
		"Jam server salah: menunjukkan {0}, sebelum data terakhir. Absen disimpan sampai jamnya benar.",
		"The server's clock is wrong: it shows {0}, before the last stored data. Check-ins are kept until the time is right.",
	},
	"remedy.time_behind": {"Betulkan jamnya", "Set the time"},
	"warning.time_ahead": {
		"Jam server menunjukkan {0}, jauh sesudah data terakhir. Absen disimpan sampai jamnya dipastikan.",
		"The server's clock shows {0}, long after the last stored data. Check-ins are kept until the time is confirmed.",
	},
	"remedy.time_ahead": {"Pastikan jamnya", "Confirm the time"},
	"warning.time_changes": {
		"Jam server sedang dibetulkan, jadi absen menunggu.", "The server's clock is being corrected, so check-ins wait.",
	},
	"remedy.time_changes": {"Lihat jamnya", "See the clock"},
	"warning.shift": {
		"Jam server sudah diubah, dan sebagian absen mungkin salah jam. Pesan ke orang tua ditahan.",
		"The server's clock was changed, and some check-ins may have a wrong time. Messages to parents are held.",
	},
	"remedy.shift": {"Periksa absennya", "Check them"},

	"warning.no_quorum": {
		"Server {0} tidak menjawab, jadi absen menunggu. Nyalakan, atau periksa alamatnya.",
		"No answer from {0}, so check-ins wait. Start what is off, or check the addresses.",
	},
	"remedy.no_quorum": {"Lihat server", "See the servers"},
	"warning.stalled":  {"Server {0} macet, jadi absen menunggu.", "Server {0} is stuck, so check-ins wait."},
	"remedy.stalled":   {"Lihat sebabnya", "See why"},
	"warning.no_leader": {
		"Server ini tidak terhubung ke server pencatat, jadi absen menunggu. Jika lama, periksa jaringannya.",
		"This server has no contact with a recording server, so check-ins wait. If that lasts, check the network.",
	},
	"remedy.no_leader": {"Lihat server", "See the servers"},
	"warning.damaged":  {"Data di server {0} rusak. Periksa disknya.", "Server {0} has damaged data. Check its disk."},
	"remedy.damaged":   {"Lihat server", "See the servers"},

	"warning.queued":    {"Ada absen yang masih dalam antrean.", "Some check-ins still wait in a queue."},
	"remedy.queued":     {"Lihat antrean", "See the queue"},
	"warning.set_aside": {"Ada absen yang disisihkan dan menunggu admin.", "Some check-ins are set aside, and wait for an admin."},
	"remedy.set_aside":  {"Lihat antrean", "See the queue"},
	"warning.queue_broken": {
		"Server ini tidak dapat menyimpan absen saat gangguan. Periksa disknya, lalu nyalakan ulang.",
		"This server cannot keep check-ins during an outage. Check its disk, then restart it.",
	},
	"remedy.queue_broken": {"Lihat antrean", "See the queue"},

	"warning.copy":        {"Ini salinan dari cadangan. Tidak ada pesan dan tidak ada cadangan.", "This is a copy from a backup. It sends nothing, and makes no backups."},
	"remedy.copy":         {"Jadikan server sekolah", "Make it the school's server"},
	"warning.gateway":     {"Pesan ke orang tua yang gagal dikirim: {0}.", "Messages to parents that could not be sent: {0}."},
	"remedy.gateway":      {"Lihat sebabnya", "See why"},
	"warning.gate_silent": {"Tidak ada kabar dari {0}. Periksa listrik dan jaringannya.", "No word from {0}. Check its power and its network."},
	"remedy.gate_silent":  {"Lihat perangkat", "See the devices"},

	"warning.unreadable": {"Sebagian peringatan tidak dapat dibaca. Log server menyebut sebabnya.", "Some warnings cannot be read. The server's log has the reason."},
	"remedy.unreadable":  {"Lihat server", "See the servers"},

	"problem.storage_unavailable": {
		"Disk server penuh atau rusak. Tidak ada yang berubah. Beri tahu admin.",
		"The server's disk is full or damaged. Nothing was changed. Tell the administrator.",
	},
}
