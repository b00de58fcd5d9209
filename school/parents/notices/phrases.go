package notices

import (
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/export/gateway"
)

// phrasebook has the words of the messages in one language.
//
// WhatsApp has approved the standard texts as templates of schools, so the placeholders of a text never change.
type phrasebook struct {
	Texts
	school string // for a school without a name
	status map[attendance.Code]string

	clock, arrival, session string   // formats
	page                    string   // the sentence with the address of a pupil's page
	weekdays, months        []string // from Monday and January
	point                   string   // between the whole and the half of a day

	fixed                            map[gateway.Kind]string // the texts that a school cannot replace
	samplePupil                      string                  // in a trial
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
		page:   "Lapor sakit atau izin: {link}",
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

		fixed: map[gateway.Kind]string{
			gateway.Arrival:   "{name} ({class}) tercatat tiba di sekolah pada {date} pukul {time}.\n{school}",
			gateway.Departure: "{name} ({class}) tercatat meninggalkan sekolah pada {date} pukul {time}.\n{school}",
			gateway.Confirmation: "Yth. Bapak/Ibu, kami menerima permohonan {status} untuk {name} ({class}) " +
				"pada {date} melalui tautan orang tua. Jika bukan dari Bapak/Ibu, mohon hubungi wali kelas. " +
				"Terima kasih.\n{school}",
			gateway.SentHome: "Yth. Bapak/Ibu, {name} ({class}) dipulangkan karena sakit pada {date} pukul {time}. " +
				"Mohon hubungi wali kelas. Terima kasih.\n{school}",
			gateway.GuardianKey: "Yth. Bapak/Ibu, ini tautan yang diminta untuk membuka halaman anak Bapak/Ibu: " +
				"{link}\nTautan berlaku 30 menit. Jangan teruskan kepada siapa pun. " +
				"Jika Bapak/Ibu tidak memintanya, abaikan pesan ini.\n{school}",
			gateway.Trial: "Ini pesan percobaan, dengan bentuk seperti pesan kepada orang tua tentang {name} " +
				"({class}) pada {date} pukul {time}. Tidak perlu dibalas.\n{school}\n\nContoh tautan: {link}",
		},
		samplePupil: "Siswa Contoh",
		sickLeave:   "izin sakit", otherLeave: "izin", someHours: " (beberapa jam)",
	},
	English: {
		Texts: Texts{
			Absent: "Dear parent, as of {time} we have no record that {name} ({class}) came to school on {date}. " +
				"Please contact the homeroom teacher. Thank you.\n{school}",
			Late:       "Dear parent, on {date}, {name} ({class}) {status}. Thank you.\n{school}",
			Retraction: "We correct our last message: on {date}, {name} ({class}) {status}. Thank you.\n{school}",
		},
		page:   "Report sickness or request leave: {link}",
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

		fixed: map[gateway.Kind]string{
			gateway.Arrival:   "{name} ({class}) checked in at school on {date} at {time}.\n{school}",
			gateway.Departure: "{name} ({class}) checked out of school on {date} at {time}.\n{school}",
			gateway.Confirmation: "Dear parent, a request for {status} for {name} ({class}) on {date} has come " +
				"through the guardians' link. If it is not from you, please contact the homeroom teacher. " +
				"Thank you.\n{school}",
			gateway.SentHome: "Dear parent, {name} ({class}) was sent home ill on {date} at {time}. " +
				"Please contact the homeroom teacher. Thank you.\n{school}",
			gateway.GuardianKey: "Dear parent, here is the link that was requested to open your child's page: " +
				"{link}\nIt lasts 30 minutes. Do not pass it on. " +
				"If you did not ask for it, ignore this message.\n{school}",
			gateway.Trial: "This is a trial, in the form of a message to parents about {name} ({class}) on {date} " +
				"at {time}. There is no need to reply.\n{school}\n\nA sample link: {link}",
		},
		samplePupil: "Sample Pupil",
		sickLeave:   "sick leave", otherLeave: "leave", someHours: " (some hours)",
	},
}
