package roster

import (
	"fmt"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
)

func TestTitlesAboutGuardiansAreUnderstood(t *testing.T) {
	for want, titles := range map[string][]string{
		"father_name":  {"Nama Ayah", "Data Ayah Nama", "NAMA AYAH KANDUNG", "Nama Orang Tua Ayah", "Father's name"},
		"mother_name":  {"Ibu", "Nama Ibu (sesuai KK)", "nama_ibu", "Nama (Ibu)"},
		"parent_name":  {"Nama Orang Tua", "Nama Ortu/Wali", "Wali Murid", "Nama Ayah/Ibu", "Parent's name"},
		"father_phone": {"HP Ayah", "Data Ayah No. HP", "father_phone"},
		"mother_phone": {"No. Telp. Ibu", "Nomor WhatsApp Ibu"},
		"parent_phone": {"No HP Ortu", "No. HP/WA Orang Tua Siswa", "Nomor Orang Tua", "No HP (Ortu)"},
		"phone":        {"HP", "No. HP", "No WA", "Nomor HP Aktif", "Phone", "HP 1"},
		"telephone":    {"Telepon", "No. Telp", "Telepon Rumah"},

		"guardian_name":  {"Nama Wali", "Data Wali Nama"},
		"guardian_phone": {"No. WA Wali"},
		"": {
			"", "No", "No.", "Data", "Wali", "Wali Kelas", "Nama Wali Kelas", "No HP Wali Kelas", "HP (Wali Kelas)",
			"No HP Siswa", "HP (siswa)", "NIK Ayah", "Data Ayah Tahun Lahir", "Pekerjaan Ibu", "No. KK Orang Tua",
			"Nama dan No HP Ortu", "Email Ortu", "Nomor Siswa", "Warna",
		},
	} {
		for _, title := range titles {
			if got := guardianMeaning(title).field; got != want {
				t.Errorf("%q is %q, want %q", title, got, want)
			}
		}
	}
}

// describeGuardians returns guardians such as "father Budi 6280011112233".
func describeGuardians(all []attendance.Guardian) (words []string) {
	for _, g := range all {
		words = append(words, clean(fmt.Sprint(g.Relation, " ", g.Name, " ", g.Phone)))
	}
	return words
}

func TestGuardiansAreReadFromALine(t *testing.T) {
	dapodik := func(telephone, phone, father string) string {
		return "Nama,NIPD,Telepon,HP,Data Ayah,,Data Ibu,,Data Wali,\n,,,,Nama,NIK,Nama,NIK,Nama,NIK\n" +
			fmt.Sprintf("Ani,260123,%s,%s,%s,9999010200001009,Siti,9999010300001009,,\n", telephone, phone, father)
	}
	list := func(titles, cells string) string { return "Nama;NIS;" + titles + "\nAni;260123;" + cells }
	const typed, stored = "0800-1111-2233", "6280011112233"
	for _, c := range []struct{ file, owner, want string }{
		{dapodik("", typed, "Budi"), "", "father Budi, mother Siti, ask HP"},
		{dapodik("", typed, "Budi"), "pupil", "father Budi, mother Siti, ask HP"},
		{dapodik("", typed, "Budi"), "mother", "mother Siti " + stored + ", father Budi, ask HP"},
		{dapodik("", typed, "Budi"), "parent", "parent Budi / Siti " + stored + ", ask HP"},
		{dapodik("", typed, "Alm."), "parent", "parent Siti " + stored + ", ask HP"},
		{dapodik("", typed, "-"), "guardian", "guardian " + stored + ", mother Siti, ask HP"},
		{dapodik("0215551234", "0", ""), "mother", "mother Siti 62215551234, ask Telepon"},
		{dapodik("0215551234", "8.12E+11", ""), "mother", "mother Siti, ?lost_digits 8.12E+11, ask HP, ask Telepon"},
		{dapodik("", "", "#N/A"), "", "mother Siti, ?cell_error #N/A"},

		{list("Nama Orang Tua;No HP Ortu", "Budi;80011112233"), "", "parent Budi " + stored},
		{list("Nama Orang Tua;No. WA Wali", "Budi;"+typed), "", "parent Budi " + stored},
		{list("Nama Wali;No HP Ortu", "Budi;"+typed), "", "guardian Budi " + stored},
		{list("HP Ayah;HP Ibu", `="`+typed+`";+60123456789`), "", "father " + stored + ", mother 60123456789"},
		{list("Nama Ayah;Nama Wali;HP Wali", "Budi;BUDI;"+typed), "", "father Budi " + stored},
		{list("Telp Ortu;HP Ortu;WA Ortu", "0215551234;080099998888;"+typed), "", "parent " + stored},
		{list("HP Ortu", typed+" / 080099998888"), "", "parent " + stored + ", ?two_phones 0800-9999-8888"},
		{list("Nama Ibu;HP Ibu", "Siti;080012"), "", "mother Siti, ?not_phone 080012"},
		{list("No HP Siswa", typed), "mother", ""},
		{"Nama,NIS,No HP,\n,,Ayah,Ibu\nAni,260123," + typed + ",\n", "", "father " + stored},
		{"Nama,NUPTK,HP,Nama Ibu Kandung\nAni,9999000000001023," + typed + ",Siti", "mother", ""},
	} {
		p, err := parse([]byte(c.file), Options{Mapping: Mapping{PhoneOwner: c.owner}})
		if err != nil || len(p.entries) != 1 || p.entries[0].wrong != nil || p.entries[0].user.Name != "Ani" {
			t.Errorf("%q: %+v, %v", c.file, p, err)
			continue
		}
		got := describeGuardians(p.entries[0].guardians)
		for _, w := range p.entries[0].warnings {
			got = append(got, fmt.Sprint("?", w.Code, " ", w.leftOut))
		}
		for _, title := range p.phoneColumns {
			got = append(got, "ask "+title)
		}
		if strings.Join(got, ", ") != c.want {
			t.Errorf("%q, %s:\n got %s\nwant %s", c.file, c.owner, strings.Join(got, ", "), c.want)
		}
	}
}

