package browser_test

import (
	"bytes"
	"encoding/base64"
	"errors"
	"fmt"
	"image"
	"image/jpeg"
	"io"
	"io/fs"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/klauspost/compress/zstd"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/internal/picture/picturetest"
	"github.com/hadir-school/hadir/tests/browser/chromium"
	"github.com/hadir-school/hadir/tests/longtest"
	"github.com/hadir-school/hadir/tests/ports"
	"github.com/hadir-school/hadir/tests/released"
	"github.com/hadir-school/hadir/tests/system/harness"
	"github.com/hadir-school/hadir/tests/timeshift"
)

// choosePhoto puts a file into the field of the photo, as the phone's picker does.
func (p *tab) choosePhoto(file []byte) {
	p.t.Helper()
	p.await(`document.querySelector("[data-choose]")?.checkVisibility()`)
	value[bool](p, fmt.Sprintf(`(() => {
		const [chosen, input] = [new DataTransfer(), document.querySelector("#photo")];
		const bytes = Uint8Array.from(atob(%q), (c) => c.charCodeAt(0));
		chosen.items.add(new File([bytes], "a.jpg", { type: "image/jpeg" }));
		input.files = chosen.files;
		return input.dispatchEvent(new Event("change", { bubbles: true }));
	})()`, base64.StdEncoding.EncodeToString(file)))
}

// wantUpright checks a photo whose file was picturetest.Letter with the orientation 6.
func wantUpright(t *testing.T, photo []byte, size image.Point) {
	t.Helper()
	m, err := jpeg.Decode(bytes.NewReader(photo))
	must(t, err)
	r, g, _, _ := m.At(size.X-5, 5).RGBA()
	if m.Bounds().Size() != size || r < 0xd000 || g > 0x3000 || len(photo) > attendance.MaxPhotoBytes {
		t.Errorf("%d bytes of size %v, with %v at the top right", len(photo), m.Bounds().Size(), m.At(size.X-5, 5))
	}
}

func TestSheetKeepsThePhotoAfterARefusalAndRetriesOnlyThePhoto(t *testing.T) {
	t.Parallel()
	s, b := sharedDemo(t)
	pupil := s.student(t)
	p := newTab(t, newDevice(t, b, chromium.Phone), s.node(0))
	p.signIn(s.account(t, "admin"))
	today := time.Now().In(zone)
	p.open(fmt.Sprintf("/people/%d/days/%s?leave=sick", pupil.ID, today.Format(time.DateOnly)))

	p.choosePhoto([]byte("%PDF-1.7"))
	p.awaitText(".photopicker", "not a photo")
	p.choosePhoto(picturetest.JPEG(t, picturetest.Letter(400, 300, 1), 6))
	p.awaitText(".photopicker", "Retake")
	p.checkAccessibility(requireAxe(t), "the sheet with a photo")

	// The last day lies before the first, and then the first upload finds no network.
	p.click("[for=other-dates]")
	setLast := func(day string) { value[string](p, fmt.Sprintf(`document.querySelector("#last").value = %q`, day)) }
	setLast(today.AddDate(0, 0, -1).Format(time.DateOnly))
	p.click(".leavesheet button.main")
	p.await(`document.querySelector(".photopicker .grave")?.checkVisibility()`)
	setLast("")
	value[bool](p, `(() => {
		const real = fetch;
		window.fetch = (to, how) => {
			if (!(how?.body instanceof FormData)) return real(to, how);
			window.fetch = real;
			return Promise.reject(new TypeError("offline"));
		};
		return true;
	})()`)
	p.click(".leavesheet button.main")
	p.awaitText(".photopicker", "The note itself has arrived.")
	p.awaitText(".leavesheet button.main", "Send the photo again")
	p.click(".leavesheet button.main")
	p.awaitText(".done", "The photo has arrived.")
	p.awaitText(".done strong", pupil.Name)
	p.await(`document.querySelector(".letterphoto img")`)

	notes, err := s.admin.List(within(t, time.Minute), "/api/v1/notes", url.Values{
		"user_id": {fmt.Sprint(pupil.ID)}, "date": {today.Format(time.DateOnly)}, "consistency": {"strong"},
	})
	if err != nil || len(notes) != 1 {
		t.Errorf("%d notes, %v", len(notes), err)
	}
	p.click(".letterphoto")
	p.await(`document.querySelector(".photopage img")?.naturalWidth === 300`)
	p.checkAccessibility(requireAxe(t), "the page of a photo")
}

