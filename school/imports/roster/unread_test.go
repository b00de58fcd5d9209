package roster

import "testing"

func TestUnreadColumnOfClassesIsComparedInEveryRow(t *testing.T) {
	const same = "Ani,1001,X-1,X-1\nBudi,1002,X-2,X-2\nCitra,1003,X-3,X-3\n"
	const words = "Ani,1001,X-1,tetap\nBudi,1002,X-2,sama\nCitra,1003,X-3,belum\n"
	for _, tt := range []struct {
		name, title, rows string
		warnings          int
	}{
		{"no mover", "Kelas tujuan", same + "Dewi,1004,X-1,X-1", 0},
		{"empty cell", "Kelas tujuan", same + "Dewi,1004,X-1,", 0},
		{"late mover", "Kelas tujuan", same + "Dewi,1004,X-1,X-2", 1},
		{"title without a field", "Penempatan", same + "Dewi,1004,X-1,X-2", 1},
		{"words above the mover", "Penempatan", words + "Dewi,1004,X-1,X-2", 1},
		{"past class", "Kelas lama", same + "Dewi,1004,X-1,X-2", 0},
	} {
		p, err := parse([]byte("Nama,NIS,Kelas,"+tt.title+"\n"+tt.rows), Options{})
		if err != nil {
			t.Fatalf("%s: %v", tt.name, err)
		}
		if len(p.warnings) != tt.warnings {
			t.Errorf("%s: warnings %v, want %d", tt.name, p.warnings, tt.warnings)
		}
	}
}

func TestUnreadColumnOfMachinePINsGivesAWarning(t *testing.T) {
	for titles, want := range map[string]int{
		"PIN,Hobi": 1, "No. PIN,Hobi": 1, "ID Finger,Hobi": 1, "ID Mesin,Hobi": 1, "Enroll Number,Hobi": 1,
		"PIN mesin,Hobi": 0, "PIN,PIN mesin": 0, "Pindahan,Teknik Mesin": 0, "Hobi,Cita-cita": 0,
	} {
		p, err := parse([]byte("Nama,NIS,Kelas,"+titles+"\nAni,1001,X-1,17,18"), Options{})
		if err != nil {
			t.Fatalf("%s: %v", titles, err)
		}
		if len(p.warnings) != want {
			t.Errorf("%s: warnings %v, want %d", titles, p.warnings, want)
		}
	}
}
