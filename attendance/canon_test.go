package attendance

import (
	"bytes"
	"errors"
	goflag "flag"
	"fmt"
	"os"
	"reflect"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"
)

// stored is a type with a canonical encoding.
type stored struct {
	name   string
	draw   func(*rapid.T) (value any, encoded []byte)
	decode func([]byte) (value any, encoded []byte, err error)
}

func storedType[T interface{ Encode() []byte }](name string, draw func(*rapid.T) T, decode func([]byte) (T, error)) stored {
	return stored{
		name: name,
		draw: func(t *rapid.T) (any, []byte) { v := draw(t); return v, v.Encode() },
		decode: func(b []byte) (any, []byte, error) {
			v, err := decode(b)
			if err != nil {
				return v, nil, err
			}
			return v, v.Encode(), nil
		},
	}
}

func storedTypes() []stored {
	out := []stored{
		storedType("user", anyUser, DecodeUser), storedType("group", anyGroup, DecodeGroup), storedType("token", anyToken, DecodeToken),
		storedType("secret", anySecret, DecodeSecret), storedType("params", anyParams, DecodeParams),
		storedType("promotion", anyPromotion, DecodePromotion),
	}
	for typ := TapAccepted; typ <= lastEventType; typ++ {
		out = append(out, storedType("event "+typ.String(), func(t *rapid.T) Event { return anyEvent(t, typ) }, decodeWhole))
	}
	return out
}

// decodeWhole decodes an event, and refuses one that was erased: it cannot be encoded again.
func decodeWhole(b []byte) (Event, error) {
	e, err := DecodeEvent(b)
	if err == nil && b[0] == erasedLayout {
		return e, ErrCanon
	}
	return e, err
}

func TestRoleIsThatOfTheWholeUser(t *testing.T) {
	property(t, func(t *rapid.T) {
		u := anyUser(t)
		if role, err := DecodeRole(u.Encode()); err != nil || role != u.Role {
			t.Fatalf("%#v has the role %d: %v", u, role, err)
		}
	})
}

// A stored value is read unchanged, and any change of its bytes is an error or another value,
// because a value has exactly one encoding.
func TestCanonRoundTrip(t *testing.T) {
	for _, s := range storedTypes() {
		t.Run(s.name, func(t *testing.T) {
			property(t, func(t *rapid.T) {
				value, b := s.draw(t)
				got, again, err := s.decode(b)
				if err != nil || !reflect.DeepEqual(got, value) || !bytes.Equal(again, b) {
					t.Fatalf("%#v became %#v, %v", value, got, err)
				}
				if _, _, err := s.decode(append(b[:len(b):len(b)], 0)); !errors.Is(err, ErrCanon) {
					t.Fatalf("with an extra byte: %v", err)
				}
				if _, _, err := s.decode(b[:rapid.IntRange(0, len(b)-1).Draw(t, "cut")]); !errors.Is(err, ErrCanon) {
					t.Fatalf("cut off: %v", err)
				}
				damaged := bytes.Clone(b)
				damaged[rapid.IntRange(0, len(b)-1).Draw(t, "at")] ^= 1 << rapid.IntRange(0, 7).Draw(t, "bit")
				other, again, err := s.decode(damaged)
				switch {
				case err != nil:
					if !errors.Is(err, ErrCanon) {
						t.Fatalf("damaged: %v", err)
					}
				case reflect.DeepEqual(other, value):
					t.Fatalf("%x and %x are both %#v", b, damaged, value)
				case !bytes.Equal(again, damaged):
					t.Fatalf("%x was read, but is written as %x", damaged, again)
				}
			})
		})
	}
}