func TestNumberOfManyPupilsGetsOneWarning(t *testing.T) {
	for pupils, want := range map[int]int{maxSiblings: 0, maxSiblings + 1: 1} {
		file := "Nama,NIS,HP Ayah,HP Ibu\n"
		for i := range pupils {
			file += fmt.Sprintf("Ani,26012%d,080011112233,080011112233\n", i)
		}
		p, err := parse([]byte(file), Options{})
		if err != nil {
			t.Fatal(err)
		}
		if got := strings.Count(describe(p), "?shared_phone"); got != want {
			t.Errorf("%d pupils have %d warnings, want %d", pupils, got, want)
		}
	}
}

// guardiansOf reads guardians such as "father,Budi,628111|mother,Siti,".
func guardiansOf(text string) (all []attendance.Guardian) {
	for _, one := range strings.FieldsFunc(text, func(r rune) bool { return r == '|' }) {
		parts := strings.Split(one, ",")
		relation, _ := attendance.ParseRelation(parts[0])
		phone := attendance.PhoneNumber(parts[2])
		all = append(all, attendance.Guardian{Relation: relation, Name: parts[1], Phone: phone})
	}
	return all
}

func TestImportKeepsWhatItsCellsDoNotName(t *testing.T) {
	merge := func(stored, file []attendance.Guardian) (after, unplaced []attendance.Guardian) {
		var facts []attendance.Fact
		for _, g := range stored {
			facts = append(facts, attendance.Fact{Content: g})
		}
		slots, unplaced := mergeGuardians(facts, file)
		for _, s := range slots {
			after = append(after, s.Guardian)
		}
		return after, unplaced
	}
	for _, c := range []struct{ stored, file, want, unplaced string }{
		{"", "guardian,Eko,6281|father,Budi,|mother,Siti,", "guardian,Eko,6281|father,Budi,", ""},
		{"father,Budi,6281", "father,Budi S.,|mother,Siti,", "father,Budi S.,6281|mother,Siti,", ""},
		{"father,Budi,6281|mother,Siti,6282", "father,,6282|mother,,6281", "father,Budi,6282|mother,Siti,6281", ""},
		{"mother,Siti,6281", "mother,Siti,6221", "mother,Siti,6281", ""},
		{"parent,Bu Sri,6281", "mother,Sri Wahyuni,6281", "mother,Sri Wahyuni,6281", ""},
		{"mother,Siti,6281", "parent,Budi,6281", "mother,Siti,6281", ""},
		{"father,Budi,", "parent,BUDI,6281", "father,Budi,6281", ""},
		{"parent,,6281", "parent,,6282", "parent,,6282", ""},
		{"parent,Sri,6281", "parent,Budi,6282", "parent,Sri,6281|parent,Budi,6282", ""},
		// The number arrives with a second import.
		{"father,Budi,|mother,Siti,", "parent,Budi / Siti,6281", "father,Budi,|parent,Budi / Siti,6281", ""},
		{"father,Budi,|mother,Siti,", "guardian,,6281|father,Budi,|mother,Siti,", "father,Budi,|guardian,,6281", ""},
		{"parent,Budi / Siti,6281", "mother,Siti,6281|father,Budi,", "mother,Siti,6281|father,Budi,", ""},
		// Those from the page stay.
		{"guardian,Eko,|parent,Sri,6282", "father,,6281|mother,Ida,", "guardian,Eko,|parent,Sri,6282", "father,,6281"},
	} {
		file := guardiansOf(c.file)
		after, unplaced := merge(guardiansOf(c.stored), file)
		again, _ := merge(after, file)
		got := fmt.Sprint(after, unplaced, again)
		if want := fmt.Sprint(guardiansOf(c.want), guardiansOf(c.unplaced), guardiansOf(c.want)); got != want {
			t.Errorf("%s with %s:\n got %s\nwant %s", c.stored, c.file, got, want)
		}
	}
}
