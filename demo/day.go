package demo

import (
	"context"
	"net/http"
	"time"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/node/sample"
)

// A demo may start at any time of day. With fixed school hours, every pupil who checks in during a presentation at
// 15:00 would be late or absent. The demo therefore asks the cluster to move today's hours to the present.

const (
	dayPath    = "/api/v1/demo/" + sample.DayTarget + "/start"
	dayTimeout = 20 * time.Second
	dayWarning = "cannot begin the sample day: start a school morning to try again"
)

// BeginDay sets today's hours, so that a pupil who checks in now is on time; see [sample.School.BeginDay]. A failure is
// only logged, because the demo also works with the old hours.
func (m *Morning) BeginDay(ctx context.Context) {
	try, cancel := context.WithTimeout(ctx, dayTimeout)
	defer cancel()
	balancer := api.Client{HTTP: m.http, Base: m.cfg.Balancer}
	admin, err := signIn(try, balancer, sample.Admin().Email, sample.Admin().Password)
	if err == nil {
		m.beginDayAs(ctx, admin)
	} else if ctx.Err() == nil {
		m.cfg.Log.Warn(dayWarning, "error", err)
	}
}

// beginDayAs is like BeginDay for an administrator who is signed in.
func (m *Morning) beginDayAs(ctx context.Context, admin api.Client) {
	try, cancel := context.WithTimeout(ctx, dayTimeout)
	defer cancel()
	err := retry(try, func(ctx context.Context) error {
		return admin.Call(ctx, http.MethodPost, dayPath, "", nil, nil)
	})
	if err != nil && ctx.Err() == nil {
		m.cfg.Log.Warn(dayWarning, "error", err)
	}
}