// The reader refuses every second encoding of a value, and every value out of range.
func TestReaderIsStrict(t *testing.T) {
	for _, tt := range []struct {
		name string
		in   []byte
		read func(*Reader) any
		want any // nil: refused
	}{
		{"integer", []byte{0x80, 0x01}, func(r *Reader) any { return r.Uint() }, uint64(128)},
		{"greatest integer", append(bytes.Repeat([]byte{0xff}, 9), 1), func(r *Reader) any { return r.Uint() }, ^uint64(0)},
		{"integer in a longer form", []byte{0x81, 0x00}, func(r *Reader) any { return r.Uint() }, nil},
		{"0 in a longer form", []byte{0x80, 0x00}, func(r *Reader) any { return r.Uint() }, nil},
		{"integer over 64 bits", append(bytes.Repeat([]byte{0xff}, 9), 2), func(r *Reader) any { return r.Uint() }, nil},
		{"integer over 10 bytes", bytes.Repeat([]byte{0x80}, 11), func(r *Reader) any { return r.Uint() }, nil},
		{"integer cut off", []byte{0x80}, func(r *Reader) any { return r.Uint() }, nil},
		{"no integer", nil, func(r *Reader) any { return r.Uint() }, nil},
		{"least signed", append(bytes.Repeat([]byte{0xff}, 9), 1), func(r *Reader) any { return r.Int() }, int64(-1 << 63)},
		{"signed in a longer form", []byte{0x82, 0x00}, func(r *Reader) any { return r.Int() }, nil},
		{"small", []byte{0xff, 0x01}, func(r *Reader) any { return r.Uint8() }, uint8(255)},
		{"small over 255", []byte{0x80, 0x02}, func(r *Reader) any { return r.Uint8() }, nil},
		{"32 bits", NewWriter(nil).int(-1 << 31), func(r *Reader) any { return r.Int32() }, int32(-1 << 31)},
		{"over 32 bits", NewWriter(nil).int(1 << 31), func(r *Reader) any { return r.Int32() }, nil},
		{"under 32 bits", NewWriter(nil).int(-1<<31 - 1), func(r *Reader) any { return r.Int32() }, nil},
		{"unsigned over 32 bits", []byte{0x80, 0x80, 0x80, 0x80, 0x10}, func(r *Reader) any { return r.Uint32() }, nil},
		{"true", []byte{1}, func(r *Reader) any { return r.Bool() }, true},
		{"bool 2", []byte{2}, func(r *Reader) any { return r.Bool() }, nil},
		{"no bool", nil, func(r *Reader) any { return r.Bool() }, nil},
		{"string", []byte("\x02hi"), func(r *Reader) any { return r.String() }, "hi"},
		{"string cut off", []byte("\x03hi"), func(r *Reader) any { return r.String() }, nil},
		{"string of 2^63 bytes", append(bytes.Repeat([]byte{0x80}, 9), 1), func(r *Reader) any { return r.String() }, nil},
		{"ids", []byte{2, 5, 6}, func(r *Reader) any { return r.IDs() }, []uint64{5, 6}},
		{"more ids than bytes", []byte{3, 5, 6}, func(r *Reader) any { return r.IDs() }, nil},
		{"2^60 ids", append(bytes.Repeat([]byte{0x80}, 8), 0x10), func(r *Reader) any { return r.IDs() }, nil},
		{"version", []byte{1}, func(r *Reader) any { return r.Version(1) }, uint64(1)},
		{"version 0", []byte{0}, func(r *Reader) any { return r.Version(1) }, nil},
		{"newer version", []byte{2}, func(r *Reader) any { return r.Version(1) }, nil},
		{"unread bytes", []byte{1, 1}, func(r *Reader) any { return r.Uint() }, nil},
	} {
		t.Run(tt.name, func(t *testing.T) {
			r := NewReader(tt.in)
			got := tt.read(r)
			switch err := r.Err(); {
			case tt.want == nil && !errors.Is(err, ErrCanon):
				t.Fatalf("%x was read as %v, %v", tt.in, got, err)
			case tt.want != nil && (err != nil || !reflect.DeepEqual(got, tt.want)):
				t.Fatalf("%x was read as %v, %v; want %v", tt.in, got, err, tt.want)
			}
		})
	}
}

