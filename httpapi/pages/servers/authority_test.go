package servers_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/site/domain"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/tests/http/world"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

const authorityPage = "/admin/address/authority"

func TestCAIsReplacedOnlyWithThePassword(t *testing.T) {
	t.Parallel()
	s, serve := newServingSchool(t)
	const confirmed, event = "version=7&current_password=" + world.TestPassword, "secret/https/authority/1"
	world.WantParts(t, s.Page(world.AdminID, "/admin/address"), `href="`+authorityPage+`"`)
	world.WantParts(t, s.Page(world.AdminID, authorityPage), `name="version" value="7"`, "hadir K7Q2ZD",
		"Every phone must install it again", "Trusted credentials", "http://192.168.1.5:8080/certificate")

	wrong := s.Form(world.AdminID, authorityPage, "version=7&current_password=another", http.StatusForbidden)
	world.WantParts(t, string(wrong.Bytes), "Kata sandi sekarang tidak benar")
	stale := s.Form(world.AdminID, authorityPage, "version=6&current_password="+world.TestPassword, http.StatusConflict)
	world.WantParts(t, string(stale.Bytes), "baru saja")
	if strings.Contains(s.Page(world.AdminID, "/admin/audit"), event) {
		t.Error("a refused form has replaced the authority")
	}

	next := s.Form(world.AdminID, authorityPage, confirmed, http.StatusSeeOther).Header.Get("Location")
	world.WantParts(t, s.Page(world.AdminID, next), "The certificate is replaced",
		"http://192.168.1.5:8080/certificate")
	world.WantParts(t, s.Page(world.AdminID, "/admin/audit"), event)

	serve(domain.Served{})
	s.Form(world.AdminID, authorityPage, confirmed, http.StatusNotFound)
}

func TestCAWithTheKeyOfItsRootPromisesNothing(t *testing.T) {
	t.Parallel()
	s, serve := newServingSchool(t)
	for _, hasRootKey := range []bool{false, true} {
		served := world.ManagedNode
		served.HasRootKey = hasRootKey
		serve(served)

		warns := strings.Contains(s.Page(world.AdminID, "/admin"), `data-warning="old_authority"`)
		promises := strings.Contains(s.Page(0, "/certificate"), "not for sites on the internet")
		if warns != hasRootKey || promises == hasRootKey {
			t.Errorf("key of the root %t: warning %t, promise %t", hasRootKey, warns, promises)
		}
	}
}

func TestHostWithoutACertificateIsReportedWithTheWaysOut(t *testing.T) {
	t.Parallel()
	s, serve := newServingSchool(t)
	served := world.ManagedNode
	served.Uncovered = "absen.example"
	serve(served)
	s.WantWords(world.AdminID, "/admin", "Browsers refuse absen.example", "a domain", "--tls-cert", "--trusted-proxies")
}

func TestPageWithoutAConnectionLeadsToANewCA(t *testing.T) {
	t.Parallel()
	s, _ := newServingSchool(t)
	world.WantParts(t, s.Page(0, "/offline"), `href="/certificate"`)
}

func TestFirstPageListsWhatToRepeatAfterEachRestore(t *testing.T) {
	t.Parallel()
	s, _ := newServingSchool(t)
	wantReminder := func(when string, want bool) {
		t.Helper()
		if got := strings.Contains(s.Page(world.AdminID, "/admin"), `data-warning="restored"`); got != want {
			t.Errorf("%s: reminder %t", when, got)
		}
	}
	wantReminder("before a restore", false)

	err := s.Node.Machine.State().Update(func(tx *store.Tx) error { return tx.AddFormer(attendance.ClusterID{9}) })
	if err != nil {
		t.Fatal(err)
	}
	wantReminder("after a restore", true)
	world.WantParts(t, world.WordsOf(s.Page(world.AdminID, "/admin")),
		"parents' links", "certificate", "erasing", "deactivating", "devices", "printed cards")
	s.Form(world.AdminID, "/admin/checklist/gate", "gate=no", http.StatusSeeOther)
	s.WantWords(world.AdminID, "/admin", "parents' links", "!"+texttest.Phrase(t, "restored.cards", "printed cards"))
	world.WantParts(t, s.Page(world.AdminID, "/admin/restored"), `href="/admin/address"`,
		`action="/admin/restored/done"`)

	s.Form(world.AdminID, "/admin/restored/done", "", http.StatusSeeOther)
	wantReminder("after the tasks", false)

	s.Node.SetUp(t, attendance.PutItem{Name: "restore.repeated", Value: []byte(`"the cluster of the backup"`)})
	wantReminder("after the next restore", true)
}
