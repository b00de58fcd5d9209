package promises_test

import (
	"fmt"
	"slices"
	"strings"
)

// keptList is a list of people that a school imports again and again.
type keptList struct{ name, file string }

// keptLists use the titles that have gained a meaning, or that could gain one. No two lists share a person.
var keptLists = []keptList{
	{name: "pupils", file: "No,NIS,NISN,Nama,L/P,Kelas,HP Ibu\n" +
		"1,2601,0091234501,Ani Contoh,P,7A,081200000001\n2,2602,0091234502,Budi Contoh,L,7B,\n"},
	{name: "second spelling of a class", file: "nis,nama,kelas\n2611,Citra Contoh,VII A\n2612,Dewi Contoh,7-B\n"},
	{name: "class in a heading", file: "Daftar Siswa Kelas VIII C\nnis,nama\n2621,Eko Contoh\n"},
	{name: "year and section", file: "nis,nama,tingkat,rombel\n2631,Fitri Contoh,IX,D\n"},
	{name: "year and branch", file: "nis,nama,tingkat,kelas\n2641,Gita Contoh,X,Boga\n2642,Hana Contoh,XI,Boga\n"},
	{name: "duties", file: "nip,nama guru,jabatan\n198501012010011001,Indra Contoh,Wali Kelas VIII C\n"},
	{name: accessList, file: "nip,nama guru,hak akses\n" +
		"198501012010011002,Joko Contoh,Guru\n198501012010011003,Kirana Contoh,Admin\n"},
	{name: "types of users", file: "username,nama,tipe pengguna\nlukman,Lukman Contoh,guru\nmaya,Maya Contoh,siswa\n"},
	{name: "level", file: "username,nama,level\nnanda,Nanda Contoh,admin\noka,Oka Contoh,siswa\n"},
	{name: "parallel classes", file: "nis,nama,kelas,Kelas Paralel\n2651,Putri Contoh,1,A\n"},
}

// accessList names the list whose first person the school makes an administrator by hand.
const accessList = "permissions of another application"

// followLists lets the release import some lists. After the upgrade, the same lists must change nothing.
func (g *guard) followLists(sv services) {
	s := newSchool(sv.siteOf(g.t, g.old, 1), g.old, g.release, func(own *document) *document { return own })
	s.start(g.old, 0)
	s.readDocument()
	for _, l := range keptLists {
		report := s.job(l.name, "POST /imports", l.file).body
		if number(report, "created") != number(report, "rows") || number(report, "rows") == 0 {
			g.t.Fatalf("the release does not create the people of the list %q: %v", l.name, report)
		}
		if l.name == accessList {
			first := int(number(list(report, "items")[0], "id"))
			s.do("make an administrator", fmt.Sprint("PATCH /users/", first), object{"role": "admin"})
		}
	}

	s.stop()
	s.start(g.current, 0)
	awaitUpkeep(s.site)
	before := len(s.events())
	for _, l := range keptLists {
		report := s.job(l.name+" again", "POST /imports", l.file).body
		if rows := number(report, "rows"); number(report, "unchanged") != rows || rows == 0 {
			g.add(programs, "the list %q changes something after the upgrade: %v", l.name, list(report, "items"))
		}
	}

	changesPeople := func(e any) bool {
		kind := text(e, "type")
		return strings.HasPrefix(kind, "user.") || strings.HasPrefix(kind, "group.")
	}
	if events := s.events()[before:]; slices.ContainsFunc(events, changesPeople) {
		g.add(programs, "unchanged lists cause events after the upgrade: %v", events)
	}
	s.stop()
}
