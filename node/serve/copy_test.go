package serve

import (
	"bytes"
	"errors"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/redis/redistest"
)

func (b *setupBrowser) signIn(node string) string {
	b.Helper()
	form := url.Values{"login": {"sri@sekolah.example"}, "password": {"kopi tubruk pagi"}}
	return b.send(node+"/sign-in", form, "SMP Contoh")
}

// await opens a page until it contains a text.
func (b *setupBrowser) await(address, text string) {
	b.Helper()
	redistest.Await(b.T, address+" has "+text, func() bool { return strings.Contains(b.open(address, ""), text) })
}

func TestRestoredCopyIsQuietUntilItIsConfirmed(t *testing.T) {
	t.Parallel()
	const banner = "Ini salinan dari cadangan"
	var requests atomic.Int32
	outside := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { requests.Add(1) }))
	t.Cleanup(outside.Close)
	old, file := stoppedSchool(t)
	keyFile := filepath.Join(old.DataDir, "cluster.key")
	key, errKey := os.ReadFile(keyFile)

	o, disk := withoutFlags(t), t.TempDir()
	o.Given = append(o.Given, "node-id")
	database := filepath.Join(t.TempDir(), "export.db")
	o.ExportURL, o.WebhookFile = []string{"sqlite://" + database}, filepath.Join(t.TempDir(), "hooks")
	hook := "gate " + outside.URL + " a-secret-of-many-characters group.created private\n"
	if err := errors.Join(errKey, os.WriteFile(o.WebhookFile, []byte(hook), 0o600)); err != nil {
		t.Fatal(err)
	}
	b, first := newSetupBrowser(t), launch(t, o)
	link := first.link(t)
	b.open(link.String(), "Pulihkan cadangan")
	node := nodeURL(b.restore("http://"+link.Host, string(key), file, "hanya salinan"))
	b.signIn(node)
	b.await(node+"/api/v1/webhooks", "restored copy")
	b.send(node+"/admin/groups", url.Values{"name": {"X-1"}, "kind": {"class"}}, "X-1")
	first.stop()

	o.HTTPAddr = link.Host
	launch(t, o).log.await(t, "node is up")
	b.await(node+"/api/v1/webhooks", "restored copy")
	b.await(node+"/api/v1/export", `"copy"`)
	b.open(node+"/desk", banner)
	b.open(node+"/admin/restored", "Biarkan PC lama tetap mati")
	for path, form := range map[string]url.Values{
		"/admin/gateway/trial":  {"phone": {"081200000001"}},
		"/desk/messages/send":   {"ids": {"1"}},
		"/admin/backups/folder": {"node": {o.NodeID}, "dir": {disk}},
	} {
		b.send(node+path, form, "Tidak dapat dilakukan sekarang")
	}
	target := regexp.MustCompile(`sqlite://[^"]+`).FindString(b.open(node+"/api/v1/export", ""))
	reset := strings.NewReader(`{"how":"empty","target":"` + target + `"}`)
	//nolint:bodyclose // expect closes it
	b.expect("restored copy")(b.client.Post(node+"/api/v1/export/reset", "application/json", reset))
	onDisk, errDisk := os.ReadDir(disk)
	_, errExport := os.Stat(database)
	if requests.Load() != 0 || len(onDisk) != 0 || errDisk != nil || !errors.Is(errExport, fs.ErrNotExist) {
		t.Fatalf("the copy has sent %d requests, written %v (%v), and its export: %v",
			requests.Load(), onDisk, errDisk, errExport)
	}
	ofCopy := b.backUp(node)

	for range 2 {
		if page := b.send(node+"/admin/restored", nil, "Lanjutkan dengan daftar"); strings.Contains(page, banner) {
			t.Errorf("the school is still a copy:\n%s", page)
		}
	}
	if n := strings.Count(b.open(node+"/api/v1/logs?limit=100", ""), "restore.confirmed"); n != 1 {
		t.Errorf("the audit trail has %d confirmations", n)
	}
	redistest.Await(t, "the event of the copy is delivered", func() bool { return requests.Load() == 1 })
	b.await(node+"/api/v1/export", `"running"`)

	t.Run("the API restores a copy, too", func(t *testing.T) {
		o := singleNode(t)
		o.ClusterKeyFile = keyFile
		node, stop := start(t, o)
		password, err := os.ReadFile(o.AdminPasswordFile)
		if err != nil {
			t.Fatal(err)
		}
		login := `{"email":"` + o.AdminEmail + `","password":"` + strings.TrimSpace(string(password)) + `"}`
		_, signedIn := request(t, http.MethodPost, node+"/api/v1/session", "", login)
		token, _ := signedIn["token"].(string)
		r := httptest.NewRequest(http.MethodPost, node+"/api/v1/restore", bytes.NewReader(ofCopy))
		r.RequestURI = ""
		r.Header = http.Header{"Authorization": {"Bearer " + token}, "Content-Type": {"application/octet-stream"}}
		b := newSetupBrowser(t)
		b.expect(`"epoch"`)(b.client.Do(r)) //nolint:bodyclose // expect closes it

		b.signIn(node)
		b.open(node+"/desk", banner)

		login = `{"email":"sri@sekolah.example","password":"kopi tubruk pagi"}`
		_, signedIn = request(t, http.MethodPost, node+"/api/v1/session", "", login)
		token, _ = signedIn["token"].(string)
		admin := api.Client{Base: node, HTTP: http.DefaultClient, Token: token}
		if err := admin.ConfirmRestore(t.Context()); err != nil {
			t.Fatal(err)
		}
		if page := b.open(node+"/desk", ""); strings.Contains(page, banner) {
			t.Errorf("the school is still a copy:\n%s", page)
		}
		if err := stop(); err != nil {
			t.Error(err)
		}
	})
}
