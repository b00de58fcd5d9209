package presence_test

import (
	"bytes"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/export/gateway/gatewaytest"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/parents/notices"
	"github.com/hadir-school/hadir/school/schooltest"
	"github.com/hadir-school/hadir/school/settings"
)

// minute is a time of the school's current day. 30:30 is 06:30 of the next morning.
type minute = attendance.Minute

// object is the body of a request.
type object = map[string]any

// usualDay is from 07:00 to 14:15, with ten minutes of tolerance, and absent from 08:00.
var usualDay = []attendance.Hours{attendance.NewHours(7*60, 14*60+15)}

// bells has the periods, counted from 1.
var bells = [][2]string{
	{"07:15", "08:00"}, {"08:00", "08:45"}, {"08:45", "09:30"}, {"09:30", "10:15"},
	{"10:30", "11:15"}, {"11:15", "12:00"}, {"12:45", "13:30"}, {"13:30", "14:15"},
}

// school is a server with people, bell times, a gateway and perhaps a gate. Commands set it up, and all that happens
// on its days is a request.
type school struct {
	*server
	zone    attendance.Zone
	day     attendance.Day
	gateway *gatewaytest.Server
	gate    *gate // nil in a school without cards

	admin, homeroom, desk uint64
	teachers              [2]uint64 // of subjects
	firstMessage          int       // of the day, among those that the gateway has taken
}

// newSchool returns a school at the beginning of its first day. It has sessions from Monday to Friday.
func newSchool(t *testing.T, sessions []attendance.Hours, hasGate bool) *school {
	s := &school{zone: attendance.DefaultParams().Zone, day: schooltest.Monday, gateway: gatewaytest.New(t)}
	s.server = newServer(schooltest.NewAt(t, s.zone.Start(s.day).Time()))
	s.admin, s.homeroom = s.AddUser("Admin", attendance.Admin), s.AddUser("Wali", attendance.Teacher)
	s.teachers = [2]uint64{s.AddUser("Guru A", attendance.Teacher), s.AddUser("Guru B", attendance.Teacher)}
	s.desk = s.AddUser("Piket", attendance.Teacher)
	s.Put(attendance.Duty{UserID: s.desk, Post: attendance.FrontDeskDuty, Dates: attendance.Dates{
		First: s.day, Last: s.day + 365,
	}})
	s.AddSchedule(0, attendance.Week{sessions, sessions, sessions, sessions, sessions})

	var day []object
	for i, times := range bells {
		day = append(day, object{"number": i + 1, "from": times[0], "until": times[1]})
	}
	s.call(s.admin, "PUT /bells", object{"week": [][]object{day, day, day, day, day, {}, {}}}, nil)

	messages, err := notices.SettingsItem(schooltest.Keys).Put(notices.Settings{
		Enabled: true, Gateway: s.gateway.Endpoint, Language: notices.English,
		Texts: notices.Texts{Absent: "told {name}", Retraction: "retracted {name} {status}"},
	})
	s.Must(err)
	s.Do(messages)

	if hasGate {
		s.gate = s.pairGate()
	} else {
		s.Do(settings.Gate.Put(false))
	}
	return s
}

// nameOf returns the name of a pupil or a member of the staff. It is no part of another name.
func nameOf(id uint64) string { return fmt.Sprintf("P%04d", id) }

func cardOf(id uint64) string { return fmt.Sprint(1_000_000_000 + id) }

// addPeople adds people without a group. Each has a card if the school has a gate, and a pupil has a guardian.
func (s *school) addPeople(count int, role attendance.Role) []uint64 {
	return s.addUsers(count, role, s.gate != nil)
}

func (s *school) withCard(user attendance.PutUser, id uint64) attendance.PutUser {
	card, err := attendance.Decimal.Parse(cardOf(id))
	s.Must(err)
	user.SetIdentifier(card)
	return user
}

func (s *school) addUsers(count int, role attendance.Role, haveCards bool) (ids []uint64) {
	var all []attendance.Body
	for id := s.Meta().NextUser; len(ids) < count; id++ {
		ids = append(ids, id)
		user := attendance.PutUser{Name: nameOf(id), Role: role, Active: new(true)}
		if haveCards {
			user = s.withCard(user, id)
		}
		all = append(all, user)

		if role == attendance.Student {
			phone := attendance.PhoneNumber(fmt.Sprintf("628120000%04d", id))
			all = append(all, attendance.PutFact{Content: attendance.Guardian{UserID: id, Phone: phone}})
		}
	}
	s.Do(all...)
	return ids
}

// class is a group with its members.
type class struct {
	id      uint64
	members []uint64
}

func (s *school) addClass(size int) class { return s.addClassOf(s.addPeople(size, attendance.Student)) }

func (s *school) addClassOf(pupils []uint64) class {
	return class{s.AddGroup(fmt.Sprint("X-", pupils[0]), attendance.Class, pupils, s.homeroom), pupils}
}

// call makes a request to the API, such as "PUT /bells", and decodes the response into result unless that is nil.
func (s *school) call(user uint64, request string, body object, result any) {
	s.T.Helper()
	method, path, _ := strings.Cut(request, " ")
	r := s.newRequest(method, "/api/v1"+path, body)
	r.Header.Set("Authorization", "Bearer "+s.Token(user))

	response := s.serve(r)
	if result != nil {
		s.Must(json.NewDecoder(response.Body).Decode(result))
	}
}

