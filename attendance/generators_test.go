package attendance

import (
	goflag "flag"
	"os"
	"slices"
	"strconv"
	"testing"

	"pgregory.net/rapid"
)

// property checks f 300 times, or HADIR_CASES / 20 times if that is more. HADIR_SEED sets the seed.
func property(t *testing.T, f func(*rapid.T)) {
	t.Helper()
	set(t, "rapid.checks", max(300, number(t, "HADIR_CASES")/20))
	if seed := number(t, "HADIR_SEED"); seed > 0 {
		set(t, "rapid.seed", seed)
	}
	ran := 0
	rapid.Check(t, func(t *rapid.T) {
		ran++
		f(t)
	})
	t.Logf("%s: %d cases", t.Name(), ran)
}

func number(t *testing.T, name string) int {
	t.Helper()
	v := os.Getenv(name)
	if v == "" {
		return 0
	}
	n, err := strconv.Atoi(v)
	if err != nil || n < 0 {
		t.Fatalf("%s=%q is not a number", name, v)
	}
	return n
}

func set(t *testing.T, name string, value int) {
	t.Helper()
	old := goflag.Lookup(name).Value.String()
	if err := goflag.Set(name, strconv.Itoa(value)); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = goflag.Set(name, old) })
}

// Values of every stored type, valid or not: encoding must preserve all of them.

func anyMillis(t *rapid.T) Millis { return Millis(rapid.Int64().Draw(t, "millis")) }

func anyUint(t *rapid.T) uint64 { return rapid.Uint64().Draw(t, "uint") }

func anyBool(t *rapid.T) bool { return rapid.Bool().Draw(t, "bool") }

func anyText(t *rapid.T) string { return rapid.StringN(0, 20, 80).Draw(t, "text") }

func anyBytes(t *rapid.T) []byte {
	b := rapid.SliceOfN(rapid.Byte(), 0, 40).Draw(t, "bytes")
	if len(b) == 0 {
		return nil // the only form of an empty value
	}
	return b
}

func anyIDs(t *rapid.T) []uint64 {
	ids := rapid.SliceOfN(rapid.Uint64(), 0, 5).Draw(t, "ids")
	if len(ids) == 0 {
		return nil
	}
	return ids
}

func anyHash(t *rapid.T) (h [32]byte) {
	copy(h[:], rapid.SliceOfN(rapid.Byte(), 32, 32).Draw(t, "hash"))
	return h
}

func anyLocation(t *rapid.T) Location {
	if anyBool(t) {
		return Location{
			Known: true, LatE7: rapid.Int32().Draw(t, "lat"), LonE7: rapid.Int32().Draw(t, "lon"), AccuracyCM: rapid.Uint32().Draw(t, "accuracy"),
		}
	}
	return Location{Error: LocationError(rapid.Uint8().Draw(t, "error"))}
}

func anyUser(t *rapid.T) User {
	u := User{
		ID: anyUint(t), Name: anyText(t), Email: anyText(t), Role: Role(rapid.Uint8().Draw(t, "role")), Active: anyBool(t),
		SignInEpoch: anyUint(t), CreatedAt: anyMillis(t), UpdatedAt: anyMillis(t),
	}
	if anyBool(t) {
		u.Sex = Sex(rapid.Uint8().Draw(t, "sex"))
	}
	*u.identifier(rapid.SampledFrom(IdentifierKinds()).Draw(t, "kind")) = anyText(t)
	if anyBool(t) {
		u.PrintedCard = anyText(t)
	}
	u.NonTeaching, u.Removed = anyBool(t), anyBool(t)
	if anyBool(t) {
		u.Nickname = anyText(t)
	}
	return u
}

func anyDay(t *rapid.T) Day { return Day(rapid.Int32().Draw(t, "day")) }

func anyPromotion(t *rapid.T) Promotion {
	return Promotion{From: anyUint(t), To: anyUint(t), On: anyDay(t), Users: anyIDs(t)}
}

func anyGroup(t *rapid.T) Group {
	return Group{
		ID: anyUint(t), Name: anyText(t), Kind: GroupKind(rapid.Uint8().Draw(t, "kind")), Members: anyUint(t), Teachers: anyUint(t),
		CreatedAt: anyMillis(t), UpdatedAt: anyMillis(t),
	}
}

