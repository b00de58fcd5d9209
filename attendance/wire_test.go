package attendance

import (
	"bytes"
	"errors"
	"reflect"
	"runtime"
	"strings"
	"testing"

	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"
	"pgregory.net/rapid"

	"github.com/hadir-school/hadir/attendance/pb"
)

var someCluster = ClusterID{1, 15: 2}

func entryOf(commands ...Command) Entry {
	return Entry{Level: Level, Cluster: someCluster, ProposedAt: 1_764_000_000_000, Salt: Salt{1}, Commands: commands}
}

func commandOf(b Body) Command {
	c := Command{Principal: Principal{Kind: UserPrincipal, ID: 1}, Key: "key-1", Node: "n1", Body: b}
	if _, ok := b.(Upload); ok {
		c.Principal.Kind = DevicePrincipal
	}
	return c
}

// Every operation is decoded as it was proposed.
func TestEntryRoundTrip(t *testing.T) {
	for op := OpCheckIn; op <= lastOp; op++ {
		t.Run(op.String(), func(t *testing.T) {
			property(t, func(t *rapid.T) {
				e := Entry{Level: rapid.Uint32Range(1, Level).Draw(t, "level"), ProposedAt: validMillis(t) - 1}
				copy(e.Cluster[:], rapid.SliceOfN(rapid.Byte(), ClusterIDBytes, ClusterIDBytes).Draw(t, "cluster"))
				e.Cluster[0] |= 1
				for range rapid.IntRange(1, 3).Draw(t, "commands") {
					e.Commands = append(e.Commands, validCommand(t, op))
					if e.Commands[len(e.Commands)-1].isNew() {
						e.Level = Level
					}
				}
				if e.Level >= saltLevel {
					e.Salt = anySalt(t)
				}
				b, err := EncodeEntry(e)
				if err != nil {
					t.Fatalf("%+v: %v", e, err)
				}
				got, err := DecodeEntry(b)
				if err != nil || !reflect.DeepEqual(got, e) {
					t.Fatalf("%+v\nbecame %+v, %v", e, got, err)
				}
				sum := 0
				for _, c := range e.Commands {
					n, err := c.Size()
					if err != nil {
						t.Fatal(err)
					}
					sum += n
				}
				if overhead := len(b) - sum; overhead > 64 {
					t.Fatalf("the commands have %d bytes by Size, the entry has %d", sum, len(b))
				}
			})
		})
	}
}

func TestExampleBodiesCoverEveryOperation(t *testing.T) {
	for i, b := range exampleBodies() {
		if b.Op() != Op(i+1) || decoders[b.Op()] == nil {
			t.Fatalf("body %d is of %s", i, b.Op())
		}
	}
	if n := len(exampleBodies()); n != int(lastOp) || n != len(decoders) || n != len(opNames) {
		t.Fatalf("%d bodies, %d decoders, %d names", n, len(decoders), len(opNames))
	}
}

