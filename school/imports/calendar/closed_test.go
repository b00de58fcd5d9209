package calendar

import (
	"strings"
	"testing"
)

func TestOnlyANameThatIndicatesAClosureIsPreselected(t *testing.T) {
	for want, lists := range map[Code][]string{
		"": {
			"Libur semester 1|LIBUR AWAL PUASA|Perkiraan libur Idul Fitri|Liburan akhir tahun|Libur kenaikan kelas",
			"Cuti Bersama Natal|Hari libur nasional|Pilkada (libur)|Rapat guru, siswa diliburkan|Libur setelah ujian",
			"Libur semester (masuk kembali 4 Januari)|Libur (KBM ditiadakan)|Sekolah tutup|Libur pengganti",
			"Winter break|Idul Fitri Joint Holiday|Joint Holiday for Waisak Day|No school|School closed",

			"Tahun Baru 2032 Masehi|Tahun Baru Imlek 2583 Kongzili|Isra Mikraj Nabi Muhammad S.A.W.|Isra' Mi'raj",
			"Hari Suci Nyepi (Tahun Baru Saka 1954)|Hari Raya Idulfitri 1453 H|Idul Fitri 1453 Hijriah|Lebaran",
			"Wafat Isa Al Masih|Wafat Yesus Kristus|Kebangkitan Yesus Kristus (Paskah)|Kenaikan Isa Almasih",
			"Jumat Agung|Hari Buruh Internasional|Hari Raya Waisak 2576 BE|Hari Lahir Pancasila|Hari Raya Idul Adha",
			"Tahun Baru Islam 1454H|1 Muharam Tahun Baru Islam|Maulid Nabi Muhammad SAW|Hari Raya Natal",
			"Hari Kemerdekaan|Proklamasi Kemerdekaan R.I.|HUT RI ke-87|HUT ke-87 RI|Natal dan Tahun Baru",
			"Hari Ulang Tahun Kemerdekaan Republik Indonesia|Kelahiran Yesus Kristus|Idul Adha (belum pasti)",
			"New Year's Day|Chinese New Year|Ascension of the Prophet Muhammad|Good Friday|Easter Sunday|Vesak Day",
			"Bali's Day of Silence and Hindu New Year (Nyepi)|Eid al-Fitr|Eid al-Adha|International Labor Day",
			"Ascension Day of Jesus Christ|Pancasila Day|Indonesian Independence Day|Islamic New Year",
			"The Prophet Muhammad's Birthday|Christmas Day|Waisak Day (Buddha's Anniversary)",
		},
		NoSign: {
			"Belajar tatap muka di sekolah|Permulaan tahun ajaran|Orientasi kepramukaan|Rapat dewan guru",
			"Kegiatan tengah semester|Jeda tengah semester|Sumpah Pemuda|Hari Pahlawan|Hari Kesaktian Pancasila",
			"Masuk setelah libur|Hari pertama masuk sesudah libur Lebaran|Pengganti libur|Rapat persiapan libur",
			"Pengumpulan tugas liburan|Pengajuan cuti|Kenaikan kelas|Libur kelas X dan XI|Tahun ajaran baru",
			"Lomba Hari Kemerdekaan|Upacara HUT RI|Peringatan Maulid Nabi|Perayaan Natal|Malam Tahun Baru",
			"Halalbihalal Idul Fitri|Christmas Eve|Christmas concert|Holiday concert|Hari Kebangkitan Nasional",
		},
		SchoolDay: {
			"Hari Guru (tidak libur)|Bukan hari libur|Maulid Nabi, tetap masuk|Libur dibatalkan|Tidak diliburkan",
			"Cuti bersama ditiadakan|Libur semester berakhir|Not a public holiday|First day after the break",
		},
	} {
		for name := range strings.SplitSeq(strings.Join(lists, "|"), "|") {
			if got := closureDoubt(name, nil, false).Code; got != want {
				t.Errorf("%s: doubt %q, want %q", name, got, want)
			}
		}
	}
}

func TestCategoriesAndTitlesAreSignsOfClosure(t *testing.T) {
	const galungan = "2032-05-05;Galungan"
	const ticked, unticked = "Galungan 2032-05-05", "Galungan 2032-05-05 no_sign?"
	const event = "SUMMARY:Galungan\r\nDTSTART:20320505"
	check(t, []example{
		{"Tanggal;Nama\n" + galungan, unticked},
		{"Tanggal;Hari Libur\n" + galungan, ticked},
		{"Daftar Hari Libur 2032\nTanggal;Nama\n" + galungan, ticked},
		{"Hari Libur dan Kegiatan Sekolah\nTanggal;Nama\n" + galungan, unticked},
		{"Tanggal;Nama;Jenis\n" + galungan + ";Libur daerah", ticked},
		{"Tanggal;Nama;Jenis\n" + galungan + ";Hari efektif", ticked + " school_day?"},
		{"Tanggal;Hari Libur\n" + galungan + " (tidak libur)", "Galungan (tidak libur) 2032-05-05 school_day?"},
		{"tanggal;keterangan;is_cuti\n2032-12-25;Natal;false", "Natal 2032-12-25"},
		{ics(event), unticked},
		{ics(event, "DESCRIPTION:Public holiday"), ticked},
		{ics(event, "CATEGORIES:Bali,Holidays"), ticked},
		{ics(event, "CATEGORIES:Holidays", "DESCRIPTION:Season - contoh"), ticked + " observance?"},
		{ics(event, "CATEGORIES:Observance", "DESCRIPTION:Holidays"), ticked + " observance?"},
		{ics("SUMMARY:Libur Galungan", "DTSTART:20320505", "DESCRIPTION:Observance"), "Libur " + ticked},
		{ics(natal, "DESCRIPTION:Peringatan kelahiran Yesus"), "Natal 2032-12-25"},
	})
}

func TestSemestersMayStandSideBySide(t *testing.T) {
	const both = "Libur A 2032-08-17; Libur B 2033-01-01"
	check(t, []example{
		{"SEMESTER 1;;SEMESTER 2;\nTanggal;Kegiatan;Tanggal;Kegiatan\n2032-08-17;Libur A;2033-01-01;Libur B", both},
		{"Tanggal;Kegiatan;;Tanggal;Kegiatan\n2032-08-17;Libur A;;2033-01-01;Libur B", both},
		{"No;Tanggal;Kegiatan;Tanggal;Uraian\n1;2032-08-17;Libur A;2033-01-01;Libur B", both},
		{"Tanggal;Keterangan/Kegiatan;Tanggal;Keterangan / Kegiatan\n2032-08-17;Libur A;2033-01-01;Libur B", both},
		{"Tanggal;Kegiatan;Waktu;Keterangan\n2032-08-17;Libur A;pagi;semua", "Libur A 2032-08-17"},
	})
}
