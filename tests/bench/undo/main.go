// Command undo compares the import of 5,000 pupils with its undo, on three nodes with Redis, beside check-ins. In a
// last round, it kills the leader during the undo, and checks that the undo still completes.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"log"
	"net/http"
	"os"
	"time"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/redis/redistest"
	"github.com/hadir-school/hadir/tests/system/harness"
)

const classSize = 36

func main() {
	bin := flag.String("hadir", "bin/hadir", "program to measure")
	pupils := flag.Int("pupils", 5000, "number of imported pupils")
	rounds := flag.Int("rounds", 3, "number of rounds without a failure")
	flag.Parse()

	dir, err := os.MkdirTemp("", "hadir-undo-")
	if err == nil {
		err = errors.Join(run(*bin, dir, *pupils, max(*rounds, 1)), os.RemoveAll(dir))
	}
	if err != nil {
		log.Fatal(err)
	}
}

func run(bin, dir string, pupils, rounds int) error {
	ctx, cancel := context.WithTimeout(context.Background(), 30*time.Minute)
	defer cancel()
	redis, err := harness.StartRedis(ctx, dir, redistest.Safe...)
	if err != nil {
		return err
	}
	defer redis.Kill()
	c, err := harness.New(harness.Options{Bin: bin, Dir: dir, Args: []string{"--redis-url=redis://" + redis.Addr}})
	if err != nil {
		return err
	}
	defer c.Close()
	if err := c.Up(ctx); err != nil {
		return err
	}
	users, err := c.Admin.Users(ctx)
	if err != nil {
		return err
	}

	s := &site{Cluster: c, pupils: pupils, ownUsers: len(users)}
	if err := s.measure(ctx, rounds); err != nil {
		return err
	}
	return s.killLeaderDuringUndo(ctx)
}

// site is a school that imports the same list again and again.
type site struct {
	*harness.Cluster
	pupils   int    // in the list
	ownUsers int    // before an import
	lastSeq  uint64 // an event of the last import
}

// measure alternates between the import and its undo, and prints their medians.
func (s *site) measure(ctx context.Context, rounds int) error {
	var imports, undos, besideImport, besideUndo []time.Duration
	for range rounds {
		each, took, err := s.CheckInDuring(ctx, func() error { return s.importList(ctx) })
		if err != nil {
			return err
		}
		imports, besideImport = append(imports, took), append(besideImport, each...)

		each, took, err = s.CheckInDuring(ctx, func() error { return s.undo(ctx, s.Admin, func() {}) })
		if err != nil {
			return err
		}
		undos, besideUndo = append(undos, took), append(besideUndo, each...)
		if err := s.checkUndone(ctx, s.Admin); err != nil {
			return err
		}
	}

	importing, undoing := harness.Median(imports).Seconds(), harness.Median(undos).Seconds()
	fmt.Printf("import: %.1f s; check-ins: %s\n", importing, harness.Summarize(besideImport))
	fmt.Printf("undo: %.1f s, %.2f times the import; check-ins: %s\n",
		undoing, undoing/importing, harness.Summarize(besideUndo))
	return nil
}

func (s *site) killLeaderDuringUndo(ctx context.Context) error {
	if err := s.importList(ctx); err != nil {
		return err
	}
	leader, others, err := s.Leader(ctx, "")
	if err != nil {
		return err
	}

	survivor, began := s.At(others[0]), time.Now()
	if err := s.undo(ctx, survivor, leader.Kill); err != nil {
		return err
	}
	if !leader.Down() {
		return errors.New("the undo ended before the leader was killed")
	}
	fmt.Printf("undo with a killed leader: %.1f s\n", time.Since(began).Seconds())
	return s.checkUndone(ctx, survivor)
}

func (s *site) importList(ctx context.Context) error {
	file := []byte("name,nis,class,HP Ibu\n")
	for i := range s.pupils {
		file = fmt.Appendf(file, "Imported %d,%d,XI-%d,0812%08d\n", i, 500_000+i, 1+i/classSize, 30_000_000+i)
	}
	job, err := s.Admin.StartImport(ctx, file, nil)
	if err != nil {
		return err
	}

	var report struct {
		Created int
		Seq     uint64
	}
	if err := s.Admin.AwaitJob(ctx, job, &report, func(int, int) {}); err != nil {
		return err
	}
	if report.Created != s.pupils {
		return fmt.Errorf("the import has created %d pupils, want %d", report.Created, s.pupils)
	}
	s.lastSeq = report.Seq
	return nil
}

// undo undoes the last import. It calls meanwhile whenever the job reports that it has made progress.
func (s *site) undo(ctx context.Context, admin api.Client, meanwhile func()) error {
	var job api.Job
	path := fmt.Sprintf("/api/v1/events/%d/undo", s.lastSeq)
	if err := admin.Call(ctx, http.MethodPost, path, api.NewKey(), struct{}{}, &job); err != nil {
		return err
	}
	return admin.AwaitJob(ctx, job, new(any), func(done, _ int) {
		if done > 0 {
			meanwhile()
		}
	})
}

// checkUndone waits until a node lists only the people from before the import.
func (s *site) checkUndone(ctx context.Context, admin api.Client) error {
	ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()
	return api.Await(ctx, func() error {
		users, err := admin.Users(ctx)
		if err == nil && len(users) != s.ownUsers {
			return fmt.Errorf("the school has %d people after the undo, want %d", len(users), s.ownUsers)
		}
		return err
	})
}
