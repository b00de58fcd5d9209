package world

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"
	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/httpapi"
	"github.com/hadir-school/hadir/httpapi/zkteco/machinetest"
	"github.com/hadir-school/hadir/store"
)

const AniCard = "0563537489"

// PairKiosk creates the token of KioskID.
func (w *World) PairKiosk(groups ...uint64) {
	w.T.Helper()
	w.PairAs(KioskID, attendance.KioskScope, groups...)
}

// PairAs creates and pairs a token for a caller of the tests.
func (w *World) PairAs(caller int, scope attendance.TokenScope, groups ...uint64) {
	w.T.Helper()
	w.Token[caller] = "hd1." + uuid.NewString()
	code, secret := sha256.Sum256([]byte("code")), sha256.Sum256([]byte(w.Token[caller]))
	w.Node.SetUp(w.T, attendance.PutToken{Name: "Gerbang", Hash: code[:], Groups: groups, Scope: scope})
	var id uint64
	if err := w.Node.Machine.State().View(func(tx *store.ReadTx) error {
		id = tx.Meta().NextToken - 1
		return nil
	}); err != nil {
		w.T.Fatal(err)
	}
	w.Node.SetUp(w.T, attendance.PutToken{TokenID: id, Name: "Gerbang", Hash: secret[:]})
}

func (s School) GiveCard(user int, card string) {
	s.T.Helper()
	s.Must(AdminID, fmt.Sprintf("PUT /users/%d/identifiers/card", user), fmt.Sprintf(`{"value":%q}`, card))
}

// ReadCard holds a card to the kiosk at a time of Monday, and returns the result.
func (s School) ReadCard(clock, kind, card string) string {
	s.T.Helper()
	s.SetClock(Monday, clock)
	r := s.Do(KioskID, "POST", "/kiosk/cards", fmt.Sprintf(`{"type":%q,"card":%q,"client_time":%q}`, kind, card, Local(Monday, clock)))
	at, _ := strconv.ParseInt(fmt.Sprint(r.Doc["at"]), 10, 64) // a stored card has none
	when := time.UnixMilli(at).In(time.FixedZone("", 7*3600)).Format("15:04")
	return strings.ReplaceAll(fmt.Sprint(r.Doc["look"], " ", when, " ", r.Doc["late"], " ", r.Doc["person"]), " <nil>", "")
}

// OnlyFile returns a form of the type UploadMedia with a file.
func OnlyFile(content string) string {
	return "--grenze\r\nContent-Disposition: form-data; name=\"file\"\r\n\r\n" + content + "\r\n--grenze--\r\n"
}

// PollCommands returns the command that the machine has got and carried out, or "".
func (w Wall) PollCommands() string {
	w.T.Helper()
	command, err := w.Poll(w.T.Context())
	if err != nil {
		w.T.Fatal(err)
	}
	return command
}

// WantWords fails unless the page of the machine has the parts.
func (w Wall) WantWords(parts ...string) {
	w.T.Helper()
	WantParts(w.T, WordsOf(w.Page(AdminID, BundlePath)), parts...)
}

const (
	Serial     = "CKJF192960123"
	BundlePath = "/admin/machines/2"
)

// Wall is a school with a machine, in which each user has the PIN 10 + id.
type Wall struct {
	School
	*machinetest.Machine
	Jobs *FakeJobs
}

// NewWall returns a wall whose machine is still unknown.
func NewWall(t *testing.T) Wall {
	t.Helper()
	behindProxy := func(c *httpapi.Config) { c.TrustedProxies = []netip.Prefix{netip.MustParsePrefix("127.0.0.0/8")} }
	w := Wall{School: NewSchool(t, behindProxy)}
	w.Jobs = w.Config.Jobs.(*FakeJobs)
	w.Jobs.API = func() *httpapi.API { return w.API }
	server := httptest.NewServer(http.HandlerFunc(w.API.ServeMachine))
	t.Cleanup(server.Close)
	w.Machine = &machinetest.Machine{URL: server.URL, Serial: Serial}
	for _, user := range []int{AdminID, AniID, BudiID} {
		w.SetPIN(user, fmt.Sprint(10+user))
	}
	return w
}

func (w Wall) Add() Wall {
	w.T.Helper()
	w.Form(AdminID, "/admin/machines", "name=Lobi&serial="+Serial, http.StatusSeeOther)
	return w
}

// Connect sends the machine's first request, which confirms its address.
func (w Wall) Connect() Wall {
	w.T.Helper()
	if _, _, err := w.Request(w.T.Context(), "GET", "ping?", ""); err != nil {
		w.T.Fatal(err)
	}
	return w
}

func (w Wall) SetPIN(user int, pin string) {
	w.T.Helper()
	w.Must(AdminID, fmt.Sprintf("PUT /users/%d/identifiers/machine_pin", user), fmt.Sprintf(`{"value":%q}`, pin))
}

