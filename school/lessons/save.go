package lessons

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/facts"
	"github.com/hadir-school/hadir/school/input"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/problem"
)

// This file stores the lessons that teachers record: who was present, late or missing. Put takes a request of the API.
// Save takes the web form, and converts it into such a request, so both follow the same rules.

// Saved is a lesson that was stored.
type Saved struct {
	Marked
	IsRoll bool // the lesson was also stored as the class's roll call; see roll.go
}

// Put creates a lesson (id 0) from a body of the API, or changes the fields that the body has. A retry under the same
// key stores nothing twice.
//
// If the teacher has a lesson with the group at that time, the problem is CodeLessonExists, and names that lesson.
func Put(ctx context.Context, c *access.Caller, key string, id uint64, in *input.Body) (Saved, error) {
	return put(ctx, c, key, id, in, facts.LessonForm{})
}

// put stores a lesson, then its roll call if the body asks for that, and reads the pupils' marks for the response.
func put(
	ctx context.Context, c *access.Caller, key string, id uint64, in *input.Body, form facts.LessonForm,
) (Saved, error) {
	asRoll := in.Flag("as_roll")
	f, err := facts.PutLesson(ctx, c, key, id, in, form)
	if err != nil {
		return Saved{}, err
	}

	saved := Saved{Marked: unmarked(f)}
	if asRoll {
		// The roll call uses a key of its own. Afterwards, restore the lesson's key and replay status as those of the
		// request.
		first := c.Trace()
		saved.IsRoll, err = takeRoll(ctx, c, key, saved.Marked)
		c.Decided(key, cluster.Result{Outcome: attendance.Outcome{Replayed: first.Replayed}})
	}
	if err == nil {
		_, err = c.Read(ctx, cluster.Read{MinIndex: c.Trace().Index}, func(s *access.Scope) (err error) {
			saved.Marks, err = NewMarker(s, saved.Days()).Marks(saved.Lesson, saved.Pupils())
			return err
		})
	}
	if err != nil {
		const detail = "The lesson is stored. Send it again under the same idempotency key to finish."
		return saved, problem.NotDone(key, problem.New(problem.CodePartlyDone, detail).Because(err))
	}
	return saved, nil
}

// Delete deletes a lesson with its observations (the stored records of who was seen), and withdraws the leave requests
// from the lesson that are still undecided.
func Delete(ctx context.Context, c *access.Caller, key string, id uint64) error {
	return facts.Delete(ctx, c, key, facts.Ref{Kind: attendance.LessonFact, ID: id}, 0)
}

// Entry is a submitted lesson form. Its texts are as they were typed, and a problem refers to them by their API names:
// date, first, last, from, until, subject, topic, state.
type Entry struct {
	ID, Seq            uint64 // id and version that the form showed; 0 for a new lesson
	GroupID, TeacherID uint64 // a TeacherID of 0 means the caller, or the stored lesson's teacher
	ForID              uint64 // the teacher whom a substitute replaces; 0 for none

	Date        string
	First, Last string // period numbers; both empty for an activity, and Last for a single period
	From, Until string // an empty one follows from the periods
	Subject     string
	Topic       string
	State       string // empty for held

	facts.LessonForm

	// Answers has the pupils by id. A cancelled lesson ignores them.
	Answers map[uint64]Answer
}

// Save creates or changes a lesson from its form. A change is refused as fact_changed unless the lesson still has the
// Seq of the entry. Pupils who have left the group are skipped; see [Entry.Skipped].
func Save(ctx context.Context, c *access.Caller, key string, e Entry) (Saved, error) {
	if e.ID != 0 && e.Seq == 0 {
		return Saved{}, problem.InvalidField("seq", invalid.Missing)
	}
	if err := e.fillTimes(ctx, c); err != nil {
		return Saved{}, err
	}

	// An empty time means that the new periods have no bell times. Put would then keep the stored time, which belongs
	// to the old periods.
	if e.ID != 0 && e.From == "" {
		return Saved{}, problem.InvalidField("from", invalid.Missing)
	}
	if e.ID != 0 && e.Until == "" {
		return Saved{}, problem.InvalidField("until", invalid.Missing)
	}

	fields, err := e.fields()
	if err != nil {
		return Saved{}, err
	}
	in, err := input.NewBody(fields)
	if err != nil {
		return Saved{}, err
	}
	e.SkipsLeavers = true
	return put(ctx, c, key, e.ID, in, e.LessonForm)
}