func anyToken(t *rapid.T) Token {
	token := Token{
		ID: anyUint(t), Name: anyText(t), Hash: anyHash(t), Groups: anyIDs(t), Revoked: anyBool(t),
		CreatedAt: anyMillis(t), UpdatedAt: anyMillis(t),
	}
	if anyBool(t) {
		token.Scope, token.PairBy = DisplayScope, anyMillis(t)
		token.SetBack = anyMillis(t)
	}
	return token
}

func anyScope(t *rapid.T) TokenScope {
	return rapid.SampledFrom([]TokenScope{CheckInScope, DisplayScope}).Draw(t, "scope")
}

func anySecret(t *rapid.T) Secret {
	return Secret{Name: anyText(t), ID: anyUint(t), Value: anyBytes(t), Previous: anyBytes(t), At: anyMillis(t)}
}

func anyParams(t *rapid.T) Params {
	p := Params{
		Window: anyMillis(t), Skew: anyMillis(t), Deferral: anyMillis(t), KeyRetention: anyMillis(t), ExportMargin: anyUint(t),
		KeepYears: uint32(anyUint(t)), NoRequests: anyBool(t), CoordinateDays: uint32(anyUint(t)),
		CountsFrom: Day(anyUint(t)),
		Zone:       Zone{Name: anyText(t)}, School: anyText(t),
	}
	for range rapid.IntRange(0, 3).Draw(t, "changes") {
		p.Zone.Changes = append(p.Zone.Changes, ZoneChange{From: anyMillis(t), OffsetS: rapid.Int32().Draw(t, "offset")})
	}
	return p
}

func anyTap(t *rapid.T) Tap {
	tap := Tap{
		UserID: anyUint(t), Kind: Kind(rapid.Uint8().Draw(t, "kind")), At: anyMillis(t), Day: Day(rapid.Int32().Draw(t, "day")),
		Minute: uint16(rapid.IntRange(0, 24*60-1).Draw(t, "minute")), Claim: anyMillis(t), ProposedAt: anyMillis(t), Location: anyLocation(t),
		ClientTime: anyMillis(t), Offline: anyBool(t), ClaimTrusted: anyBool(t), Recorded: anyBool(t), WallClock: anyBool(t),
		Reason: Reason(rapid.Uint8().Draw(t, "reason")), OwnTime: anyBool(t), Place: Placement(anyUint(t)),
		Proof: Proof{anyBool(t), PhoneStatus(anyUint(t)), anyUint(t)}, OnlineAt: anyMillis(t),
		BySchedule: anyBool(t), FromOutside: anyBool(t), TimeGiven: anyBool(t),
	}
	if anyBool(t) {
		tap.Winner, tap.Delta = max(1, anyUint(t)), anyMillis(t)
		tap.FirstSeenAt, tap.UpdatedAt = anyMillis(t), anyMillis(t)
	}
	if anyBool(t) {
		tap.ReviewOf, tap.Note = max(1, anyUint(t)), anyText(t)
		tap.SentBy = Principal{PrincipalKind(anyUint(t)), anyUint(t)}
	}
	return tap
}