// Every rule of Check has a case. Encoding and decoding refuse the same commands.
func TestCheck(t *testing.T) {
	long := func(n int) string { return strings.Repeat("x", n) }
	with := func(f func(*Command)) Command { c := commandOf(DeleteGroup{GroupID: 1}); f(&c); return c }
	checkIn := func(f func(*CheckIn)) Command { b := CheckIn{UserID: 1, Kind: In}; f(&b); return commandOf(b) }
	card := func(f func(*CheckIn)) Command {
		c := checkIn(func(b *CheckIn) { b.UserID, b.Badge = 0, Identifier{Card, "0000000007"}; f(b) })
		c.Principal = Principal{Kind: DevicePrincipal, ID: 1}
		return c
	}
	pin := func(key string) Command {
		c := card(func(b *CheckIn) { b.Badge = Identifier{MachinePIN, "7"} })
		c.Key = key
		return c
	}
	user := func(f func(*PutUser)) Command {
		b := PutUser{Name: "N", Email: "a@b", Role: Student}
		f(&b)
		return commandOf(b)
	}
	group := func(f func(*PutGroup)) Command { b := PutGroup{Name: "N", Kind: Class}; f(&b); return commandOf(b) }
	token := func(f func(*PutToken)) Command {
		b := PutToken{Name: "N", Hash: make([]byte, 32)}
		f(&b)
		return commandOf(b)
	}
	params := func(f func(*Params)) Command { p := DefaultParams(); f(&p); return commandOf(SetParams{Params: p}) }
	secret := func(name string, n int) Command { return commandOf(RotateSecret{Name: name, Value: make([]byte, n)}) }
	for _, tt := range []struct {
		name string
		c    Command
		ok   bool
	}{
		{"no body", Command{Principal: Principal{Kind: SystemPrincipal}, Node: "n"}, false},
		{"system", with(func(c *Command) { c.Principal = Principal{Kind: SystemPrincipal} }), true},
		{"system with an id", with(func(c *Command) { c.Principal = Principal{Kind: SystemPrincipal, ID: 1} }), false},
		{"user without an id", with(func(c *Command) { c.Principal.ID = 0 }), false},
		{"device without an id", with(func(c *Command) { c.Principal = Principal{Kind: DevicePrincipal} }), false},
		{"no principal", with(func(c *Command) { c.Principal = Principal{} }), false},
		{"unknown principal", with(func(c *Command) { c.Principal.Kind = 4 }), false},
		{"no key", with(func(c *Command) { c.Key = "" }), true},
		{"longest key", with(func(c *Command) { c.Key = long(MaxKey) }), true},
		{"key too long", with(func(c *Command) { c.Key = long(MaxKey + 1) }), false},
		{"key with a control character", with(func(c *Command) { c.Key = "a\x1f" }), false},
		{"key with DEL", with(func(c *Command) { c.Key = "a\x7f" }), false},
		{"key beyond ASCII", with(func(c *Command) { c.Key = "é" }), false},
		{"key from space to tilde", with(func(c *Command) { c.Key = " ~" }), true},
		{"no node", with(func(c *Command) { c.Node = "" }), false},
		{"longest node", with(func(c *Command) { c.Node = long(MaxNodeID) }), true},
		{"node too long", with(func(c *Command) { c.Node = long(MaxNodeID + 1) }), false},
		{"node not printable", with(func(c *Command) { c.Node = "n\n" }), false},

		{"check-in", checkIn(func(*CheckIn) {}), true},
		{"check-in without a user", checkIn(func(b *CheckIn) { b.UserID = 0 }), false},
		{"check-in without a type", checkIn(func(b *CheckIn) { b.Kind = 0 }), false},
		{"check-in of type 3", checkIn(func(b *CheckIn) { b.Kind = 3 }), false},
		{"negative age", checkIn(func(b *CheckIn) { b.Age = -1 }), false},
		{"doubt about an age", checkIn(func(b *CheckIn) { b.InDoubt = true }), false},
		{"greatest age", checkIn(func(b *CheckIn) { b.Age = MaxMillis }), true},
		{"age above the maximum", checkIn(func(b *CheckIn) { b.Age = MaxMillis + 1 }), false},
		{"negative client time", checkIn(func(b *CheckIn) { b.ClientTime = -1 }), false},
		{"client time above the maximum", checkIn(func(b *CheckIn) { b.ClientTime = MaxMillis + 1 }), false},
		{"client time of a check-in that is not offline", checkIn(func(b *CheckIn) { b.ClientTime = 1 }), true},
		{"wall clock", checkIn(func(b *CheckIn) { b.WallClock, b.ReceivedAt = true, 1 }), true},
		{"negative receipt", checkIn(func(b *CheckIn) { b.WallClock, b.ReceivedAt = true, -1 }), false},
		{"receipt above the maximum", checkIn(func(b *CheckIn) { b.WallClock, b.ReceivedAt = true, MaxMillis+1 }), false},
		{"age and wall clock", checkIn(func(b *CheckIn) { b.WallClock, b.ReceivedAt, b.Age = true, 1, 1 }), false},
		{"receipt without wall clock", checkIn(func(b *CheckIn) { b.ReceivedAt = 1 }), false},
		{"offline", checkIn(func(b *CheckIn) { b.Offline, b.ClientTime = true, 1 }), true},
		{"offline without a time", checkIn(func(b *CheckIn) { b.Offline = true }), false},
		{"trust without an offline check-in", checkIn(func(b *CheckIn) { b.ClaimTrusted, b.ClientTime = true, 1 }), false},
		{"no location", checkIn(func(b *CheckIn) { b.Location.Error = LocationTimeout }), true},
		{"unknown location error", checkIn(func(b *CheckIn) { b.Location.Error = LocationTimeout + 1 }), false},
		{"latitude without a location", checkIn(func(b *CheckIn) { b.Location.LatE7 = 1 }), false},
		{"longitude without a location", checkIn(func(b *CheckIn) { b.Location.LonE7 = 1 }), false},
		{"accuracy without a location", checkIn(func(b *CheckIn) { b.Location.AccuracyCM = 1 }), false},
		{"corner of the map", checkIn(func(b *CheckIn) {
			b.Location = Location{Known: true, LatE7: -900_000_000, LonE7: 1_800_000_000, AccuracyCM: MaxAccuracyCM}
		}), true},
		{"placement without a location", checkIn(func(b *CheckIn) { b.Place = Inside }), false},
		{"unknown placement", checkIn(func(b *CheckIn) { b.Location.Known, b.Place = true, Uncertain+1 }), false},
		{"gate code for another user", checkIn(func(b *CheckIn) { b.UserID, b.GateCode = 99, true }), false},
		{"phone for another user", checkIn(func(b *CheckIn) { b.UserID, b.Phone = 99, 1 }), false},
		{"session without a claim", checkIn(func(b *CheckIn) { b.Session.Until = 1 }), false},
		{"session out of range", checkIn(func(b *CheckIn) { b.Offline, b.ClientTime, b.Session.From = true, 1, -1 }), false},
		{"north of the pole", checkIn(func(b *CheckIn) { b.Location = Location{Known: true, LatE7: 900_000_001} }), false},
		{"south of the pole", checkIn(func(b *CheckIn) { b.Location = Location{Known: true, LatE7: -900_000_001} }), false},
		{"too far east", checkIn(func(b *CheckIn) { b.Location = Location{Known: true, LonE7: 1_800_000_001} }), false},
		{"too far west", checkIn(func(b *CheckIn) { b.Location = Location{Known: true, LonE7: -1_800_000_001} }), false},
		{"accuracy out of range", checkIn(func(b *CheckIn) { b.Location = Location{Known: true, AccuracyCM: MaxAccuracyCM + 1} }), false},
		{"known, with an error", checkIn(func(b *CheckIn) { b.Location = Location{Known: true, Error: LocationDenied} }), false},

		{"user", user(func(*PutUser) {}), true},
		{"no role", user(func(b *PutUser) { b.Role = 0 }), false},
		{"unknown role", user(func(b *PutUser) { b.Role = Admin + 1 }), false},
		{"no name", user(func(b *PutUser) { b.Name = "" }), false},
		{"name of spaces", user(func(b *PutUser) { b.Name = " " }), false},
		{"space before the name", user(func(b *PutUser) { b.Name = " a" }), false},
		{"space after the name", user(func(b *PutUser) { b.Name = "a " }), false},
		{"longest name", user(func(b *PutUser) { b.Name = long(MaxName) }), true},
		{"name too long", user(func(b *PutUser) { b.Name = long(MaxName + 1) }), false},
		{"name in another script", user(func(b *PutUser) { b.Name = "日本 é" }), true},
		{"name that is no UTF-8", user(func(b *PutUser) { b.Name = "a\xff" }), false},
		{"name with a line break", user(func(b *PutUser) { b.Name = "a\nb" }), false},
		{"name with NUL", user(func(b *PutUser) { b.Name = "a\x00b" }), false},
		{"name with C1", user(func(b *PutUser) { b.Name = "a\u0085b" }), false},
		{"no email", user(func(b *PutUser) { b.Email = "" }), true},
		{"unknown sex", user(func(b *PutUser) { b.Sex = Female + 1 }), false},
		{"unknown kind of identifier", user(func(b *PutUser) { b.Identifiers = []Identifier{{10, ""}} }), false},
		{"kind of identifier twice", user(func(b *PutUser) { b.Identifiers = []Identifier{{NIS, "1"}, {NIS, "2"}} }), false},
		{"card in another form", user(func(b *PutUser) { b.Identifiers = []Identifier{{Card, "17"}} }), false},
		{"email without @", user(func(b *PutUser) { b.Email = "abc" }), false},
		{"email with two @", user(func(b *PutUser) { b.Email = "a@b@c" }), false},
		{"email without a name", user(func(b *PutUser) { b.Email = "@bc" }), false},
		{"email without a domain", user(func(b *PutUser) { b.Email = "ab@" }), false},
		{"email with a space", user(func(b *PutUser) { b.Email = "a b@c" }), false},
		{"email with brackets", user(func(b *PutUser) { b.Email = "<a@b>" }), false},
		{"two emails", user(func(b *PutUser) { b.Email = "a,b@c" }), false},
		{"quoted email", user(func(b *PutUser) { b.Email = `"a"@b` }), false},
		{"email beyond ASCII", user(func(b *PutUser) { b.Email = "é@b" }), false},
		{"longest email", user(func(b *PutUser) { b.Email = "a@" + long(MaxEmail-2) }), true},
		{"email too long", user(func(b *PutUser) { b.Email = "a@" + long(MaxEmail-1) }), false},
		{"longest password hash", user(func(b *PutUser) { b.PasswordHash = long(MaxHash) }), true},
		{"password hash too long", user(func(b *PutUser) { b.PasswordHash = long(MaxHash + 1) }), false},
		{"password hash not printable", user(func(b *PutUser) { b.PasswordHash = "\t" }), false},
		{"deactivation without a user", commandOf(DeactivateUser{}), false},
		{"password without a user", commandOf(SetPassword{PasswordHash: "h"}), false},
		{"no password", commandOf(SetPassword{UserID: 1}), false},
		{"password hash above the maximum", commandOf(SetPassword{UserID: 1, PasswordHash: long(MaxHash + 1)}), false},
		{"password hash with DEL", commandOf(SetPassword{UserID: 1, PasswordHash: "\x7f"}), false},
		{"sessions of all users", commandOf(BumpSignInEpoch{}), true},

		{"group", group(func(*PutGroup) {}), true},
		{"no kind of group", group(func(b *PutGroup) { b.Kind = 0 }), false},
		{"unknown kind of group", group(func(b *PutGroup) { b.Kind = 3 }), false},
		{"group without a name", group(func(b *PutGroup) { b.Name = "" }), false},
		{"member 0", group(func(b *PutGroup) { b.AddMembers = []uint64{0, 1} }), false},
		{"members twice", group(func(b *PutGroup) { b.AddMembers = []uint64{1, 1} }), false},
		{"members out of order", group(func(b *PutGroup) { b.RemoveMembers = []uint64{2, 1} }), false},
		{"teachers twice", group(func(b *PutGroup) { b.AddTeachers = []uint64{3, 3} }), false},
		{"teachers out of order", group(func(b *PutGroup) { b.RemoveTeachers = []uint64{3, 2} }), false},
		{"no group", commandOf(DeleteGroup{}), false},

		{"token", token(func(*PutToken) {}), true},
		{"new token without a hash", token(func(b *PutToken) { b.Hash = nil }), false},
		{"old token without a hash", token(func(b *PutToken) { b.TokenID, b.Hash = 1, nil }), true},
		{"unknown scope", token(func(b *PutToken) { b.Scope = APIScope + 1 }), false},
		{"API token", token(func(b *PutToken) { b.Scope = APIScope }), true},
		{"API token with groups", token(func(b *PutToken) { b.Scope, b.Groups = APIScope, []uint64{1} }), false},

		{"card", card(func(*CheckIn) {}), true},
		{"card at its own time", card(func(b *CheckIn) { b.ClaimTrusted, b.ClientTime = true, 1 }), true},
		{"trusted card without a time", card(func(b *CheckIn) { b.ClaimTrusted = true }), false},
		{"card and user", card(func(b *CheckIn) { b.UserID = 1 }), false},
		{"card in another form", card(func(b *CheckIn) { b.Badge.Value = "7" }), false},
		{"PIN with a key", pin("k"), true},
		{"PIN without a key", pin(""), false},
		{"badge without a kind", checkIn(func(b *CheckIn) { b.Badge.Value = "7" }), false},
		{"machine", token(func(b *PutToken) { b.Scope, b.Serial = MachineScope, "A1" }), true},
		{"machine without a serial number", token(func(b *PutToken) { b.Scope = MachineScope }), false},
		{"serial number of another device", token(func(b *PutToken) { b.Serial = "A1" }), false},
		{"upload from a user", with(func(c *Command) { c.Body = Upload{} }), false},
		{"line to accept without a type", commandOf(DecideLines{MachineID: 1, Accept: true, Lines: []MachineLine{{PIN: "7"}}}), false},
		{"line before 1970", commandOf(DecideLines{MachineID: 1, Lines: []MachineLine{{PIN: "7", Wall: -1}}}), false},
		{"card from a user", checkIn(func(b *CheckIn) { b.UserID, b.Badge = 0, Identifier{Card, "0000000007"} }), false},
		{"short hash", token(func(b *PutToken) { b.TokenID, b.Hash = 1, make([]byte, 31) }), false},
		{"long hash", token(func(b *PutToken) { b.Hash = make([]byte, 33) }), false},
		{"token without a name", token(func(b *PutToken) { b.Name = "" }), false},
		{"token for group 0", token(func(b *PutToken) { b.Groups = []uint64{0} }), false},
		{"no token", commandOf(RevokeToken{}), false},

		{"least secret", secret("session", 16), true},
		{"greatest secret", secret("session", MaxSecretValue), true},
		{"secret too short", secret("session", 15), false},
		{"secret too long", secret("session", MaxSecretValue+1), false},
		{"secret without a name", secret("", 16), false},
		{"secret in capitals", secret("Session", 16), false},
		{"secret name too long", secret(long(MaxAction+1), 16), false},
		{"secret with a digit", secret("a1", 16), false},

		{"parameters", params(func(*Params) {}), true},
		{"bad parameters", params(func(p *Params) { p.Window = 0 }), false},
		{"clock 0", commandOf(SetClock{}), false},
		{"latest clock", commandOf(SetClock{Clock: MaxMillis}), true},
		{"clock above the maximum", commandOf(SetClock{Clock: MaxMillis + 1}), false},
		{"level 0", commandOf(SetLevel{}), false},
		{"floor 0", commandOf(Prune{ThroughSeq: 1}), false},
		{"daily prune", commandOf(Prune{}), true},
		{"floor above the maximum", commandOf(Prune{Floor: MaxMillis + 1}), false},
		{"negative floor", commandOf(Prune{Floor: -1}), false},
		{"verify without a seq", commandOf(Verify{}), false},
		{"mark", commandOf(PutWatermark{Target: long(MaxTarget)}), true},
		{"mark without a target", commandOf(PutWatermark{}), false},
		{"target too long", commandOf(PutWatermark{Target: long(MaxTarget + 1)}), false},
		{"target not printable", commandOf(PutWatermark{Target: "ü"}), false},
		{"resolve without a seq", commandOf(Resolve{}), false},
		{"time of an accepted review", commandOf(Resolve{Seq: 1, Accept: true, At: MaxMillis}), true},
		{"time above the maximum", commandOf(Resolve{Seq: 1, Accept: true, At: MaxMillis + 1}), false},
		{"time of a rejected review", commandOf(Resolve{Seq: 1, At: 1}), false},
		{"longest note", commandOf(Resolve{Seq: 1, Note: long(MaxNote)}), true},
		{"note too long", commandOf(Resolve{Seq: 1, Note: long(MaxNote + 1)}), false},
		{"note that is no UTF-8", commandOf(Resolve{Seq: 1, Note: "\xc3"}), false},
		{"audit", commandOf(Audit{Action: "backup.taken"}), true},
		{"audit without an action", commandOf(Audit{}), false},
		{"audit with a dash", commandOf(Audit{Action: "a-b"}), false},
		{"audit subject too long", commandOf(Audit{Action: "a", Subject: long(MaxName + 1)}), false},
		{"audit note too long", commandOf(Audit{Action: "a", Note: long(MaxNote + 1)}), false},
		{"audit note with ESC", commandOf(Audit{Action: "a", Note: "\x1b[0m"}), false},
	} {
		t.Run(tt.name, func(t *testing.T) {
			err := tt.c.Check()
			if (err == nil) != tt.ok {
				t.Fatalf("Check: %v", err)
			}
			if err != nil && strings.ContainsAny(err.Error(), "\n\r") {
				t.Fatalf("more than one line: %q", err)
			}
			if tt.c.Body == nil {
				return
			}
			b, err := EncodeEntry(entryOf(tt.c))
			if (err == nil) != tt.ok || (err != nil && !errors.Is(err, ErrMalformed)) {
				t.Fatalf("EncodeEntry: %v", err)
			}
			if _, sizeErr := tt.c.Size(); (sizeErr == nil) != tt.ok {
				t.Fatalf("Size: %v", sizeErr)
			}
			if !tt.ok { // committed by a binary without the check
				b = unchecked(t, tt.c)
			}
			if _, err := DecodeEntry(b); (err == nil) != tt.ok || (err != nil && !errors.Is(err, ErrMalformed)) {
				t.Fatalf("DecodeEntry: %v", err)
			}
		})
	}
}