func (w *Writer) int(v int64) []byte { w.Int(v); return w.Data() }

// After an error, later fields read as zero and do not replace it.
func TestReaderKeepsTheFirstError(t *testing.T) {
	r := NewReader([]byte{2, 7, 7, 7})
	r.Bool()
	first := r.Err()
	if r.Uint() != 0 || r.String() != "" || r.IDs() != nil || r.Bool() || !errors.Is(r.Err(), ErrCanon) || r.Err().Error() != first.Error() {
		t.Fatalf("%v, then %v", first, r.Err())
	}
}

func TestReaderCopiesItsInput(t *testing.T) {
	in := []byte("\x02hi\x02yo")
	r := NewReader(in)
	b, s := r.Bytes(), r.String()
	copy(in, "\xff\xff\xff\xff\xff\xff")
	if string(b) != "hi" || s != "yo" {
		t.Fatalf("%q %q", b, s)
	}
}

// FuzzCanonEvent checks that every accepted event is encoded as the same bytes.
func FuzzCanonEvent(f *testing.F) {
	for _, ex := range examples() {
		if e, ok := ex.value.(Event); ok {
			f.Add(e.Encode())
		}
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		e, err := decodeWhole(b)
		if err != nil {
			if !errors.Is(err, ErrCanon) {
				t.Fatal(err)
			}
			return
		}
		if again := e.Encode(); !bytes.Equal(again, b) {
			t.Fatalf("%x is written as %x", b, again)
		}
		// No stored event may cause a panic.
		_, _ = e.Record()
		_ = e.Outcome(Record{})
	})
}

var update = goflag.Bool("update", false, "rewrite the golden files; only for a new layout, never for a changed one")

type example struct {
	name  string
	value any
}

var identifiedUser = User{
	ID: 8, Sex: Female, Login: "siti", NIS: "1", NISN: "2", NIP: "3", Card: "0000000004", MachinePIN: "5", Dapodik: "6",
}

