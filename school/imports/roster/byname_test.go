package roster

import (
	"cmp"
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/fsm"
	"github.com/hadir-school/hadir/school/schooltest"
	"github.com/hadir-school/hadir/store"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// storePupils returns a state with pupils, who are given as "name,class,NIS" with "|" between them.
func storePupils(t *testing.T, pupils string) *store.State {
	t.Helper()
	state, err := store.OpenState(filepath.Join(t.TempDir(), "state.db"), store.Options{NoSync: true})
	must(t, err)
	t.Cleanup(func() { must(t, state.Close()) })

	machine, index := fsm.New(state, fsm.Options{Halt: func(error) {}}), uint64(0)
	apply := func(b attendance.Body) uint64 {
		data, err := attendance.EncodeEntry(attendance.Entry{
			Level: attendance.Level, Salt: attendance.Salt{1}, Cluster: attendance.ClusterID{1}, ProposedAt: 1,
			Commands: []attendance.Command{attendance.SystemCommand("n1", "", b)},
		})
		must(t, err)
		index++
		outcomes, err := machine.Apply([]fsm.Entry{{Index: index, Term: 1, Data: data}})
		must(t, err)
		if outcomes[0][0].Status != attendance.DoneStatus {
			t.Fatalf("%+v: %+v", b, outcomes[0][0])
		}
		return outcomes[0][0].ID
	}

	classes := make(map[string][]uint64)
	for pupil := range strings.SplitSeq(pupils, "|") {
		cells := strings.Split(pupil+",,", ",")
		put := attendance.PutUser{Name: cells[0], Role: attendance.Student, Active: new(true)}
		if cells[2] != "" {
			put.SetIdentifier(attendance.Identifier{Kind: attendance.NIS, Value: cells[2]})
		}
		classes[cells[1]] = append(classes[cells[1]], apply(put))
	}
	delete(classes, "")
	for name, members := range classes {
		apply(attendance.PutGroup{Name: name, Kind: attendance.Class, AddMembers: members})
	}
	return state
}

// planned returns for each row of a file, which has "|" between its lines, the status or the cause of its refusal,
// and the warnings about its name.
func planned(t *testing.T, state *store.State, file string) string {
	t.Helper()
	o := Options{On: 20000}
	parsed, err := parse([]byte(strings.ReplaceAll(file, "|", "\n")), o)
	must(t, err)

	var p *plan
	must(t, state.View(func(tx *store.ReadTx) (err error) {
		p, err = newPlan(tx, tx.Meta().NextUser, o.On, o, parsed) // The caller is none of the pupils.
		return err
	}))

	var rows []string
	for _, w := range p.rows {
		text := cmp.Or(string(w.Code), string(w.Status))
		for _, why := range w.warnings {
			if why.Name == nameField {
				text += " " + string(why.Code)
			}
		}
		rows = append(rows, text)
	}
	return strings.Join(rows, ", ")
}

func TestNobodyIsSilentlyMergedOrCreatedTwice(t *testing.T) {
	const (
		names, numbers = "nama,kelas|", "nama,kelas,nis|"
		unclear        = "many_namesakes"
		twoUnclear     = unclear + ", " + unclear
		twoMatched     = "updated by_name, updated by_name"
		asked          = "likely_match"
	)
	for name, c := range map[string]struct{ stored, file, want string }{
		"list without classes":   {"Siti,8B", "nama,nis|Siti,123", "no_class_column"},
		"pupil without a class":  {"Siti", "nama,nis|Siti,123", "updated by_name"},
		"namesake with a number": {"Siti,8B,122", "nama,nis|Siti,123", asked},

		"next year":              {"Budi,7A", numbers + "Budi,7A,1|Budi,8A,2", twoUnclear},
		"next year, mixed anew":  {"Budi,7A", names + "Budi,VIII C|Budi,7A", twoUnclear},
		"next year, only names":  {"Budi,7A,1", names + "Budi,7A|Budi,8A", twoUnclear},
		"next year, two stored":  {"Budi,7A|Budi,8A", names + "Budi,8A|Budi,9A", twoUnclear},
		"next year, no newcomer": {"Budi,7A", names + "Budi,8A", asked},
		"column of new classes":  {"Budi,7A", "nama,kelas baru|Budi,8B", asked},
		"both grades are stored": {"Budi,7A|Budi,8A", numbers + "Budi,7A,1|Budi,8A,2", twoMatched},
		"two grades apart":       {"Budi,7A", numbers + "Budi,7A,1|Budi,9A,2", "updated by_name, created"},
		"number tells who moves": {"Budi,7A,2", numbers + "Budi,7A,1|Budi,8A,2", "created, moved"},

		"respelled, no class":     {"M. Rizky,7A", "nama,nis|Muhammad Rizki,1", asked},
		"respelled, next grade":   {"M. Rizky,7A", numbers + "Muhammad Rizki,8A,1", asked},
		"respelled, other naming": {"M. Rizky,7A", numbers + "Muhammad Rizki,7-1,1", asked},
		"respelled, but listed":   {"M. Rizky,7A", names + "Rizki,8A|M. Rizky,7A", "created, unchanged by_name"},
		"another name":            {"M. Rizky,7A", numbers + "Muhammad Fajar,8A,1", "created"},

		"longer last name":         {"Gita Permata,7A", names + "Gita Permatasari,7A", asked},
		"other last name":          {"Kirana Putri,7A", names + "Kirana Wijaya,7A", asked},
		"first name elsewhere":     {"Kirana Putri,7A", names + "Kirana Wijaya,7B", "created"},
		"common first name":        {"Siti Aminah,7A", names + "Siti Rahayu,7A", "created"},
		"first name, two numbers":  {"Kirana Putri,7A,1", numbers + "Kirana Wijaya,7A,2", "created"},
		"respelled, lost number":   {"M. Rizky,7A,1", names + "Muhammad Rizki,7B", asked},
		"respelled, other number":  {"M. Rizky,7A,1", "nama,kelas,nisn|Muhammad Rizki,7A,0099001001", asked},
		"mistyped number":          {"Siti,7A,122", numbers + "Siti,8A,132", asked},
		"namesake of a new intake": {"Siti,9A,122", numbers + "Siti,7A,345", "created"},
		"renamed and moved": {
			"Kirana Putri,7A|Ani,7A", names + "Ani,7A|Kirana Wijaya,7B", "unchanged by_name, " + asked,
		},

		"interrupted, one created":  {"Siti", names + "Siti,7A|Siti,7B", "updated by_name, created"},
		"interrupted, both created": {"Siti|Siti", names + "Siti,7A|Siti,7B", twoMatched},
		"interrupted, one placed": {
			"Siti,7B|Siti", names + "Siti,7A|Siti,7B", "updated by_name, unchanged by_name",
		},
		"interrupted, beside twins":     {"Siti", names + "Siti,7A|Siti,7A|Siti,7B", twoUnclear + ", updated by_name"},
		"unplaced, spelled its own way": {"SITI", names + "Siti,7A|Siti,7B", twoUnclear},

		"class spelled differently": {"Ani,7A,1", numbers + "Ani,VII-A,1", "unchanged"},
		"school has both spellings": {"Ani,7A,1|Eka,VII A,2", numbers + "Ani,VII A,1", "moved"},

		"one line lacks its number": {"Ani,7A", numbers + "Siti,7A,123|Siti,7A,", "created, " + unclear},
		"the same, a second time":   {"Siti,7A,123", numbers + "Siti,7A,|Siti,7A,123", unclear + ", unchanged"},
		"the same, in two classes":  {"Ani,7A", numbers + "Siti,7A,123|Siti,7B,", "created, created"},
	} {
		if got := planned(t, storePupils(t, c.stored), c.file); got != c.want {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}

func TestInterruptedImportOfNamesakesEndsLikeACompleteOne(t *testing.T) {
	const file = "nama,kelas,jk,nama ibu\nSiti,7A,P,Wati\nSiti,8A,P,Yuni\nSiti,VII B,P,\nNur,7A,L,\nNur,7B,P,\n"
	schooltest.EachFault(t, func(s *schooltest.School, inject func(func())) {
		admin := s.AddUser("Admin", attendance.Admin)
		inject(func() { _, _ = runImport(s, admin, file, spec{}) }) // The second run must succeed after any outcome.
		second, err := runImport(s, admin, file, spec{})
		s.Must(err)
		third, err := runImport(s, admin, file, spec{})
		s.Must(err)
		if second.Errors > 0 || third.Unchanged != 5 || third.Active != 6 || third.Items[4].Class != "VII B" {
			s.T.Errorf("the second run reports %+v, and the third %+v", second.Items, third)
		}
	})
}

func TestNameInEveryRowIsComparedABoundedNumberOfTimes(t *testing.T) {
	const rows = maxCompared + 1
	var stored, file []string
	for i := range rows {
		stored, file = append(stored, fmt.Sprint("Siswa,7A,", 1000+i)), append(file, fmt.Sprint("Siswa,7A,", 5000+i))
	}
	got := planned(t, storePupils(t, strings.Join(stored, "|")), "nama,kelas,nis|"+strings.Join(file, "|"))
	if strings.Count(got, "many_namesakes") != rows {
		t.Errorf("%d rows are compared with as many namesakes: %.60s", rows, got)
	}
}