// unchecked encodes a command that EncodeEntry refuses.
func unchecked(t *testing.T, c Command) []byte {
	t.Helper()
	// Marshal also fails for strings that are not UTF-8; these cases have no bytes.
	body, err := proto.MarshalOptions{AllowPartial: true}.Marshal(c.Body.wire())
	if err != nil {
		return nil
	}
	w := protowire.AppendTag(nil, 1, protowire.VarintType)
	w = protowire.AppendVarint(w, uint64(c.Body.Op()))
	for num, v := range []uint64{2: uint64(c.Principal.Kind), 3: c.Principal.ID} {
		if v != 0 {
			w = protowire.AppendVarint(protowire.AppendTag(w, protowire.Number(num), protowire.VarintType), v)
		}
	}
	w = protowire.AppendString(protowire.AppendTag(w, 4, protowire.BytesType), c.Key)
	w = protowire.AppendString(protowire.AppendTag(w, 5, protowire.BytesType), c.Node)
	w = protowire.AppendBytes(protowire.AppendTag(w, 6, protowire.BytesType), body)
	return rawEntry(1, someCluster[:], w)
}

func rawEntry(level uint64, cluster []byte, commands ...[]byte) []byte {
	b := protowire.AppendVarint(protowire.AppendTag(nil, 1, protowire.VarintType), level)
	b = protowire.AppendBytes(protowire.AppendTag(b, 2, protowire.BytesType), cluster)
	b = protowire.AppendVarint(protowire.AppendTag(b, 3, protowire.VarintType), 1_764_000_000_000)
	for _, c := range commands {
		b = protowire.AppendBytes(protowire.AppendTag(b, 4, protowire.BytesType), c)
	}
	return b
}

