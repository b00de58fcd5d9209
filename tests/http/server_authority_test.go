package http_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/site/domain"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

const authorityPage = "/admin/address/authority"

func TestCAIsReplacedOnlyWithThePassword(t *testing.T) {
	t.Parallel()
	s, serve := newServingSchool(t)
	const confirmed, event = "version=7&current_password=" + testPassword, "secret/https/authority/1"
	wantParts(t, s.page(adminID, "/admin/address"), `href="`+authorityPage+`"`)
	wantParts(t, s.page(adminID, authorityPage), `name="version" value="7"`, "hadir K7Q2ZD",
		"Every phone must install it again", "Trusted credentials", "http://192.168.1.5:8080/certificate")

	wrong := s.form(adminID, authorityPage, "version=7&current_password=another", http.StatusForbidden)
	wantParts(t, string(wrong.body), "Kata sandi sekarang tidak benar")
	stale := s.form(adminID, authorityPage, "version=6&current_password="+testPassword, http.StatusConflict)
	wantParts(t, string(stale.body), "baru saja")
	if strings.Contains(s.page(adminID, "/admin/audit"), event) {
		t.Error("a refused form has replaced the authority")
	}

	next := s.form(adminID, authorityPage, confirmed, http.StatusSeeOther).Header.Get("Location")
	wantParts(t, s.page(adminID, next), "The certificate is replaced", "http://192.168.1.5:8080/certificate")
	wantParts(t, s.page(adminID, "/admin/audit"), event)

	serve(domain.Served{})
	s.form(adminID, authorityPage, confirmed, http.StatusNotFound)
}

func TestCAWithTheKeyOfItsRootPromisesNothing(t *testing.T) {
	t.Parallel()
	s, serve := newServingSchool(t)
	for _, hasRootKey := range []bool{false, true} {
		served := managedNode
		served.HasRootKey = hasRootKey
		serve(served)

		warns := strings.Contains(s.page(adminID, "/admin"), `data-warning="old_authority"`)
		promises := strings.Contains(s.page(0, "/certificate"), "not for sites on the internet")
		if warns != hasRootKey || promises == hasRootKey {
			t.Errorf("key of the root %t: warning %t, promise %t", hasRootKey, warns, promises)
		}
	}
}

func TestHostWithoutACertificateIsReportedWithTheWaysOut(t *testing.T) {
	t.Parallel()
	s, serve := newServingSchool(t)
	served := managedNode
	served.Uncovered = "absen.example"
	serve(served)
	s.wantWords(adminID, "/admin", "Browsers refuse absen.example", "a domain", "--tls-cert", "--trusted-proxies")
}

func TestPageWithoutAConnectionLeadsToANewCA(t *testing.T) {
	t.Parallel()
	s, _ := newServingSchool(t)
	wantParts(t, s.page(0, "/offline"), `href="/certificate"`)
}

func TestFirstPageListsWhatToRepeatAfterEachRestore(t *testing.T) {
	t.Parallel()
	s, _ := newServingSchool(t)
	wantReminder := func(when string, want bool) {
		t.Helper()
		if got := strings.Contains(s.page(adminID, "/admin"), `data-warning="restored"`); got != want {
			t.Errorf("%s: reminder %t", when, got)
		}
	}
	wantReminder("before a restore", false)

	err := s.node.machine.State().Update(func(tx *store.Tx) error { return tx.AddFormer(attendance.ClusterID{9}) })
	if err != nil {
		t.Fatal(err)
	}
	wantReminder("after a restore", true)
	wantParts(t, wordsOf(s.page(adminID, "/admin")),
		"parents' links", "certificate", "erasing", "deactivating", "devices", "printed cards")
	s.form(adminID, "/admin/checklist/gate", "gate=no", http.StatusSeeOther)
	s.wantWords(adminID, "/admin", "parents' links", "!"+texttest.Phrase(t, "restored.cards", "printed cards"))
	wantParts(t, s.page(adminID, "/admin/restored"), `href="/admin/address"`, `action="/admin/restored/done"`)

	s.form(adminID, "/admin/restored/done", "", http.StatusSeeOther)
	wantReminder("after the tasks", false)

	s.node.setUp(t, attendance.PutItem{Name: "restore.repeated", Value: []byte(`"the cluster of the backup"`)})
	wantReminder("after the next restore", true)
}
