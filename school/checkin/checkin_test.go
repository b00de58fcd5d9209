package checkin_test

import (
	"crypto/rand"
	"log/slog"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/access/activity"
	"github.com/hadir-school/hadir/school/checkin"
	"github.com/hadir-school/hadir/school/checkin/proof"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/schooltest"
	"github.com/hadir-school/hadir/school/site/home"
	"github.com/hadir-school/hadir/store"
)

// The pupils of the school. Ani has a card.
const (
	ani uint64 = iota + 1
	budi
)

const cardNumber = "0012345678"

type school struct {
	*schooltest.School
	queue   *schooltest.Queue
	service *checkin.Service
	card    attendance.Identifier
}

func newSchool(base *schooltest.School) *school {
	s := &school{School: base, queue: base.Queue()}
	log := slog.New(slog.DiscardHandler)
	s.service = &checkin.Service{
		Queue: s.queue, Log: log, Places: s.State.Places, Count: func(string, bool) {},
		Activity: activity.New(s, log), Devices: activity.OpenDevices(s, log, "", 0),
	}

	var err error
	s.card, err = attendance.UntestedFormat.Parse(cardNumber)
	s.Must(err)
	s.Do(attendance.PutUser{
		Name: "Ani", Role: attendance.Student, Active: new(true), Identifiers: []attendance.Identifier{s.card},
	})
	s.AddUser("Budi", attendance.Student)
	s.At(schooltest.Monday, "06:50")
	return s
}

func (s *school) caller(token string, isOutside bool) *access.Caller {
	s.T.Helper()
	callers := access.Callers{Cluster: s.Cluster}
	route := access.Registrars.And(access.Kiosk).About(access.Person)
	purpose := access.Purpose{Access: route, CheckIn: true, IsOutside: isOutside}
	c, err := callers.ByToken(s.T.Context(), token, purpose, s.Now())
	s.Must(err)
	return c
}

// pair adds a paired browser, and returns it as a caller.
func (s *school) pair(scope attendance.TokenScope) *access.Caller {
	s.T.Helper()
	code, hash, err := access.NewPairingCode(rand.Reader)
	s.Must(err)
	s.Do(attendance.PutToken{Name: "Gate", Hash: hash[:], Scope: scope})
	_, secret, err := s.Cluster.Redeem(s.T.Context(), code)
	s.Must(err)
	return s.caller(secret, false)
}

// gateCode returns the code that a gate screen shows now.
func (s *school) gateCode(screen *access.Caller) string {
	var key []byte
	s.Must(s.State.View(func(tx *store.ReadTx) (err error) {
		key, err = checkin.ScreenKey(tx, *screen.Device)
		return err
	}))
	return proof.GateCode(key, screen.Device.ID, s.Now())
}

// attempt is a request with its caller.
type attempt struct {
	checkin.Request
	caller *access.Caller
}

// byUser returns the attempt of a user to check Ani in.
func (s *school) byUser(user uint64) attempt {
	body := attendance.CheckIn{UserID: ani, Kind: attendance.In}
	return attempt{checkin.Request{Body: body}, s.caller(s.Token(user), false)}
}

func (s *school) byKiosk() attempt {
	req := checkin.Request{Body: attendance.CheckIn{Badge: s.card}, Scan: cardNumber, Format: attendance.UntestedFormat}
	return attempt{req, s.pair(attendance.KioskScope)}
}

// fromOutside returns Ani's attempt through a tunnel, in a school that requires a proof there.
func (s *school) fromOutside(gateCode string) attempt {
	put, err := home.Item.Put(home.Settings{IsOpen: true, AdmitsMembers: true, CheckIns: home.AtSchool})
	s.Must(err)
	s.Do(put)

	a := s.byUser(ani)
	a.caller = s.caller(s.Token(ani), true)
	a.Proofs.GateCode = gateCode
	return a
}

// send sends an attempt, always under the same key.
func (s *school) send(a attempt) error {
	a.Key, a.Received = "key", s.Clock.Now()
	_, err := s.service.CheckIn(s.T.Context(), a.caller, a.Request)
	return err
}

func (s *school) wantNothingStored() {
	s.T.Helper()
	if decided, depth := s.CheckIns(), s.queue.Depth(); len(decided) > 0 || depth.Newest > 0 {
		s.T.Errorf("decided %+v, outbox %+v, want no check-in", decided, depth)
	}
}