// The kind of error decides what the operator is told to do: install a newer version, or replace
// the log.
func TestDecodeEntryRefuses(t *testing.T) {
	must := func(m proto.Message) []byte {
		b, err := proto.Marshal(m)
		if err != nil {
			t.Fatal(err)
		}
		return b
	}
	good := &pb.Command{Op: pb.Op_OP_DELETE_GROUP, PrincipalKind: 1, PrincipalId: 1, NodeId: "n", Body: must(&pb.DeleteGroup{GroupId: 1})}
	edit := func(f func(*pb.Command)) []byte { c := proto.CloneOf(good); f(c); return must(c) }
	extra := func(b []byte) []byte { return append(b[:len(b):len(b)], 0xf8, 0x01, 0x01) } // field 31
	ok := rawEntry(1, someCluster[:], must(good))
	if _, err := DecodeEntry(ok); err != nil {
		t.Fatal(err)
	}
	const next = uint64(Level + 1)
	salt := protowire.AppendBytes([]byte{0x2a}, bytes.Repeat([]byte{1}, len(Salt{}))) // field 5
	many := make([][]byte, MaxCommands+1)
	for i := range many {
		many[i] = must(good)
	}
	for _, tt := range []struct {
		name string
		b    []byte
		want error
	}{
		{"nothing", nil, ErrMalformed},
		{"level 0", rawEntry(0, someCluster[:], must(good)), ErrMalformed},
		{"level 1 with a salt", append(rawEntry(1, someCluster[:], must(good)), salt...), ErrMalformed},
		{"level 2", append(rawEntry(2, someCluster[:], must(good)), salt...), nil},
		{"level 2 without a salt", rawEntry(2, someCluster[:], must(good)), ErrMalformed},
		{"level 2 with a short salt", append(rawEntry(2, someCluster[:], must(good)), 0x2a, 1, 1), ErrMalformed},
		{"higher level", rawEntry(next, someCluster[:], must(good)), ErrUnknownLevel},
		{"level 2^32+1 is not level 1", rawEntry(1<<32+1, someCluster[:], must(good)), ErrUnknownLevel},
		{"greatest level", rawEntry(1<<64-1, someCluster[:], must(good)), ErrUnknownLevel},
		{"higher level and nothing that is known", append(rawEntry(next, nil), 0xf8, 0x01, 0x01), ErrUnknownLevel},
		{"higher level, broken afterwards", append(rawEntry(next, nil), 0xff), ErrUnknownLevel},
		{"higher level with too many commands", rawEntry(next, someCluster[:], many...), ErrUnknownLevel},
		{"higher level with a command too long", rawEntry(next, someCluster[:], make([]byte, MaxEntryBytes)), ErrUnknownLevel},
		{"the last level counts", append(rawEntry(1, someCluster[:], must(good)), 0x08, byte(next)), ErrUnknownLevel},
		{"no cluster", rawEntry(1, nil, must(good)), ErrMalformed},
		{"short cluster", rawEntry(1, someCluster[:15], must(good)), ErrMalformed},
		{"zero cluster", rawEntry(1, make([]byte, 16), must(good)), ErrMalformed},
		{"no commands", rawEntry(1, someCluster[:]), ErrMalformed},
		{"most commands", rawEntry(1, someCluster[:], many[:MaxCommands]...), nil},
		{"too many commands", rawEntry(1, someCluster[:], many...), ErrMalformed},
		{"empty command", rawEntry(1, someCluster[:], nil), ErrUnknownOp},
		{"unknown op", rawEntry(1, someCluster[:], edit(func(c *pb.Command) { c.Op = pb.Op(lastOp + 1) })), ErrUnknownOp},
		{"unknown op with an unknown body", rawEntry(1, someCluster[:], extra(edit(func(c *pb.Command) { c.Op, c.Body = pb.Op(lastOp+1), []byte{0xff} }))), ErrUnknownOp},
		{"op 256 is not op 0", rawEntry(1, someCluster[:], edit(func(c *pb.Command) { c.Op = 256 + 6 })), ErrUnknownOp},
		{"negative op", rawEntry(1, someCluster[:], edit(func(c *pb.Command) { c.Op = -250 })), ErrUnknownOp},
		{"field in the entry", extra(ok), ErrMalformed},
		{"field in a command", rawEntry(1, someCluster[:], extra(must(good))), ErrMalformed},
		{"field in a body", rawEntry(1, someCluster[:], edit(func(c *pb.Command) { c.Body = extra(c.Body) })), ErrMalformed},
		{"zone changes without offsets", rawEntry(1, someCluster[:], edit(func(c *pb.Command) {
			p := SetParams{Params: DefaultParams()}.wire().(*pb.SetParams)
			p.ZoneOffsetS = nil
			c.Op, c.Body = pb.Op_OP_SET_PARAMS, must(p)
		})), ErrMalformed},
		{"principal kind 257 is not 1", rawEntry(1, someCluster[:], edit(func(c *pb.Command) { c.PrincipalKind = 257 })), ErrMalformed},
		{"role 257 is not 1", rawEntry(1, someCluster[:], edit(func(c *pb.Command) {
			c.Op, c.Body = pb.Op_OP_PUT_USER, must(&pb.PutUser{Name: "N", Email: "a@b", Role: 257})
		})), ErrMalformed},
		{"type 257 is not in", rawEntry(1, someCluster[:], edit(func(c *pb.Command) {
			c.Op, c.Body = pb.Op_OP_CHECK_IN, must(&pb.CheckIn{UserId: 1, Type: 257})
		})), ErrMalformed},
		{"location error 257", rawEntry(1, someCluster[:], edit(func(c *pb.Command) {
			c.Op, c.Body = pb.Op_OP_CHECK_IN, must(&pb.CheckIn{UserId: 1, Type: 1, LocationError: 257})
		})), ErrMalformed},
		{"group kind 257 is not class", rawEntry(1, someCluster[:], edit(func(c *pb.Command) {
			c.Op, c.Body = pb.Op_OP_PUT_GROUP, must(&pb.PutGroup{Name: "N", Kind: 257})
		})), ErrMalformed},
		{"short hash", rawEntry(1, someCluster[:], edit(func(c *pb.Command) {
			c.Op, c.Body = pb.Op_OP_VERIFY, must(&pb.Verify{Seq: 1, Hash: make([]byte, 31)})
		})), ErrMalformed},
		{"key that is no UTF-8", rawEntry(1, someCluster[:], append(must(good), 0x22, 1, 0xff)), ErrMalformed},
		{"negative time", append(rawEntry(1, someCluster[:], must(good)), append([]byte{0x18}, protowire.AppendVarint(nil, 1<<64-1)...)...), ErrMalformed},
		{"long command", rawEntry(1, someCluster[:], edit(func(c *pb.Command) { c.Body = bytes.Repeat(c.Body, MaxCommandBytes) })), ErrMalformed},
		{"long entry", rawEntry(1, someCluster[:], append(must(good), make([]byte, MaxEntryBytes)...)), ErrMalformed},
	} {
		t.Run(tt.name, func(t *testing.T) {
			if _, err := DecodeEntry(tt.b); !errors.Is(err, tt.want) {
				t.Fatalf("%v, want %v", err, tt.want)
			}
		})
	}
	for n := range ok { // an entry that ends early
		if _, err := DecodeEntry(ok[:n]); err == nil {
			t.Fatalf("%d of %d bytes were accepted", n, len(ok))
		}
	}
}

