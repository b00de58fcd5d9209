package roster

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync/atomic"

	"golang.org/x/sync/errgroup"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/classlist"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/people"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/store"
)

// This file carries out the plan (plan.go) for importing a list of people, by proposing commands. It stores the users
// and their guardians, changes their groups, and finally deactivates the users who are missing from the file. Each row
// of the file has a work, which contains its planned changes. A move is one such change: joining or leaving a group.

// maxInFlight is the number of rows whose commands are proposed concurrently: enough to share Raft log entries, and few
// enough to leave room for check-ins.
const maxInFlight = 16

// maxHashing is the number of passwords that are hashed at a time. A sign-in waits for at most one of them.
const maxHashing = 2

// run contains the state of one run of an import.
type run struct {
	*Importer
	*plan
	spec
	caller   *access.Caller
	progress func(done, of int)
	hashing  chan struct{} // a semaphore with maxHashing slots

	impact  classlist.Impact // how the plan changes the class lists of past days
	job     string           // its id, which names the act that all its commands form
	resumed uint64           // the id of that act, if an earlier run of the job has begun it
	// mayHaveBegun reports that an earlier run has made changes, or that this cannot be ruled out.
	mayHaveBegun bool
}

// makePlan compares a file with the state.
func (r *run) makePlan(ctx context.Context, file *parser) error {
	_, err := r.caller.Read(ctx, r.consistency(), func(tx *access.Scope) (err error) {
		today := r.today(tx)
		r.On, r.resumed = cmp.Or(r.On, today), r.actID(tx)
		if r.mayHaveBegun, err = r.findEarlierRun(tx); err != nil {
			return err
		}
		if r.plan, err = newPlan(unchecked.Tx(tx), r.caller.User.ID, today, r.Options, file); err != nil {
			return err
		}
		r.impact, err = r.readImpact(unchecked.Tx(tx), today)
		return err
	})
	return err
}

// actID returns the id of the job's act. It returns 0 before the first change, and while a node of the cluster does not
// know acts.
func (r *run) actID(tx *access.Scope) uint64 {
	return unchecked.Tx(tx).ActNamed(r.caller.Principal(), attendance.NameAct(attendance.ImportAct, r.job))
}

// findEarlierRun reports whether an earlier run of the job may have made changes. While the cluster does not know acts,
// any change that the job's owner has made since the request counts.
func (r *run) findEarlierRun(tx *access.Scope) (bool, error) {
	if r.DryRun || tx.Meta().Level >= attendance.UndoLevel {
		return r.resumed != 0, nil
	}
	for seq := tx.Meta().Seq; seq > 0; seq-- {
		switch e, err := unchecked.Tx(tx).Event(seq); {
		case errors.Is(err, store.ErrNotFound):
			return false, nil
		case err != nil || e.Index <= r.MinIndex:
			return false, err
		case e.Principal == r.caller.Principal():
			return true, nil
		}
	}
	return false, nil
}

// applyAsAct is like apply, but the changes form one act, whose id it adds to the report.
func (r *run) applyAsAct(ctx context.Context, report *Report) error {
	r.caller.BeginAct(attendance.ImportAct, r.job)
	if err := r.apply(ctx, report); err != nil || r.DryRun {
		return err
	}
	_, err := r.caller.Read(ctx, access.Strong, func(tx *access.Scope) error {
		report.Seq = r.actID(tx)
		return nil
	})
	return err
}