// TouchAt stores a line with a time of the machine's clock.
func (w Wall) TouchAt(day, clock, pin string) {
	w.T.Helper()
	var err error
	if w.Wall, err = time.Parse("2006-01-02 15:04", day+" "+clock); err != nil {
		w.T.Fatal(err)
	}
	w.Touch(pin)
}

func (w Wall) UploadLines() {
	w.T.Helper()
	if err := w.Upload(w.T.Context()); err != nil {
		w.T.Fatal(err)
	}
}

// Restart returns how many lines the machine wants to send after a handshake.
func (w Wall) Restart() int {
	w.T.Helper()
	if err := w.Handshake(w.T.Context()); err != nil {
		w.T.Fatal(err)
	}
	return w.Unsent()
}

// Counts are what uploads change.
type Counts struct{ Events, Records, Waiting, Reviews uint64 }

// Change returns what f adds to the counts, and the size of the bundle after it.
func (w Wall) Change(f func()) Counts {
	w.T.Helper()
	read := func() (c Counts) {
		if err := w.Node.Machine.State().View(func(tx *store.ReadTx) error {
			m, err := tx.Machine(2)
			c = Counts{tx.Meta().Seq, tx.Meta().Records, m.Waiting, uint64(len(tx.Open(0, 99)))}
			return err
		}); err != nil {
			w.T.Fatal(err)
		}
		return c
	}
	before := read()
	f()
	after := read()
	return Counts{after.Events - before.Events, after.Records - before.Records, after.Waiting, after.Reviews - before.Reviews}
}

func (w Wall) WantChange(f func(), want Counts) {
	w.T.Helper()
	if got := w.Change(f); got != want {
		w.T.Errorf("change %+v, want %+v", got, want)
	}
}

// WantNoProposal fails if the machine's whole memory causes a command.
func (w Wall) WantNoProposal() {
	w.T.Helper()
	before := w.Node.Applied()
	w.Rewind()
	w.UploadLines()
	if n := w.Node.Applied() - before; n != 0 {
		w.T.Errorf("known lines caused %d commands", n)
	}
}

func (w Wall) Work() {
	w.T.Helper()
	if err := w.Jobs.Work(w.T.Context()); err != nil {
		w.T.Fatal(err)
	}
}

const PrintPage = "/admin/cards/1/print"

// PrintedCode returns the code of a user's printed card, which no response has as text.
func (s School) PrintedCode(user uint64) string {
	s.T.Helper()
	var u attendance.User
	if err := s.Node.Machine.State().View(func(tx *store.ReadTx) (err error) {
		u, err = tx.User(user)
		return err
	}); err != nil {
		s.T.Fatal(err)
	}
	return u.PrintedCard
}

func (s School) WantCard(clock, card, want string) {
	s.T.Helper()
	if got := s.ReadCard(clock, "in", card); got != want {
		s.T.Errorf("%s at %s: %q, want %q", card, clock, got, want)
	}
}

func (s School) StoredMeta() (m store.Meta) {
	s.T.Helper()
	if err := s.Node.Machine.State().View(func(tx *store.ReadTx) error {
		m = tx.Meta()
		return nil
	}); err != nil {
		s.T.Fatal(err)
	}
	return m
}

// NewDevice creates a device token. It returns its id and the Authorization header.
func (w *World) NewDevice(groups string) (id json.Number, bearer string) {
	w.T.Helper()
	r := w.Do(AdminID, "POST", "/api/v1/tokens", `{"name":"Gate","groups":`+groups+`}`)
	w.Want(r, http.StatusCreated, "")
	secret, _ := r.Doc["token"].(string)
	id, _ = r.Doc["id"].(json.Number)
	return id, "Bearer " + secret
}

// CheckInFrom sends a check-in of a device and returns the status. It may be called concurrently.
func (w *World) CheckInFrom(bearer string, body io.Reader) int {
	r := httptest.NewRequest(http.MethodPost, "/api/v1/checkins", body)
	r.Header.Set("Authorization", bearer)
	r.Header.Set("Content-Type", "application/json")
	response := httptest.NewRecorder()
	w.API.ServeHTTP(response, r)
	return response.Code
}

// NewDisplay creates a wall display and returns its pairing code.
func (w *World) NewDisplay(groups string) string {
	w.T.Helper()
	r := w.Do(AdminID, "POST", "/api/v1/tokens", `{"name":"Hall","scope":"display","groups":`+groups+`}`)
	w.Want(r, http.StatusCreated, "")
	code, _ := r.Doc["pairing_code"].(string)
	if len(code) != 6 || r.Doc["token"] != nil || r.Doc["pair_by"] == nil {
		w.T.Fatalf("new display: %s", r.Bytes)
	}
	return code
}