// Android may end the browser while the camera is open, and then loads the page again.
func TestSheetOffersTheCameraAndSurvivesAReload(t *testing.T) {
	t.Parallel()
	s, b := sharedDemo(t)
	p := newTab(t, newDevice(t, b, chromium.Phone), s.node(0))
	p.signIn(s.account(t, "admin"))
	p.open(fmt.Sprintf("/people/%d/days/%s?leave=sick", s.student(t).ID, time.Now().In(zone).Format(time.DateOnly)))
	p.await(`document.querySelector("[data-take]")?.checkVisibility()`)
	p.await(`document.querySelector(".photopicker [capture=environment]")`)

	p.click("[for=other-dates]")
	must(t, p.Type("#leave-text", "demam"))
	label := p.text(".leavesheet button.main")
	value[bool](p, "(window.isOld = true, setTimeout(() => location.reload()), true)")
	p.await(`!window.isOld && document.querySelector("#leave-text")?.value === "demam"`)
	p.await(`document.querySelector("#other-dates").checked && !document.querySelector('[name^="on."]:checked')`)
	p.awaitText(".leavesheet button.main", label)
}

// letterSchool is a cluster whose nodes have outside listeners, and a clock that can be shifted.
type letterSchool struct {
	*harness.Cluster
	t       *testing.T
	program string
	outside []string
}

func startLetterSchool(t *testing.T, program string, nodes int, key []byte) *letterSchool {
	c, err := harness.New(harness.Options{Bin: program, Dir: t.TempDir(), Nodes: nodes, Students: 3})
	must(t, err)
	t.Cleanup(c.Close)
	if key != nil {
		must(t, os.WriteFile(c.KeyFile, key, 0o600))
	}
	port, err := ports.Free(nodes)
	must(t, err)

	s := &letterSchool{Cluster: c, t: t, program: program}
	for i, n := range c.Nodes {
		n.SetArgs(append(n.Args(), "--outside-addr", ports.Loopback(port+i)))
		s.outside = append(s.outside, "http://"+ports.Loopback(port+i))
	}
	s.restartAfter(0)
	return s
}

// restartAfter starts all nodes again, with a clock that is some days ahead.
func (s *letterSchool) restartAfter(days time.Duration) {
	for _, n := range s.Nodes {
		n.Kill()
		n.SetProgram(s.program, timeshift.Env(days*24*time.Hour), "HADIR_TRUST_CLOCK=true")
	}
	s.Admin.Token = ""
	must(s.t, s.Up(within(s.t, time.Minute)))
}

func (s *letterSchool) call(method, path string, body, out any) {
	s.t.Helper()
	must(s.t, s.Admin.Call(within(s.t, time.Minute), method, "/api/v1"+path, api.NewKey(), body, out))
}

// photo returns the photo of a note, once the first node has it.
func (s *letterSchool) photo(note uint64) (photo []byte) {
	s.t.Helper()
	ctx := within(s.t, time.Minute)
	must(s.t, api.Await(ctx, func() (err error) {
		photo, err = s.Admin.Photo(ctx, note)
		return err
	}))
	return photo
}

// filesWith returns the files of all nodes that contain a piece of a photo, as it is or compressed. It leaves out the
// backups, which are encrypted.
func (s *letterSchool) filesWith(photo []byte) (paths []string, _ error) {
	for _, n := range s.Nodes {
		if err := filepath.WalkDir(n.Dir, func(path string, d fs.DirEntry, err error) error {
			if err != nil || !d.Type().IsRegular() {
				return err
			}
			content, err := os.ReadFile(path)
			if err == nil && hasPiece(append(content, unpacked(content)...), photo) {
				paths = append(paths, path)
			}
			return err
		}); err != nil {
			return nil, err
		}
	}
	return paths, nil
}

