package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/export/exporttest"
	"github.com/hadir-school/hadir/store"
)

const (
	classSize   = 36
	cardOfUser0 = 1_000_000_000
)

// school has pupils with the ids from 1 on, then a teacher for each class, the staffRoles, the administrator and the
// graduates. Its clock shows a time between six and seven, and a third of its pupils has come today.
type school struct {
	pupils, days int
	level        uint32 // command level of the history
	today        attendance.Day
	zone         attendance.Zone
	expected     []uint64        // the pupils who have yet to come, in their order
	link         attendance.Link // of the first pupil

	state *exporttest.School
	err   error // the first one
}

func (s *school) classes() int { return (s.pupils + classSize - 1) / classSize }

func classOf(pupil uint64) uint64 { return (pupil-1)/classSize + 1 }

func (s *school) teacherID(class int) uint64 { return uint64(s.pupils + class) }

func (s *school) adminID() uint64 { return s.teacherID(s.classes() + len(staffRoles) + 1) }

func (s *school) firstDay() attendance.Day { return s.today - attendance.Day(s.days) }

func emailOf(role string) string { return strings.ReplaceAll(role, " ", ".") + "@bench.example" }

func teacherEmail(class int) string { return fmt.Sprintf("guru%d@bench.example", class) }

// build writes the school as a backup, and returns the path of that.
func (s *school) build(ctx context.Context, dir string) (path string, err error) {
	now := time.Now()
	east := (6-now.UTC().Hour()+36)%24 - 12
	location, err := time.LoadLocation(fmt.Sprintf("Etc/GMT%+d", -east))
	if err != nil {
		return "", err
	}
	params := attendance.DefaultParams()
	if params.Zone, err = attendance.SiteZone(location, now); err != nil {
		return "", err
	}
	if s.state, err = exporttest.New(dir, "n1"); err != nil {
		return "", err
	}
	s.today, _ = params.Zone.Day(attendance.MillisOf(now))
	s.zone, params.KeepYears = params.Zone, attendance.MaxKeepYears

	s.advance(s.firstDay(), 0)
	s.do(attendance.SetLevel{Level: s.level}, attendance.SetParams{Params: params})
	s.addPeople(s.firstDay())
	for day := s.firstDay(); day < s.today; day++ {
		s.addPastDay(day)
	}
	s.state.Advance(now.Sub(s.state.Now().Time()))
	s.beginToday()
	if err := errors.Join(s.err, s.state.Close()); err != nil {
		return "", err
	}
	path = filepath.Join(dir, "backup")
	return path, writeBackup(ctx, filepath.Join(dir, "state.db"), path)
}

// advance sets the clock of the state.
func (s *school) advance(day attendance.Day, at attendance.Minute) {
	s.state.Advance((s.zone.At(day, at) - s.state.Now()).Duration())
}

func (s *school) do(bodies ...attendance.Body) {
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

// beginToday lets school start at eight, on any day of the week. The pupils come in an order that mixes the classes.
func (s *school) beginToday() {
	s.do(attendance.PutFact{Content: attendance.SpecialDay{
		Name: "Today", Dates: attendance.Dates{First: s.today, Last: s.today},
		Sessions: []attendance.Hours{attendance.NewHours(8*60, 15*60)},
	}})
	var arrivals []attendance.Body
	for seat := 1; seat <= classSize; seat++ {
		for id := seat; id <= s.pupils; id += classSize {
			if seat%3 == 0 {
				arrivals = append(arrivals, attendance.CheckIn{UserID: uint64(id), Kind: attendance.In})
			} else {
				s.expected = append(s.expected, uint64(id))
			}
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