// examples returns one value of everything that is stored or hashed. Each field has a different
// value, so that two swapped fields are found.
func examples() []example {
	tap := Tap{
		UserID: 7, Kind: Out, At: 1_764_000_000_000, Day: 20416, Minute: 1439, Claim: 1_764_000_000_001, ProposedAt: 1_763_999_999_990,
		Location: Location{Known: true, LatE7: -61_754_000, LonE7: 1_068_272_000, AccuracyCM: 1_250}, ClientTime: 1_763_999_000_000,
		Offline: true, ClaimTrusted: true, Reason: TooOld,
	}
	duplicate := tap
	duplicate.Location = Location{Error: LocationTimeout}
	duplicate.Offline, duplicate.ClaimTrusted = false, false
	duplicate.Recorded, duplicate.WallClock = true, true
	duplicate.Winner, duplicate.Delta, duplicate.FirstSeenAt, duplicate.UpdatedAt = 41, -180_000, 1_763_999_820_000, 1_764_000_000_002
	reviewed := duplicate
	reviewed.ReviewOf, reviewed.Note = 40, "dilihat di gerbang ✓"
	user := User{
		ID: 7, Name: "Siti Nurhaliza", Email: "Siti@sekolah.id", Role: Teacher, Active: true, SignInEpoch: 3,
		CreatedAt: 11, UpdatedAt: 12,
	}
	group := Group{ID: 4, Name: "XII IPA 1", Kind: Class, Members: 36, Teachers: 2, CreatedAt: 13, UpdatedAt: 14}
	params := DefaultParams()
	params.Zone.Changes = append(params.Zone.Changes, ZoneChange{From: 1_800_000_000_000, OffsetS: -3600})
	promotion := Promotion{From: 4, To: 5, On: 20647, Users: []uint64{7, 8}}
	undone := UndoStep{Act: 40, Kind: EntryAct, UserID: 7, Reason: "salah", Reverted: 1, IsLast: true, First: 41}
	details := map[EventType]Detail{
		TapAccepted: tap, TapDuplicate: duplicate, TapReview: tap, TapRejected: tap, ReviewAccepted: reviewed, ReviewDuplicate: reviewed,
		ReviewRejected: reviewed, ClaimAccepted: reviewed, ClaimRejected: reviewed,
		UserCreated: UserChange{User: user}, UserUpdated: UserChange{User: user}, UserDeactivated: UserChange{User: user},
		PasswordSet: SignInsChange{UserID: 7, Epoch: 4}, SignInsEnded: SignInsChange{Epoch: 5},
		GroupCreated: GroupChange{
			Group: group, AddedMembers: []uint64{1, 300}, RemovedMembers: []uint64{2}, AddedTeachers: []uint64{3}, RemovedTeachers: []uint64{4, 5, 6},
		},
		GroupUpdated: GroupChange{Group: group}, GroupDeleted: GroupChange{Group: group},
		ParamsSet: ParamsChange{Params: params}, ClockSet: ClockChange{From: 20, To: 10},
		SecretRotated: SecretChange{Name: "session", ID: 9, Dropped: true},
		TokenCreated:  TokenChange{ID: 2, Name: "gate", Groups: []uint64{1, 4}}, TokenUpdated: TokenChange{ID: 2, Name: "gate"},
		TokenRevoked:   TokenChange{ID: 2, Name: "gate", Revoked: true},
		AuditNoted:     AuditNote{Action: "backup.taken", Subject: "n1", Note: "by hand"},
		CommandRefused: Refusal{Op: OpPutUser, Reason: EmailTaken, Subject: 7},
		MembershipSet: MembershipChange{
			GroupID: 4, Users: []uint64{7}, AsTeachers: true, DayRange: DayRange{20647, 20648},
		},
		Promoted: promotion, PromotionUndone: promotion, SignedOut: SignInEnd{UserID: 7, ID: 9},
		UserErased:  UserChange{User{ID: 7, Role: Student}.Erase(20)},
		FactCreated: Fact{1, 2, Schedule{"Pagi", []Version{{20647, Week{{NewHours(420, 855)}}, Breaks{}}}}},
		FactUpdated: Fact{1, 2, Note{
			UserID: 7, Dates: Dates{20647, 20648}, Session: 1, Code: Sick, State: Approved, Text: "demam",
		}},
		FactDeleted: Fact{1, 2, Correction{
			UserID: 7, Day: 20647, Session: 2, In: Override{true, 415}, Out: Override{true, NoTime}, Code: Late,
			Reason: "kartu", Text: "hilang",
		}},
		LocationsErased: EventRange{3, 40},
		RecordWithdrawn: reviewed,
		ActUndone:       undone,
	}
	named := DefaultParams()
	named.School = "SMAN 1"
	out := []example{
		{"params with a school", named},
		{"user with identifiers", identifiedUser}, {"promotion", promotion},
		{"body put_user with identifiers", PutUser{UserID: 8, Sex: Male, Identifiers: []Identifier{{Kind: Email}, {NIS, "1"}}}},
		{"params default", DefaultParams()}, {"params", params}, {"user", user}, {"group", group},
		{"token", Token{ID: 2, Name: "gate", Hash: [32]byte{1, 2, 31: 3}, Groups: []uint64{1, 4}, Revoked: true, CreatedAt: 15, UpdatedAt: 16}},
		{"token of a display", Token{ID: 3, Name: "hall", Hash: [32]byte{4}, Scope: DisplayScope, PairBy: 600_015, CreatedAt: 15}},
		{"body put_token of a display", PutToken{Name: "hall", Scope: DisplayScope}},
		{"secret", Secret{Name: "session", ID: 9, Value: []byte("0123456789abcdef"), Previous: []byte("fedcba9876543210"), At: 17}},
		{"secret first", Secret{Name: "session", ID: 1, Value: []byte("0123456789abcdef"), At: 17}},
	}
	for typ := TapAccepted; typ <= lastEventType; typ++ {
		e := Event{
			Seq: 42, Index: 99, At: 1_764_000_000_003, SetBack: 5, Type: typ, Principal: Principal{Kind: DevicePrincipal, ID: 2}, Key: "k-1",
			Node: "n1", Detail: details[typ],
		}
		out = append(out, example{"event " + typ.String(), e})
		if hasPersonalData(e.Detail) {
			e.Salt = Salt{1, 15: 2}
			out = append(out, example{"event " + typ.String() + ", salted", e})
		}
	}
	reviewed.Place, reviewed.SentBy = Uncertain, Principal{UserPrincipal, 5}
	out = append(out,
		example{"event with evidence", Event{Seq: 42, Type: ReviewAccepted, Detail: reviewed}},
		example{"event with a place", Event{Seq: 42, Type: FactCreated, Detail: Fact{1, 2, Place{"Kampus", []Point{{-3, 4}}, 150}}}},
	)
	reviewed.Proof = Proof{true, SharedPhone, 8}
	proved := Event{Seq: 42, Type: ReviewAccepted, Detail: reviewed}
	out = append(out, example{"event with a proof", proved}, example{"outcome with a proof", proved.Outcome(Record{})})
	reviewed.OnlineAt = reviewed.At + 600_000
	out = append(out, example{"event with a time online", Event{Seq: 42, Type: ReviewAccepted, Detail: reviewed}})
	for _, body := range exampleBodies() {
		out = append(out, example{"body " + body.Op().String(), body})
	}
	clerk := identifiedUser
	clerk.Role, clerk.NonTeaching = Teacher, true
	called := clerk
	called.Nickname = "Bu Dewi"
	return append(out,
		example{"user who does not teach", clerk},
		example{"body put_user who does not teach", PutUser{UserID: 8, NonTeaching: new(true)}},
		example{"user with a nickname", called},
		example{"body put_user with a nickname", PutUser{UserID: 8, Nickname: &called.Nickname}},
	)
}