// unpacked returns the state in a snapshot, and nothing for any other file.
func unpacked(file []byte) []byte {
	start := bytes.Index(file[:min(len(file), 4096)], []byte("\x28\xb5\x2f\xfd"))
	if start < 0 {
		return nil
	}
	r, err := zstd.NewReader(bytes.NewReader(file[start:]))
	if err != nil {
		return nil
	}
	defer r.Close()
	state, _ := io.ReadAll(r) // The checksum that follows the state is an error for the reader.
	return state
}

// hasPiece looks for a sample from each page that a photo may fill. It skips the tables that all photos share.
func hasPiece(content, photo []byte) bool {
	for at := 1000; at+32 <= len(photo); at += 2000 {
		if bytes.Contains(content, photo[at:at+32]) {
			return true
		}
	}
	return false
}

// awaitPurge waits until a photo that the nodes have stored is deleted, and in none of their files.
func (s *letterSchool) awaitPurge(note uint64, photo []byte) {
	s.t.Helper()
	ctx := within(s.t, 2*time.Minute)
	must(s.t, api.Await(ctx, func() error {
		paths, err := s.filesWith(photo)
		if err == nil && len(paths) > 0 {
			return fmt.Errorf("the photo of note %d is in %s", note, strings.Join(paths, ", "))
		}
		return err
	}))
	_, err := s.Admin.Photo(ctx, note)
	if p, _ := errors.AsType[*api.Problem](err); p == nil || p.Code != "photo_deleted" {
		s.t.Errorf("the photo of note %d after the purge: %v", note, err)
	}
}