func anyDetail(t *rapid.T, typ EventType) Detail {
	switch typ {
	case TapAccepted, TapDuplicate, TapReview, TapRejected, ReviewAccepted, ReviewDuplicate, ReviewRejected,
		ClaimAccepted, ClaimRejected, RecordWithdrawn:
		return anyTap(t)
	case UserCreated, UserUpdated, UserDeactivated:
		return UserChange{User: anyUser(t)}
	case PasswordSet, SignInsEnded:
		return SignInsChange{UserID: anyUint(t), Epoch: anyUint(t)}
	case GroupCreated, GroupUpdated, GroupDeleted:
		return GroupChange{
			Group: anyGroup(t), AddedMembers: anyIDs(t), RemovedMembers: anyIDs(t), AddedTeachers: anyIDs(t), RemovedTeachers: anyIDs(t),
		}
	case UserErased:
		return UserChange{anyUser(t).Erase(anyMillis(t))}
	case FactCreated, FactUpdated, FactDeleted:
		return validFact(t)
	case ActUndone:
		return UndoStep{
			anyUint(t), ActKind(anyUint(t)), anyUint(t), anyText(t), anyUint(t), anyUint(t), anyBool(t),
			anyUint(t), anyUint(t),
		}
	case LocationsErased:
		return EventRange{anyUint(t), anyUint(t)}
	case SignedOut:
		return SignInEnd{UserID: anyUint(t), ID: SignInID(anyUint(t))}
	case MembershipSet:
		return MembershipChange{
			GroupID: anyUint(t), Users: anyIDs(t), AsTeachers: anyBool(t), DayRange: DayRange{anyDay(t), anyDay(t)},
		}
	case Promoted, PromotionUndone:
		return anyPromotion(t)
	case ParamsSet:
		return ParamsChange{Params: anyParams(t)}
	case ClockSet:
		return ClockChange{From: anyMillis(t), To: anyMillis(t)}
	case SecretRotated:
		return SecretChange{Name: anyText(t), ID: anyUint(t), Dropped: anyBool(t)}
	case TokenCreated, TokenUpdated, TokenRevoked:
		return TokenChange{ID: anyUint(t), Name: anyText(t), Groups: anyIDs(t), Revoked: anyBool(t), Scope: anyScope(t)}
	case AuditNoted:
		return AuditNote{Action: anyText(t), Subject: anyText(t), Note: anyText(t)}
	case CommandRefused:
		return Refusal{Op: Op(rapid.Uint8().Draw(t, "op")), Reason: Reason(rapid.Uint8().Draw(t, "reason")), Subject: anyUint(t)}
	}
	t.Fatalf("event type %d has no generator", uint8(typ))
	return nil
}

const lastEventType = ActUndone

func anySalt(t *rapid.T) (s Salt) {
	copy(s[:], rapid.SliceOfN(rapid.Byte(), len(s), len(s)).Draw(t, "salt"))
	s[0] |= 1
	return s
}

func anyEvent(t *rapid.T, typ EventType) Event {
	e := Event{
		Seq: anyUint(t), Index: anyUint(t), At: anyMillis(t), SetBack: anyMillis(t), Type: typ,
		Principal: Principal{Kind: PrincipalKind(rapid.Uint8Max(viaFlag-1).Draw(t, "kind")), ID: anyUint(t)},
		Key:       anyText(t), Node: anyText(t), Detail: anyDetail(t, typ),
	}
	if anyBool(t) {
		e.Via = Via{ID: validID(t), Name: anyText(t)}
	}
	if anyBool(t) && hasPersonalData(e.Detail) {
		e.Salt = anySalt(t)
	}
	return e
}

func hasPersonalData(d Detail) bool {
	switch d := d.(type) {
	case Tap:
		return d.Location.Known || d.ReviewOf != 0
	case Fact:
		_, ok := d.Content.(erasable)
		return ok
	case UserChange, GroupChange, TokenChange, AuditNote, UndoStep:
		return true
	}
	return false
}

// Commands that pass Check.

func printableText(t *rapid.T, minLen, maxLen int) string {
	return rapid.StringOfN(rapid.RuneFrom([]rune(" !~azAZ09-_/")), minLen, maxLen, -1).Draw(t, "ascii")
}

func validName(t *rapid.T) string {
	return "N" + rapid.StringOfN(rapid.RuneFrom([]rune("aé 日-")), 0, 60, 190).Draw(t, "name") + "n"
}

func validIDs(t *rapid.T) []uint64 {
	var ids []uint64
	for n := rapid.IntRange(0, 6).Draw(t, "ids"); n > 0; n-- {
		last := uint64(0)
		if len(ids) > 0 {
			last = ids[len(ids)-1]
		}
		ids = append(ids, last+1+rapid.Uint64Range(0, 1<<40).Draw(t, "id"))
	}
	return ids
}

func validID(t *rapid.T) uint64 { return rapid.Uint64Min(1).Draw(t, "id") }

func validMillis(t *rapid.T) Millis {
	return Millis(rapid.Int64Range(1, int64(MaxMillis)).Draw(t, "millis"))
}

func validLocation(t *rapid.T) Location {
	if anyBool(t) {
		return Location{
			Known: true, LatE7: rapid.Int32Range(-900_000_000, 900_000_000).Draw(t, "lat"),
			LonE7: rapid.Int32Range(-1_800_000_000, 1_800_000_000).Draw(t, "lon"), AccuracyCM: rapid.Uint32Range(0, MaxAccuracyCM).Draw(t, "accuracy"),
		}
	}
	return Location{Error: LocationError(rapid.IntRange(0, 3).Draw(t, "error"))}
}