func (s *school) newRequest(method, path string, body object) *http.Request {
	if body == nil {
		return httptest.NewRequestWithContext(s.T.Context(), method, path, nil)
	}
	data, err := json.Marshal(body)
	s.Must(err)
	key, err := access.NewKey(rand.Reader)
	s.Must(err)

	r := httptest.NewRequestWithContext(s.T.Context(), method, path, bytes.NewReader(data))
	r.Header.Set("Content-Type", "application/json")
	r.Header.Set("Idempotency-Key", key)
	return r
}

// serve ends the test unless the request succeeds.
func (s *school) serve(r *http.Request) *httptest.ResponseRecorder {
	s.T.Helper()
	response := httptest.NewRecorder()
	s.api.ServeHTTP(response, r)
	if response.Code >= http.StatusBadRequest {
		s.T.Fatalf("%s: %s %s: %d %s", s.now(), r.Method, r.URL, response.Code, response.Body)
	}
	return response
}

// leave is a note without its pupil and its day. Without times it is for the whole day.
type leave struct{ code, reason, from, until string }

// enterLeave enters a note for the day. It is a request if the pupil enters it herself.
func (s *school) enterLeave(by, pupil uint64, l leave) {
	s.T.Helper()
	s.call(by, "POST /notes", object{
		"user_id": pupil, "first": s.day.String(), "code": l.code, "reason": l.reason, "from": l.from, "until": l.until,
	}, nil)
}

// correct enters a correction of one field, such as "code".
func (s *school) correct(pupil uint64, field, value string) {
	s.T.Helper()
	body := object{"user_id": pupil, "date": s.day.String(), field: value, "reason": "Checked"}
	s.call(s.homeroom, "POST /corrections", body, nil)
}

// gate is a kiosk.
type gate struct {
	cookie   *http.Cookie
	isSilent bool
	isDark   bool
	onSince  time.Time
}

func (s *school) pairGate() *gate {
	var token struct {
		Code string `json:"pairing_code"`
	}
	s.call(s.admin, "POST /tokens", object{"name": "Gate", "scope": "kiosk"}, &token)

	r := httptest.NewRequestWithContext(s.T.Context(), "POST", "/kiosk", strings.NewReader("code="+token.Code))
	r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	cookie, err := http.ParseSetCookie(s.serve(r).Header().Get("Set-Cookie"))
	s.Must(err)
	return &gate{cookie: cookie, onSince: s.Clock.Now()}
}

func (s *school) serveFromGate(r *http.Request) {
	s.T.Helper()
	r.AddCookie(s.gate.cookie)
	s.serve(r)
}

// tap delivers a card that the gate has read at some time. The direction is "in", "out", or "" for none.
func (s *school) tap(person uint64, direction string, at minute) {
	s.T.Helper()
	s.serveFromGate(s.cardRequest(person, direction, at))
}

func (s *school) cardRequest(person uint64, direction string, at minute) *http.Request {
	card := object{"card": cardOf(person), "card_format": "decimal", "client_time": s.timeOf(at).UTC()}
	if direction != "" {
		card["type"] = direction
	}
	return s.newRequest("POST", "/kiosk/cards", card)
}

func (s *school) timeOf(m minute) time.Time { return s.zone.At(s.day, m).Time() }

func (s *school) now() minute { return minute(s.Clock.Now().Sub(s.timeOf(0)) / time.Minute) }

// jumpTo moves the clock forward while the sender rests.
func (s *school) jumpTo(m minute) {
	before := s.Today()
	s.Clock.Advance(max(0, s.timeOf(m).Sub(s.Clock.Now())))
	if s.Today() != before {
		s.Do(attendance.BeginDay{})
	}
}

// waitUntil moves the clock forward. The sender works at each full hour before that time, because every "absent from"
// of these schools is one.
func (s *school) waitUntil(m minute) {
	for hour := (s.now()/60 + 1) * 60; hour < m; hour += 60 {
		s.jumpTo(hour)
		s.sendMessages()
	}
	s.jumpTo(m)
}

// sendMessages lets 45 seconds pass, in which the gate calls and the sender works. That outlasts the ten seconds in
// which a gate catches up, and the half minute for which a message waits.
func (s *school) sendMessages() {
	for _, pause := range []time.Duration{0, 15 * time.Second, 30 * time.Second} {
		s.Clock.Advance(pause)
		if s.gate != nil && !s.gate.isSilent {
			uptime := int(s.Clock.Now().Sub(s.gate.onSince).Seconds())
			s.serveFromGate(s.newRequest("GET", fmt.Sprint("/kiosk/state?uptime=", uptime), nil))
		}
		s.Must(s.api.Gates().Step(s.T.Context()))
		s.runSender()
	}
}

// nextDay lets the last messages leave, and makes the next school day the current one.
func (s *school) nextDay() {
	s.sendMessages()
	s.day++
	for s.day.Time().Weekday() == time.Saturday || s.day.Time().Weekday() == time.Sunday {
		s.day++
	}
	s.firstMessage = len(s.gateway.Taken())
}
