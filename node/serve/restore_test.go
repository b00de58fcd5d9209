package serve

import (
	"bytes"
	"crypto/rand"
	"errors"
	"mime/multipart"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/cluster/transport"
	"github.com/hadir-school/hadir/node/choices"
	"github.com/hadir-school/hadir/store"
)

// restore sends the form of the way that restores a backup.
func (b *setupBrowser) restore(base, key string, backup []byte, text string) string {
	b.Helper()
	return b.restoreEither(base, key, "", backup, text)
}

// restoreEither also chooses a backup that the server has found.
func (b *setupBrowser) restoreEither(base, key, found string, backup []byte, text string) string {
	b.Helper()
	var body bytes.Buffer
	form := multipart.NewWriter(&body)
	errKey := errors.Join(form.WriteField("cluster_key", key), form.WriteField("found", found))
	file, err := form.CreateFormFile("backup", "x.backup")
	if err == nil {
		_, err = file.Write(backup)
	}
	if err := errors.Join(errKey, err, form.Close()); err != nil {
		b.Fatal(err)
	}
	//nolint:bodyclose // expect closes it
	return b.expect(text)(b.client.Post(base+"/setup/restore", form.FormDataContentType(), &body))
}

// nodeURL returns the URL of the node from the last page of the setup.
func nodeURL(page string) string {
	return regexp.MustCompile(`(https?://[^"]+)/setup/enter`).FindStringSubmatch(page)[1]
}

// backUp creates a backup through the Backups page, downloads it, and returns its content.
func (b *setupBrowser) backUp(node string) []byte {
	b.Helper()
	page := b.send(node+"/admin/backups/now", nil, "Pencadangan dijalankan")
	for strings.Contains(page, "sedang mencadangkan") {
		page = b.open(node+"/admin/backups", "")
	}
	field := func(name string) []string {
		found := regexp.MustCompile(`name="` + name + `" value="([^"]+)"`).FindStringSubmatch(page)
		if found == nil {
			b.Fatalf("no backup:\n%s", page)
		}
		return found[1:]
	}
	form := url.Values{"node": field("node"), "file": field("file")}
	return []byte(b.send(node+"/admin/backups/file", form, "HADIRBK2"))
}

// stoppedSchool returns the options of a school that was set up and has stopped, and its backup.
func stoppedSchool(t *testing.T) (Options, []byte) {
	t.Helper()
	b, o := newSetupBrowser(t), withoutFlags(t)
	school := launch(t, o)
	link := school.link(t)
	b.open(link.String(), "Pulihkan cadangan")
	node := nodeURL(b.send("http://"+link.Host+"/setup/new", url.Values{
		"school": {"SMP Contoh"}, "zone": {"Asia/Jayapura"}, "name": {"Bu Sri"}, "email": {"sri@sekolah.example"},
		"password": {"kopi tubruk pagi"}, "again": {"kopi tubruk pagi"},
	}, "/setup/enter?sheet"))
	b.open(node+"/setup/enter?sheet", "")
	file := b.backUp(node)
	school.stop()
	return o, file
}

func TestSetupOffersTheBackupsOfThisMachine(t *testing.T) {
	t.Parallel()
	old, file := stoppedSchool(t)
	key, err := os.ReadFile(filepath.Join(old.DataDir, "cluster.key"))
	o := withoutFlags(t)
	in := func(name string) string { return filepath.Join(o.DataDir+".old", "backups", name) }
	newest := in("hadir-2020-02-02-020000-pc-1-5f3a9c01.backup")
	err = errors.Join(err,
		os.MkdirAll(in(""), 0o700),
		os.WriteFile(newest, file, 0o600),
		os.WriteFile(in("hadir-2020-02-01-020000-pc-1-5f3a9c01.backup"), file, 0o600),
		os.WriteFile(in("hadir-2020-02-03-020000-empty-5f3a9c01.backup"), nil, 0o600),
		os.WriteFile(in("hadir-2237-06-02-020000-pc-1-5f3a9c01.backup"), file, 0o600),
		os.WriteFile(in("other"), file, 0o600),
	)
	if err != nil {
		t.Fatal(err)
	}

	b, link := newSetupBrowser(t), launch(t, o).link(t)
	base := "http://" + link.Host
	b.open(link.String(), "Pulihkan cadangan")
	page := b.open(base+"/setup/restore", `value="`+newest+`" checked`)
	order := regexp.MustCompile(`(?s)2020-02-02.*2020-02-01.*2237-06-02.*bertanggal masa depan`)
	if !order.MatchString(page) || strings.Contains(page, "-empty-") {
		t.Errorf("want the newest first, that of the future last and marked, and no empty one:\n%s", page)
	}

	b.restoreEither(base, string(key), in("other"), nil, "Berkas belum dipilih")
	b.restoreEither(base, string(key), newest, []byte("an upload wins"), "bukan cadangan")
	b.restoreEither(base, string(key), newest, nil, "Data sekolah sudah pulih")
	if _, err := os.Stat(newest); err != nil {
		t.Errorf("the backup has left its disk: %v", err)
	}
}