// EncodeEntry applies the same limits.
func TestEncodeEntryRefuses(t *testing.T) {
	small := commandOf(DeleteGroup{GroupID: 1})
	ids := make([]uint64, MaxCommandBytes/9+1)
	for i := range ids {
		ids[i] = 1<<63 + uint64(i)
	}
	big := commandOf(PutGroup{Name: "N", Kind: Class, AddMembers: ids[:380]})
	item := commandOf(PutItem{Name: "a", Value: make([]byte, MaxItemBytes)})
	repeat := func(c Command, n int) (out []Command) {
		for range n {
			out = append(out, c)
		}
		return out
	}
	for _, tt := range []struct {
		name string
		e    Entry
		ok   bool
	}{
		{"most commands", entryOf(repeat(small, MaxCommands)...), true},
		{"too many", entryOf(repeat(small, MaxCommands+1)...), false},
		{"none", entryOf(), false},
		{"big", entryOf(big), true},
		{"too many bytes", entryOf(repeat(big, MaxEntryBytes/3_000)...), false},
		{"command too long", entryOf(commandOf(PutGroup{Name: "N", Kind: Class, AddMembers: ids})), false},
		{"largest item", entryOf(item), true},
		{"largest item with another command", entryOf(item, small), false},
		{"item too long", entryOf(commandOf(PutItem{Name: "a", Value: make([]byte, MaxItemBytes+1)})), false},
		{"level 0", Entry{Cluster: someCluster, Commands: repeat(small, 1)}, false},
		{"no salt", Entry{Level: 2, Cluster: someCluster, Commands: repeat(small, 1)}, false},
		{"salt at level 1", Entry{Level: 1, Cluster: someCluster, Salt: Salt{1}, Commands: repeat(small, 1)}, false},
		{"higher level", Entry{Level: Level + 1, Cluster: someCluster, Salt: Salt{1}, Commands: repeat(small, 1)}, false},
		{"no cluster", Entry{Level: 1, Commands: repeat(small, 1)}, false},
		{"negative time", Entry{Level: 1, Cluster: someCluster, ProposedAt: -1, Commands: repeat(small, 1)}, false},
		{"late time", Entry{Level: 1, Cluster: someCluster, ProposedAt: MaxMillis + 1, Commands: repeat(small, 1)}, false},
	} {
		t.Run(tt.name, func(t *testing.T) {
			b, err := EncodeEntry(tt.e)
			tooLong := len(b) > MaxEntryBytes && tt.e.Commands[0].Body.Op() != OpPutItem
			if (err == nil) != tt.ok || (err != nil && !errors.Is(err, ErrMalformed)) || tooLong {
				t.Fatalf("%d bytes, %v", len(b), err)
			}
		})
	}
}

