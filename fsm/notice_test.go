package fsm

import (
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

func TestNoticeIsDecidedOnce(t *testing.T) {
	c, day := newClass(t)
	key := attendance.NoticeKey{UserID: 2, Day: day, Session: 1, About: attendance.Absent, Phone: "6281234567890"}
	n := store.Notice{Notice: attendance.Notice{NoticeKey: key, Code: key.About, State: attendance.NoticeWaiting}}
	retraction, other := n, n
	retraction.Retracts, retraction.Code = true, attendance.Sick
	other.Phone = "6281234567891"

	id := c.done(n.Put())
	seq := c.meta().Seq
	c.refused(n.Put(), attendance.FactChanged) // from a second leader
	c.refused(retraction.Put(), attendance.UnknownFact)
	other.ID, other.Seq = id, seq
	c.refused(other.Put(), attendance.FactChanged)

	n.ID, n.Seq, n.State = id, seq, attendance.NoticeSending
	c.done(n.Put())
	seq = c.meta().Seq
	c.refused(n.Put(), attendance.FactChanged) // a second reservation

	n.Seq, n.State = seq, attendance.NoticeSent
	c.done(n.Put())
	n.Seq, n.State = c.meta().Seq, attendance.NoticeWaiting
	c.refused(n.Put(), attendance.FactChanged)
	c.done(retraction.Put())
	if about := c.factsAbout(2); len(about) > 0 {
		t.Errorf("letters read %v", about)
	}
	c.wantValidBackup()
}
