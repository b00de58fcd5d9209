package attendance

import "testing"

func TestNicknameStaysUntilACommandSetsIt(t *testing.T) {
	t.Parallel()
	dewi := User{ID: 7, Name: "Dewi Lestari, S.Pd.", Nickname: "Bu Dewi"}
	for _, tt := range []struct {
		put  PutUser
		want string
	}{
		{PutUser{UserID: 7, Name: "Dewi L.", Sex: Female}, "Bu Dewi"},
		{PutUser{UserID: 7, Nickname: new("Ibu Dewi")}, "Ibu Dewi"},
		{PutUser{UserID: 7, Nickname: new("")}, "Dewi Lestari"},
	} {
		if got := tt.put.Apply(dewi).CalledName(); got != tt.want {
			t.Errorf("she is called %q, want %q", got, tt.want)
		}
	}
	if got := dewi.Erase(1).CalledName(); got != "#7" {
		t.Errorf("after erasure she is called %q", got)
	}
}