// exampleBodies returns one body of every operation.
func exampleBodies() []Body {
	return []Body{
		CheckIn{
			UserID: 7, Kind: In, Location: Location{Known: true, LatE7: -61_754_000, LonE7: 1_068_272_000, AccuracyCM: 1_250},
			ClientTime: 1_764_000_000_000, Offline: true, ClaimTrusted: true, Age: 250, Recorded: true,
		},
		PutUser{UserID: 7, Name: "Siti", Email: "Siti@sekolah.id", Role: Teacher, Active: new(true), PasswordHash: "$argon2id$1"},
		DeactivateUser{UserID: 7},
		SetPassword{UserID: 7, PasswordHash: "$argon2id$2"},
		PutGroup{
			GroupID: 4, Name: "XII IPA 1", Kind: Class, AddMembers: []uint64{1, 2}, RemoveMembers: []uint64{3},
			AddTeachers: []uint64{4}, RemoveTeachers: []uint64{5, 6},
		},
		DeleteGroup{GroupID: 4},
		SetParams{Params: DefaultParams()},
		SetClock{Clock: 1_764_000_000_000},
		SetLevel{Level: 1},
		RotateSecret{Name: "session", Value: []byte("0123456789abcdef"), DropPrevious: true},
		BumpSignInEpoch{UserID: 7},
		PutWatermark{Target: "mysql", Seq: 40, Retired: true},
		Resolve{Seq: 40, Accept: true, Note: "seen"},
		Prune{Floor: 1_763_000_000_000, ThroughSeq: 30},
		Verify{Seq: 40, Hash: Hash{1, 31: 2}},
		PutToken{TokenID: 2, Name: "gate", Hash: bytes.Repeat([]byte{3}, 32), Groups: []uint64{1, 4}},
		RevokeToken{TokenID: 2},
		Audit{Action: "backup.taken", Subject: "n1", Note: "by hand"},
		Join{GroupID: 4, Users: []uint64{7}, AsTeachers: true, DayRange: DayRange{20647, 20648}},
		Promote{From: 4, To: 5, On: 20647, Except: []uint64{7}},
		UndoPromotion{From: 4},
		BeginDay{},
		ListSignIn{UserID: 7, ID: 9, Expires: 20, Device: "Chrome"},
		EndSignIn{UserID: 7, ID: 9, Expires: 20, Device: "Chrome"},
		EraseUser{UserID: 7},
		PutFact{1, 2, SpecialDay{
			"Ujian", Dates{20647, 20648}, []uint64{4}, []Hours{NewHours(450, 720)}, true, 0, Exception{}, Ends{}, 0,
		}},
		DeleteFact{Kind: ScheduleFact, ID: 1, Seq: 2, Since: 20647},
		Upload{Lines: []MachineLine{{"17", 1_764_000_000_000, In}}, Stamp: "9999"},
		DecideLines{MachineID: 2, Accept: true, Lines: []MachineLine{{"17", 1_764_000_000_000, Out}}},
		PutItem{Name: "logo", Value: []byte{1, 2}, Compare: true, Version: 40},
		PutBatch{
			Note:  Note{Dates: Dates{20647, 20648}, Code: OnDuty, State: Approved, Until: Bound{true, 600}},
			Users: []uint64{7}, Groups: []uint64{4},
		},
		PutTimeCorrection{
			TimeCorrection{3, 40, Span{1_764_000_000_000, 1_764_000_300_000}, -25_200_000, TimeCorrectionRunning},
		},
		PutRoll{Request: [32]byte{1, 2}, Call: RollCall{GroupID: 4, Day: 20647, Session: 1}, Reason: "roll call"},
		ReplaceSecrets{GroupID: 4, Kind: GuardianLinks, Users: []uint64{7}, Seed: [32]byte{1}},
		PutClockRun{ClockRun{First: 41, Began: 1_764_000_300_000, After: 1_764_000_000_000, IsStart: true}},
		PutPhotoPart{NoteID: 12, Size: PhotoPartBytes + 2, Sum: Hash{1}, Part: 1, Data: []byte{1, 2}},
		PutPhoto{NoteID: 12, Sum: Hash{1}},
		RemoveUser{UserID: 7},
		Undo{Seq: 40, Reason: "salah"},
	}
}

