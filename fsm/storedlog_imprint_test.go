package fsm

import (
	"bytes"
	"fmt"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

// newClassOfTwo returns a state with the class 1, and the pupils 1 (zulaikha) and 2.
func newClassOfTwo(t *testing.T) *client {
	c := newPupils(t, attendance.ImprintLevel-1)
	c.done(attendance.PutGroup{Name: "7B", Kind: attendance.Class, AddMembers: []uint64{1, 2}})
	return c
}

// closeMonth stores a revision of this month for class 1, and returns the seq of its event.
func (c *client) closeMonth(revision uint32, m *attendance.Imprint) uint64 {
	c.t.Helper()
	c.done(attendance.PutFact{Content: attendance.Closing{
		GroupID: 1, Month: c.localDay().Month().Since, Revision: revision, Name: "7B", Edition: attendance.Edition,
		Imprint: m,
	}})
	return c.meta().Seq
}

func (c *client) rename(user uint64, name string) {
	c.t.Helper()
	u := c.user(user)
	c.done(attendance.PutUser{UserID: user, Name: name, Email: u.Email, Role: u.Role})
}

func (c *client) printedName(user, seq uint64) string {
	u := c.user(user)
	return query(c, func(r *store.ReadTx) (attendance.User, error) { return r.AsPrinted(u, seq) }).Name
}

func TestStoredLogKeepsNoFormerNames(t *testing.T) {
	wantRuleChange(t, attendance.ImprintLevel, "true", "false", func(level uint32) any {
		c := newGateAt(t, level)
		seq := c.closeMonth(1, nil)
		c.rename(2, "Renamed")
		return c.printedName(2, seq) == "Renamed"
	})
}

func TestStoredLogKeepsNoFormerLogo(t *testing.T) {
	wantRuleChange(t, attendance.ImprintLevel, "true", "false", func(level uint32) any {
		c := newGateAt(t, level)
		seq := c.closeMonth(1, nil)
		c.done(attendance.PutItem{Name: attendance.LogoItem, Value: []byte("picture")})
		return query(c, func(r *store.ReadTx) (bool, error) { return r.LogoVersionAt(seq) != 0, nil })
	})
}

func TestEachRevisionKeepsItsOwnNames(t *testing.T) {
	c := newClassOfTwo(t)
	c.rename(1, "first")
	first := c.closeMonth(1, &attendance.Imprint{})
	c.rename(1, "never printed")
	c.rename(1, "second")
	second := c.closeMonth(2, &attendance.Imprint{})
	c.rename(1, "third")
	third := c.closeMonth(3, &attendance.Imprint{})

	got := fmt.Sprint([]string{c.printedName(1, first), c.printedName(1, second), c.printedName(1, third)})
	if want := "[first second third]"; got != want {
		t.Errorf("printed names %s, want %s", got, want)
	}
	if n := c.printedRows(); n != 2 {
		t.Errorf("%d names are kept, want 2", n)
	}
	c.wantValidBackup()
}

func (c *client) printedRows() int {
	return query(c, func(r *store.ReadTx) (int, error) { return r.Sizes()["printed"].KeyN, nil })
}

func TestErasureRemovesTheNamesOfRevisions(t *testing.T) {
	c := newClassOfTwo(t)
	m := attendance.Imprint{Principals: []uint64{1}, Principal: "Dra. Zulaikha", NIP: "19700101"}
	seq := c.closeMonth(1, &m)
	c.rename(1, "Zulaikha Putri")
	typed := func() string {
		return query(c, func(r *store.ReadTx) (attendance.Label, error) { return r.TypedPrincipal(m, seq) }).Name
	}
	if typed() != m.Principal || bytes.Contains(c.event(seq).Encode(), []byte("Zulaikha")) {
		t.Errorf("typed principal %q, want her in the state and not in the event", typed())
	}

	c.erase(1)
	c.pruneAfter(0)
	c.closeMonth(2, &m) // This command was prepared before the erasure.
	if name := c.printedName(1, seq); name != "#1" || typed() != "" || c.printedRows() != 0 {
		t.Errorf("after the erasure: %q, %q and %d rows", name, typed(), c.printedRows())
	}
	if strings.Contains(strings.ToLower(c.rows()), "zulaikha") {
		t.Error("the state still contains the name")
	}
	c.wantValidBackup()
}

func TestFormerNamesExpireWithTheirRevisions(t *testing.T) {
	c := newClassOfTwo(t)
	c.keepYears(1)
	seq := c.closeMonth(1, &attendance.Imprint{Principal: "Dra. Sari"})
	c.rename(1, "Renamed")
	c.pruneAfter(year / 2)
	if name := c.printedName(1, seq); name != "zulaikha" {
		t.Errorf("after half a year, the revision prints %q", name)
	}

	c.pruneAfter(3 * year)
	c.pruneAfter(noticeDays * attendance.DayMillis)
	if n := c.printedRows(); n != 0 {
		t.Errorf("%d names outlast their revision", n)
	}
}
