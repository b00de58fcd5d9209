package notices

import (
	"strings"

	"github.com/hadir-school/hadir/attendance"
)

// phrasebook has the words of the messages in one language.
type phrasebook struct {
	Texts
	school string // for a school without a name
	status map[attendance.Code]string

	trial, clock, arrival, session string   // formats
	page                           string   // a format with the address of a pupil's page
	weekdays, months               []string // from Monday and January
	point                          string   // between the whole and the half of a day

	passages                         map[attendance.Topic]string
	confirmation                     string // a format with the kind of leave and its days
	sickLeave, otherLeave, someHours string
}

var phrases = map[Language]*phrasebook{
	Indonesian: {
		Texts: Texts{
			Absent: "Yth. Bapak/Ibu, {name} ({class}) belum tercatat hadir pada {date} sampai pukul {time}. " +
				"Mohon kabari wali kelas. Terima kasih.\n{school}",
			Late: "Yth. Bapak/Ibu, pada {date}, {name} ({class}) {status}. Terima kasih.\n{school}",
			Retraction: "Ralat pesan kami sebelumnya. Yth. Bapak/Ibu, pada {date}, {name} ({class}) {status}. " +
				"Terima kasih.\n{school}",
		},
		trial:  "Pesan percobaan dari %s. Gateway berfungsi.",
		page:   "Lapor sakit atau izin: %s",
		school: "Sekolah",
		status: map[attendance.Code]string{
			attendance.Present:  "tercatat hadir",
			attendance.Late:     "tercatat hadir terlambat",
			attendance.Sick:     "tercatat sakit",
			attendance.Excused:  "tercatat izin",
			attendance.OnDuty:   "tercatat mendapat dispensasi",
			attendance.Absent:   "belum tercatat hadir",
			attendance.NotYet:   "belum tercatat hadir, dan masih boleh datang",
			attendance.NoSchool: "tidak wajib hadir",
			attendance.Unknown:  "belum dapat kami pastikan kehadirannya",
		},
		clock: "%02d.%02d", arrival: ", tiba pukul %s", session: " (sesi %d)",
		weekdays: strings.Fields("Senin Selasa Rabu Kamis Jumat Sabtu Minggu"),
		months: strings.Fields(
			"Januari Februari Maret April Mei Juni Juli Agustus September Oktober November Desember"),
		point: ",",

		passages: map[attendance.Topic]string{
			attendance.ArrivalTopic: "{name} ({class}) tercatat tiba di sekolah pada {date} pukul {time}.\n{school}",
			attendance.DepartureTopic: "{name} ({class}) tercatat meninggalkan sekolah pada {date} pukul {time}.\n" +
				"{school}",
		},
		confirmation: "Yth. Bapak/Ibu, kami menerima permohonan %s untuk {name} ({class}) pada %s " +
			"melalui tautan orang tua. Jika bukan dari Bapak/Ibu, mohon hubungi wali kelas. Terima kasih.\n{school}",
		sickLeave: "izin sakit", otherLeave: "izin", someHours: " (beberapa jam)",
	},
	English: {
		Texts: Texts{
			Absent: "Dear parent, as of {time} we have no record that {name} ({class}) came to school on {date}. " +
				"Please contact the homeroom teacher. Thank you.\n{school}",
			Late:       "Dear parent, on {date}, {name} ({class}) {status}. Thank you.\n{school}",
			Retraction: "We correct our last message: on {date}, {name} ({class}) {status}. Thank you.\n{school}",
		},
		trial:  "Trial message from %s. The gateway works.",
		page:   "Report sickness or request leave: %s",
		school: "The school",
		status: map[attendance.Code]string{
			attendance.Present:  "is recorded as present",
			attendance.Late:     "is recorded as late",
			attendance.Sick:     "is recorded as sick",
			attendance.Excused:  "is recorded as excused",
			attendance.OnDuty:   "is recorded as on school duty",
			attendance.Absent:   "is not recorded as present",
			attendance.NotYet:   "is not recorded as present yet, and may still come",
			attendance.NoSchool: "does not have to attend",
			attendance.Unknown:  "may have been at school, which we have yet to confirm",
		},
		clock: "%02d:%02d", arrival: ", and arrived at %s", session: " (session %d)",
		weekdays: strings.Fields("Monday Tuesday Wednesday Thursday Friday Saturday Sunday"),
		months: strings.Fields(
			"January February March April May June July August September October November December"),
		point: ".",

		passages: map[attendance.Topic]string{
			attendance.ArrivalTopic:   "{name} ({class}) checked in at school on {date} at {time}.\n{school}",
			attendance.DepartureTopic: "{name} ({class}) checked out of school on {date} at {time}.\n{school}",
		},
		confirmation: "Dear parent, a request for %s for {name} ({class}) on %s has come through the guardians' " +
			"link. If it is not from you, please contact the homeroom teacher. Thank you.\n{school}",
		sickLeave: "sick leave", otherLeave: "leave", someHours: " (some hours)",
	},
}
