package access

import (
	"context"
	"errors"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/school/problem"
)

// A school may let its users connect from home, over the internet and through a tunnel. This file records their
// sign-ins and downloads in the audit trail.

// Actions of the audit events about use from home. The event's principal is the user who has connected.
const (
	SignInAction   = "home.signed_in"  // the note names the browser
	DownloadAction = "home.downloaded" // the note names the file
)

// UseFromHome returns the note of an event that records a sign-in or a download through a tunnel.
func UseFromHome(e attendance.Event) (note attendance.AuditNote, ok bool) {
	note, _ = e.Detail.(attendance.AuditNote)
	return note, note.Action == SignInAction || note.Action == DownloadAction
}

// useOf returns the audit command that records a user's sign-in or download from home.
func useOf(action string, user uint64, note string) attendance.Audit {
	return attendance.Audit{Action: action, Subject: attendance.Holders{User: user}.String(), Note: note}
}

var errUnrecordedDownload = problem.New(problem.CodeNoLeader,
	"A file leaves the school only while the cluster can record that. Try again later, or at school.")

// RecordDownload writes to the audit trail that the caller gets a file through a tunnel. It needs a quorum. After an
// error the file must not be sent.
func (c *Caller) RecordDownload(ctx context.Context, file string) error {
	_, err := c.Step(ctx, useOf(DownloadAction, c.User.ID, file))
	if errors.Is(err, cluster.ErrNoLeader) || errors.Is(err, cluster.ErrUnknown) {
		return errUnrecordedDownload
	}
	return err
}
