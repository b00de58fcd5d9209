package chaos

import (
	"context"
	"fmt"
	"time"

	"github.com/hadir-school/hadir/client/api"
)

const maxPeople = 2000

// peopleNeeded returns how many people a load needs if most check-ins are to be accepted. Seven of ten check-ins of the
// load must be new (see load.Pairs), and each person supplies two new check-ins: one "in" and one "out". For example,
// 1,000 check-ins need about 350 people.
func peopleNeeded(rate int, duration time.Duration) int {
	checkIns := float64(rate) * (duration + maxOverrun).Seconds()
	return min(maxPeople, int(checkIns*0.7/2)+1)
}

// createPeople creates people without check-ins and returns their ids. They have no password:
// the administrator sends their check-ins.
func createPeople(ctx context.Context, admin api.Client, n int) ([]uint64, error) {
	now := time.Now()
	file := []byte("name,email\n")
	for i := 1; i <= n; i++ { // The import would ask about a namesake from an earlier run.
		file = fmt.Appendf(file, "Chaos %d-%d,chaos-%[1]d-%[2]d@chaos.example\n", now.UnixMilli(), i)
	}
	var ids []uint64
	err := api.Await(ctx, func() error {
		var report struct{ Items []struct{ ID uint64 } }
		job, err := admin.StartImport(ctx, file, nil)
		if err == nil {
			err = admin.AwaitJob(ctx, job, &report, func(_, _ int) {})
		}
		if err != nil {
			return fmt.Errorf("create people for the load: %w", err)
		}
		ids = nil
		for _, item := range report.Items {
			if item.ID != 0 {
				ids = append(ids, item.ID)
			}
		}
		if len(ids) != n {
			return fmt.Errorf("only %d of %d people were imported by job %s", len(ids), n, job.ID)
		}
		return nil
	})
	return ids, err
}
