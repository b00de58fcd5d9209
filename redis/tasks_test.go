package redis_test

import (
	"slices"
	"testing"

	"github.com/hadir-school/hadir/redis/redistest"
)

func TestAllTasksReadsEveryPage(t *testing.T) {
	c := observe(t, redistest.Start(t).Options())
	c.awaitState(t, "")
	var want []string
	for range 1001 { // more than two pages
		want = append(want, c.enqueue(t))
	}

	tasks, err := c.AllTasks(c.Inspector.ListPendingTasks, testQueue)
	must(t, err)
	var got []string
	for _, task := range tasks {
		got = append(got, task.ID)
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %d tasks, want all %d in their order", len(got), len(want))
	}
}