func TestFileAndSheetBringTheSchoolBack(t *testing.T) {
	t.Parallel()
	const login, secret = "sri@sekolah.example", "kopi tubruk pagi"
	b := newSetupBrowser(t)
	old := launch(t, withoutFlags(t))
	link := old.link(t)
	b.open(link.String(), "Pulihkan cadangan")
	node := nodeURL(b.send("http://"+link.Host+"/setup/new", url.Values{
		"school": {"SMP Contoh"}, "zone": {"Asia/Jayapura"}, "name": {"Bu Sri"}, "email": {login},
		"password": {secret}, "again": {secret},
	}, "/setup/enter?sheet"))
	b.open(node+"/setup/enter?sheet", `name="current_password"`)
	const aboveHeading = `<p class="small">SMP Contoh</p>`
	sheet := b.send(node+"/admin/backups/sheet", url.Values{"current_password": {secret}}, aboveHeading)
	groups := regexp.MustCompile(`<li>(\w{5})</li>`).FindAllStringSubmatch(sheet, -1)
	var key string
	for _, g := range groups {
		key += strings.ToLower(g[1]) + " "
	}
	b.open(node+"/admin/backups", "setiap malam pukul 02.00")
	file := b.backUp(node)
	old.stop()
	if strings.Contains(old.log.await(t, ""), groups[0][1]+" "+groups[1][1]) {
		t.Error("the log has the key")
	}

	o := withoutFlags(t)
	fresh := launch(t, o)
	link = fresh.link(t)
	base := "http://" + link.Host
	b.open(link.String(), "Pulihkan cadangan")
	h, errHeader := store.ReadHeader(bytes.NewReader(file))
	other, err := transport.GenerateKey(rand.Reader)
	if err := errors.Join(errHeader, err); err != nil {
		t.Fatal(err)
	}
	flipped := bytes.Clone(file)
	flipped[len(flipped)/2] ^= 1
	b.restore(base, key[:12]+"u"+key[13:], file, "Kelompok 3 salah ketik")
	b.restore(base, key+"0", file, "Kunci salah ketik")
	b.restore(base, other, file, "memerlukan kunci "+h.Key.String())
	b.restore(base, "", file, "memerlukan kunci "+h.Key.String())
	b.restore(base, key, nil, "Berkas belum dipilih")
	for _, bad := range [][]byte{file[:len(file)-1], file[:20], flipped, []byte("nama,kelas\n")} {
		b.restore(base, key, bad, "terpotong, rusak, atau bukan cadangan")
	}
	if left, err := os.ReadDir(o.DataDir); err != nil || len(left) != 1 {
		t.Fatalf("refused uploads leave %v, %v", left, err)
	}

	node = nodeURL(b.restore(base, key, file, "Lembar pemulihan Anda tetap berlaku"))
	b.send(node+"/sign-in", url.Values{"login": {login}, "password": {secret}}, "SMP Contoh")
	next, err := store.ReadHeader(bytes.NewReader(b.backUp(node)))
	if err != nil || next.Key != h.Key || next.Epoch != 2 {
		t.Errorf("the next backup: %+v, %v", next, err)
	}
	fresh.stop()
	if left, err := filepath.Glob(filepath.Join(o.DataDir, "*.backup")); err != nil || left != nil {
		t.Errorf("the upload stays: %v, %v", left, err)
	}

	// A crash just after the restore leaves its request and its file.
	c, err := choices.Load(o.DataDir)
	c.Founding = &choices.Founding{Restore: true, TimeZone: "UTC"}
	errFile := os.WriteFile(choices.BackupPath(o.DataDir), file, 0o600)
	if err := errors.Join(err, errFile, choices.Save(o.DataDir, c)); err != nil {
		t.Fatal(err)
	}
	if all := launch(t, o).log.await(t, "node is up"); strings.Contains(all, "restoring") {
		t.Errorf("restored twice:\n%s", all)
	}
}

func TestFailedRestoreServesNoEmptySchool(t *testing.T) {
	t.Parallel()
	o := withoutFlags(t)
	key, errKey := transport.GenerateKey(rand.Reader)
	c := choices.Choices{Node: "n1", Founding: &choices.Founding{Restore: true, TimeZone: "UTC"}}
	errCreate := choices.Create(o.DataDir, c, key)
	if err := errors.Join(errKey, errCreate, os.WriteFile(choices.BackupPath(o.DataDir), nil, 0o600)); err != nil {
		t.Fatal(err)
	}
	signals := make(chan os.Signal)
	defer close(signals)
	for range 2 {
		err := Run(t.Context(), o, Process{Stderr: &log{}, Signals: signals, Exit: func(int) { panic("exit") }})
		if !errors.Is(err, store.ErrBackup) || !strings.Contains(err.Error(), "fix that and start again") {
			t.Fatalf("Run: %v", err)
		}
	}
}
