package sample

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/site/items"
	"github.com/hadir-school/hadir/store"
)

// A demo may be opened again days after it was created, and should still look like a school morning. This file moves
// today's hours so that school starts within 15 minutes, and adds today's sample data. "Site" means the whole school.
// The early classes start 90 minutes before the others, so that they already have late and absent pupils.

// DayTarget is the {node} in POST /api/v1/demo/{node}/start that requests [School.BeginDay] instead of starting a node.
const DayTarget = "day"

// maxProposals bounds the concurrent proposals of BeginDay. They share log entries, and thus disk syncs.
const maxProposals = 64

// BeginDay prepares today in an existing sample school, as if the demo had just been created. It sets today's hours,
// and adds the missing absence notes, arrivals and lessons up to now. It deletes nothing. After an error, another call
// completes the day. now must come from the node's clock.
//
// The hours of the early classes (see [Group]) are set only once a day, because their arrivals are evaluated against
// those hours. After calls at 09:00 and 14:00, the site starts at 14:15 and the early classes still at 07:45, so a
// pupil who came at 08:05 stays late.
func (s *School) BeginDay(ctx context.Context, node items.Node, now time.Time) error {
	at := attendance.MillisOf(now)
	var plan dayPlan
	_, err := node.Read(ctx, access.Strong, func(tx *store.ReadTx) (err error) {
		plan, err = s.planDay(tx, at)
		return err
	})
	if err != nil {
		return fmt.Errorf("cannot read the sample school: %w", err)
	}

	// A command is dated in the past by passing that time as its time of receipt.
	propose := func(c cluster.Dated) (cluster.Result, error) {
		c.Node = cmp.Or(c.Node, node.Name())
		age := time.Duration(at-c.At) * time.Millisecond
		return node.Propose(ctx, cluster.Request{Command: c.Command, ReceivedAt: now.Add(-age)})
	}
	for _, c := range plan.hours {
		result, err := propose(cluster.Dated{At: at, Command: c})
		if err != nil {
			return fmt.Errorf("cannot set today's hours: %w", err)
		}
		if err := access.Refusal(result.Outcome); err != nil {
			return fmt.Errorf("today's hours were refused: %w", err)
		}
	}

	var group errgroup.Group
	group.SetLimit(maxProposals)
	for _, c := range plan.attendance {
		group.Go(func() error {
			_, err := propose(c) // A rejection is a valid outcome: a visitor may have deactivated the pupil.
			return err
		})
	}
	if err := group.Wait(); err != nil {
		return fmt.Errorf("cannot add today's attendance: %w", err)
	}
	return nil
}

// dayPlan contains the commands that today lacks.
type dayPlan struct {
	hours      []attendance.Command // schedule changes, which must be applied first
	attendance []cluster.Dated      // may be applied in any order
}

// planDay returns the commands that the stored school lacks for a sample day that begins now.
func (s *School) planDay(tx *store.ReadTx, now attendance.Millis) (plan dayPlan, err error) {
	site, early := hoursAt(tx.Params().Zone, now)
	today := site.Since
	stored, err := tx.SiteFacts(today.Only())
	if err != nil {
		return plan, err
	}

	// Update two of the stored schedules. The site's schedule gets new hours whenever they differ. The early classes'
	// schedule gets them only if it has no version from today. Week[0] stands for any weekday, because all have the
	// same hours.
	var earlyHours []attendance.Hours
	for _, f := range stored.Entered {
		schedule, ok := f.Content.(attendance.Schedule)
		if !ok {
			continue
		}
		if f.ID == stored.Assigned(today) {
			if !slices.Equal(sessionsOn(schedule, today), site.Week[0]) {
				plan.addVersion(f, schedule.Name, site)
			}
		} else if schedule.Name == earlySchedule {
			earlyHours = sessionsOn(schedule, today)
			if v := schedule.On(today); v == nil || v.Since != today {
				plan.addVersion(f, schedule.Name, early)
				earlyHours = early.Week[0]
			}
		}
	}
	// A school without hours for the early classes gets no sample attendance.
	if len(earlyHours) == 0 {
		return plan, nil
	}
	plan.attendance, err = s.missingAttendance(tx, earlyHours[0], now)
	return plan, err
}

// addVersion adds a version to a stored schedule. Earlier days keep their versions.
func (p *dayPlan) addVersion(schedule attendance.Fact, name string, v attendance.Version) {
	schedule.Content = attendance.Schedule{Name: name, Versions: []attendance.Version{v}}
	key := fmt.Sprintf("sample-hours-%d-%d-%d", schedule.Seq, int(v.Since), int(v.Week[0][0].Start))
	p.hours = append(p.hours, attendance.SystemCommand("", key, attendance.PutFact(schedule)))
}

// missingAttendance returns today's commands up to now whose idempotency keys are unused.
func (s *School) missingAttendance(
	tx *store.ReadTx, early attendance.Hours, now attendance.Millis,
) (missing []cluster.Dated, _ error) {
	// A school from before 0.6.0 has no gate, and a visitor may have revoked it.
	token, err := tx.TokenByHash(sha256.Sum256([]byte(GateToken)))
	if err != nil && !errors.Is(err, store.ErrNotFound) {
		return nil, err
	}
	school := *s
	school.HasCampus = token.ID == gate.ID && !token.Revoked

	b := &builder{School: &school, zone: tx.Params().Zone}
	today, _ := b.zone.Day(now)
	b.addHistory(today, today, early)
	for _, c := range b.commandsUntil(now) {
		_, isUsed, err := tx.Key(c.Principal, c.Key)
		if err != nil {
			return nil, err
		}
		if !isUsed {
			missing = append(missing, c)
		}
	}
	return missing, nil
}