// allocated returns the number of bytes that f allocates.
func allocated(f func()) uint64 {
	var before, after runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&before)
	f()
	runtime.ReadMemStats(&after)
	return after.TotalAlloc - before.TotalAlloc
}

// Decoding needs at most 16 times the size of the input and 64 KiB: one entry must not be able to
// stop every node at once.
func TestDecodeEntryBoundsMemory(t *testing.T) {
	tag := func(num protowire.Number, b []byte) []byte {
		return protowire.AppendBytes(protowire.AppendTag(nil, num, protowire.BytesType), b)
	}
	body := func(op uint64, b []byte) []byte {
		c := protowire.AppendVarint([]byte{0x08}, op)
		return append(c, append([]byte{0x10, 1, 0x18, 1, 0x2a, 1, 'n'}, tag(6, b)...)...)
	}
	zones := append(tag(7, bytes.Repeat([]byte{1}, (MaxCommandBytes-64)/2)), tag(8, bytes.Repeat([]byte{1}, (MaxCommandBytes-64)/2))...)
	looseZones := bytes.Repeat([]byte{0x38, 1, 0x40, 1}, (MaxCommandBytes-64)/4)
	packed := tag(4, bytes.Repeat([]byte{1}, MaxCommandBytes-64))
	loose := bytes.Repeat([]byte{0x20, 1}, (MaxCommandBytes-64)/2)
	fill := func(c []byte) (all [][]byte) {
		for n := 0; n+len(c)+4 < MaxEntryBytes-64 && len(all) < MaxCommands; n += len(c) + 4 {
			all = append(all, c)
		}
		return all
	}
	group := append([]byte{0x0a, 1, 'N', 0x18, 1}, nil...)
	for _, tt := range []struct {
		name string
		b    []byte
	}{
		{"65 000 empty commands", bytes.Repeat([]byte{0x22, 0}, 65_000)},
		{"a megabyte of empty commands", bytes.Repeat([]byte{0x22, 0}, 512<<10)},
		{"a megabyte of a newer level", append([]byte{0x08, 2}, bytes.Repeat([]byte{0x22, 0}, 512<<10)...)},
		{"unknown fields", rawEntry(1, bytes.Repeat([]byte{0xf8, 0x01, 0x01}, 40_000))},
		{"unknown fields in the entry", bytes.Repeat([]byte{0xf8, 0x01, 0x01}, 40_000)},
		{"nested groups", bytes.Repeat([]byte{0x2b}, 60_000)},
		{"256 commands", rawEntry(1, someCluster[:], fill(body(11, nil))...)},
		{"zone changes", rawEntry(1, someCluster[:], body(7, zones))},
		{"loose zone changes", rawEntry(1, someCluster[:], body(7, looseZones))},
		{"zone changes in each command", rawEntry(1, someCluster[:], fill(body(7, zones))...)},
		{"packed members", rawEntry(1, someCluster[:], body(5, append(group, packed...)))},
		{"loose members", rawEntry(1, someCluster[:], body(5, append(group, loose...)))},
		{"loose members in each command", rawEntry(1, someCluster[:], fill(body(5, append(group, loose...)))...)},
		{"members of many kinds", rawEntry(1, someCluster[:], fill(body(5, append(group, bytes.Repeat([]byte{0x20, 1, 0x28, 1, 0x30, 1, 0x38, 1}, 500)...)))...)},
	} {
		t.Run(tt.name, func(t *testing.T) {
			_, _ = DecodeEntry(tt.b) // the first call of a message type builds its tables
			n := allocated(func() { _, _ = DecodeEntry(tt.b) })
			if limit := uint64(16*len(tt.b) + 64<<10); n > limit {
				t.Fatalf("%d bytes of input take %d bytes of memory, at most %d are allowed", len(tt.b), n, limit)
			}
		})
	}
}

