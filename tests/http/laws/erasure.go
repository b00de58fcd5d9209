package laws

import (
	"bytes"
	"context"
	"database/sql"
	"fmt"
	"log/slog"
	"net/http"
	"os"
	"path/filepath"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/export"
	"github.com/hadir-school/hadir/internal/clock"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/tests/http/world"
	"github.com/hadir-school/hadir/tests/scratch"
)

// This file has the second half of law 2: no secret of a person survives that person's erasure.

// checkErasure erases each person about whom a press has typed a secret, on a fork.
func (s *site) checkErasure(p press) {
	erased := map[uint64]bool{0: true}
	for _, marker := range p.typed {
		if person := s.secrets[marker].person; !erased[person] {
			erased[person] = true
			s.fork(func(s *site) {
				if s.erase(person) {
					s.checkErased(person, "the state after "+p.route, p.String(), s.stateFile())
				}
			})
		}
	}
}

// checkErasureEverywhere erases a person, and looks into the state, the API, a new backup and an export that had the
// person's data.
func (s *site) checkErasureEverywhere(person uint64) {
	s.fork(func(s *site) {
		database := filepath.Join(scratch.Dir(s.t), "export.db")
		s.export(database)
		if !s.erase(person) {
			return
		}
		s.export(database)

		s.checkErased(person, "the state", "the walk", s.stateFile())
		s.checkErased(person, "a new backup", "the walk", s.backup())
		s.checkErased(person, "an export", "the walk", s.dump(database))
		// The files have coordinates in a binary form.
		s.checkErased(person, "the events", "the walk", fmt.Append(nil, list[item](s, s.adminToken(), "/logs?")))
	})
}

func (s *site) checkErased(person uint64, where, after string, data []byte) {
	for marker, x := range s.secrets {
		if x.person == person && bytes.Contains(data, []byte(marker)) {
			s.fail(2, fmt.Sprint("a ", x.kind, " stays in ", where),
				"%s\n  and the erasure of person %d leave %.20q in %s", after, person, marker, where)
		}
	}
}

// erase erases a person, and purges the file as a node does. It reports false for a person who cannot be erased.
func (s *site) erase(person uint64) bool {
	token := s.adminToken()
	s.send(s.api, token, fmt.Sprint("DELETE /users/", person), "")
	if s.send(s.api, token, fmt.Sprintf("POST /users/%d/erase", person), "").Code >= http.StatusBadRequest {
		if u := s.view().users[person]; !u.Erased && u.Role != attendance.Admin {
			s.fail(2, "erasure is refused", "person %d cannot be erased", person)
		}
		return false
	}
	for isErasing := true; isErasing; {
		s.node.SetUp(s.t, attendance.Prune{})
		s.read(func(tx *store.ReadTx) error {
			isErasing = len(tx.Retention().Erasing) > 0
			return nil
		})
	}
	s.must(s.node.Machine.State().Wipe(s.t.Context()))
	return true
}

func (s *site) stateFile() []byte {
	data, err := os.ReadFile(s.node.Machine.State().Path())
	s.must(err)
	return data
}

// backup makes a backup, and returns the state in it.
func (s *site) backup() []byte {
	state := s.node.Machine.State()
	snapshot, err := state.Snapshot()
	s.must(err)
	defer snapshot.Release()
	var file bytes.Buffer
	s.must(snapshot.Write(s.t.Context(), &file))

	path, _, err := store.Receive(s.t.Context(), &file, scratch.Dir(s.t), state.Options())
	s.must(err)
	data, err := os.ReadFile(path)
	s.must(err)
	return data
}

// leader is a node that exports.
type leader struct{ *world.FakeNode }

func (leader) IsLeader() (term uint64, ok bool) { return 1, true }

// export brings an SQLite file up to date.
func (s *site) export(path string) {
	target, err := export.ParseTarget("sqlite://"+path, s.node.Name())
	s.must(err)
	exporter, err := export.Start(export.Config{
		Cluster: leader{s.node}, Clock: clock.System{}, Log: slog.New(slog.DiscardHandler),
		Targets: []export.Target{target},
	})
	s.must(err)
	defer func() { s.must(exporter.Close(context.Background())) }()

	seq := s.lastSeq()
	world.Await(s.t, "the export", func() bool { return len(exporter.Exported(seq)) > 0 })
}

// dump returns the values in all tables of an SQLite file.
func (s *site) dump(path string) []byte {
	db, err := sql.Open("sqlite", path)
	s.must(err)
	defer func() { s.must(db.Close()) }()

	// The copy has no free pages, which privacy.md leaves to the database.
	compact := path + ".compact"
	_, err = db.ExecContext(s.t.Context(), "VACUUM INTO ?", compact)
	s.must(err)
	data, err := os.ReadFile(compact)
	s.must(err)

	var longitudes sql.NullString // The file has them in a binary form.
	row := db.QueryRowContext(s.t.Context(), "SELECT group_concat(longitude) FROM attendances")
	s.must(row.Scan(&longitudes))
	return append(data, longitudes.String...)
}
