package fsm

import (
	"bytes"
	"errors"
	"fmt"
	"reflect"
	"strings"
	"sync"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

// client applies one command at a time.
type client struct {
	*machine
	t     *testing.T
	index uint64
	level uint32
	now   attendance.Millis

	discard func() // deletes the state before the end of the test
}

func newClient(t *testing.T) *client {
	t.Helper()
	c := &client{machine: newMachine(t, Options{}), t: t, level: attendance.Level, now: starts[0]}
	c.discard = sync.OnceFunc(func() { c.close(t) })
	t.Cleanup(c.discard)
	return c
}

// do applies commands as one entry, one second after the previous one.
func (c *client) do(bodies ...attendance.Body) []attendance.Outcome {
	c.t.Helper()
	c.index++
	c.now += 1_000
	e := attendance.Entry{Level: c.level, Salt: attendance.Salt{1}, Cluster: testCluster, ProposedAt: c.now}
	if c.level == 1 {
		e.Salt = attendance.Salt{}
	}
	for _, b := range bodies {
		e.Commands = append(e.Commands, command(b))
	}
	out, err := c.Apply(entries(c.t, []step{{index: c.index, entry: e}}))
	if err != nil {
		c.t.Fatalf("%+v: %v", bodies, err)
	}
	return out[0]
}

// done applies a command that must take effect, and returns the id in the outcome.
func (c *client) done(b attendance.Body) uint64 {
	c.t.Helper()
	o := c.do(b)[0]
	if o.Status != attendance.DoneStatus || o.Reason != attendance.NoReason {
		c.t.Fatalf("%s %+v: %s %s", b.Op(), b, o.Status, o.Reason)
	}
	return o.ID
}

// refused applies a command that must be refused. The only change may be one event with the command
// and the reason; a quiet operation leaves none.
func (c *client) refused(b attendance.Body, reason attendance.Reason) {
	c.t.Helper()
	before := c.rows()
	seq := c.meta().Seq
	o := c.do(b)[0]
	if o.Status != attendance.RejectedStatus || o.Reason != reason {
		c.t.Fatalf("%s %+v: %s %s, want refused %s", b.Op(), b, o.Status, o.Reason, reason)
	}
	if diff := cmp.Diff(before, c.rows()); diff != "" {
		c.t.Fatalf("refused %s changed the state:\n%s", b.Op(), diff)
	}
	m := c.meta()
	if b.Op().Quiet() {
		if m.Seq != seq || o.Seq != 0 {
			c.t.Fatalf("refused quiet %s left event %d", b.Op(), o.Seq)
		}
		return
	}
	if m.Seq != seq+1 || o.Seq != m.Seq {
		c.t.Fatalf("refused %s: seq %d after %d, outcome says %d", b.Op(), m.Seq, seq, o.Seq)
	}
	refusal, ok := c.event(o.Seq).Detail.(attendance.Refusal)
	if !ok || refusal.Op != b.Op() || refusal.Reason != reason || refusal.Subject != o.ID || c.event(o.Seq).Type != attendance.CommandRefused {
		c.t.Fatalf("refused %s left %+v", b.Op(), c.event(o.Seq))
	}
}

func (c *client) meta() (m store.Meta) {
	c.t.Helper()
	view(c.t, c.Machine, func(r *store.ReadTx) { m = r.Meta() })
	return m
}

func (c *client) event(seq uint64) (e attendance.Event) {
	c.t.Helper()
	view(c.t, c.Machine, func(r *store.ReadTx) {
		var err error
		if e, err = r.Event(seq); err != nil {
			c.t.Fatal(err)
		}
	})
	return e
}

func (c *client) last() attendance.Event { c.t.Helper(); return c.event(c.meta().Seq) }

func (c *client) user(id uint64) (u attendance.User) {
	c.t.Helper()
	view(c.t, c.Machine, func(r *store.ReadTx) {
		var err error
		if u, err = r.User(id); err != nil {
			c.t.Fatal(err)
		}
	})
	return u
}

// rows returns the whole state as text, without the values that every entry changes.
func (c *client) rows() string {
	c.t.Helper()
	var out strings.Builder
	view(c.t, c.Machine, func(r *store.ReadTx) {
		m := r.Meta()
		m.Cluster, m.Applied, m.Term, m.Clock, m.KeyFloor, m.Seq, m.Chain = attendance.ClusterID{}, 0, 0, 0, 0, 0, attendance.Hash{}
		fmt.Fprintf(&out, "meta %+v\nparams %+v\nmarks %v\nopen %v\n", m, r.Params(), r.Watermarks(), r.Open(0, 1000))
		users, err := r.Users(0, 1000)
		for _, u := range users {
			holder, missing := r.Holder(attendance.ParseLogin(u.Email))
			fmt.Fprintf(&out, "user %+v hash %q by address %d %v member %v teacher %v\n", u, r.PasswordHash(u.ID), holder.ID, missing,
				r.GroupsOf(u.ID, store.Member), r.GroupsOf(u.ID, store.Responsible))
		}
		groups, err2 := r.Groups(0, 1000)
		for _, g := range groups {
			fmt.Fprintf(&out, "group %+v %v %v\n", g, r.People(g.ID, store.Member, 0, 10_000), r.People(g.ID, store.Responsible, 0, 10_000))
			fmt.Fprintln(&out, fmt.Sprint(r.MembershipsIn(g.ID)), fmt.Sprint(r.Promotions()))
		}
		tokens, err3 := r.Tokens(0, 1000)
		for _, token := range tokens {
			fmt.Fprintf(&out, "token %+v\n", token)
		}
		for _, name := range []string{"session", "csrf"} {
			secret, missing := r.Secret(name)
			fmt.Fprintf(&out, "secret %+v %v\n", secret, missing)
		}
		if err := errors.Join(err, err2, err3); err != nil {
			c.t.Fatal(err)
		}
	})
	return out.String()
}

func person(id uint64, email string, role attendance.Role, active bool) attendance.PutUser {
	return attendance.PutUser{UserID: id, Name: "Name", Email: email, Role: role, Active: new(active)}
}

const (
	student = attendance.Student
	teacher = attendance.Teacher
	admin   = attendance.Admin
)

func TestUsers(t *testing.T) {
	t.Run("ids count from 1 and the event holds the user", func(t *testing.T) {
		c := newClient(t)
		for want := uint64(1); want <= 3; want++ {
			if id := c.done(person(0, fmt.Sprintf("u%d@x", want), student, true)); id != want {
				t.Fatalf("user %d, want %d", id, want)
			}
			e := c.last()
			if e.Type != attendance.UserCreated || e.Detail.(attendance.UserChange).User != c.user(want) {
				t.Fatalf("event %+v, user %+v", e, c.user(want))
			}
			if u := c.user(want); u.CreatedAt != c.now || u.UpdatedAt != c.now || u.SignInEpoch != 0 {
				t.Fatalf("%+v at %d", u, c.now)
			}
		}
		if m := c.meta(); m.Users != 3 || m.Admins != 0 {
			t.Fatalf("%+v", m)
		}
	})
	t.Run("addresses are unique when folded, and available again after a change", func(t *testing.T) {
		c := newClient(t)
		c.done(person(0, "A@x", student, true))
		c.done(person(0, "b@x", student, true))
		c.refused(person(0, "a@X", student, true), attendance.EmailTaken)
		c.refused(person(2, "a@x", student, true), attendance.EmailTaken)
		c.done(person(1, "a@X", student, true)) // the same address in another case
		if u := c.user(1); u.Email != "a@X" {
			t.Fatalf("address is not stored as entered: %+v", u)
		}
		c.done(person(1, "c@x", student, true))
		c.done(person(2, "a@x", student, true))
		c.refused(person(0, "C@x", student, true), attendance.EmailTaken)
		c.done(person(0, "b@x", student, true))
	})
	t.Run("a change keeps the fields that it does not set", func(t *testing.T) {
		c := newClient(t)
		c.done(person(0, "a@x", teacher, true))
		want := c.user(1)
		for _, change := range []struct {
			body attendance.PutUser
			on   func(*attendance.User)
		}{
			{attendance.PutUser{Name: "New name"}, func(u *attendance.User) { u.Name = "New name" }},
			{attendance.PutUser{Email: "b@x"}, func(u *attendance.User) { u.Email = "b@x" }},
			{attendance.PutUser{Role: admin}, func(u *attendance.User) { u.Role = admin }},
			{attendance.PutUser{Role: student}, func(u *attendance.User) { u.Role = student }},
			{attendance.PutUser{Active: new(false)}, func(u *attendance.User) { u.Active, u.SignInEpoch = false, 1 }},
			{attendance.PutUser{Name: "Newer"}, func(u *attendance.User) { u.Name = "Newer" }},
			{attendance.PutUser{Active: new(true)}, func(u *attendance.User) { u.Active = true }},
		} {
			if change.body.Role == student {
				c.done(person(0, "other@x", admin, true))
			}
			change.body.UserID = 1
			c.done(change.body)
			change.on(&want)
			want.UpdatedAt = c.now
			if got := c.user(1); got != want {
				t.Fatalf("after %+v: %+v, want %+v", change.body, got, want)
			}
		}
		c.done(attendance.PutGroup{Name: "X-1", Kind: attendance.Class})
		c.done(attendance.PutGroup{GroupID: 1, Name: "X-2"})
		c.done(attendance.PutGroup{GroupID: 1, Kind: attendance.Department})
		c.done(attendance.PutGroup{GroupID: 1, AddMembers: []uint64{1}})
		if change := c.last().Detail.(attendance.GroupChange); change.Group.Name != "X-2" || change.Group.Kind != attendance.Department {
			t.Errorf("group: %+v", change.Group)
		}
	})
	t.Run("an inactive user keeps the address", func(t *testing.T) {
		c := newClient(t)
		c.done(person(0, "a@x", student, true))
		c.done(attendance.DeactivateUser{UserID: 1})
		c.refused(person(0, "a@x", student, true), attendance.EmailTaken)
	})
	t.Run("the last administrator stays", func(t *testing.T) {
		c := newClient(t)
		c.done(person(0, "a@x", admin, true))
		c.done(person(0, "dormant@x", admin, false)) // does not count
		c.refused(attendance.DeactivateUser{UserID: 1}, attendance.LastAdmin)
		c.refused(person(1, "a@x", teacher, true), attendance.LastAdmin)
		c.refused(person(1, "a@x", admin, false), attendance.LastAdmin)
		c.done(attendance.DeactivateUser{UserID: 2}) // was not active
		c.done(person(0, "b@x", admin, true))
		c.done(person(1, "a@x", student, true))
		c.refused(attendance.DeactivateUser{UserID: 3}, attendance.LastAdmin)
		c.done(person(2, "dormant@x", admin, true))
		c.done(attendance.DeactivateUser{UserID: 3})
		if m := c.meta(); m.Admins != 1 {
			t.Fatalf("%d administrators counted", m.Admins)
		}
	})
	t.Run("one entry cannot deactivate both administrators", func(t *testing.T) {
		c := newClient(t)
		c.done(person(0, "a@x", admin, true))
		c.done(person(0, "b@x", admin, true))
		o := c.do(attendance.DeactivateUser{UserID: 1}, attendance.DeactivateUser{UserID: 2})
		if o[0].Status != attendance.DoneStatus || o[1].Reason != attendance.LastAdmin {
			t.Fatalf("%+v", o)
		}
	})
	t.Run("unknown users", func(t *testing.T) {
		c := newClient(t)
		for _, b := range []attendance.Body{
			person(7, "a@x", student, true), attendance.DeactivateUser{UserID: 7}, attendance.SetPassword{UserID: 7, PasswordHash: "h"},
			attendance.BumpSignInEpoch{UserID: 7},
		} {
			c.refused(b, attendance.UnknownUser)
		}
	})
}

func TestSignIns(t *testing.T) {
	c := newClient(t)
	c.done(attendance.PutUser{Name: "N", Email: "a@x", Role: student, Active: new(true), PasswordHash: "one"})
	for _, tt := range []struct {
		name  string
		body  attendance.Body
		epoch uint64 // afterwards
		hash  string
		typ   attendance.EventType
	}{
		{"a new user starts at 0", person(1, "a@x", student, true), 0, "one", attendance.UserUpdated},
		{"another role keeps sessions", person(1, "a@x", teacher, true), 0, "one", attendance.UserUpdated},
		{"a password ends them", attendance.SetPassword{UserID: 1, PasswordHash: "two"}, 1, "two", attendance.PasswordSet},
		{"a password in PutUser ends them", attendance.PutUser{
			UserID: 1, Name: "N", Email: "a@x", Role: student, Active: new(true), PasswordHash: "three",
		}, 2, "three", attendance.UserUpdated},
		{"sessions of one user", attendance.BumpSignInEpoch{UserID: 1}, 3, "three", attendance.SignInsEnded},
		{"deactivation ends them", attendance.DeactivateUser{UserID: 1}, 4, "three", attendance.UserDeactivated},
		{"a second deactivation changes nothing", attendance.DeactivateUser{UserID: 1}, 4, "three", attendance.UserDeactivated},
		{"reactivation keeps sessions", person(1, "a@x", student, true), 4, "three", attendance.UserUpdated},
		{"deactivation by PutUser ends them", person(1, "a@x", student, false), 5, "three", attendance.UserUpdated},
	} {
		c.done(tt.body)
		hash := ""
		view(t, c.Machine, func(r *store.ReadTx) { hash = r.PasswordHash(1) })
		if u := c.user(1); u.SignInEpoch != tt.epoch || hash != tt.hash || c.last().Type != tt.typ ||
			u.UpdatedAt != c.now {
			t.Fatalf("%s: %+v, hash %q, event %s", tt.name, u, hash, c.last().Type)
		}
		if eventsContain(c, "three") || eventsContain(c, "two") {
			t.Fatalf("%s: a password hash is in an event", tt.name)
		}
	}
	c.done(attendance.BumpSignInEpoch{})
	c.done(attendance.BumpSignInEpoch{})
	if m := c.meta(); m.SignInEpoch != 2 || c.user(1).SignInEpoch != 5 ||
		c.last().Detail != (attendance.SignInsChange{Epoch: 2}) {
		t.Fatalf("all users: %+v, %+v", m, c.last())
	}
}

// eventsContain reports whether a stored event contains the text.
func eventsContain(c *client, text string) (found bool) {
	view(c.t, c.Machine, func(r *store.ReadTx) {
		r.Events(0, 1<<20, func(_ uint64, e []byte) bool {
			found = found || strings.Contains(string(e), text)
			return !found
		})
	})
	return found
}

func TestGroups(t *testing.T) {
	setup := func(t *testing.T) *client {
		c := newClient(t)
		for i, role := range []attendance.Role{student, student, student, teacher, admin} {
			c.done(person(0, fmt.Sprintf("u%d@x", i+1), role, true))
		}
		return c
	}
	put := func(id uint64, addM, removeM, addT, removeT []uint64) attendance.PutGroup {
		return attendance.PutGroup{
			GroupID: id, Name: "G", Kind: attendance.Class, AddMembers: addM, RemoveMembers: removeM, AddTeachers: addT, RemoveTeachers: removeT,
		}
	}
	ids := func(ids ...uint64) []uint64 { return ids }
	t.Run("the event lists added and removed users", func(t *testing.T) {
		c := setup(t)
		for _, tt := range []struct {
			name                       string
			put                        attendance.PutGroup
			members, teachers          []uint64 // afterwards
			in, out, teachIn, teachOut []uint64 // in the event
		}{
			{"create", put(0, ids(1, 2), nil, ids(4), nil), ids(1, 2), ids(4), ids(1, 2), nil, ids(4), nil},
			{"add again", put(1, ids(1, 2, 3), nil, ids(4), nil), ids(1, 2, 3), ids(4), ids(3), nil, nil, nil},
			{"remove", put(1, nil, ids(2), nil, nil), ids(1, 3), ids(4), nil, ids(2), nil, nil},
			{"remove users who are not in the group", put(1, nil, ids(2, 77), nil, ids(5)), ids(1, 3), ids(4), nil, nil, nil, nil},
			{"remove takes precedence over add", put(1, ids(1, 2), ids(1, 2), nil, nil), ids(3), ids(4), nil, ids(1), nil, nil},
			{"a teacher may be a member too", put(1, ids(4), nil, ids(5), nil), ids(3, 4), ids(4, 5), ids(4), nil, ids(5), nil},
			{"remove teachers", put(1, nil, nil, nil, ids(4, 5)), ids(3, 4), nil, nil, nil, nil, ids(4, 5)},
			{"no change", put(1, nil, nil, nil, nil), ids(3, 4), nil, nil, nil, nil, nil},
		} {
			c.done(tt.put)
			change := c.last().Detail.(attendance.GroupChange)
			want := attendance.GroupChange{
				Group: attendance.Group{
					ID: 1, Name: "G", Kind: attendance.Class, Members: uint64(len(tt.members)), Teachers: uint64(len(tt.teachers)),
					CreatedAt: change.Group.CreatedAt, UpdatedAt: c.now,
				},
				AddedMembers: tt.in, RemovedMembers: tt.out, AddedTeachers: tt.teachIn, RemovedTeachers: tt.teachOut,
			}
			if diff := cmp.Diff(want, change); diff != "" {
				t.Fatalf("%s: event\n%s", tt.name, diff)
			}
			view(t, c.Machine, func(r *store.ReadTx) {
				g, err := r.Group(1)
				if err != nil || g != change.Group {
					t.Fatalf("%s: group %+v, %v", tt.name, g, err)
				}
				for _, p := range []struct {
					part store.Part
					want []uint64
				}{{store.Member, tt.members}, {store.Responsible, tt.teachers}} {
					if diff := cmp.Diff(p.want, r.People(1, p.part, 0, 100)); diff != "" {
						t.Fatalf("%s: people\n%s", tt.name, diff)
					}
					for user := uint64(1); user <= 5; user++ {
						if in := len(r.GroupsOf(user, p.part)) == 1; in != r.Belongs(1, p.part, user) {
							t.Fatalf("%s: user %d: the two directions differ", tt.name, user)
						}
					}
				}
			})
		}
	})
	t.Run("refusals", func(t *testing.T) {
		c := setup(t)
		c.done(put(0, ids(1), nil, nil, nil))
		c.refused(put(0, ids(2, 9), nil, nil, nil), attendance.UnknownUser)
		c.refused(put(1, ids(2, 9), ids(1), nil, nil), attendance.UnknownUser)
		c.refused(put(1, nil, nil, ids(4, 9), nil), attendance.UnknownUser)
		c.refused(put(1, nil, nil, ids(1), nil), attendance.NotATeacher)
		c.refused(put(2, nil, nil, nil, nil), attendance.UnknownGroup)
		c.refused(attendance.DeleteGroup{GroupID: 2}, attendance.UnknownGroup)
	})
	t.Run("teachers are bounded", func(t *testing.T) {
		c := newClient(t)
		var all []attendance.Body
		var list []uint64
		for i := uint64(1); i <= attendance.MaxGroupTeachers+1; i++ {
			all = append(all, person(0, fmt.Sprintf("t%d@x", i), teacher, true))
			list = append(list, i)
		}
		c.do(all...)
		c.done(put(0, nil, nil, list[:attendance.MaxGroupTeachers], nil))
		c.refused(put(1, nil, nil, list[attendance.MaxGroupTeachers:], nil), attendance.GroupFull)
		c.refused(put(0, nil, nil, list, nil), attendance.GroupFull)
		c.done(put(1, nil, nil, list[attendance.MaxGroupTeachers:], list[:1])) // replaces one
	})
	t.Run("members are bounded", func(t *testing.T) {
		c := newClient(t)
		var list []uint64
		for n := 0; n <= attendance.MaxGroupMembers; n += 250 {
			var some []attendance.Body
			for i := range 250 {
				some = append(some, person(0, fmt.Sprintf("u%d@x", n+i), student, true))
				list = append(list, uint64(len(list)+1))
			}
			c.do(some...)
		}
		c.done(put(0, list[:250], nil, nil, nil))
		for n := 250; n < attendance.MaxGroupMembers; n += 250 {
			c.done(put(1, list[n:n+250], nil, nil, nil))
		}
		c.refused(put(1, list[attendance.MaxGroupMembers:attendance.MaxGroupMembers+1], nil, nil, nil), attendance.GroupFull)
		c.done(put(1, list[attendance.MaxGroupMembers:attendance.MaxGroupMembers+2], list[:2], nil, nil))
		view(t, c.Machine, func(r *store.ReadTx) {
			if g, err := r.Group(1); err != nil || g.Members != attendance.MaxGroupMembers {
				t.Fatalf("%d members, %v", g.Members, err)
			}
			if n := len(r.People(1, store.Member, 0, 10_000)); n != store.MaxPage {
				t.Fatalf("a page of %d", n)
			}
		})
		c.refused(attendance.DeleteGroup{GroupID: 1}, attendance.GroupNotEmpty)
		left := list[2 : attendance.MaxGroupMembers+2]
		for ; len(left) > attendance.MaxDeletedMembers; left = left[200:] {
			c.done(put(1, nil, left[:200], nil, nil))
		}
		c.done(attendance.DeleteGroup{GroupID: 1})
		view(t, c.Machine, func(r *store.ReadTx) {
			if n := len(r.People(1, store.Member, 0, 10_000)); n != 0 {
				t.Fatalf("%d members of a deleted group", n)
			}
		})
	})
	t.Run("a deleted group has no members, and its id is not used again", func(t *testing.T) {
		c := setup(t)
		c.done(put(0, ids(1, 2), nil, ids(4), nil))
		c.done(put(0, ids(1), nil, nil, nil))
		c.done(attendance.DeleteGroup{GroupID: 1})
		if c.last().Type != attendance.GroupDeleted || c.meta().Groups != 1 {
			t.Fatalf("%+v", c.last())
		}
		view(t, c.Machine, func(r *store.ReadTx) {
			if got := r.GroupsOf(1, store.Member); len(got) != 1 || got[0] != 2 || len(r.GroupsOf(4, store.Responsible)) != 0 {
				t.Fatalf("user 1 is in %v", got)
			}
		})
		if id := c.done(put(0, nil, nil, nil, nil)); id != 3 {
			t.Fatalf("group %d", id)
		}
	})
}

func TestTokens(t *testing.T) {
	c := newClient(t)
	hash := func(b byte) []byte { return append(make([]byte, 31), b) }
	token := func(id uint64) (got attendance.Token) {
		view(t, c.Machine, func(r *store.ReadTx) {
			var err error
			if got, err = r.Token(id); err != nil {
				t.Fatal(err)
			}
		})
		return got
	}
	holder := func(b byte) (id uint64) {
		view(t, c.Machine, func(r *store.ReadTx) {
			if got, err := r.TokenByHash([32]byte(hash(b))); err == nil {
				id = got.ID
			}
		})
		return id
	}
	c.done(attendance.PutGroup{Name: "G", Kind: attendance.Class})
	c.done(attendance.PutToken{Name: "gate", Hash: hash(1), Groups: []uint64{1}})
	c.done(attendance.PutToken{Name: "hall", Hash: hash(2)})
	c.refused(attendance.PutToken{Name: "again", Hash: hash(1)}, attendance.TokenTaken)
	c.refused(attendance.PutToken{TokenID: 2, Name: "hall", Hash: hash(1)}, attendance.TokenTaken)
	c.refused(attendance.PutToken{TokenID: 3, Name: "none"}, attendance.UnknownToken)
	c.refused(attendance.PutToken{Name: "far", Hash: hash(9), Groups: []uint64{1, 2}}, attendance.UnknownGroup)
	c.refused(attendance.RevokeToken{TokenID: 3}, attendance.UnknownToken)
	if holder(9) != 0 {
		t.Fatal("a refused token can be found")
	}
	// Without a hash the token keeps its own, which does not count as taken.
	c.done(attendance.PutToken{TokenID: 1, Name: "entrance", Groups: []uint64{1}})
	if got := token(1); got.Name != "entrance" || got.Hash != [32]byte(hash(1)) || holder(1) != 1 || got.UpdatedAt != c.now {
		t.Fatalf("%+v", got)
	}
	c.done(attendance.PutToken{TokenID: 1, Name: "entrance", Hash: hash(1)})
	// A new hash replaces the old one.
	c.done(attendance.PutToken{TokenID: 1, Name: "entrance", Hash: hash(3)})
	if holder(1) != 0 || holder(3) != 1 {
		t.Fatalf("old hash finds %d, new one %d", holder(1), holder(3))
	}
	c.done(attendance.RevokeToken{TokenID: 1})
	if got := token(1); !got.Revoked || c.last().Type != attendance.TokenRevoked {
		t.Fatalf("%+v", got)
	}
	c.refused(attendance.PutToken{TokenID: 1, Name: "entrance"}, attendance.UnknownToken) // revocation is final
	if eventsContain(c, string(hash(3))) {
		t.Fatal("a token's hash is in an event")
	}
}

func TestSecrets(t *testing.T) {
	c := newClient(t)
	value := func(b byte) []byte { return append(make([]byte, 15), b) }
	for _, tt := range []struct {
		name     string
		value    byte
		drop     bool
		previous []byte
	}{
		{"the first value has no previous one", 1, false, nil},
		{"the previous value is kept", 2, false, value(1)},
		{"only one previous value is kept", 3, false, value(2)},
		{"the previous value is dropped", 4, true, nil},
		{"a dropped value stays dropped", 5, false, value(4)},
	} {
		id := c.done(attendance.RotateSecret{Name: "session", Value: value(tt.value), DropPrevious: tt.drop})
		var got attendance.Secret
		view(t, c.Machine, func(r *store.ReadTx) {
			var err error
			if got, err = r.Secret("session"); err != nil {
				t.Fatal(err)
			}
		})
		want := attendance.Secret{Name: "session", ID: uint64(tt.value), Value: value(tt.value), Previous: tt.previous, At: c.now}
		if diff := cmp.Diff(want, got); diff != "" || id != want.ID {
			t.Fatalf("%s: id %d\n%s", tt.name, id, diff)
		}
		if c.last().Detail != (attendance.SecretChange{Name: "session", ID: id, Dropped: tt.drop}) || eventsContain(c, string(value(tt.value))) {
			t.Fatalf("%s: event %+v", tt.name, c.last())
		}
	}
	for i := 1; i < attendance.MaxSecrets; i++ {
		c.done(attendance.RotateSecret{Name: "other." + string(rune('a'+i)), Value: value(1)})
	}
	c.refused(attendance.RotateSecret{Name: "one.more", Value: value(1)}, attendance.TooMany)
	c.done(attendance.RotateSecret{Name: "session", Value: value(6)}) // an existing secret can still be rotated
}

func TestParameters(t *testing.T) {
	c := newClient(t)
	for _, p := range paramSets() {
		c.done(attendance.SetParams{Params: p})
		view(t, c.Machine, func(r *store.ReadTx) {
			if diff := cmp.Diff(p, r.Params()); diff != "" {
				t.Fatal(diff)
			}
		})
		if diff := cmp.Diff(attendance.Detail(attendance.ParamsChange{Params: p}), c.last().Detail); diff != "" {
			t.Fatal(diff)
		}
	}
}

func TestSetClockOnlySetsBack(t *testing.T) {
	c := newClient(t)
	c.do(attendance.Audit{Action: "a"})
	// The clock advances by a second when the command is applied.
	c.refused(attendance.SetClock{Clock: c.now + 1_000}, attendance.ClockNotBehind)
	c.refused(attendance.SetClock{Clock: c.now + 2_000}, attendance.ClockNotBehind)
	to := c.now - 5_000
	c.done(attendance.SetClock{Clock: to})
	if m := c.meta(); m.Clock != to || m.SetBack != c.now-to {
		t.Fatalf("clock %d, set back %d", m.Clock, m.SetBack)
	}
	if e := c.last(); e.Detail != (attendance.ClockChange{From: c.now, To: to}) {
		t.Fatalf("%+v", e)
	}
	elapsed := func() attendance.Millis { m := c.meta(); return m.Elapsed() }
	before := elapsed()
	c.now = to - 10_000 // a leader behind the clock does not change it
	c.do(attendance.Audit{Action: "a"})
	if m := c.meta(); m.Clock != to || elapsed() != before {
		t.Fatalf("clock %d, elapsed %d", m.Clock, elapsed())
	}
}

func TestLevel(t *testing.T) {
	c := newClient(t)
	c.done(attendance.SetLevel{Level: attendance.Level})
	c.refused(attendance.SetLevel{Level: attendance.Level - 1}, attendance.LevelFalls)
	if m := c.meta(); m.Level != attendance.Level || m.Seq != 0 {
		t.Fatalf("%+v", m)
	}
	// A higher level stops this binary (see TestUnreadableEntryHaltsWithoutChange).
}

func TestExportMarks(t *testing.T) {
	c := newClient(t)
	marks := func() (m map[string]uint64) {
		view(t, c.Machine, func(r *store.ReadTx) { m = r.Watermarks() })
		return m
	}
	c.do(attendance.Audit{Action: "a"}, attendance.Audit{Action: "a"}, attendance.Audit{Action: "a"})
	c.refused(attendance.PutWatermark{Target: "sql", Seq: 4}, attendance.UnknownSeq)
	c.done(attendance.PutWatermark{Target: "sql", Seq: 3})
	c.done(attendance.PutWatermark{Target: "sql", Seq: 2}) // a database restored from a backup
	c.done(attendance.PutWatermark{Target: "sql", Seq: 2})
	if diff := cmp.Diff(map[string]uint64{"sql": 2}, marks()); diff != "" {
		t.Fatal(diff)
	}
	for i := 1; i < attendance.MaxTargets; i++ {
		c.done(attendance.PutWatermark{Target: fmt.Sprintf("t%d", i)})
	}
	c.refused(attendance.PutWatermark{Target: "more"}, attendance.TooMany)
	c.done(attendance.PutWatermark{Target: "sql", Seq: 3})
	c.done(attendance.PutWatermark{Target: "t1", Retired: true})
	c.done(attendance.PutWatermark{Target: "t1", Retired: true}) // retired before
	c.done(attendance.PutWatermark{Target: "more"})
	if n := len(marks()); n != attendance.MaxTargets {
		t.Fatalf("%d targets", n)
	}
	if c.meta().Seq != 3 {
		t.Fatalf("marks left events: seq %d", c.meta().Seq)
	}
}

// Prune keeps the events that the slowest target needs, and a margin.
func TestPruneWaitsForExports(t *testing.T) {
	c := newClient(t)
	p := attendance.DefaultParams()
	p.ExportMargin = 2
	c.done(attendance.SetParams{Params: p})
	for range 9 {
		c.do(attendance.Audit{Action: "a"})
	}
	floor := c.now // includes all events so far
	c.done(attendance.PutWatermark{Target: "fast", Seq: 10})
	c.done(attendance.PutWatermark{Target: "slow", Seq: 6})
	c.now += p.Deferral + p.Window + p.KeyRetention
	c.refused(attendance.Prune{Floor: floor, ThroughSeq: 5}, attendance.NotExported)
	c.refused(attendance.Prune{Floor: floor, ThroughSeq: 11}, attendance.UnknownSeq)
	c.done(attendance.Prune{Floor: floor})
	c.done(attendance.Prune{Floor: floor, ThroughSeq: 4})
	if m := c.meta(); m.FirstSeq != 5 || m.Floor != floor {
		t.Fatalf("first event %d, floor %d", m.FirstSeq, m.Floor)
	}
	c.done(attendance.PutWatermark{Target: "slow", Retired: true})
	c.refused(attendance.Prune{Floor: floor, ThroughSeq: 9}, attendance.NotExported)
	c.done(attendance.Prune{Floor: floor, ThroughSeq: 8})
	c.done(attendance.PutWatermark{Target: "fast", Retired: true})
	c.done(attendance.Prune{Floor: floor, ThroughSeq: 10})
	if m := c.meta(); m.FirstSeq != 11 || m.Seq != 10 {
		t.Fatalf("events %d … %d", m.FirstSeq, m.Seq)
	}
}

func TestAudit(t *testing.T) {
	c := newClient(t)
	note := attendance.Audit{Action: "backup.taken", Subject: "node n1", Note: "by hand"}
	before := c.rows()
	c.done(note)
	if e := c.last(); e.Type != attendance.AuditNoted || e.Detail != attendance.AuditNote(note) || c.rows() != before {
		t.Fatalf("%+v", e)
	}
}

func TestResolve(t *testing.T) {
	// User 1 is active, user 2 is not, user 3 does not exist.
	setup := func(t *testing.T) *client {
		c := newClient(t)
		c.done(attendance.SetLevel{Level: c.level})
		c.done(person(0, "a@x", student, true))
		c.done(person(0, "b@x", student, false))
		return c
	}
	checkIn := func(c *client, b attendance.CheckIn) attendance.Outcome {
		c.t.Helper()
		b.Kind = attendance.In
		if b.UserID == 0 {
			b.UserID = 1
		}
		return c.do(b)[0]
	}
	resolve := func(c *client, seq uint64, accept bool) attendance.Outcome {
		c.t.Helper()
		return c.do(attendance.Resolve{Seq: seq, Accept: accept, Note: "seen"})[0]
	}
	expect := func(c *client, o attendance.Outcome, status attendance.Status, reason attendance.Reason, typ attendance.EventType) {
		c.t.Helper()
		e := c.event(o.Seq)
		if o.Status != status || o.Reason != reason || e.Type != typ {
			c.t.Fatalf("%s, event %+v; want %s %s, event %s", show(o), e, status, reason, typ)
		}
	}
	open := func(c *client) (seqs []uint64) {
		view(c.t, c.Machine, func(r *store.ReadTx) { seqs = r.Open(0, 100) })
		return seqs
	}
	const old = 8 * attendance.DayMillis
	t.Run("accept a check-in that was too late", func(t *testing.T) {
		c := setup(t)
		review := checkIn(c, attendance.CheckIn{Age: old})
		at := c.now - old
		expect(c, review, attendance.ReviewStatus, attendance.TooOld, attendance.TapReview)
		o := resolve(c, review.Seq, true)
		expect(c, o, attendance.AcceptedStatus, attendance.NoReason, attendance.ReviewAccepted)
		if o.At != at || o.Record == nil || o.Record.ID != o.Seq || o.Record.At != at {
			t.Fatalf("record %s, check-in at %d", show(o), at)
		}
		view(t, c.Machine, func(r *store.ReadTx) {
			by, ok := r.ResolvedBy(review.Seq)
			record, err := r.Record(o.Seq)
			if !ok || by != o.Seq || err != nil || record != *o.Record || r.IsOpen(review.Seq) || r.Meta().Records != 1 {
				t.Fatalf("resolved by %d, record %+v %v", by, record, err)
			}
		})
		c.refused(attendance.Resolve{Seq: review.Seq, Accept: true}, attendance.UnknownReview)
		// The rule applies to it from now on.
		again := checkIn(c, attendance.CheckIn{Age: old})
		expect(c, resolve(c, again.Seq, true), attendance.DuplicateStatus, attendance.NoReason, attendance.ReviewDuplicate)
	})
	t.Run("accept next to a record", func(t *testing.T) {
		c := setup(t)
		won := checkIn(c, attendance.CheckIn{})
		late := checkIn(c, attendance.CheckIn{UserID: 1, WallClock: true, ReceivedAt: c.now + attendance.DayMillis})
		expect(c, late, attendance.ReviewStatus, attendance.ClockSuspect, attendance.TapReview)
		o := resolve(c, late.Seq, true)
		expect(c, o, attendance.DuplicateStatus, attendance.NoReason, attendance.ReviewDuplicate)
		if o.Record.ID != won.Seq || o.Delta != late.At-won.At || len(open(c)) != 0 {
			t.Fatalf("%s, open %v", show(o), open(c))
		}
	})
	t.Run("an earlier check-in lowers the first_seen_at of the record", func(t *testing.T) {
		c := setup(t)
		c.done(person(1, "a@x", student, false))
		review := checkIn(c, attendance.CheckIn{Recorded: true})
		expect(c, review, attendance.ReviewStatus, attendance.InactiveUser, attendance.TapReview)
		c.done(person(1, "a@x", student, true))
		won := checkIn(c, attendance.CheckIn{})
		o := resolve(c, review.Seq, true)
		expect(c, o, attendance.DuplicateStatus, attendance.NoReason, attendance.ReviewDuplicate)
		if o.Record.ID != won.Seq || o.Record.At != won.At || o.Record.FirstSeenAt != review.At || o.Record.UpdatedAt != c.now || o.Delta >= 0 {
			t.Fatalf("%s", show(o))
		}
	})
	t.Run("reject", func(t *testing.T) {
		c := setup(t)
		review := checkIn(c, attendance.CheckIn{Age: old})
		o := resolve(c, review.Seq, false)
		expect(c, o, attendance.DoneStatus, attendance.NoReason, attendance.ReviewRejected)
		if d := c.event(o.Seq).Detail.(attendance.Tap); d.ReviewOf != review.Seq || d.Note != "seen" || o.Record != nil {
			t.Fatalf("%+v", d)
		}
		c.refused(attendance.Resolve{Seq: review.Seq, Accept: true}, attendance.UnknownReview)
		if c.meta().Records != 0 {
			t.Fatal("a rejected review created a record")
		}
	})
	t.Run("a check-in of an inactive user can be accepted", func(t *testing.T) {
		c := setup(t)
		review := checkIn(c, attendance.CheckIn{UserID: 2, Recorded: true})
		expect(c, resolve(c, review.Seq, true), attendance.AcceptedStatus, attendance.NoReason, attendance.ReviewAccepted)
	})
	t.Run("a check-in of an unknown user can be accepted once the user exists", func(t *testing.T) {
		c := setup(t)
		review := checkIn(c, attendance.CheckIn{UserID: 3, Recorded: true})
		expect(c, review, attendance.ReviewStatus, attendance.UnknownUser, attendance.TapReview)
		c.refused(attendance.Resolve{Seq: review.Seq, Accept: true}, attendance.UnknownUser)
		c.done(person(0, "c@x", student, true))
		expect(c, resolve(c, review.Seq, true), attendance.AcceptedStatus, attendance.NoReason, attendance.ReviewAccepted)
	})
	t.Run("a review near the floor cannot be accepted, only rejected", func(t *testing.T) {
		c := setup(t)
		review := checkIn(c, attendance.CheckIn{Age: old})
		p := attendance.DefaultParams()
		c.done(attendance.Prune{Floor: c.now - p.Deferral - p.Window})
		c.refused(attendance.Resolve{Seq: review.Seq, Accept: true}, attendance.TooOld)
		expect(c, resolve(c, review.Seq, false), attendance.DoneStatus, attendance.NoReason, attendance.ReviewRejected)
	})
	t.Run("events that are not reviews", func(t *testing.T) {
		c := setup(t)
		accepted := checkIn(c, attendance.CheckIn{})
		for _, seq := range []uint64{1, accepted.Seq, accepted.Seq + 50} {
			c.refused(attendance.Resolve{Seq: seq, Accept: true}, attendance.UnknownReview)
			c.refused(attendance.Resolve{Seq: seq}, attendance.UnknownReview)
		}
	})
	t.Run("offline claims below level 6", func(t *testing.T) {
		for _, tt := range []struct {
			name    string
			claimed attendance.Millis // before receipt
			accept  bool
			lowered bool
			typ     attendance.EventType
		}{
			{"an earlier claim, accepted", 3_600_000, true, true, attendance.ClaimAccepted},
			{"an earlier claim, rejected", 3_600_000, false, false, attendance.ClaimRejected},
			{"a claim of receipt itself", 0, true, false, attendance.ClaimAccepted},
			{"a later claim never raises", -3_600_000, true, false, attendance.ClaimAccepted},
		} {
			t.Run(tt.name, func(t *testing.T) {
				c := setup(t)
				c.level = attendance.RetentionLevel
				at := c.now + 1_000
				got := checkIn(c, attendance.CheckIn{Offline: true, ClientTime: at - tt.claimed})
				if got.Status != attendance.AcceptedStatus || got.Record.ClaimedAt != at-tt.claimed || !got.Record.Offline {
					t.Fatalf("%s", show(got))
				}
				if diff := cmp.Diff([]uint64{got.Seq}, open(c)); diff != "" {
					t.Fatal(diff)
				}
				c.level = attendance.Level
				o := resolve(c, got.Seq, tt.accept)
				expect(c, o, attendance.DoneStatus, attendance.NoReason, tt.typ)
				want := at
				if tt.lowered {
					want = at - tt.claimed
				}
				var record attendance.Record
				view(t, c.Machine, func(r *store.ReadTx) {
					var err error
					if record, err = r.Record(got.Seq); err != nil {
						t.Fatal(err)
					}
				})
				if record.FirstSeenAt != want || record.At != at || *o.Record != record || c.meta().Records != 1 {
					t.Fatalf("record %+v, want first seen at %d; %s", record, want, show(o))
				}
				c.refused(attendance.Resolve{Seq: got.Seq, Accept: true}, attendance.UnknownReview)
			})
		}
	})
}

// Subscribers get the committed events and no others.
func TestCommitHasTheEventsOfItsEntry(t *testing.T) {
	c := newClient(t)
	var got []string
	c.Subscribe(func(m Commit) { got = append(got, fmt.Sprintf("%d: %d…%d", m.Index, m.FirstSeq, m.LastSeq())) })
	c.do(person(0, "a@x", student, true), person(0, "a@x", student, true))
	c.do(attendance.PutWatermark{Target: "a"})
	c.do(attendance.Audit{Action: "a"})
	if diff := cmp.Diff([]string{"1: 1…2", "2: 3…2", "3: 3…3"}, got); diff != "" {
		t.Fatal(diff)
	}
}

// A configuration changes only the applied index.
func TestConfigureAdvancesTheAppliedIndex(t *testing.T) {
	c := newClient(t)
	c.do(attendance.Audit{Action: "a"})
	if err := c.Configure(2, 1, []byte("who")); err != nil {
		t.Fatal(err)
	}
	if err := c.Configure(1, 1, []byte("old")); err != nil {
		t.Fatal(err)
	}
	view(t, c.Machine, func(r *store.ReadTx) {
		if m := r.Meta(); m.Applied != 2 || string(r.Configuration()) != "who" {
			t.Fatalf("applied %d, configuration %q", m.Applied, r.Configuration())
		}
	})
	c.index++
	c.done(attendance.Audit{Action: "a"})
}

// A live key needs its event: a later Prune without a seq must not delete the events of an earlier
// Prune before their keys have expired.
func TestPruneKeepsEventsOfLiveKeys(t *testing.T) {
	c := newClient(t)
	c.done(person(0, "a@x", student, true))
	p := attendance.DefaultParams()
	checkIn := command(attendance.CheckIn{UserID: 1, Kind: attendance.In})
	checkIn.Key = "k"
	first := c.send(checkIn)
	// Deletes nothing yet: the floor is K below what the rule needs.
	c.done(attendance.Prune{Floor: c.now - p.Deferral - p.Window - p.KeyRetention, ThroughSeq: first.Seq})
	c.now += p.KeyRetention - 10_000 // the key is still live
	c.done(attendance.Prune{Floor: c.now - p.Deferral - p.Window})
	again := c.send(checkIn)
	if !again.Replayed || again.Seq != first.Seq {
		t.Fatalf("%s", show(again))
	}
}

// Every command of an entry is decided at the proposal time of the entry, also after a SetClock:
// clock = max(clock, proposed_at) is a step of each command.
func TestClockAdvancesBeforeEachCommand(t *testing.T) {
	c := newClient(t)
	c.done(person(0, "a@x", student, true))
	o := c.do(attendance.SetClock{Clock: c.now - 60_000}, attendance.CheckIn{UserID: 1, Kind: attendance.In})
	if o[1].Status != attendance.AcceptedStatus || o[1].At != c.now {
		t.Fatalf("check-in received now: %s", show(o[1]))
	}
}

// A shorter retention applies to the next command of the same entry.
func TestShorterRetentionAppliesToTheNextCommand(t *testing.T) {
	c := newClient(t)
	c.done(person(0, "a@x", student, true))
	checkIn := command(attendance.CheckIn{UserID: 1, Kind: attendance.In})
	checkIn.Key = "k"
	c.send(checkIn)
	c.now += 3_600_000
	p := attendance.DefaultParams()
	p.Window, p.Skew, p.Deferral, p.KeyRetention = 1_000, 0, 1_000, 2_000
	if o := c.send(command(attendance.SetParams{Params: p}), checkIn); o.Replayed || o.Status != attendance.AcceptedStatus {
		t.Fatalf("the key has expired, but the outcome is %s", show(o))
	}
}

// send applies commands as one entry and returns the last outcome.
func (c *client) send(commands ...attendance.Command) attendance.Outcome {
	c.t.Helper()
	c.index++
	c.now += 1_000
	e := attendance.Entry{
		Level: c.level, Salt: attendance.Salt{1}, Cluster: testCluster, ProposedAt: c.now, Commands: commands,
	}
	out, err := c.Apply(entries(c.t, []step{{index: c.index, entry: e}}))
	if err != nil {
		c.t.Fatalf("%+v: %v", commands, err)
	}
	return out[0][len(commands)-1]
}

// A retry gets the first outcome even if the existing record of a duplicate was deleted in between.
// Here a review of three weeks ago is resolved today.
func TestRetryAfterTheRecordIsDeleted(t *testing.T) {
	c := newClient(t)
	c.done(person(0, "a@x", student, true))
	won := c.do(attendance.CheckIn{UserID: 1, Kind: attendance.In})[0]
	at := c.now
	c.now += 20 * attendance.DayMillis
	review := c.do(attendance.CheckIn{UserID: 1, Kind: attendance.In, Age: c.now + 1_000 - at - 5_000})[0]
	resolve := command(attendance.Resolve{Seq: review.Seq, Accept: true})
	resolve.Key = "k"
	first := c.send(resolve)
	p := attendance.DefaultParams()
	c.done(attendance.Prune{Floor: c.now - p.Deferral - p.Window - p.KeyRetention, ThroughSeq: won.Seq})
	again := c.send(resolve)
	again.Replayed = false
	if !reflect.DeepEqual(again, first) {
		t.Fatalf("%s\nthen %s", show(first), show(again))
	}
}

func TestResponsibleTeacherCannotBecomeStudent(t *testing.T) {
	c := newClient(t)
	c.done(person(0, "boss@x", admin, true))
	c.done(person(0, "a@x", teacher, true))
	c.done(attendance.PutGroup{Name: "X", Kind: attendance.Class, AddTeachers: []uint64{2}})
	if o := c.do(person(2, "a@x", student, true))[0]; o.Reason != attendance.NotATeacher {
		t.Fatalf("%s", show(o))
	}
	c.done(attendance.PutGroup{GroupID: 1, Name: "X", Kind: attendance.Class, RemoveTeachers: []uint64{2}})
	c.done(person(2, "a@x", student, true))
}

// Watermarks are checked again when events are deleted: a watermark may have fallen, or a target may be new.
func TestDeletionWaitsForCurrentExportMarks(t *testing.T) {
	c := newClient(t)
	p := attendance.DefaultParams()
	p.ExportMargin = 0
	c.done(attendance.SetParams{Params: p})
	for range 300 {
		c.do(attendance.Audit{Action: "a"})
	}
	floor := c.now
	c.now += p.Deferral + p.Window + p.KeyRetention
	c.done(attendance.PutWatermark{Target: "sql", Seq: 300})
	c.done(attendance.Prune{Floor: floor, ThroughSeq: 300})
	first := c.meta().FirstSeq
	if first == 1 || first > 100 {
		t.Fatalf("one entry deletes too many events: first event %d", first)
	}
	c.done(attendance.PutWatermark{Target: "sql", Seq: 100}) // restored from a backup
	for range 10 {
		c.do(attendance.Audit{Action: "a"})
	}
	if first := c.meta().FirstSeq; first != 101 {
		t.Fatalf("first event %d, the target needs 101", first)
	}
}

func TestRetentionContinuesAfterAWrongClock(t *testing.T) {
	c := newClient(t)
	c.do(attendance.Audit{Action: "a"})
	right := c.now
	c.now += 3_000 * attendance.DayMillis
	c.do(attendance.Audit{Action: "wrong"})
	c.now = right
	p := attendance.DefaultParams()
	// The leader's clock is right again, but the replicated one is not.
	c.now += 3_000*attendance.DayMillis + 1
	c.do(attendance.SetClock{Clock: right})
	for range 40 {
		c.now += attendance.DayMillis
		c.do(attendance.Audit{Action: "a"})
	}
	seq := c.meta().Seq
	c.done(attendance.Prune{Floor: c.meta().Clock - p.Deferral - p.Window - p.KeyRetention, ThroughSeq: seq - 20})
	c.do(attendance.Audit{Action: "a"})
	if m := c.meta(); m.FirstSeq != seq-19 {
		t.Fatalf("first event %d, want %d", m.FirstSeq, seq-19)
	}
}

// The record of a review names the node that received the check-in, not the node at which the
// administrator accepted it.
func TestAcceptedReviewKeepsTheReceivingNode(t *testing.T) {
	c := newClient(t)
	c.done(person(0, "a@x", student, true))
	p := attendance.DefaultParams()
	checkIn := command(attendance.CheckIn{UserID: 1, Kind: attendance.In, Age: p.Deferral + 1})
	checkIn.Node = "gate"
	c.now += 30 * attendance.DayMillis
	review := c.send(checkIn)
	resolve := command(attendance.Resolve{Seq: review.Seq, Accept: true})
	resolve.Node = "office"
	out := c.send(resolve)
	if out.Status != attendance.AcceptedStatus || out.Record.Node != "gate" {
		t.Fatalf("%s", show(out))
	}
}

// Below level 6, an offline check-in that claims an earlier time than the record needs a review, even if it is a
// duplicate. This test guards stored data; see storedlog_test.go.
func TestStoredLogReviewsTheEarlierClaimOfADuplicate(t *testing.T) {
	c := newClient(t)
	c.done(person(0, "a@x", student, true))
	c.level = attendance.RetentionLevel
	live := c.do(attendance.CheckIn{UserID: 1, Kind: attendance.In})[0]
	claimed := live.At - 3_600_000
	late := c.do(attendance.CheckIn{UserID: 1, Kind: attendance.In, Offline: true, ClientTime: claimed})[0]
	if late.Status != attendance.DuplicateStatus {
		t.Fatalf("%s", show(late))
	}
	out := c.do(attendance.Resolve{Seq: late.Seq, Accept: true})[0]
	if out.Status != attendance.DoneStatus || out.Record.ID != live.Record.ID || out.Record.FirstSeenAt != claimed {
		t.Fatalf("%s", show(out))
	}
	// A claim that is not earlier needs no review.
	again := c.do(attendance.CheckIn{UserID: 1, Kind: attendance.In, Offline: true, ClientTime: c.now})[0]
	c.refused(attendance.Resolve{Seq: again.Seq, Accept: true}, attendance.UnknownReview)
}

// bbolt's cursor fails on pages that were emptied in the same transaction. Deletion and a late
// decision in one batch must see the same neighbours as in separate ones. This once accepted a
// check-in twice.
func TestDeletionInABatchHidesNoNeighbour(t *testing.T) {
	const users = 240
	day := attendance.Millis(20_600) * attendance.DayMillis
	var late []attendance.Outcome
	for _, together := range []bool{false, true} {
		m := newMachine(t, Options{})
		t.Cleanup(func() { m.close(t) })
		index := uint64(0)
		entry := func(at attendance.Millis, commands ...attendance.Command) step {
			index++
			return step{index: index, entry: attendance.Entry{Level: attendance.Level, Salt: attendance.Salt{1}, Cluster: testCluster, ProposedAt: at, Commands: commands}}
		}
		var before []step
		for u := range users {
			before = append(before, entry(day, putUser(0, u, true)))
		}
		for u := range users {
			before = append(before, entry(day+5*60_000, command(attendance.CheckIn{UserID: uint64(u + 1), Kind: attendance.In})))
		}
		const a = 120
		before = append(before,
			entry(day+306*60_000, command(attendance.CheckIn{UserID: a, Kind: attendance.In})),
			entry(day+2*attendance.DayMillis, command(attendance.CheckIn{UserID: a + 1, Kind: attendance.In})))
		now := day + 40*attendance.DayMillis
		before = append(before, entry(now, command(attendance.CheckIn{
			UserID: a, Kind: attendance.In, Age: now - (day + 309*60_000), Recorded: true,
		})))
		review := uint64(len(before))
		batch := []step{entry(now, command(attendance.Prune{Floor: day + 300*60_000, ThroughSeq: 2 * users}))}
		for range 10 {
			batch = append(batch, entry(now, command(attendance.Audit{Action: "a"})))
		}
		batch = append(batch, entry(now, command(attendance.Resolve{Seq: review, Accept: true})))
		for _, s := range before {
			if _, err := m.Apply(entries(t, []step{s})); err != nil {
				t.Fatal(err)
			}
		}
		if together {
			out, err := m.Apply(entries(t, batch))
			if err != nil {
				t.Fatal(err)
			}
			late = append(late, out[len(out)-1][0])
			continue
		}
		for _, s := range batch {
			out, err := m.Apply(entries(t, []step{s}))
			if err != nil {
				t.Fatal(err)
			}
			if s.index == index {
				late = append(late, out[0][0])
			}
		}
	}
	for _, o := range late {
		if o.Status != attendance.DuplicateStatus {
			t.Errorf("three minutes after a record: %s", show(o))
		}
	}
}

// The event lists added and removed users in the same order on every node.
func TestGroupChangeListsUsersInOrder(t *testing.T) {
	c := newClient(t)
	var ids []uint64
	for i := range 8 {
		ids = append(ids, c.done(person(0, fmt.Sprintf("u%d@x", i), teacher, true)))
	}
	for _, b := range []attendance.PutGroup{
		{Name: "X", Kind: attendance.Class, AddMembers: ids, AddTeachers: ids},
		{GroupID: 1, Name: "X", Kind: attendance.Class, RemoveMembers: ids, RemoveTeachers: ids},
	} {
		c.done(b)
		view(t, c.Machine, func(r *store.ReadTx) {
			e, err := r.Event(r.Meta().Seq)
			if err != nil {
				t.Fatal(err)
			}
			d := e.Detail.(attendance.GroupChange)
			if got := [][]uint64{d.AddedMembers, d.AddedTeachers, d.RemovedMembers, d.RemovedTeachers}; !reflect.DeepEqual(got,
				[][]uint64{b.AddMembers, b.AddTeachers, b.RemoveMembers, b.RemoveTeachers}) {
				t.Errorf("%v", got)
			}
		})
	}
}

func TestPairingCodeIsValidOnceForTenMinutes(t *testing.T) {
	c := newClient(t)
	put := func(id uint64, hash byte) attendance.PutToken {
		return attendance.PutToken{TokenID: id, Name: "hall", Hash: bytes.Repeat([]byte{hash}, 32), Scope: attendance.DisplayScope}
	}
	c.do(put(0, 1), put(0, 2), put(0, 3))
	end := c.now + attendance.PairingTime
	c.done(attendance.PutToken{TokenID: 1, Name: "lobby"}) // keeps the code and the scope
	c.done(put(1, 4))
	c.refused(put(1, 5), attendance.UnknownToken)

	c.now = end - 1_001 // the next entry is one second later
	c.done(put(2, 6))
	c.now = end - 1_000
	c.refused(put(3, 7), attendance.UnknownToken)
}

func TestSettingTheClockBackDoesNotExtendAPairingCode(t *testing.T) {
	c := newClient(t)
	id := c.done(attendance.PutToken{Name: "hall", Hash: bytes.Repeat([]byte{1}, 32), Scope: attendance.DisplayScope})
	c.now -= 3_600_000
	c.done(attendance.SetClock{Clock: c.now})
	c.now += attendance.PairingTime
	c.refused(attendance.PutToken{TokenID: id, Name: "hall", Hash: bytes.Repeat([]byte{2}, 32)}, attendance.UnknownToken)

	id = c.done(attendance.PutToken{Name: "hall", Hash: bytes.Repeat([]byte{3}, 32), Scope: attendance.DisplayScope})
	c.done(attendance.PutToken{TokenID: id, Name: "hall", Hash: bytes.Repeat([]byte{4}, 32)})
}
