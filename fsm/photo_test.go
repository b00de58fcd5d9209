package fsm

import (
	"bytes"
	"context"
	"math/rand/v2"
	"os"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

// imageOf returns size random bytes, which differ for each seed.
func imageOf(seed byte, size int) []byte {
	image := make([]byte, size)
	_, _ = rand.NewChaCha8([32]byte{seed}).Read(image) // It never fails.
	return image
}

// sendPhoto sends all commands of a photo like the command from, and returns the first reason for a refusal.
func (c *client) sendPhoto(from attendance.Command, note uint64, image []byte) attendance.Reason {
	c.t.Helper()
	parts, finish := attendance.SplitPhoto(note, image)
	for _, part := range parts {
		from.Body = part
		if o := c.send(from); o.Reason != attendance.NoReason {
			return o.Reason
		}
	}
	from.Body = finish
	return c.send(from).Reason
}

// addPhoto sends a photo that must be stored.
func (c *client) addPhoto(note uint64, image []byte) {
	c.t.Helper()
	if reason := c.sendPhoto(command(nil), note, image); reason != attendance.NoReason {
		c.t.Fatalf("the photo of note %d is refused: %s", note, reason)
	}
}

// wantPhoto checks the state and the image of a note's photo, and the consistency of all rows.
func (c *client) wantPhoto(note uint64, state attendance.PhotoState, image []byte) (p attendance.Photo) {
	c.t.Helper()
	view(c.t, c.Machine, func(r *store.ReadTx) {
		stored, err := r.PhotoImage(note)
		if err != nil {
			c.t.Fatal(err)
		}
		if p, err = r.Photo(note); err != nil || p.State != state || !bytes.Equal(stored, image) {
			c.t.Fatalf("photo %+v with %d bytes, %v; want state %d with %d", p, len(stored), err, state, len(image))
		}
	})
	if err := c.State().Check(); err != nil {
		c.t.Fatal(err)
	}
	return p
}

// changeNote stores a new version of a note.
func (c *client) changeNote(id uint64, change func(*attendance.Note)) {
	c.t.Helper()
	f := c.note(id)
	n, _ := f.Content.(attendance.Note)
	change(&n)
	c.done(attendance.PutFact{ID: id, Seq: f.Seq, Content: n.Entered()})
}

func (c *client) note(id uint64) (f attendance.Fact) {
	c.t.Helper()
	view(c.t, c.Machine, func(r *store.ReadTx) {
		var err error
		if f, err = r.Fact(attendance.NoteFact, id); err != nil {
			c.t.Fatal(err)
		}
	})
	return f
}

// newLetters returns a client with the pupils 2 and 3 and no coordinates, so that only photos cause a purge.
func newLetters(t *testing.T) (*client, attendance.Day) {
	c := newClient(t)
	c.done(attendance.SetLevel{Level: attendance.Level})
	c.done(person(0, "admin@x.id", attendance.Admin, true))
	c.do(person(0, "a@x.id", attendance.Student, true), person(0, "b@x.id", attendance.Student, true))
	var today attendance.Day
	view(t, c.Machine, func(r *store.ReadTx) { today = r.DayAt(c.now) })
	return c, today
}

func (c *client) purgeIndex() (index uint64) {
	view(c.t, c.Machine, func(r *store.ReadTx) { index = r.Retention().PurgeIndex })
	return index
}

func TestStoredLogRevivesAnExpiredPhotoWithItsNote(t *testing.T) {
	wantRuleChange(t, attendance.ExpiredPhotoLevel, "false", "true", func(level uint32) any {
		c := newGateAt(t, level)
		today := query(c, func(r *store.ReadTx) (attendance.Day, error) { return r.DayAt(c.now), nil })
		note, image := c.done(sickOn(2, today, attendance.Requested)), imageOf(1, 10)
		c.addPhoto(note, image)

		c.now += attendance.UndecidedPhotoDays * attendance.DayMillis
		c.changeNote(note, func(n *attendance.Note) { n.State = attendance.Approved })
		return c.wantPhoto(note, attendance.PhotoStored, image).IsExpired(today + attendance.UndecidedPhotoDays)
	})
}

func TestPhotoIsStoredOnlyWhenWholeAndIsInNoEvent(t *testing.T) {
	c, today := newLetters(t)
	note := c.done(sickOn(2, today, attendance.Approved))
	image, before := imageOf(1, attendance.MaxPhotoBytes), c.meta().Seq
	parts, finish := attendance.SplitPhoto(note, image)

	for _, part := range parts[:len(parts)-1] {
		c.do(part, part)
	}
	c.refused(finish, attendance.FactChanged)
	c.done(parts[len(parts)-1])
	c.wantPhoto(note, attendance.PhotoArriving, image)
	c.done(finish)
	c.done(parts[0]) // A delayed repetition changes nothing.
	if p := c.wantPhoto(note, attendance.PhotoStored, image); p.Uploads != 1 {
		t.Errorf("%d uploads, want 1", p.Uploads)
	}

	want := attendance.AuditNote{Action: attendance.PhotoAddedAction, Subject: "note:1"}
	if e := c.last(); e.Detail != want || want.PhotoNote() != note || e.Seq != before+2 {
		t.Errorf("event %d is %+v, want only a refusal and %+v", e.Seq, e.Detail, want)
	}

	c.machine = viaBackup(t, c.machine)
	c.wantPhoto(note, attendance.PhotoStored, image)
}

func TestNewUploadReplacesOnlyAnUnfinishedOne(t *testing.T) {
	c, today := newLetters(t)
	note := c.done(sickOn(2, today, attendance.Approved))
	parts, finish := attendance.SplitPhoto(note, imageOf(1, 3*attendance.PhotoPartBytes))
	c.do(parts[0], parts[1])

	second := imageOf(2, 100)
	c.addPhoto(note, second)
	for i, want := range []attendance.Reason{attendance.PhotoExists, attendance.FactChanged} {
		if o := c.do(parts[i])[0]; o.Reason != want {
			t.Errorf("part %d of the first upload: %q, want %q", i, o.Reason, want)
		}
	}
	c.refused(finish, attendance.FactChanged)
	c.wantPhoto(note, attendance.PhotoStored, second)
}

func TestPhotoExpires(t *testing.T) {
	decide := func(state attendance.NoteState) func(*attendance.Note) {
		return func(n *attendance.Note) { n.State = state }
	}
	extend := func(n *attendance.Note) { n.Last += 9 }
	edit := func(n *attendance.Note) { n.Text = "demam" }
	for name, tt := range map[string]struct {
		state  attendance.NoteState
		change func(*attendance.Note) // five days later
		want   attendance.Day         // days after the note's first day
	}{
		"approved at once": {attendance.Approved, nil, 30},
		"approved later":   {attendance.Requested, decide(attendance.Approved), 35},
		"refused later":    {attendance.Requested, decide(attendance.Refused), 35},
		"withdrawn":        {attendance.Requested, decide(attendance.Withdrawn), 35},
		"extended":         {attendance.Approved, extend, 39},
		"text edited":      {attendance.Approved, edit, 30},
		"undecided":        {attendance.Requested, extend, 90},
		"approval undone":  {attendance.Approved, decide(attendance.Requested), 95},
	} {
		t.Run(name, func(t *testing.T) {
			c, today := newLetters(t)
			note, image := c.done(sickOn(2, today, tt.state)), imageOf(1, 9000)
			c.addPhoto(note, image)
			c.pruneAfter(5 * attendance.DayMillis)
			if tt.change != nil {
				c.changeNote(note, tt.change)
			}

			c.pruneAfter(attendance.Millis(tt.want-6) * attendance.DayMillis)
			c.wantPhoto(note, attendance.PhotoStored, image)
			if c.purgeIndex() != 0 {
				t.Error("a purge is due before the expiry")
			}

			before := c.index
			c.pruneAfter(attendance.DayMillis)
			got := c.wantPhoto(note, attendance.PhotoDeleted, nil)
			want := attendance.Photo{NoteID: note, UserID: 2, State: got.State, Uploads: 1, DeleteOn: today + tt.want}
			if got != want || c.purgeIndex() <= before {
				t.Errorf("%+v with purge index %d, want %+v after %d", got, c.purgeIndex(), want, before)
			}
			if reason := c.sendPhoto(command(nil), note, image); reason != attendance.PhotoTooLate {
				t.Errorf("another photo: %q", reason)
			}
		})
	}
}

func TestLatePhotoExpiresFromTheDecision(t *testing.T) {
	c, today := newLetters(t)
	first, second := c.done(sickOn(2, today, attendance.Approved)), c.done(sickOn(3, today, attendance.Approved))
	c.now += 29 * attendance.DayMillis
	c.changeNote(first, func(n *attendance.Note) { n.Text = "demam" })
	c.addPhoto(first, []byte{1})
	if p := c.wantPhoto(first, attendance.PhotoStored, []byte{1}); p.DeleteOn != today+30 {
		t.Errorf("deleted on %s, want %s", p.DeleteOn, today+30)
	}

	c.now += attendance.DayMillis
	if reason := c.sendPhoto(command(nil), second, []byte{1}); reason != attendance.PhotoTooLate {
		t.Errorf("after 30 days: %q", reason)
	}
}

func TestPhotoFromAWrongClockIsNotKeptLonger(t *testing.T) {
	c, today := newLetters(t)
	c.now += year
	note := c.done(sickOn(2, today, attendance.Approved))
	c.addPhoto(note, []byte{1})
	c.now -= year
	c.done(attendance.SetClock{Clock: c.now})
	if p := c.wantPhoto(note, attendance.PhotoStored, []byte{1}); p.DeleteOn != today+30 {
		t.Errorf("deleted on %s, want %s", p.DeleteOn, today+30)
	}
}

func TestDeletedPhotoLeavesTheFile(t *testing.T) {
	for name, tt := range map[string]struct {
		act   func(c *client, note uint64)
		state attendance.PhotoState
		wait  attendance.Millis // until the purge
	}{
		"erasure": {func(c *client, _ uint64) { c.erase(2) }, attendance.PhotoDeleted, 0},
		"removal": {
			func(c *client, note uint64) { c.done(attendance.PutPhoto{NoteID: note, Remove: true}) },
			attendance.PhotoRemoved, attendance.DayMillis,
		},
		"deleted note": {
			func(c *client, note uint64) {
				c.done(attendance.DeleteFact{Kind: attendance.NoteFact, ID: note, Seq: c.note(note).Seq})
			},
			0, attendance.DayMillis,
		},
		"note of another person": {
			func(c *client, note uint64) { c.changeNote(note, func(n *attendance.Note) { n.UserID = 3 }) },
			0, attendance.DayMillis,
		},
	} {
		t.Run(name, func(t *testing.T) {
			c, today := newLetters(t)
			note, other := c.done(sickOn(2, today, attendance.Approved)), c.done(sickOn(3, today, attendance.Approved))
			image, kept := imageOf(1, 50_000), imageOf(2, 50_000)
			c.addPhoto(note, image)
			c.addPhoto(other, kept)

			tt.act(c, note)
			c.wantPhoto(note, tt.state, nil)
			c.wantPhoto(other, attendance.PhotoStored, kept)
			c.pruneAfter(0)
			if (c.purgeIndex() != 0) != (tt.wait == 0) {
				t.Errorf("the purge index is %d on the same day", c.purgeIndex())
			}
			c.pruneAfter(tt.wait)
			if c.purgeIndex() == 0 {
				t.Fatal("no purge is due")
			}

			if err := c.State().Wipe(context.Background()); err != nil {
				t.Fatal(err)
			}
			file, err := os.ReadFile(c.path)
			if err != nil || !bytes.Contains(file, kept[:64]) {
				t.Fatalf("the file lacks the other photo: %v", err)
			}
			for at := 0; at+32 < len(image); at += 1000 {
				if bytes.Contains(file, image[at:at+32]) {
					t.Fatalf("the file still has byte %d of the photo", at)
				}
			}
		})
	}
}

func TestUnfinishedUploadIsDeletedAndForgotten(t *testing.T) {
	c, today := newLetters(t)
	note, image := c.done(sickOn(2, today, attendance.Requested)), imageOf(1, 9000)
	parts, _ := attendance.SplitPhoto(note, image)
	c.done(parts[0])
	c.pruneAfter(attendance.DayMillis)
	c.wantPhoto(note, attendance.PhotoArriving, parts[0].Data)
	c.pruneAfter(attendance.DayMillis)
	c.wantPhoto(note, attendance.PhotoRemoved, nil)
	c.addPhoto(note, image)
}

func TestGuardianSendsPhotosOnlyForOwnRequests(t *testing.T) {
	c, request := newFamily(t)
	own, day := c.send(request).ID, c.tap(3).Day
	for name, note := range map[string]uint64{
		"another pupil":    c.done(sickOn(1, day, attendance.Requested)),
		"a teacher's note": c.done(sickOn(2, day, attendance.Approved)),
		"no note":          99,
	} {
		if reason := c.sendPhoto(request, note, []byte{1}); reason != attendance.UnknownFact {
			t.Errorf("%s: %q", name, reason)
		}
	}
	if reason := c.sendPhoto(request, own, []byte{1}); reason != attendance.NoReason {
		t.Fatalf("the own request: %q", reason)
	}

	const fathersPhone = "6285700007890"
	c.done(guardianOf(2, "Sugeng", fathersPhone))
	request.Body = attendance.PutPhoto{NoteID: own, Remove: true}
	father := request
	father.Sender.SignIn = firstLink.SignIn(fathersPhone)
	if o := c.send(father); o.Reason != attendance.UnknownFact {
		t.Errorf("removal by the other guardian: %+v", o)
	}
	if o := c.send(request); o.Reason != attendance.NoReason {
		t.Errorf("removal by the sender: %+v", o)
	}

	c.done(attendance.DeactivateUser{UserID: 2})
	if reason := c.sendPhoto(request, own, []byte{2}); reason != attendance.SignInEnded {
		t.Errorf("after the session has ended: %q", reason)
	}
}

func TestPhotoLimitsOfANoteAndAFamily(t *testing.T) {
	c, request := newFamily(t)
	first := c.send(request).ID
	for i := range attendance.MaxPhotoUploads {
		c.addPhoto(first, []byte{byte(i)})
		c.done(attendance.PutPhoto{NoteID: first, Remove: true})
	}
	if reason := c.sendPhoto(request, first, []byte{9}); reason != attendance.TooManyPhotos {
		t.Errorf("one more photo for a note: %q", reason)
	}

	for i := range attendance.MaxFamilyPhotos + 1 {
		want := attendance.NoReason
		if i == attendance.MaxFamilyPhotos {
			want = attendance.TooManyPhotos
		}
		if reason := c.sendPhoto(request, c.send(request).ID, []byte{1}); reason != want {
			t.Fatalf("photo %d of a family: %q, want %q", i+1, reason, want)
		}
	}
}

// A first part reserves the size of its photo, so the test fills the school without storing 100 MiB.
func TestPhotoLimitsOfTheStaffAndTheSchool(t *testing.T) {
	c, today := newLetters(t)
	parts, _ := attendance.SplitPhoto(0, make([]byte, attendance.MaxPhotoBytes))
	stored := 0
	for {
		teacher := c.done(attendance.PutUser{Name: "Guru", Role: attendance.Teacher, Active: new(true)})
		var commands []attendance.Command
		for range attendance.MaxStaffPhotos + 1 {
			commands = append(commands, command(sickOn(2, today, attendance.Approved)))
		}
		firstNote := c.send(commands...).ID - attendance.MaxStaffPhotos

		for i := range attendance.MaxStaffPhotos + 1 {
			parts[0].NoteID = firstNote + uint64(i)
			part := command(parts[0])
			part.Principal = attendance.Principal{Kind: attendance.UserPrincipal, ID: teacher}
			want := attendance.NoReason
			if i == attendance.MaxStaffPhotos {
				want = attendance.TooManyPhotos
			}
			if stored == attendance.MaxSchoolPhotoBytes/attendance.MaxPhotoBytes {
				want = attendance.PhotosFull
			}
			if o := c.send(part); o.Reason != want {
				t.Fatalf("photo %d of a teacher, after %d: %q, want %q", i+1, stored, o.Reason, want)
			}

			switch want {
			case attendance.NoReason:
				stored++
			case attendance.PhotosFull:
				if steps := c.pruneAfter(2 * attendance.DayMillis); steps <= stored/photosPerStep {
					t.Errorf("%d photos expire in %d steps", stored, steps)
				}
				c.addPhoto(parts[0].NoteID, []byte{1})
				return
			}
		}
	}
}
