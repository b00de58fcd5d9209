package ui

// groupTexts are the words that differ between a class and a department, by the kind of the group.
var groupTexts = map[string][2]string{
	"of.class.member":   {"siswa", "pupil"},
	"of.class.teacher":  {"wali kelas", "homeroom teacher"},
	"of.class.members":  {"Siswa", "Pupils"},
	"of.class.teachers": {"Wali kelas", "Homeroom teacher"},
	"of.class.counts":   {"{0} siswa · {1} wali kelas", "pupils: {0} · homeroom teachers: {1}"},
	"of.class.add":      {"Tambahkan ke kelas", "Add to the class"},
	"of.class.delete":   {"Hapus kelas", "Delete the class"},

	"of.department.member":   {"anggota", "member"},
	"of.department.teacher":  {"kepala bagian", "head"},
	"of.department.members":  {"Anggota", "Members"},
	"of.department.teachers": {"Kepala bagian", "Head of the department"},
	"of.department.counts":   {"{0} anggota · {1} kepala bagian", "members: {0} · heads: {1}"},
	"of.department.add":      {"Tambahkan ke bagian", "Add to the department"},
	"of.department.delete":   {"Hapus bagian", "Delete the department"},
}