// apply makes the planned changes, and completes the report. After an error some may have been made.
func (r *run) apply(ctx context.Context, report *Report) error {
	// Store the users and their guardians, and then their groups.
	var done atomic.Int64
	if err := each(ctx, r.rows, func(ctx context.Context, w *work) error {
		defer func() { r.progress(int(done.Add(1)), len(r.rows)) }()
		if err := r.putUser(ctx, w); err != nil {
			return err
		}
		return r.putGuardians(ctx, w)
	}); err != nil {
		return err
	}
	if err := r.move(ctx, slices.Concat(r.rows, r.replaced), report); err != nil {
		return err
	}

	// Report the outcome of each row.
	for _, w := range r.rows {
		report.add(w.Row)
		report.Guardians += w.guardiansDone
		if w.slip {
			report.Slips++
		}
		if w.keptFirstDay != 0 && w.Status != Refused {
			report.Warnings = append(report.Warnings, w.firstDayWarning())
		}
		for _, why := range w.warnings {
			if NeedOf(why.Code) == ChangesAdmins && !w.isPut { // The row was refused, so the role stays.
				continue
			}
			warning := newDiagnostic(w.Sheet, w.Line, w.Name, why.Field)
			warning.LeftOut = why.leftOut
			report.Warnings = append(report.Warnings, warning)
		}
	}

	if len(r.deactivated()) == 0 {
		report.KeptActive = len(r.missing)
		return nil
	}
	// The users leave their groups first. If the job stops in between, its next run finds only users who are active.
	if err := r.move(ctx, r.missing, report); err != nil {
		return err
	}
	err := each(ctx, r.missing, func(ctx context.Context, w *work) error {
		_, err := r.step(ctx, attendance.DeactivateUser{UserID: w.ID})
		return err
	})
	for _, w := range r.missing {
		report.add(w.Row)
	}
	return err
}

// each calls f for the rows that are not refused, several at a time. If f returns a refusal, only that row is refused.
// After any other error, no further call begins. The running calls finish.
func each(ctx context.Context, rows []*work, f func(context.Context, *work) error) error {
	group, going := errgroup.WithContext(ctx)
	group.SetLimit(maxInFlight)
	for _, w := range rows {
		group.Go(func() error {
			if w.Status == Refused || going.Err() != nil {
				return going.Err()
			}
			err := f(ctx, w)
			p, refused := refusal(err)
			switch {
			case !refused:
				return err
			case len(p.Fields) > 0:
				w.refuse(p.Fields[0])
			default:
				w.refuse(invalid.New("", invalid.Refused, p.Title()))
			}
			return nil
		})
	}
	return group.Wait()
}

// refusal converts err to a problem. It reports true if the error concerns only the rows of one command, and a retry
// cannot help.
func refusal(err error) (p *problem.Problem, refused bool) {
	if err == nil || errors.Is(err, access.ErrNoPermission) {
		return nil, false
	}
	p = problem.Of(err)
	return p, p.IsRefusal()
}

// step proposes a command and returns the id in its outcome. It does nothing in a dry run.
func (r *run) step(ctx context.Context, body attendance.Body) (uint64, error) {
	if r.DryRun {
		return 0, nil
	}
	result, err := r.caller.Step(ctx, body)
	if err != nil {
		return 0, err
	}
	return result.Outcome.ID, nil
}

// putUser creates or changes a user.
func (r *run) putUser(ctx context.Context, w *work) error {
	generated, err := r.planPassword(ctx, w)
	if err != nil {
		return err
	}
	if err := r.leaveAsPupil(ctx, w); err != nil {
		return err
	}
	if !w.put.IsEmpty() {
		id, err := r.put(ctx, w)
		if err != nil {
			return err
		}
		w.ID = cmp.Or(w.ID, id)
	}
	w.isPut, w.slip = true, generated != ""
	if !r.DryRun {
		w.Password = generated
	}
	return nil
}

// leaveAsPupil takes a pupil who joins the staff out of her classes.
func (r *run) leaveAsPupil(ctx context.Context, w *work) error {
	for _, m := range w.moves {
		if m.step != leaveAsPupil {
			continue
		}
		if _, err := r.step(ctx, m.command([]uint64{w.ID})); err != nil {
			return err
		}
	}
	return nil
}

// put proposes the PutUser command of a row, and returns the id if it creates a user.
func (r *run) put(ctx context.Context, w *work) (uint64, error) {
	if w.key == "" || r.DryRun {
		return r.step(ctx, w.put)
	}
	return r.createOnce(ctx, w.key, w.put, nil, func(s *access.Scope, id uint64) (bool, error) {
		u, err := unchecked.Tx(s).User(id)
		if err != nil {
			return false, err
		}
		return u.Active && u.Name == w.put.Name, nil
	})
}

