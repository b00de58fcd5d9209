package largeschool

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/export/exporttest"
	"github.com/hadir-school/hadir/store"
)

// format is part of the name of a backup. Raise it when the generator's output changes, so that kept files are ignored.
const format = 2

// generator applies the history of a school to a state.
type generator struct {
	*School
	state *exporttest.School
	err   error // the first one
}

// Backup returns the path of the school's backup in dir. It generates the file unless dir already contains it.
func (s *School) Backup(ctx context.Context, dir string) (path string, err error) {
	name := fmt.Sprintf("v%d-%d-pupils-%d-staff-%d-days-level-%d-closed-%t-cards-%t-at-%d.backup",
		format, s.Pupils, s.Staff, s.Days, s.Level, s.ClosesMonths, s.HasCards, s.Now.Unix())
	path = filepath.Join(dir, name)
	if _, err := os.Stat(path); !errors.Is(err, os.ErrNotExist) {
		return path, err
	}

	if err := os.MkdirAll(dir, 0o700); err != nil {
		return "", err
	}
	work, err := os.MkdirTemp(dir, "unfinished-")
	if err != nil {
		return "", err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(work)) }()
	if err := (&generator{School: s}).run(work); err != nil {
		return "", err
	}
	if err := writeBackup(ctx, filepath.Join(work, "state.db"), filepath.Join(work, name)); err != nil {
		return "", err
	}
	return path, os.Rename(filepath.Join(work, name), path)
}

// run writes state.db into dir.
func (s *generator) run(dir string) (err error) {
	if s.state, err = exporttest.New(dir, "n1"); err != nil {
		return err
	}
	s.state.Level = s.Level
	params := attendance.DefaultParams()
	params.Zone, params.KeepYears = s.zone, attendance.MaxKeepYears

	s.advance(s.firstDay(), 0)
	s.do(attendance.SetLevel{Level: s.Level}, attendance.SetParams{Params: params})
	s.addPeople(s.firstDay())
	for day := s.firstDay(); day < s.Today; day++ {
		s.addPastDay(day)
	}
	s.state.Advance(s.Now.Sub(s.state.Now().Time()))
	s.addLinks()
	s.beginToday()
	return errors.Join(s.err, s.state.Close())
}

// advance sets the clock of the state.
func (s *generator) advance(day attendance.Day, at attendance.Minute) {
	s.state.Advance((s.zone.At(day, at) - s.state.Now()).Duration())
}

func (s *generator) do(bodies ...attendance.Body) {
	for entry := range slices.Chunk(bodies, attendance.MaxCommands) {
		if s.err != nil {
			return
		}
		var outcomes []attendance.Outcome
		outcomes, s.err = s.state.Do(entry...)
		for i, o := range outcomes {
			if o.Status != attendance.DoneStatus && o.Status != attendance.AcceptedStatus {
				s.err = fmt.Errorf("cannot build the school: %T: %v %v", entry[i], o.Status, o.Reason)
			}
		}
	}
}

// beginToday lets school start at eight, on any day of the week.
func (s *generator) beginToday() {
	s.do(attendance.PutFact{Content: attendance.SpecialDay{
		Name: "Today", Dates: attendance.Dates{First: s.Today, Last: s.Today},
		Sessions: []attendance.Hours{attendance.NewHours(8*60, 15*60)},
	}})
	var arrivals []attendance.Body
	for _, id := range s.pupilsBySeat(true) {
		arrivals = append(arrivals, attendance.CheckIn{UserID: id, Kind: attendance.In})
	}
	for i, id := range s.staff() {
		if i%3 == 2 {
			arrivals = append(arrivals, attendance.CheckIn{UserID: id, Kind: attendance.In})
		}
	}
	s.do(arrivals...)
}

// writeBackup turns a state into a backup.
func writeBackup(ctx context.Context, statePath, path string) (err error) {
	state, err := store.OpenState(statePath, store.Options{})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, state.Close(), os.Remove(statePath)) }()
	snapshot, err := state.Snapshot()
	if err != nil {
		return err
	}
	defer snapshot.Release()
	file, err := os.Create(path)
	if err != nil {
		return err
	}
	return errors.Join(snapshot.Write(ctx, file), file.Close())
}
