// Command days measures how long it takes to read and judge the days of a school, without HTTP. With -cluster it
// then measures the recap on three processes, which takes three minutes.
package main

import (
	"context"
	"crypto/rand"
	"errors"
	"flag"
	"fmt"
	"log"
	"os"
	"slices"
	"time"

	"hadir/attendance"
	"hadir/cluster"
	"hadir/export/exporttest"
	"hadir/school/facts"
	"hadir/school/password"
	"hadir/store"
	"hadir/tests/system/harness"
)

const (
	pupils    = 1_512
	classSize = 36
	semester  = 22 * 7 // days, 110 of them with school
	runs      = 7
)

func main() {
	withCluster := flag.Bool("cluster", false, "also measure the recap over HTTP, and as a job beside check-ins")
	flag.Parse()
	dir, err := os.MkdirTemp("", "hadir-bench-")
	if err == nil {
		err = errors.Join(run(dir, *withCluster), os.RemoveAll(dir))
	}
	if err != nil {
		log.Fatal(err)
	}
}

func run(dir string, withCluster bool) error {
	school, err := exporttest.New(dir, "n1")
	if err != nil {
		return err
	}
	const week = 7 * 24 * time.Hour
	school.Advance(time.Since(school.Now().Time()).Truncate(week) - (semester/7+1)*week) // the semester is over
	first, _ := attendance.DefaultParams().Zone.Day(school.Now())
	if err := errors.Join(fill(school, first), measureJudge(school, first), school.Close()); err != nil || !withCluster {
		return err
	}
	return measureCluster(dir, first)
}

func measureJudge(school *exporttest.School, first attendance.Day) error {
	for _, size := range []struct {
		pupils uint64
		days   attendance.Day
	}{{classSize, 29}, {1_500, 1}, {1_024, semester}} {
		var times []time.Duration
		var letters map[attendance.Code]int
		for range runs {
			began := time.Now()
			if _, err := school.Read(context.Background(), cluster.Read{}, func(tx *store.ReadTx) (err error) {
				letters, err = judge(tx, size.pupils, attendance.Period{Since: first, Until: first + size.days})
				return err
			}); err != nil {
				return err
			}
			times = append(times, time.Since(began))
		}
		fmt.Printf("%d pupils × %d days: %v, %v\n", size.pupils, int(size.days), harness.Median(times), letters)
	}
	return nil
}

func judge(tx *store.ReadTx, pupils uint64, days attendance.Period) (map[attendance.Code]int, error) {
	register, err := tx.Register(days)
	if err != nil {
		return nil, err
	}
	register.LettersOnly = days.Len() > 1 // as in the recap
	letters := make(map[attendance.Code]int)
	for i := range pupils {
		_, f, err := register.Read(i + 1)
		if err != nil {
			return nil, err
		}
		for day := days.Since; day < days.Until; day++ {
			letters[attendance.Judge(f, day, tx.Meta().Clock).Marks[0].Code]++
		}
	}
	return letters, nil
}

// fill creates the school, with an assignment for each class, and a semester in which one pupil of 30 is sick.
func fill(school *exporttest.School, first attendance.Day) (err error) {
	do := func(bodies ...attendance.Body) {
		for entry := range slices.Chunk(bodies, attendance.MaxCommands) {
			if err == nil {
				_, err = school.Do(entry...)
			}
		}
	}
	do(attendance.PutFact{Content: facts.NewSiteSchedule(attendance.Version{Since: first, Week: facts.UsualWeek()})})
	var members []uint64
	for id := uint64(1); id <= pupils; id++ {
		do(attendance.PutUser{Name: "Siswa", Role: attendance.Student, Active: new(true)})
		members = append(members, id)
		if id%classSize == 0 {
			do(attendance.PutGroup{Name: "X", Kind: attendance.Class, AddMembers: members[id-classSize:]},
				attendance.PutFact{Content: attendance.Assignment{ScheduleID: 1, GroupID: id / classSize, Period: first.Onwards()}})
		}
	}
	hash, errHash := password.Hash(rand.Reader, harness.AdminPassword)
	do(attendance.SetLevel{Level: attendance.Level},
		attendance.PutUser{Name: "Admin", Email: harness.AdminEmail, Role: attendance.Admin, Active: new(true), PasswordHash: hash})
	for day := first; day < first+semester; day++ {
		var morning, evening []attendance.Body
		for _, id := range members {
			switch {
			case day.Weekday() > 4:
			case (id+uint64(day))%30 == 0:
				morning = append(morning, attendance.PutFact{Content: attendance.Note{
					UserID: id, Dates: attendance.Dates{First: day, Last: day}, Code: attendance.Sick, State: attendance.Approved,
				}})
			default:
				morning = append(morning, attendance.CheckIn{UserID: id, Kind: attendance.In})
				evening = append(evening, attendance.CheckIn{UserID: id, Kind: attendance.Out})
			}
		}
		for _, bodies := range [][]attendance.Body{morning, evening} {
			do(bodies...)
			school.Advance(12 * time.Hour)
		}
	}
	return errors.Join(err, errHash)
}