// Skipped returns the pupils of the entry whom its stored lesson lacks, because they have left the group.
func (e Entry) Skipped(stored attendance.Lesson) (users []uint64) {
	for user, answer := range e.Answers {
		if answer != NotPart && stored.Listed(user) == 0 {
			users = append(users, user)
		}
	}
	return users
}

// fillTimes takes the times that the entry lacks from its periods. It leaves fields that it cannot read to Put.
func (e *Entry) fillTimes(ctx context.Context, c *access.Caller) error {
	day, errDay := attendance.ParseDay(e.Date)
	first, errFirst := strconv.ParseUint(e.First, 10, 8)
	last, errLast := strconv.ParseUint(cmp.Or(e.Last, e.First), 10, 8)
	isReadable := cmp.Or(errDay, errFirst, errLast) == nil
	if !isReadable || (e.From != "" && e.Until != "") {
		return nil
	}

	_, err := c.Read(ctx, cluster.Read{}, func(s *access.Scope) error {
		if !s.HasLessons() {
			return access.ErrLessonsOff
		}
		periods, err := PeriodsOn(unchecked.Tx(s), e.GroupID, day)
		if err != nil {
			return err
		}
		if from, until, ok := periods.Times(uint8(first), uint8(last)); ok {
			e.From, e.Until = cmp.Or(e.From, from.String()), cmp.Or(e.Until, until.String())
		}
		return nil
	})
	return err
}

// fields returns the entry as the fields of an API request. A text that cannot be parsed is passed on unchanged, so
// that put reports it.
func (e Entry) fields() (map[string]any, error) {
	fields := map[string]any{
		"group_id": e.GroupID, "teacher_id": e.TeacherID, "seq": e.Seq, "date": e.Date,
		"first": number(e.First), "last": number(e.Last), "from": minute(e.From), "until": minute(e.Until),
		"state": cmp.Or(e.State, attendance.LessonHeld.String()), "activity": e.First == "",
	}
	// Omit the empty fields, so that they get their defaults. The next three are always sent, so that they can be
	// cleared.
	maps.DeleteFunc(fields, func(_ string, v any) bool { return v == "" || v == uint64(0) || v == false })
	maps.Copy(fields, map[string]any{"for_id": e.ForID, "subject": e.Subject, "topic": e.Topic})

	lists := map[Answer][]uint64{Present: {}, Late: {}, Missing: {}, Sick: {}, Excused: {}}
	for _, user := range slices.Sorted(maps.Keys(e.Answers)) {
		switch answer := e.Answers[user]; {
		case answer == NotPart || e.State == attendance.LessonCancelled.String():
		case lists[answer] == nil:
			return nil, problem.InvalidField("marks", invalid.BadItem)
		default:
			lists[answer] = append(lists[answer], user)
		}
	}
	for answer, users := range lists {
		fields[string(answer)] = users
	}
	return fields, nil
}

// number returns a typed number as an int, or else the text itself.
func number(typed string) any {
	if n, err := strconv.Atoi(strings.TrimSpace(typed)); err == nil {
		return n
	}
	return typed
}

// minute returns a typed time, such as "7.30", in the API's form "07:30", or else the text itself.
func minute(typed string) string {
	if m, ok := attendance.ParseTypedMinute(typed); ok {
		return m.String()
	}
	return typed
}