// Files, chain hashes and keys of running clusters depend on the canonical bytes. New lines may be
// added to the golden file; a changed line is a bug.
func TestStoredBytesAreStable(t *testing.T) {
	var out strings.Builder
	for _, ex := range examples() {
		switch v := ex.value.(type) {
		case Body:
			fmt.Fprintf(&out, "%s\t%x\n", ex.name, Command{Body: v}.BodyHash())
		case interface{ Encode() []byte }:
			fmt.Fprintf(&out, "%s\t%x\n", ex.name, v.Encode())
		default:
			t.Fatalf("%s: %T has no canonical form", ex.name, v)
		}
	}
	chain := Hash{}
	for _, ex := range examples() {
		if e, ok := ex.value.(Event); ok && e.Salt == (Salt{}) && e.Type <= CommandRefused { // later types would change the line
			chain = Chain(chain, e.Encode())
		}
	}
	fmt.Fprintf(&out, "chain\t%s\n", chain)
	for _, ex := range examples() {
		if e, ok := ex.value.(Event); ok && e.Salt != (Salt{}) && e.Type <= LocationsErased {
			chain = Chain(chain, e.Encode())
		}
	}
	fmt.Fprintf(&out, "chain, salted\t%s\n", chain)
	display := Event{Type: TokenRevoked, Detail: TokenChange{ID: 3, Name: "hall", Revoked: true, Scope: DisplayScope}}
	fmt.Fprintf(&out, "event token.revoked of a display\t%x\n", display.Encode())
	const path = "testdata/canon.golden"
	if *update {
		if err := os.WriteFile(path, []byte(out.String()), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	want, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(strings.Split(string(want), "\n"), strings.Split(out.String(), "\n")); diff != "" {
		t.Fatalf("canonical bytes have changed; see -update:\n%s", diff)
	}
}

// The hash covers each field that the client chose, and none that the receiving node adds: a retry
// has another age and another salt.
func TestBodyHashCoversTheFieldsOfTheClient(t *testing.T) {
	hash := func(b Body) BodyHash { return Command{Body: b}.BodyHash() }
	added := map[string]bool{ // by the receiving node
		"check_in Age": true, "check_in WallClock": true, "check_in ReceivedAt": true, "check_in Recorded": true, "check_in ClaimTrusted": true,
		"put_user PasswordHash": true, "set_password PasswordHash": true, "rotate_secret Value": true, "put_token Hash": true,
		"check_in Place": true, "check_in GateCode": true, "check_in Phone": true, "check_in Session": true, "check_in OnlineAt": true,
		"check_in FromOutside": true, "check_in InDoubt": true,
		"put_fact Seq": true, "delete_fact Seq": true, "put_batch Seq": true, "put_batch Members": true,
		"replace_secrets Users": true, "replace_secrets Seed": true, "upload IsMisdated": true,
		"undo UserID": true,
	}
	for _, field := range []string{"Seq", "Call", "Codes", "Withdrawn", "Reason", "Observations"} { // derived
		added["put_roll "+field] = true
	}
	for _, field := range []string{"Epoch", "Global", "Issued", "Expires", "Device"} { // the id determines them
		added["list_session "+field], added["end_session "+field] = true, true
	}
	seen := map[BodyHash]string{}
	for _, body := range exampleBodies() {
		name := body.Op().String()
		if other, ok := seen[hash(body)]; ok {
			t.Fatalf("%s and %s have one hash", name, other)
		}
		seen[hash(body)] = name
		typ := reflect.TypeOf(body)
		for i := range typ.NumField() {
			field := name + " " + typ.Field(i).Name
			changed := reflect.New(typ).Elem()
			changed.Set(reflect.ValueOf(body))
			changed.Field(i).SetZero()
			if field == "put_fact Content" { // nil is invalid
				changed.Field(i).Set(reflect.ValueOf(SpecialDay{}))
			}
			if reflect.DeepEqual(changed.Interface(), body) { // it is zero in the example
				switch f := changed.Field(i); f.Kind() {
				case reflect.Bool:
					f.SetBool(true)
				case reflect.Uint8, reflect.Uint64:
					f.SetUint(1)
				case reflect.Int32, reflect.Int64:
					f.SetInt(1)
				case reflect.String:
					f.SetString("1")
				case reflect.Slice:
					f.Set(reflect.MakeSlice(f.Type(), 1, 1))
				case reflect.Pointer:
					f.Set(reflect.New(f.Type().Elem()))
				case reflect.Struct:
					f.Set(reflect.ValueOf(map[string]any{
						"Badge": Identifier{MachinePIN, "17"}, "Session": Span{1, 2}, "Memory": Memory{Request: 1},
						"Observations": ObservationChanges{Deleted: []uint64{1}},
					}[typ.Field(i).Name]))
				default:
					t.Fatalf("%s is zero in the example", field)
				}
			}
			if differs := hash(changed.Interface().(Body)) != hash(body); differs == added[field] {
				t.Errorf("%s: changing it changes the hash: %v", field, differs)
			}
		}
	}
	first := Command{Principal: Principal{Kind: UserPrincipal, ID: 1}, Key: "a", Node: "n1", Body: DeleteGroup{GroupID: 1}}
	second := Command{Principal: Principal{Kind: UserPrincipal, ID: 2}, Key: "b", Node: "n2", Body: DeleteGroup{GroupID: 1}}
	if first.BodyHash() != second.BodyHash() {
		t.Error("the hash depends on principal, key or node")
	}
}