func validParams(t *rapid.T) Params {
	p := DefaultParams()
	p.Window = Millis(rapid.Int64Range(int64(MinWindow), int64(MaxWindow)).Draw(t, "w"))
	p.Skew = Millis(rapid.Int64Range(0, int64(MaxSkew)).Draw(t, "s"))
	p.Deferral = Millis(rapid.Int64Range(int64(p.Window), int64(MaxDeferral)).Draw(t, "d"))
	p.KeyRetention = Millis(rapid.Int64Range(int64(p.Window+p.Skew+p.Deferral), int64(MaxKeyRetention)).Draw(t, "k"))
	p.KeepYears = rapid.Uint32Range(0, MaxKeepYears).Draw(t, "years")
	p.CoordinateDays = rapid.Uint32Range(0, MaxCoordinateDays).Draw(t, "coordinate days")
	p.CountsFrom = Day(rapid.Int32Range(0, int32(Undecided)).Draw(t, "counts from"))
	p.NoRequests = anyBool(t)
	p.ExportMargin = rapid.Uint64Range(0, MaxExportMargin).Draw(t, "margin")
	if anyBool(t) {
		p.School = validName(t)
	}
	p.Zone.Changes = nil
	for n := rapid.IntRange(1, MaxZoneChanges).Draw(t, "changes"); n > 0; n-- {
		from := Millis(0)
		if len(p.Zone.Changes) > 0 {
			from = p.Zone.Changes[len(p.Zone.Changes)-1].From + 1 + Millis(rapid.Int64Range(0, 1<<36).Draw(t, "gap"))
		}
		p.Zone.Changes = append(p.Zone.Changes, ZoneChange{From: from, OffsetS: rapid.Int32Range(-maxOffsetS, maxOffsetS).Draw(t, "offset")})
	}
	return p
}

func validDay(t *rapid.T) Day { return Day(rapid.Int32Range(1, int32(Forever)-1).Draw(t, "day")) }

func validSession(t *rapid.T) SignIn {
	return SignIn{validID(t), SignInID(anyUint(t)), anyUint(t), anyUint(t), validMillis(t), validMillis(t), "Chrome"}
}

