package attendance

import (
	"errors"
	"reflect"
	"testing"

	"pgregory.net/rapid"
)

// newAudit stands in for a command with a feature of Level.
type newAudit struct{ Audit }

func (b newAudit) IsNew() bool { return b.Note != "" }

// stubbornAudit has optional new fields, but none that could be dropped from this value.
type stubbornAudit struct{ newAudit }

func (b stubbornAudit) Reduced() Body { return b }

// newCheckIn stands in for a check-in whose Phone is an optional field of Level.
type newCheckIn struct{ CheckIn }

func (b newCheckIn) IsNew() bool { return b.Phone != 0 }

func (b newCheckIn) Reduced() Body {
	b.Phone = 0
	return b
}

func TestCommandIsFittedToTheLevel(t *testing.T) {
	plain, noted := newAudit{Audit{Action: "a"}}, newAudit{Audit{Action: "a", Note: "new"}}
	bare, signed := newCheckIn{CheckIn{UserID: 1}}, newCheckIn{CheckIn{UserID: 1, Phone: 7}}
	for _, tt := range []struct {
		body  Body
		level uint32
		want  Body // nil for a refusal
	}{
		{BeginDay{}, 1, BeginDay{}},
		{plain, MinLevel, plain},
		{noted, MinLevel, nil},
		{noted, Level, noted},
		{stubbornAudit{noted}, MinLevel, nil},
		{signed, MinLevel, bare},
		{signed, Level, signed},
	} {
		got, ok := Command{Body: tt.body}.Fit(tt.level)
		if ok != (tt.want != nil) || got.Body != tt.want {
			t.Errorf("%+v at level %d: %+v, %t; want %+v", tt.body, tt.level, got.Body, ok, tt.want)
		}
	}
}

func TestCommandLosesItsBasisDuringAnUpgrade(t *testing.T) {
	c := Command{Basis: &Basis{Seq: 9}, Body: Undo{Seq: 7, UserID: 2}}
	for level, want := range map[uint32]Command{MinLevel: {Body: Undo{Seq: 7}}, Level: c} {
		fitted, ok := c.Fit(level)
		if !ok || fitted != want || fitted.Level() != level || fitted.BodyHash() != c.BodyHash() {
			t.Errorf("at level %d: %+v, %t", level, fitted, ok)
		}
	}
}

// A node of the previous release would ignore the field, and undo all saves.
func TestUndoOfOneSaveWaitsForTheUpgrade(t *testing.T) {
	if fitted, ok := (Command{Body: Undo{Seq: 7, OneSave: true}}).Fit(MinLevel); ok {
		t.Errorf("the previous release would get %+v", fitted)
	}
}

func TestEntryRefusesCommandsAboveItsLevel(t *testing.T) {
	commands := []Command{SystemCommand("n1", "", newAudit{Audit{Action: "a", Note: "new"}})}
	for level, want := range map[uint32]error{MinLevel: ErrMalformed, Level: nil} {
		_, err := EncodeEntry(Entry{Level: level, Cluster: ClusterID{1}, Salt: Salt{1}, Commands: commands})
		if !errors.Is(err, want) {
			t.Errorf("at level %d: got %v, want %v", level, err, want)
		}
	}
}

// fieldsAtMinLevel has the result of countFields for each body and each kind of fact of the previous release. It
// changes only when MinLevel rises.
var fieldsAtMinLevel = map[string]int{
	"CheckIn": 25, "PutUser": 13, "DeactivateUser": 1, "SetPassword": 2, "PutGroup": 7, "DeleteGroup": 1,
	"SetParams": 13, "SetClock": 1, "SetLevel": 1, "RotateSecret": 3, "BumpSignInEpoch": 1, "PutWatermark": 3,
	"Resolve": 4, "Prune": 2, "Verify": 2, "PutToken": 7, "RevokeToken": 1, "Audit": 3, "Join": 6, "Promote": 5,
	"UndoPromotion": 1, "BeginDay": 0, "ListSignIn": 7, "EndSignIn": 7, "EraseUser": 1, "PutFact": 3, "DeleteFact": 4,
	"Upload": 8, "DecideLines": 6, "PutItem": 4, "PutBatch": 27, "PutTimeCorrection": 6, "PutRoll": 32,
	"ReplaceSecrets": 4, "PutClockRun": 5, "PutPhotoPart": 5, "PutPhoto": 3, "RemoveUser": 1, "Undo": 2,
	"Schedule": 11, "Assignment": 6, "SpecialDay": 17, "Note": 21, "Correction": 14, "Duty": 9, "RollCall": 11,
	"Closing": 24, "Place": 4, "Guardian": 7, "Notice": 19, "Link": 9, "Lesson": 35, "Observation": 12,
	"EarlierTotals": 6, "Outage": 6,
}

// countFields returns the number of values in a type, including those of nested structs.
func countFields(t reflect.Type) (n int) {
	switch t.Kind() {
	case reflect.Struct:
		for field := range t.Fields() {
			n += countFields(field.Type)
		}
		return n
	case reflect.Slice, reflect.Array, reflect.Pointer:
		return countFields(t.Elem())
	default:
		return 1
	}
}

// A node of the previous release would stop at a command, a fact or a field that it lacks.
func TestChangedCommandsDeclareWhatIsNew(t *testing.T) {
	check := func(value any, body Body, mustNotWait bool) {
		name, fields := reflect.TypeOf(value).Name(), countFields(reflect.TypeOf(value))
		if released, ok := fieldsAtMinLevel[name]; ok && released == fields {
			return
		}
		if _, ok := body.(NewBody); !ok {
			t.Errorf("%s has %d fields, unlike in the previous release: %T must implement NewBody", name, fields, body)
		}
		if _, ok := body.(ReducibleBody); !ok && mustNotWait {
			t.Errorf("a %s must not wait for an upgrade: %T must implement ReducibleBody", name, body)
		}
	}
	for op := OpCheckIn; op <= lastOp; op++ {
		body := rapid.Custom(func(t *rapid.T) Command { return validCommand(t, op) }).Example(1).Body
		check(body, body, op == OpCheckIn || op == OpUpload || op == OpListSignIn || op == OpPutRoll)
	}
	for _, kind := range FactKinds() {
		check(kind.Empty(), PutFact{Content: kind.Empty()}, kind == LessonFact)
	}
}
