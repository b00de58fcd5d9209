package local_test

import (
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/node/local"
	"github.com/hadir-school/hadir/school/schooltest"
	"github.com/hadir-school/hadir/school/site/home"
)

func TestResetNeverSetsAPasswordThatCountsAsWrong(t *testing.T) {
	const login = "kepala@sekolah.example"
	s, dir := schooltest.New(t), t.TempDir()
	s.Do(attendance.PutUser{Name: "Siti Aminah", Email: login, Role: attendance.Admin, Active: new(true)})
	stop, err := local.Serve(dir, s, local.Upkeep{})
	s.Must(err)
	defer func() { s.Must(stop()) }()

	s.Must(local.SetPassword(t.Context(), dir, login, "SitiAminah123"))

	public, err := home.Item.Put(home.Settings{IsDirect: true})
	s.Must(err)
	s.Do(public)
	err = local.SetPassword(t.Context(), dir, login, "SitiAminah123")
	if err == nil || !strings.Contains(err.Error(), "choose another one") {
		t.Errorf("a password of her name: %v", err)
	}
	s.Must(local.SetPassword(t.Context(), dir, login, "kopi tubruk pagi"))
}