// validContents returns at least one content of each kind, with text in all personal fields.
func validContents(t *rapid.T) []Content {
	day, start := validDay(t), Minute(rapid.Int32Range(0, 600).Draw(t, "start"))
	const february Day = 31
	sessions := []Hours{NewHours(start, 700), NewHours(1200, 1860)}
	return []Content{
		Schedule{validName(t), []Version{{day, Week{sessions, nil, sessions[1:]}, Breaks{}}}},
		Assignment{ScheduleID: validID(t), GroupID: anyUint(t), DayRange: day.Only()},
		Assignment{ScheduleID: validID(t), UserID: anyUint(t), DayRange: day.Onwards()},
		SpecialDay{validName(t), Dates{day, day}, validIDs(t), sessions, anyBool(t), 0, Exception{}, Ends{}, 0},
		SpecialDay{
			validName(t), Dates{day, day}, []uint64{1}, nil, false, KeepClass, Exception{validID(t), day}, Ends{}, 0,
		},
		SpecialDay{Name: validName(t), Dates: Dates{day, day}, Sessions: shifts(7), Ends: Ends{4: 10 * 60}},
		Assignment{ScheduleID: validID(t), GroupID: validID(t), DayRange: day.Only(), ClassWeek: ReplaceClass},
		Note{UserID: validID(t), Dates: Dates{day, day}, Session: 2, Code: Excused, State: Refused, Text: validName(t)},
		Note{
			UserID: validID(t), Dates: Dates{day, day}, Code: OnDuty, State: Approved, Text: validName(t),
			From: Bound{true, start}, Until: Bound{true, start + 1}, Reason: Permit,
		},
		Correction{
			UserID: validID(t), Day: day, Session: 1, In: Override{true, start}, Out: Override{true, NoTime},
			Code: Late, Reason: validName(t), Text: validName(t),
		},
		Correction{
			UserID: validID(t), Day: day, Session: 2, Reason: validName(t),
			After: validID(t), Clears: InPart | DiscardsPart, Discards: []Discard{{Out, 1_795_391_400_000}},
		},
		Duty{validID(t), PrincipalDuty, Dates{day, day}, 7, Cover{}},
		Duty{validID(t), StandInDuty, Dates{day, day}, 0, Cover{validID(t), validID(t), validID(t), false}},
		Duty{validID(t), StandInDuty, Dates{day, day}, 0, Cover{validID(t), 0, validID(t), true}},
		Duty{validID(t), CounsellorDuty, Dates{day, day}, 0, Cover{}},
		RollCall{GroupID: validID(t), Day: day, Session: 2, Missing: validIDs(t)},
		Closing{
			GroupID: validID(t), Month: february, Revision: 1, Name: validName(t), Reason: validName(t),
			Lines: []Line{{UserID: validID(t), Days: slices.Repeat([]DayCodes{{Late, Absent}}, 28)}},
		},
		Closing{
			GroupID: validID(t), Month: february, Revision: 1, Name: validName(t), Edition: firstEdition,
			HasMinutes: true, Lines: []Line{{validID(t), make([]DayCodes, 28), WorkMinutes{9_000, 12, 3}}},
		},
		Closing{
			GroupID: validID(t), Month: february, Revision: 1, Name: validName(t), Edition: Edition,
			FirstCounted: february + 25, Lines: []Line{{UserID: validID(t), Days: make([]DayCodes, 28)}},
		},
		Place{validName(t), []Point{{-MaxLatE7, MaxLonE7}}, MaxRadiusM},
		Place{validName(t), []Point{{1, 2}, {3, 9}, {9, 4}}, 0},
		Notice{
			NoticeKey: NoticeKey{7, day, 2, Absent, true, "6281234567890", 0, 0}, GroupID: validID(t), Code: Sick,
			State: NoticeFailed, Due: validMillis(t), Expires: validMillis(t), Overdue: anyBool(t),
			Released: anyBool(t), Tries: 3, Unsure: 1, Fault: "number",
		},
		Notice{
			NoticeKey: NoticeKey{UserID: 7, Day: day, Phone: "6281234567890", Topic: RequestTopic, Number: validID(t)},
			State:     NoticeSending,
		},
		Guardian{validID(t), Mother, validName(t), "6281234567890", Choice{}},
		Guardian{validID(t), Father, validName(t), "6281234567890", Choice{anyBool(t), day, 2}},
		Note{UserID: 7, Dates: Dates{day, day}, Code: Sick, State: Requested, ByGuardian: true, Announced: true},
		Note{UserID: 7, Dates: Dates{day, day}, Code: Sick, State: Approved, PartOf: validID(t), Rest: Requested},
		Link{UserID: validID(t), Change: LinkReplaced, Secret: linkAlphabet[:linkSecretLen]},
		Link{UserID: validID(t), Change: LinkMissed, Secret: linkAlphabet[:linkSecretLen], Visitor: "a1b"},
		Note{UserID: validID(t), Dates: Dates{day, day}, Code: Sick, State: Requested, ByGuardian: true},
		Schedule{validName(t), []Version{{day, Week{2: sessions}, Breaks{2: {1500, 1530}}}}},
		Note{UserID: validID(t), Dates: Dates{day, day}, Code: OnDuty, State: Approved, Yields: true},
		Note{
			UserID: validID(t), Dates: Dates{february, february + 1}, Code: Excused, State: Approved,
			From: Bound{true, start + 1}, Until: Bound{true, start}, Continuous: true,
		},
		Lesson{
			Slot: Slot{validID(t), validID(t), day, start, start + 45}, HasPeriods: true, First: 1, Last: 2,
			Title: "IPA", Topic: validName(t), State: LessonHeld, Present: []uint64{1, 4}, Late: []uint64{2},
			Missing: []uint64{3}, Reports: []LeaveReport{{UserID: 3, Code: Sick}},
		},
		Lesson{
			Slot: Slot{validID(t), validID(t), day, start, start + 45}, Title: "IPA", State: LessonHeld,
			Late: []uint64{2}, Observations: validObservations(t),
		},
		Lesson{
			Slot: Slot{validID(t), validID(t), day, start, start + 45}, Title: "IPA", State: LessonHeld,
			Present: []uint64{1, 2}, Unmentioned: []uint64{2},
		},
		validObservations(t).Added[0],
		EarlierTotals{validID(t), Dates{february, february + 9}, Missed{3, 2, 1}},
		Outage{validID(t), day, Span{1_000, 2_000}, []uint64{1, 4}, true},
	}
}

