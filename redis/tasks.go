package redis

import "github.com/hibiken/asynq"

// pageSize keeps each read short, because Redis serves no other client meanwhile.
const pageSize = 500

// Lister is a method of [asynq.Inspector] that returns one page of the tasks in a state, oldest first.
type Lister func(queue string, opts ...asynq.ListOption) ([]*asynq.TaskInfo, error)

// AllTasks returns the tasks on all pages, oldest first. If tasks leave the state during the call, it may miss a task
// at the border of two pages.
func (c *Client) AllTasks(list Lister, queue string) (all []*asynq.TaskInfo, err error) {
	for n := 1; ; n++ {
		var page []*asynq.TaskInfo
		err := c.Guard(func() (err error) {
			page, err = list(queue, asynq.PageSize(pageSize), asynq.Page(n))
			return err
		})
		if err != nil {
			return nil, err
		}
		if len(page) == 0 { // A short page may be followed by more, because asynq omits unreadable tasks.
			return all, nil
		}
		all = append(all, page...)
	}
}