// checkFixpoint checks that a decoded entry can be encoded again and stays the same.
func checkFixpoint(t *testing.T, b []byte) {
	t.Helper()
	e, err := DecodeEntry(b)
	if err != nil {
		if !errors.Is(err, ErrMalformed) && !errors.Is(err, ErrUnknownOp) && !errors.Is(err, ErrUnknownLevel) {
			t.Fatalf("unexpected error: %v", err)
		}
		return
	}
	once, err := EncodeEntry(e)
	if err != nil {
		t.Fatalf("decoded, but cannot be encoded: %v", err)
	}
	again, err := DecodeEntry(once)
	if err != nil || !reflect.DeepEqual(again, e) {
		t.Fatalf("%+v\nbecame %+v, %v", e, again, err)
	}
	twice, err := EncodeEntry(again)
	if err != nil || !bytes.Equal(twice, once) {
		t.Fatalf("%x, then %x, %v", once, twice, err)
	}
	for _, c := range e.Commands {
		_ = c.BodyHash()
		_ = c.Principal.String()
	}
}

// FuzzDecodeEntry checks that decoding does not panic and that accepted entries can be encoded again.
func FuzzDecodeEntry(f *testing.F) {
	for _, b := range exampleBodies() {
		data, err := EncodeEntry(entryOf(commandOf(b)))
		if err != nil {
			f.Fatal(err)
		}
		f.Add(data)
	}
	f.Fuzz(checkFixpoint)
}