func validFact(t *rapid.T) Fact {
	contents := slices.DeleteFunc(validContents(t), func(c Content) bool { return c.Kind() == ObservationFact })
	f := Fact{anyUint(t), anyUint(t), rapid.SampledFrom(contents).Draw(t, "content")}
	if f.Kind().describe().immutable {
		f.ID = 0
	}
	return f
}

const lastOp = OpUndo

func validLines(t *rapid.T) (lines []MachineLine) {
	for range rapid.IntRange(0, 3).Draw(t, "lines") {
		pin := rapid.StringMatching(`[!-~]{1,24}`).Draw(t, "pin")
		lines = append(lines, MachineLine{pin, validMillis(t), Kind(rapid.IntRange(1, 2).Draw(t, "kind"))})
	}
	return lines
}

func validBody(t *rapid.T, op Op) Body {
	switch op {
	case OpCheckIn:
		c := CheckIn{UserID: validID(t), Kind: Kind(rapid.IntRange(1, 2).Draw(t, "kind")), Location: validLocation(t), Recorded: anyBool(t)}
		if c.Location.Known {
			c.Place = Placement(rapid.IntRange(0, 3).Draw(t, "place"))
		}
		if anyBool(t) {
			c.WallClock, c.ReceivedAt = true, validMillis(t)
		} else {
			c.Age = validMillis(t) - 1
		}
		if c.Offline = anyBool(t); c.Offline {
			c.ClientTime, c.ClaimTrusted = validMillis(t), anyBool(t)
		}
		return c
	case OpPutUser:
		b := PutUser{
			UserID: anyUint(t), Name: validName(t), Email: rapid.StringMatching(`[a-zA-Z0-9.+!#]{1,64}@[a-z0-9.-]{1,60}`).Draw(t, "email"),
			Role: Role(rapid.IntRange(1, 3).Draw(t, "role")), PasswordHash: printableText(t, 0, 60),
		}
		if anyBool(t) {
			b.Active = new(anyBool(t))
		}
		if b.UserID != 0 && anyBool(t) {
			b.Name, b.Email, b.Role = "", "", 0
		}
		if anyBool(t) {
			b.Sex = Female
			b.Identifiers = []Identifier{{Kind: Login}, {NIS, rapid.StringMatching(`[!-~]{1,64}`).Draw(t, "nis")}}
		}
		if anyBool(t) {
			b.NonTeaching = new(anyBool(t))
		}
		if anyBool(t) {
			b.Nickname = new(rapid.SampledFrom([]string{"", validName(t)}).Draw(t, "nickname"))
		}
		return b
	case OpDeactivateUser:
		return DeactivateUser{UserID: validID(t)}
	case OpSetPassword:
		return SetPassword{UserID: validID(t), PasswordHash: printableText(t, 1, 60)}
	case OpPutGroup:
		b := PutGroup{
			GroupID: anyUint(t), Name: validName(t), Kind: GroupKind(rapid.IntRange(1, 2).Draw(t, "kind")), AddMembers: validIDs(t),
			RemoveMembers: validIDs(t), AddTeachers: validIDs(t), RemoveTeachers: validIDs(t),
		}
		if b.GroupID != 0 && anyBool(t) {
			b.Name, b.Kind = "", 0
		}
		return b
	case OpDeleteGroup:
		return DeleteGroup{GroupID: validID(t)}
	case OpJoin:
		return Join{
			GroupID: validID(t), Users: []uint64{validID(t)}, AsTeachers: anyBool(t), DayRange: validDay(t).Onwards(),
			KeepsClasses: anyBool(t),
		}
	case OpPromote:
		from := validID(t)
		return Promote{From: from, To: from - 1, On: validDay(t), Except: validIDs(t), Once: anyBool(t)}
	case OpUndoPromotion:
		return UndoPromotion{From: validID(t)}
	case OpPutFact:
		return PutFact(validFact(t))
	case OpDeleteFact:
		return DeleteFact{Kind: ScheduleFact, ID: validID(t), Seq: anyUint(t), Since: validDay(t)}
	case OpUpload:
		b := Upload{Lines: validLines(t), Stamp: rapid.StringMatching(`[!-~]{0,32}`).Draw(t, "stamp")}
		if anyBool(t) {
			b.Memory = Memory{validID(t), MemoryStage(rapid.IntRange(0, 3).Draw(t, "stage")), anyBool(t)}
		}
		b.IsMisdated = anyBool(t)
		return b
	case OpDecideLines:
		b := DecideLines{MachineID: validID(t), Accept: anyBool(t), Lines: validLines(t)}
		if b.Accept {
			b.Shift = Millis(rapid.Int64Range(-1e12, 1e12).Draw(t, "shift"))
		}
		return b
	case OpPutTimeCorrection:
		first, from := validID(t), Millis(rapid.Int64Range(1e12, 2e12).Draw(t, "from"))
		by, state := rapid.Int64Range(-1e11, 1e11).Draw(t, "by"), rapid.IntRange(1, 3).Draw(t, "state")
		return PutTimeCorrection{
			TimeCorrection{first, first, Span{from, from + 1}, Millis(by), TimeCorrectionState(state)},
		}
	case OpPutRoll:
		call := RollCall{GroupID: validID(t), Day: validDay(t), Session: 1, Missing: validIDs(t)}
		call.Afterwards, call.ByName = anyBool(t), anyBool(t)
		codes := []RollCode{{validID(t), Late, anyBool(t), Sick}}
		roll := PutRoll{[32]byte{1}, anyUint(t), call, codes, validIDs(t), "roll call", ObservationChanges{}}
		if anyBool(t) {
			roll.Call.IsObserved, roll.Observations = true, validObservations(t)
			roll.Call.Present = validIDs(t)
			roll.Call.SavedAt = rapid.SampledFrom([]Millis{0, 1e12}).Draw(t, "saved at")
			roll.Call.Unmentioned = rapid.SampledFrom([][]uint64{nil, call.Missing}).Draw(t, "unmentioned")
		}
		return roll
	case OpPutClockRun:
		began := Millis(rapid.Int64Range(1, 1e12).Draw(t, "began"))
		return PutClockRun{ClockRun{validID(t), began, began + 1, anyBool(t), anyBool(t)}}
	case OpPutPhotoPart:
		parts, _ := SplitPhoto(validID(t), make([]byte, rapid.IntRange(1, 2*PhotoPartBytes).Draw(t, "size")))
		return rapid.SampledFrom(parts).Draw(t, "part")
	case OpPutPhoto:
		return rapid.SampledFrom([]PutPhoto{{validID(t), Hash{1}, false}, {validID(t), Hash{}, true}}).Draw(t, "photo")
	case OpReplaceSecrets:
		return ReplaceSecrets{validID(t), PrintedSecret(rapid.IntRange(1, 2).Draw(t, "kind")), validIDs(t), [32]byte{1}}
	case OpPutBatch:
		note := Note{Dates: Dates{20_780, 20_781}, Code: OnDuty, State: Approved, Text: validName(t)}
		return rapid.SampledFrom([]PutBatch{
			{Note: note, Users: []uint64{validID(t)}, Groups: validIDs(t), Members: validIDs(t)},
			{ID: validID(t), Seq: anyUint(t), Note: note},
			{ID: validID(t), Delete: true},
		}).Draw(t, "batch")
	case OpPutItem:
		b := PutItem{Name: rapid.StringMatching(`[a-z0-9._/-]{1,128}`).Draw(t, "name")}
		if anyBool(t) {
			b.Value = rapid.SliceOfN(rapid.Byte(), 1, 64).Draw(t, "value")
		}
		if anyBool(t) {
			b = b.IfVersion(anyUint(t))
		}
		return b
	case OpEraseUser:
		return EraseUser{UserID: validID(t)}
	case OpUndo:
		return Undo{Seq: validID(t), Reason: validName(t), UserID: anyUint(t), OneSave: anyBool(t)}
	case OpRemoveUser:
		return RemoveUser{UserID: validID(t)}
	case OpListSignIn:
		return ListSignIn(validSession(t))
	case OpEndSignIn:
		return EndSignIn(validSession(t))
	case OpBeginDay:
		return BeginDay{}
	case OpSetParams:
		return SetParams{Params: validParams(t)}
	case OpSetClock:
		return SetClock{Clock: validMillis(t)}
	case OpSetLevel:
		return SetLevel{Level: rapid.Uint32Min(1).Draw(t, "level")}
	case OpRotateSecret:
		return RotateSecret{
			Name: rapid.StringMatching(`[a-z._]{1,64}`).Draw(t, "name"), Value: rapid.SliceOfN(rapid.Byte(), 16, MaxSecretValue).Draw(t, "value"),
			DropPrevious: anyBool(t),
		}
	case OpBumpSignInEpoch:
		return BumpSignInEpoch{UserID: anyUint(t)}
	case OpPutWatermark:
		return PutWatermark{Target: printableText(t, 1, MaxTarget), Seq: anyUint(t), Retired: anyBool(t)}
	case OpResolve:
		b := Resolve{Seq: validID(t), Accept: anyBool(t), Note: validName(t)}
		if b.Accept {
			b.At = Millis(rapid.Int64Range(0, int64(MaxMillis)).Draw(t, "at"))
		}
		return b
	case OpPrune:
		return Prune{Floor: validMillis(t), ThroughSeq: anyUint(t)}
	case OpVerify:
		return Verify{Seq: validID(t), Hash: anyHash(t)}
	case OpPutToken:
		token := PutToken{TokenID: anyUint(t), Name: validName(t), Groups: validIDs(t), Scope: anyScope(t)}
		if token.TokenID == 0 || anyBool(t) {
			hash := anyHash(t)
			token.Hash = hash[:]
		}
		return token
	case OpRevokeToken:
		return RevokeToken{TokenID: validID(t)}
	case OpAudit:
		return Audit{Action: rapid.StringMatching(`[a-z._]{1,64}`).Draw(t, "action"), Subject: validName(t), Note: validName(t)}
	}
	t.Fatalf("operation %d has no generator", uint8(op))
	return nil
}