func TestCheckInIsStoredOnceUnderEachFault(t *testing.T) {
	t.Parallel()
	for name, prepare := range map[string]func(*school) attempt{
		"own phone": func(s *school) attempt { return s.byUser(ani) },
		"kiosk":     (*school).byKiosk,
		"gate code": func(s *school) attempt { return s.fromOutside(s.gateCode(s.pair(attendance.GateScope))) },
		"teacher": func(s *school) attempt {
			teacher := s.AddUser("Wali", attendance.Teacher)
			s.AddGroup("7A", attendance.Class, []uint64{ani}, teacher)
			return s.byUser(teacher)
		},
		"offline": func(s *school) attempt {
			a := s.byUser(ani)
			a.Body.Offline, a.Body.ClientTime = true, s.Now()-60_000
			return a
		},
	} {
		t.Run(name, func(t *testing.T) {
			schooltest.EachFault(t, func(base *schooltest.School, inject func(func())) {
				s := newSchool(base)
				a := prepare(s)
				var err error
				inject(func() { err = s.send(a) })
				s.queue.Drain()
				if err == nil && len(s.CheckIns()) == 0 {
					s.T.Fatal("the check-in was acknowledged, but not stored")
				}
				if err != nil && problem.Of(err).IsRefusal() {
					s.T.Errorf("the client would not retry after %v", err)
				}

				s.Must(s.send(a))
				if all := s.CheckIns(); len(all) != 1 || all[0].UserID != ani {
					s.T.Errorf("after a retry: got %+v, want one check-in of Ani", all)
				}
			})
		})
	}
}

func TestForbiddenCheckInIsRefusedUnderEachFault(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		want    problem.Code
		prepare func(*school) attempt
	}{
		"another pupil": {problem.CodeForbidden, func(s *school) attempt { return s.byUser(budi) }},
		"pupil with a card": {problem.CodeForbidden, func(s *school) attempt {
			return attempt{s.byKiosk().Request, s.byUser(budi).caller}
		}},
		"revoked kiosk": {problem.CodeUnauthenticated, func(s *school) attempt {
			a := s.byKiosk()
			s.Do(attendance.RevokeToken{TokenID: a.caller.Device.ID})
			return a
		}},
		"no gate code": {problem.CodeUnprovenPlace, func(s *school) attempt { return s.fromOutside("") }},
		"expired gate code": {problem.CodeUnprovenPlace, func(s *school) attempt {
			code := s.gateCode(s.pair(attendance.GateScope))
			s.At(schooltest.Monday, "07:00")
			return s.fromOutside(code)
		}},
		"code of a revoked screen": {problem.CodeUnprovenPlace, func(s *school) attempt {
			screen := s.pair(attendance.GateScope)
			s.Do(attendance.RevokeToken{TokenID: screen.Device.ID})
			return s.fromOutside(s.gateCode(screen))
		}},
	} {
		t.Run(name, func(t *testing.T) {
			schooltest.EachFault(t, func(base *schooltest.School, inject func(func())) {
				s := newSchool(base)
				a := tt.prepare(s)
				inject(func() {
					if s.send(a) == nil {
						s.T.Error("the check-in was acknowledged")
					}
				})
				if err := s.send(a); !problem.IsCode(err, tt.want) {
					s.T.Errorf("without a fault: got %v, want %s", err, tt.want)
				}
				s.wantNothingStored()
			})
		})
	}
}

// A client retries after a storage error, but discards a check-in that is refused.
func TestDamagedRowsCauseAStorageError(t *testing.T) {
	t.Parallel()
	withGateCode := func(s *school) attempt { return s.fromOutside(s.gateCode(s.pair(attendance.GateScope))) }
	for name, tt := range map[string]struct {
		bucket  string
		prepare func(*school) attempt
	}{
		"holder of the card":     {"users", (*school).byKiosk},
		"kiosk":                  {"tokens", (*school).byKiosk},
		"remote-access settings": {"items", func(s *school) attempt { return s.fromOutside("") }},
		"gate screen":            {"tokens", withGateCode},
		"key of the gate screen": {"secrets", withGateCode},
	} {
		t.Run(name, func(t *testing.T) {
			s := newSchool(schooltest.New(t))
			a := tt.prepare(s)
			s.Damage(tt.bucket)
			if err := s.send(a); err == nil || problem.Of(err).Code != problem.CodeStorage {
				t.Errorf("got %v, want a storage error", err)
			}
			s.wantNothingStored()
		})
	}
}
