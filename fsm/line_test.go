package fsm

import (
	"slices"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

const (
	aSerial  = "CKJF1"
	aPIN     = "pin4711"
	aMachine = 3
)

func putMachine(serial string) attendance.PutToken {
	hash := attendance.MachineHash(serial)
	return attendance.PutToken{Name: "wall", Hash: hash[:], Scope: attendance.MachineScope, Serial: serial}
}

// newWall returns a client of a school with a gate and a machine, in which user 2 has aPIN.
func newWall(t *testing.T) *client {
	t.Helper()
	return newWallAt(t, attendance.Level)
}

// newWallAt is newWall at a level.
func newWallAt(t *testing.T, level uint32) *client {
	t.Helper()
	c := newGateAt(t, level)
	c.done(putMachine(aSerial))
	c.done(identify(2, attendance.MachinePIN, aPIN))
	return c
}

// lineAt returns an arrival with a time in the default zone.
func lineAt(pin string, at attendance.Millis) attendance.MachineLine {
	return attendance.MachineLine{PIN: pin, Wall: at + attendance.DefaultParams().Zone.Offset(at), Kind: attendance.In}
}

func (c *client) fromDevice(device uint64, key string, b attendance.Body) attendance.Outcome {
	c.t.Helper()
	return c.send(attendance.Command{
		Principal: attendance.Principal{Kind: attendance.DevicePrincipal, ID: device}, Key: key, Node: "n1", Body: b,
	})
}

func (c *client) checkInLine(l attendance.MachineLine) attendance.Outcome {
	c.t.Helper()
	at := attendance.DefaultParams().Zone.Instant(l.Wall)
	var machine attendance.Token
	view(c.t, c.Machine, func(r *store.ReadTx) { machine, _ = r.Token(aMachine) })
	return c.fromDevice(aMachine, l.Key(machine), attendance.CheckIn{Badge: l.Badge(), Kind: l.Kind, ClientTime: at, ClaimTrusted: true})
}

func (c *client) upload(lines ...attendance.MachineLine) {
	c.t.Helper()
	if o := c.fromDevice(aMachine, "", attendance.Upload{Lines: lines}); o.Status != attendance.DoneStatus {
		c.t.Fatalf("upload: %+v", o)
	}
}

func (c *client) decideLines(accept bool, lines ...attendance.MachineLine) {
	c.t.Helper()
	c.done(attendance.DecideLines{MachineID: aMachine, Accept: accept, Lines: lines})
}

// wantBundle fails unless the bundle has exactly the lines, and counts them.
func (c *client) wantBundle(want ...attendance.MachineLine) {
	c.t.Helper()
	view(c.t, c.Machine, func(r *store.ReadTx) {
		var got []attendance.MachineLine
		for l, err := range r.Bundle(aMachine, "") {
			if err != nil {
				c.t.Fatal(err)
			}
			got = append(got, l.MachineLine)
		}
		if m, err := r.Machine(aMachine); err != nil || !slices.Equal(got, want) || int(m.Waiting) != len(want) {
			c.t.Errorf("bundle %+v of size %d, want %+v: %v", got, m.Waiting, want, err)
		}
	})
}

func TestLineIsDecidedOnceOnEveryPath(t *testing.T) {
	paths := map[string]func(*client, attendance.MachineLine){
		"check-in": func(c *client, l attendance.MachineLine) { c.checkInLine(l) },
		"bundle": func(c *client, l attendance.MachineLine) {
			c.upload(l, l)
			c.decideLines(true, l, l)
		},
		"bundle overtaken by a check-in": func(c *client, l attendance.MachineLine) {
			c.upload(l)
			c.checkInLine(l)
			l.Kind = attendance.Out
			c.decideLines(true, l)
		},
	}
	for firstName, first := range paths {
		for secondName, second := range paths {
			t.Run(firstName+", then "+secondName, func(t *testing.T) {
				c := newWall(t)
				at := c.now - 3_600_000
				line := lineAt(aPIN, at)
				first(c, line)
				line.Kind = attendance.Out // the schedule has changed, so the rule finds no duplicate
				second(c, line)
				c.now += 30 * attendance.DayMillis // the key has expired
				second(c, line)
				if got := c.arrivals(2); !slices.Equal(got, []attendance.Millis{at}) {
					t.Errorf("records at %v, want one at %d", got, at)
				}
				c.wantBundle()
				c.wantUnknown(at, 0)
			})
		}
	}
}

func TestLinesThatCannotBeAcceptedStayInTheBundle(t *testing.T) {
	c := newWall(t)
	c.done(identify(1, attendance.MachinePIN, "1"))
	old := c.now - 20*attendance.DayMillis
	stay := []attendance.MachineLine{
		lineAt(aPIN, 0), lineAt("1", old), lineAt("unknown", old+1000), lineAt(aPIN, c.now+attendance.DayMillis),
	}
	all := append([]attendance.MachineLine{lineAt(aPIN, old+2000), lineAt(aPIN, old)}, stay...)
	c.upload(all...)
	c.decideLines(true, append(all, lineAt(aPIN, old-attendance.DayMillis))...) // the last was never uploaded
	c.wantBundle(stay...)
	if got := c.arrivals(2); !slices.Equal(got, []attendance.Millis{old}) || c.last().Type != attendance.TapDuplicate {
		t.Errorf("records at %v, want one at %d; last event %s", got, old, c.last().Type)
	}
	c.decideLines(false, stay...)
	c.upload(all...)
	c.wantBundle()
}

func TestLinkingAPINAcceptsOnlyItsOwnLines(t *testing.T) {
	c := newWall(t)
	for _, pin := range []string{"0000000007", "00000000070", "000000000"} {
		c.checkInLine(lineAt(pin, c.now))
	}
	c.readCard(1, "a", "0000000007")
	c.done(identify(3, attendance.MachinePIN, "0000000007"))
	c.checkInLine(lineAt("a1", c.now))
	c.done(identify(3, attendance.MachinePIN, "A1"))
	c.wantUnknown(c.now, 3)
}

func TestOnlyValidMachinesUpload(t *testing.T) {
	c := newWall(t)
	line := lineAt(aPIN, 0)
	c.upload(line)
	c.refused(putMachine(aSerial), attendance.TokenTaken)
	c.done(attendance.RevokeToken{TokenID: aMachine})
	for _, device := range []uint64{1, aMachine, 9} {
		if o := c.fromDevice(device, "", attendance.Upload{Stamp: "1"}); o.Reason != attendance.UnknownToken {
			t.Errorf("device %d: %+v", device, o)
		}
	}
	if id := c.done(putMachine(aSerial)); id != aMachine {
		t.Errorf("added again as %d", id)
	}
	c.upload(line)
	c.wantBundle(line)
}

func TestErasureRemovesThePINFromEventsAndBundles(t *testing.T) {
	c := newWall(t)
	live, old := lineAt(aPIN, c.now), lineAt(aPIN, c.now-20*attendance.DayMillis)
	first := c.checkInLine(live)
	other := lineAt("other", 0)
	c.upload(old, other, lineAt("PIN4711", 0))
	c.decideLines(true, old)
	c.erase(2)
	c.wantBundle(other)
	c.pruneAfter(0)
	if eventsContain(c, aPIN) {
		t.Error("an event has the PIN")
	}
	if o := c.checkInLine(live); !o.Replayed || o.Seq != first.Seq {
		t.Errorf("retry: %+v", o)
	}
}

func TestErasureOfARemovedUserKeepsOnlyTheLinesOfATakenPIN(t *testing.T) {
	for _, isTaken := range []bool{false, true} {
		c := newWall(t)
		line := lineAt(aPIN, c.now-20*attendance.DayMillis)
		c.upload(line)
		c.done(attendance.RemoveUser{UserID: 2})
		var want []attendance.MachineLine
		if isTaken {
			c.done(identify(3, attendance.MachinePIN, aPIN))
			want = append(want, line)
		}

		c.done(attendance.EraseUser{UserID: 2})
		c.wantBundle(want...)
	}
}

func TestDecidedLinesAreForgottenWithTheirYear(t *testing.T) {
	c := newWall(t)
	c.keepYears(3)
	old := lineAt(aPIN, c.now)
	c.checkInLine(old)
	c.pruneAfter(5 * year)
	kept := lineAt(aPIN, c.now)
	c.checkInLine(kept)
	c.pruneAfter(noticeDays * attendance.DayMillis)
	c.upload(old, kept)
	c.decideLines(true, old)
	c.wantBundle(old)
}

func (c *client) wantArrivals(user uint64, at ...attendance.Millis) {
	c.t.Helper()
	if got := c.arrivals(user); !slices.Equal(got, at) {
		c.t.Errorf("user %d has records at %v, want %v", user, got, at)
	}
}

func TestPINMatchesWithoutItsLeadingZeros(t *testing.T) {
	c := newWall(t)
	first, second := c.now-2_000_000, c.now-1_000_000
	c.checkInLine(lineAt("0417", first)) // accepted when the PIN is entered
	c.done(identify(3, attendance.MachinePIN, "00417"))
	c.checkInLine(lineAt("417", second))
	c.checkInLine(lineAt("4170", c.now))
	c.wantArrivals(3, first, second)
}

func TestPINsThatDifferByZerosStayApart(t *testing.T) {
	c := newWall(t)
	old := c.now - 20*attendance.DayMillis
	c.done(identify(2, attendance.MachinePIN, "417"))
	c.done(identify(3, attendance.MachinePIN, "00417"))
	c.checkInLine(lineAt("0417", c.now))
	c.wantUnknown(c.now, 1)

	lines := []attendance.MachineLine{lineAt("417", old), lineAt("00417", old), lineAt("00000417", old+1_000_000)}
	c.upload(lines...)
	c.decideLines(true, lines...)
	c.wantArrivals(2, old)
	c.wantArrivals(3, old)
	c.wantBundle(lines[2])

	others := lineAt("00417", old+2_000_000)
	c.upload(others)
	c.erase(2)
	c.wantBundle(others)
}

func TestLineOfAnEarlierLevelIsKnownWithOtherZeros(t *testing.T) {
	c := newWall(t)
	c.level = attendance.MemoryLevel - 1
	at := c.now
	c.checkInLine(lineAt("0417", at))
	waiting := lineAt("417", 0)
	c.upload(waiting)
	c.level = attendance.MemoryLevel
	c.upload(lineAt("00000417", at), lineAt("417", at), lineAt("00000417", 0))
	c.wantBundle(waiting)
}

func TestDiscardedLineFromTheFutureLeavesRoomForTheRealOne(t *testing.T) {
	c := newWall(t)
	at := c.now + 3_600_000
	past, ahead := lineAt(aPIN, c.now-3_600_000), lineAt(aPIN, at)
	c.upload(past, ahead)
	c.decideLines(false, past, ahead)
	c.upload(past, ahead)
	c.wantBundle()
	c.now += 3_600_000
	c.checkInLine(past)
	c.checkInLine(ahead)
	c.wantArrivals(2, at)
}

func TestLineWithACorrectedTimeCountsOnce(t *testing.T) {
	c := newWall(t)
	at := c.now
	fast, reset := lineAt(aPIN, at+3_600_000), attendance.MachineLine{PIN: aPIN, Wall: 1000, Kind: attendance.In}
	c.upload(fast, reset)
	c.done(attendance.DecideLines{
		MachineID: aMachine, Accept: true, Lines: []attendance.MachineLine{fast, reset}, Shift: -3_600_000,
	})
	c.now += 3_600_000
	c.checkInLine(fast)
	c.upload(fast)
	c.wantBundle(reset)
	c.wantArrivals(2, at)
}

func TestRequestForTheMemoryOnlyAdvances(t *testing.T) {
	c := newWall(t)
	want := func(stamp string, memory attendance.Memory) {
		t.Helper()
		view(t, c.Machine, func(r *store.ReadTx) {
			if m, err := r.Machine(aMachine); err != nil || m.Stamp != stamp || m.Memory != memory {
				t.Errorf("machine %+v, want stamp %q and %+v: %v", m, stamp, memory, err)
			}
		})
	}
	added := attendance.Memory{Request: attendance.NeverAsked}
	rewound := attendance.Memory{Request: 7, Stage: attendance.MemoryRewound}
	c.fromDevice(aMachine, "", attendance.Upload{Stamp: "1"})
	want("1", added)
	c.fromDevice(aMachine, "", attendance.Upload{Memory: rewound})
	want("", rewound)

	c.fromDevice(aMachine, "", attendance.Upload{Stamp: "2"})
	for stage := range attendance.MemoryRewound + 1 {
		c.fromDevice(aMachine, "", attendance.Upload{Memory: attendance.Memory{Request: 7, Stage: stage}})
	}
	want("2", rewound)
	c.done(attendance.RevokeToken{TokenID: aMachine})
	c.done(putMachine(aSerial))
	want("2", added)
}