func validCommand(t *rapid.T, op Op) Command {
	c := Command{
		Principal: Principal{Kind: PrincipalKind(rapid.IntRange(1, 3).Draw(t, "kind"))}, Key: printableText(t, 0, MaxKey),
		Node: printableText(t, 1, MaxNodeID), Body: validBody(t, op),
	}
	if anyBool(t) {
		c.Act = NameAct(ActKind(rapid.IntRange(int(EntryAct), int(CardLinkAct)).Draw(t, "act")), c.Key)
	}
	if op == OpUndo && anyBool(t) {
		c.Basis = &Basis{
			Seq: anyUint(t), Users: []uint64{validID(t)}, Groups: []uint64{validID(t)}, Everyone: anyBool(t),
			Days: Day(rapid.IntRange(0, 30_000).Draw(t, "day")).Onwards(), CheckIns: anyBool(t),
		}
	}
	if op == OpUpload {
		c.Principal.Kind = DevicePrincipal
	}
	if c.Principal.Kind != SystemPrincipal {
		c.Principal.ID = validID(t)
	}
	if c.Principal.Kind == UserPrincipal && anyBool(t) {
		c.APIToken = validID(t)
	}
	if c.Principal.Kind == UserPrincipal && c.APIToken == 0 && op != OpCheckIn && anyBool(t) {
		role := Role(rapid.IntRange(int(Student), int(Admin)).Draw(t, "role"))
		c.Sender = Sender{role, SignInID(anyUint(t)), anyUint(t), anyUint(t), anyUint(t)}
	}
	if b, ok := c.Body.(CheckIn); ok && c.Principal.Kind == UserPrincipal && anyBool(t) {
		b.UserID, b.GateCode, b.Phone = c.Principal.ID, anyBool(t), PhoneID(anyUint(t))
		b.FromOutside = anyBool(t)
		if b.Offline {
			b.Session, b.OnlineAt = Span{b.ClientTime / 2, b.ClientTime}, b.ClientTime/3
		}
		c.Body = b
	}
	if b, ok := c.Body.(CheckIn); ok {
		b.BySchedule, b.InDoubt = b.ByBadge() && anyBool(t), b.WallClock && anyBool(t)
		c.Body = b
	}
	return c
}

func validObservations(t *rapid.T) ObservationChanges {
	o := Observation{UserID: validID(t), Day: validDay(t), Session: 1, Saw: Late, At: 1e12, Afterwards: anyBool(t)}
	if anyBool(t) {
		o.Origin = Origin{Yields: YieldsToAll, From: 420, Until: 465}
	}
	return ObservationChanges{Deleted: validIDs(t), Added: []Observation{o}}
}