// move changes the memberships of the rows that are not refused, and creates the groups that they need.
func (r *run) move(ctx context.Context, rows []*work, report *Report) error {
	byMove, position := make(map[move][]*work), make(map[*attendance.Group]int)
	for _, w := range rows {
		for _, m := range w.moves {
			if m.step != leaveAsPupil { // putUser has made that move.
				byMove[m] = append(byMove[m], w)
			}
		}
	}
	for i, g := range r.groups {
		position[g] = i
	}
	inOrder := func(a, b move) int {
		return cmp.Or(cmp.Compare(a.step, b.step), position[a.group]-position[b.group], cmp.Compare(a.part, b.part),
			cmp.Compare(a.days.Since, b.days.Since), cmp.Compare(a.days.Until, b.days.Until))
	}

	for _, m := range slices.SortedFunc(maps.Keys(byMove), inOrder) {
		rows := slices.DeleteFunc(byMove[m], func(w *work) bool { return cmp.Or(w.successor, w).Status == Refused })
		// A group with the id 0 does not exist yet.
		if len(rows) > 0 && m.group.ID == 0 && !slices.Contains(report.NewGroups, m.group.Name) {
			report.NewGroups = append(report.NewGroups, m.group.Name)
		}
		if err := r.join(ctx, m, rows); err != nil {
			return err
		}
	}
	return nil
}

// join makes the move m, which may also be a departure, for the users of rows. It creates the group if necessary.
func (r *run) join(ctx context.Context, m move, rows []*work) (err error) {
	if r.DryRun || len(rows) == 0 {
		return nil
	}
	if m.group.ID == 0 {
		if m.group.ID, err = r.createGroup(ctx, *m.group); err != nil {
			return err
		}
	}
	for part := range slices.Chunk(rows, people.MaxCommandIDs) {
		var users []uint64
		for _, w := range part {
			users = append(users, w.ID)
		}
		slices.Sort(users)
		_, err := r.step(ctx, m.command(users))
		if err == nil {
			continue
		}

		p, refused := refusal(err)
		if !refused {
			return err
		}
		for _, w := range part {
			cmp.Or(w.successor, w).refuse(invalid.New(fieldOfKind[m.group.Kind], invalid.NotJoined, p.Title()))
		}
	}
	return nil
}

// createGroup creates a group, unless another request has just done that, and returns its id.
func (r *run) createGroup(ctx context.Context, g attendance.Group) (id uint64, err error) {
	err = r.caller.RetryStale(ctx, func() (err error) {
		id, err = r.tryCreateGroup(ctx, g)
		return err
	})
	return id, err
}

// tryCreateGroup is one attempt of createGroup.
func (r *run) tryCreateGroup(ctx context.Context, g attendance.Group) (uint64, error) {
	var basis *attendance.Basis
	_, err := r.caller.Read(ctx, cluster.Read{MinIndex: r.caller.Trace().Index}, func(s *access.Scope) (err error) {
		basis, err = people.CheckClassName(s, attendance.Group{}, g)
		return err
	})
	if exists, ok := errors.AsType[people.ClassExistsError](err); ok {
		return exists.Class.ID, nil
	}
	if err != nil {
		return 0, err
	}

	key, b := importKey(g.Kind.String()+" "+g.Name), attendance.PutGroup{Name: g.Name, Kind: g.Kind}
	return r.createOnce(ctx, key, b, basis, func(s *access.Scope, id uint64) (bool, error) {
		earlier, err := s.Group(id)
		if err != nil {
			return false, err
		}
		return earlier.Name == g.Name, nil
	})
}

// importKey returns the idempotency key for creating the user or the group that a text describes.
func importKey(text string) string {
	sum := sha256.Sum256([]byte(text))
	return fmt.Sprintf("import.%x", sum[:16])
}

// createOnce creates a user or a group under an idempotency key, and returns its id. If the key was used before, it
// returns the earlier id, provided that isUnchanged reports true. If the earlier user or group was deleted or renamed
// since, it creates another one.
func (r *run) createOnce(
	ctx context.Context, key string, b attendance.Body, basis *attendance.Basis,
	isUnchanged func(*access.Scope, uint64) (bool, error),
) (uint64, error) {
	result, err := r.caller.ChangeIf(ctx, key, b, basis)
	if err != nil || !result.Outcome.Replayed {
		return result.Outcome.ID, err
	}

	var isReusable bool
	_, err = r.caller.Read(ctx, cluster.Read{MinIndex: result.Index}, func(s *access.Scope) (err error) {
		isReusable, err = isUnchanged(s, result.Outcome.ID)
		return err
	})
	if errors.Is(err, store.ErrNotFound) || (err == nil && !isReusable) {
		result, err = r.caller.StepIf(ctx, b, basis)
	}
	return result.Outcome.ID, err
}