// FuzzCheckInWire decodes the body of the command that every user may send.
func FuzzCheckInWire(f *testing.F) {
	for _, b := range []CheckIn{
		{UserID: 1, Kind: In}, {UserID: 1, Kind: Out, WallClock: true, ReceivedAt: 5, Recorded: true},
		{UserID: 1, Kind: In, Offline: true, ClientTime: 9, Age: 1, Location: Location{Known: true, LatE7: -1, LonE7: 2, AccuracyCM: 3}},
	} {
		data, err := proto.Marshal(b.wire())
		if err != nil {
			f.Fatal(err)
		}
		f.Add(data)
	}
	f.Fuzz(func(t *testing.T, body []byte) {
		w, err := proto.Marshal(&pb.Command{Op: pb.Op_OP_CHECK_IN, PrincipalKind: 2, PrincipalId: 1, Key: "k", NodeId: "n", Body: body})
		if err != nil {
			t.Fatal(err)
		}
		b := rawEntry(1, someCluster[:], w)
		checkFixpoint(t, b)
		if e, err := DecodeEntry(b); err == nil {
			checkIn := e.Commands[0].Body.(CheckIn)
			if claim := checkIn.Claim(e.ProposedAt); claim > MaxMillis || claim < -MaxMillis {
				t.Fatalf("claim %d of %+v", claim, checkIn)
			}
		}
	})
}
