package presence_test

import (
	"fmt"
	"strings"
)

// letterOf maps each attendance code of the API to its abbreviation.
var letterOf = map[string]string{
	"present": "H", "late": "T", "sick": "S", "excused": "I", "on_duty": "D", "absent": "A", "skipped": "B",
	"unknown": "?", "not_yet": "-", "no_school": "/",
}

func codeOf(letter string) string {
	for code, l := range letterOf {
		if l == letter {
			return code
		}
	}
	panic("no code has the letter " + letter)
}

// codes returns the day's attendance codes by member, one for each session.
func (s *school) codes(c class) map[uint64]string {
	s.T.Helper()
	var days struct {
		Items []struct {
			User     uint64 `json:"user_id"`
			Sessions []struct{ Code string }
		}
	}
	s.call(s.admin, fmt.Sprintf("GET /days?group_id=%d&date=%s", c.id, s.day), nil, &days)

	codes := make(map[uint64]string)
	for _, d := range days.Items {
		for _, session := range d.Sessions {
			codes[d.User] += letterOf[session.Code]
		}
	}
	return codes
}

// storedLesson has the marks of a lesson by pupil. An unsure one ends with "?".
type storedLesson struct {
	id    uint64
	marks map[uint64]string
}

// lessons returns the lessons of the day by subject.
func (s *school) lessons(c class) map[string]storedLesson {
	s.T.Helper()
	var list struct {
		Items []struct {
			ID      uint64
			Subject string
			Marks   []struct {
				User   uint64 `json:"user_id"`
				Code   string
				Unsure bool
			}
		}
	}
	s.call(s.admin, fmt.Sprintf("GET /lessons?group_id=%d&date=%s", c.id, s.day), nil, &list)

	all := make(map[string]storedLesson)
	for _, l := range list.Items {
		marks := make(map[uint64]string)
		for _, m := range l.Marks {
			marks[m.User] = letterOf[m.Code]
			if m.Unsure {
				marks[m.User] += "?"
			}
		}
		all[l.Subject] = storedLesson{l.ID, marks}
	}
	return all
}

// messages returns what the guardian of a pupil has received on the day, in order: "told" or "retracted".
func (s *school) messages(pupil uint64) (all []string) {
	for _, m := range s.gateway.Taken()[s.firstMessage:] {
		if words := strings.Fields(m.Text); words[1] == nameOf(pupil) {
			all = append(all, words[0])
		}
	}
	return all
}

// held returns the pupils of whom the homeroom teacher has an open item about the day's message: it is held, or has
// not left in time.
func (s *school) held() map[uint64]bool {
	s.T.Helper()
	var list struct {
		Items []struct {
			User uint64 `json:"user_id"`
			Date string
			Open bool
		}
	}
	s.call(s.homeroom, "GET /notices/pupils", nil, &list)

	held := make(map[uint64]bool)
	for _, item := range list.Items {
		if item.Open && item.Date == s.day.String() {
			held[item.User] = true
		}
	}
	return held
}

// names is a text with the names of some people.
type names string

func (n names) has(id uint64) bool { return strings.Contains(string(n), nameOf(id)) }

// evacuationList returns the people whom it has as inside or as perhaps gone, and those who are not known.
func (s *school) evacuationList() (inside, unknown names) {
	s.T.Helper()
	for _, section := range s.open(s.browser(s.desk, false), "/desk/inside").Texts("section") {
		if strings.HasPrefix(section, "Not known") {
			unknown += names(section)
		} else {
			inside += names(section)
		}
	}
	return inside, unknown
}

// toLookFor returns the pupils about whom the first page of the homeroom teacher asks.
func (s *school) toLookFor() names {
	s.T.Helper()
	return names(strings.Join(s.open(s.browser(s.homeroom, false), "/").Texts("doubtful"), " "))
}
