package main

import (
	"context"
	"fmt"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/tests/http/presstest"
	"github.com/hadir-school/hadir/tests/largeschool"
	"github.com/hadir-school/hadir/tests/system/harness"
)

// rounds is how many classes are measured. The first round also fills the caches.
const rounds = 5

// oneClass measures the work of a homeroom teacher, as the median of several classes. Both sizes of the school contain
// the periods that it reads.
func (r *run) oneClass(ctx context.Context) error {
	waits, cpus := make(map[string][]time.Duration), make(map[string][]time.Duration)
	for class := 1; class <= min(rounds, r.Classes()); class++ {
		v, err := r.SignInTeacher(ctx, r.Admin, class)
		if err != nil {
			return err
		}
		b := presstest.NewBrowser(presstest.Remote(r.Admin.HTTP), v.Cookies...)

		for _, w := range r.classWork(ctx, b, class) {
			step, err := w.do()
			if err != nil {
				return fmt.Errorf("%s: %w", w.name, err)
			}
			r.note(largeschool.Action{Role: largeschool.HomeroomTeacher, Step: step})
			waits[w.name], cpus[w.name] = append(waits[w.name], step.Wait), append(cpus[w.name], step.CPU)
			wait, cpu := harness.Median(waits[w.name]), harness.Median(cpus[w.name])
			r.set("one class: "+w.name+", ms", "%d (CPU %d)", wait.Milliseconds(), cpu.Milliseconds())
		}
	}
	return nil
}

// work is an action with its name in the table.
type work struct {
	name string
	do   func() (presstest.Step, error)
}

func (r *run) classWork(ctx context.Context, b presstest.Browser, class int) []work {
	open := func(format string, args ...any) func() (presstest.Step, error) {
		return func() (presstest.Step, error) {
			return b.Measure(ctx, r.Admin.Base+fmt.Sprintf(format, args...), r.Node().Proc().CPU)
		}
	}
	return []work{
		{"its page", open("/groups/%d", class)},
		{"a month's recap", open("/recap?group_id=%d&month=%s", class, r.LastMonth())},
		{"four weeks' journal", open("/teaching/journal?group_id=%d&from=%s&to=%s", class, r.Today-28, r.Today-1)},
		{"roll call", func() (presstest.Step, error) { return r.rollCall(ctx, b, class, r.Today) }},
		{"roll call, a day late", func() (presstest.Step, error) { return r.rollCall(ctx, b, class, r.Today-1) }},
	}
}

// rollCall changes the mark of one pupil, and saves the roll call. For an earlier day, it sends the form as a phone
// that saved it at 07:20 of that day. The measurement includes the page that follows.
func (r *run) rollCall(
	ctx context.Context, b presstest.Browser, class int, day attendance.Day,
) (presstest.Step, error) {
	path := fmt.Sprintf("/groups/%d/roll-call", class)
	form, err := r.form(ctx, b, fmt.Sprintf("%s?date=%s&session=1", path, day), "taken_at")
	if err != nil {
		return presstest.Step{}, err
	}

	for i, pupil := range r.Members(uint64(class), day) {
		value := "on"
		if i == 0 {
			value = ""
		}
		if name := fmt.Sprint("pick.", pupil); form.Has(name) {
			if err := form.Set(name, value); err != nil {
				return presstest.Step{}, err
			}
		}
	}
	if day < r.Today {
		year, month, date := day.Time().Date()
		savedAt := time.Date(year, month, date, 7, 20, 0, 0, r.Now.Location())
		if err := form.SetHidden("taken_at", fmt.Sprint(savedAt.UnixMilli())); err != nil {
			return presstest.Step{}, err
		}
	}
	return b.MeasurePress(ctx, form, r.Node().Proc().CPU)
}

// form opens a page, and returns its first form with a field.
func (r *run) form(ctx context.Context, b presstest.Browser, address, field string) (presstest.Form, error) {
	page, err := b.Open(ctx, r.Admin.Base+address)
	if err != nil {
		return presstest.Form{}, err
	}
	form, ok := page.Form(field)
	if !ok {
		return form, fmt.Errorf("%s has the status %d, and no form with the field %s", address, page.Status, field)
	}
	return form, nil
}
