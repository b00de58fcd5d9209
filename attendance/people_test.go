package attendance

import "testing"

// A node of an earlier level would drop the field, so no leader may propose it there.
func TestNonTeachingNeedsItsLevel(t *testing.T) {
	t.Parallel()
	for _, nonTeaching := range []bool{true, false} {
		b := PutUser{UserID: 7, NonTeaching: &nonTeaching, Identifiers: []Identifier{{Kind: PrintedCard}}}
		if got := (Command{Body: b}).Level(); got != NonTeachingLevel {
			t.Errorf("non-teaching %t has level %d, want %d", nonTeaching, got, NonTeachingLevel)
		}
	}
}

func TestNicknameStaysUntilACommandSetsIt(t *testing.T) {
	t.Parallel()
	dewi := User{ID: 7, Name: "Dewi Lestari, S.Pd.", Nickname: "Bu Dewi"}
	for _, tt := range []struct {
		put   PutUser
		level uint32
		want  string
	}{
		{PutUser{UserID: 7, Name: "Dewi L.", Sex: Female}, PeopleLevel, "Bu Dewi"},
		{PutUser{UserID: 7, Nickname: new("Ibu Dewi")}, NicknameLevel, "Ibu Dewi"},
		{PutUser{UserID: 7, Nickname: new("")}, NicknameLevel, "Dewi Lestari"},
	} {
		if got := tt.put.Apply(dewi).CalledName(); got != tt.want {
			t.Errorf("she is called %q, want %q", got, tt.want)
		}
		if got := (Command{Body: tt.put}).Level(); got != tt.level {
			t.Errorf("the command for %q has level %d, want %d", tt.want, got, tt.level)
		}
	}
	if got := dewi.Erase(1).CalledName(); got != "#7" {
		t.Errorf("after erasure she is called %q", got)
	}
}