func TestLetterOutlivesTheLeaderAndThenLeavesEveryFile(t *testing.T) {
	longtest.Only(t)
	b := requireBrowser(t)
	s := startLetterSchool(t, released.Current(t), 3, nil)
	const citra, dimas = harness.FirstStudent, harness.FirstStudent + 1
	var link struct{ URL string }
	s.call(http.MethodPost, "/guardians", map[string]any{"user_id": citra, "phone": "0800 0000 7890"}, nil)
	s.call(http.MethodPost, fmt.Sprintf("/users/%d/guardian-link", citra), nil, &link)
	opening, err := http.NewRequestWithContext(t.Context(), http.MethodPost, s.Admin.Base+"/admin/home",
		strings.NewReader(url.Values{"key": {api.NewKey()}, "way": {"tunnel"}}.Encode()))
	must(t, err)
	opening.Header = http.Header{
		"Authorization": {"Bearer " + s.Admin.Token}, "Content-Type": {"application/x-www-form-urlencoded"},
	}
	opened, err := s.Admin.HTTP.Do(opening)
	must(t, err)
	must(t, opened.Body.Close())
	ctx := within(t, time.Minute)
	must(t, api.Await(ctx, func() error {
		_, err := s.Admin.At(s.outside[0]).Do(ctx, http.MethodGet, "/pulse", "", nil)
		return err
	}))

	// The mother sends the note and the photo with one press, through the outside listener.
	mother := newTab(t, newDevice(t, b, chromium.Phone), s.outside[0])
	_, query, _ := strings.Cut(link.URL, "/family")
	mother.open("/family" + query + "&lang=en")
	must(t, mother.Type("#digits", "7890"))
	mother.click("form button")
	mother.click(`a[href$="code=sick"]`)
	mother.choosePhoto(picturetest.JPEG(t, picturetest.Letter(4032, 3024, 1), 6))
	mother.awaitText(".photopicker", "Retake")
	mother.click(".leavesheet button.main")
	mother.awaitText("p.done", "The photo has arrived.")
	letter := s.photo(1)
	wantUpright(t, letter, image.Pt(1200, 1600))

	leader, others, err := s.Leader(within(t, time.Minute), "")
	must(t, err)
	leader.Kill()
	_, _, err = s.Leader(within(t, time.Minute), leader.ID)
	must(t, err)
	other := others[len(others)-1]
	teacher := newTab(t, newDevice(t, b, chromium.Phone), other.URL)
	teacher.signIn(person{Email: harness.TeacherEmail, Password: harness.StudentPassword})
	teacher.click(".letterphoto")
	teacher.await(`document.querySelector(".photopage img")?.naturalHeight === 1600`)
	must(t, s.Up(within(t, time.Minute)))
	s.wantRefusals(1)

	// A second photo is erased with its pupil, and the first one expires.
	request := map[string]any{"user_id": dimas, "code": "sick", "first": time.Now().Format(time.DateOnly)}
	s.call(http.MethodPost, "/notes", request, nil)
	must(t, s.Admin.AddPhoto(t.Context(), api.NewKey(), 2, picturetest.JPEG(t, picturetest.Letter(800, 600, 2), 1)))
	s.call(http.MethodPatch, "/notes/1", map[string]string{"state": "approved"}, nil)
	must(t, s.Healthy(within(t, time.Minute)))
	erased, backup := s.photo(2), s.backup()
	s.call(http.MethodDelete, fmt.Sprint("/users/", dimas), nil, nil)
	s.call(http.MethodPost, fmt.Sprintf("/users/%d/erase", dimas), nil, nil)
	s.awaitPurge(2, erased)
	if paths, err := s.filesWith(letter); err != nil || len(paths) < 2*len(s.Nodes) {
		t.Fatalf("before its expiry, the photo must be in each state and snapshot: %v, %v", paths, err)
	}
	s.restartAfter(attendance.PhotoDays + 5)
	s.awaitPurge(1, letter)
	if hasPiece([]byte(s.Log()), letter) {
		t.Error("a log line has a piece of the photo")
	}

	key, err := os.ReadFile(s.KeyFile)
	must(t, err)
	restored := startLetterSchool(t, s.program, 1, key)
	_, err = restored.Admin.Restore(within(t, time.Minute), bytes.NewReader(backup), int64(len(backup)))
	must(t, err)
	ctx = within(t, time.Minute)
	must(t, api.Await(ctx, func() error { return restored.SignIn(ctx) }))
	if !bytes.Equal(restored.photo(1), letter) || !bytes.Equal(restored.photo(2), erased) {
		t.Error("the backup restores other photos")
	}
}

// wantRefusals checks that a guest, the pupil, a classmate, another teacher and a device cannot open a photo.
func (s *letterSchool) wantRefusals(note uint64) {
	ctx := within(s.t, time.Minute)
	const stranger = "other@system.example"
	s.call(http.MethodPost, "/users", map[string]string{
		"name": "Other", "role": "teacher", "email": stranger, "password": harness.StudentPassword,
	}, nil)
	device, err := s.Admin.AddDevice(ctx, "Gate")
	must(s.t, err)

	callers := map[string]api.Client{"guest": {HTTP: s.Admin.HTTP, Base: s.Admin.Base}, "device": device.Client}
	for _, login := range []string{harness.StudentEmail(0), harness.StudentEmail(1), stranger} {
		callers[login], err = s.Admin.SignIn(ctx, login, harness.StudentPassword)
		must(s.t, err)
	}
	for who, c := range callers {
		_, err := c.Photo(ctx, note)
		if p, _ := errors.AsType[*api.Problem](err); p == nil || p.Code != "forbidden" && p.Code != "unauthenticated" {
			s.t.Errorf("%s: %v", who, err)
		}
	}
}

func (s *letterSchool) backup() []byte {
	download, err := s.Admin.Backup(within(s.t, time.Minute), false)
	must(s.t, err)
	defer download.Close()
	backup, err := io.ReadAll(download)
	must(s.t, err)
	return backup
}
