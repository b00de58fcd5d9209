package table_test

import (
	"fmt"

	"github.com/hadir-school/hadir/school/imports/table"
)

func ExampleRead() {
	const content = `DAFTAR SISWA KELAS VII A
No;N I S;Nama Siswa
1;0261;"Samaran; Ayu"
2;0262;Bayu Contoh
;Jumlah;2
`
	titles := table.Titles{"name": {"nama", "nama siswa"}, "nis": {"nomor induk"}}
	file, err := table.Read([]byte(content), table.Schema{
		Field:    titles.Field,
		IsHeader: func(c table.Columns) bool { return c.Has("name") && c.Has("nis") },
	})
	if err != nil {
		fmt.Println(err)
		return
	}
	for _, t := range file.Tables {
		fmt.Println(t.Titles)
		for _, row := range t.Rows {
			fmt.Println(row.Line, row.Cell("nis").Text, row.Cell("name").Text)
		}
	}
	for _, skip := range file.Skipped {
		fmt.Println(skip.Line, skip.Why)
	}
	// Output:
	// [DAFTAR SISWA KELAS VII A]
	// 3 0261 Samaran; Ayu
	// 4 0262 Bayu Contoh
	// 1 title
	// 5 total
}
