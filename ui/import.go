package ui

// ManyDeactivated is the share of the school that an import deactivates.
type ManyDeactivated struct{ Count, Of int }

// ImportReading is how a file was understood, as a form that changes it.
type ImportReading struct {
	Fault          Reason // of the header; zero for none
	Tables         []ImportTable
	Used, Unused   []ImportColumn
	Role           string // "" unless it is stated
	IgnoreHeadings bool
}

// WhosePhone is the question about columns of numbers whose titles name no owner.
type WhosePhone struct {
	Columns []string
	Owner   string // "" until it is answered
	Owners  []string
}

// ImportTable is a list of people in a file, with what its headings say.
type ImportTable struct {
	Sheet       string
	Line, Rows  int
	Role, Class string
	Leavers     bool
}

// ImportColumn is a column of a file, with its meaning.
type ImportColumn struct {
	Input, Title, Example string
	Field                 string
	Choices               []string
}

// ImportTemplate returns the name of the empty list of people, and the titles of its columns.
func ImportTemplate(lang Lang) (name string, titles []string) {
	if lang == English {
		return "people.xlsx", []string{
			"Name", "NIS", "NISN", "Class", "Sex (M/F)", "Role (student/teacher)", "NIP", "Email", "Card number",
			"Parent's name", "Parent's phone",
		}
	}
	return "siswa-dan-guru.xlsx", []string{
		"Nama", "NIS", "NISN", "Kelas", "Jenis Kelamin (L/P)", "Peran (siswa/guru)", "NIP", "Email", "Nomor Kartu",
		"Nama Orang Tua", "No. HP Orang Tua",
	}
}
