package roster

import (
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"strconv"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/school/input"
)

// This file asks whether a line that matches no user is about one of its lookalikes (lookalikes.go). For example, line
// 14 has "Muhammad Rizki" in 7A, and the school has "M. Rizki" in 7A, whom the file does not list. Two users cannot be
// merged, and a wrong guess gives one child the records of another. So only an answer decides such a line.

// Answer is the answer to a [Question]: Same, New, or the id of one of its people.
type Answer string

// The answers that name no user.
const (
	// Same means that the line is about the only person of its question. It leaves the question open if that person is
	// an administrator or occurs in another question, or if the question has several people.
	Same Answer = "same"
	// New means that the line is about none of the people of its question.
	New Answer = "new"
)

// AllQuestions is the key of the answer for each question without its own.
const AllQuestions = "*"

// Answers contains answers by Question.ID, or by AllQuestions. An answer to a question that is not asked is ignored.
type Answers map[string]Answer

// ReadAnswers reads the parameter matches.
func ReadAnswers(q *input.Query) (all Answers) {
	if q.Has("matches") && json.Unmarshal([]byte(q.LongText("matches")), &all) != nil {
		q.Wrong("matches", invalid.NotObject)
	}
	return all
}

// check returns an invalid.Field that is named after the parameter of the API, or nil.
func (all Answers) check() error {
	for _, a := range all {
		if _, err := strconv.ParseUint(string(a), 10, 64); err != nil && a != Same && a != New {
			return invalid.New("matches", invalid.Choice, "same, new, or the id of a user")
		}
	}
	return nil
}

// Question asks whether a line is about a stored person. The schema ImportQuestion describes its fields.
type Question struct {
	ID     string      `json:"id"`
	Sheet  string      `json:"sheet,omitempty"`
	Line   int         `json:"row"`
	Name   string      `json:"name"`
	Login  string      `json:"login,omitempty"`
	Role   string      `json:"role"`
	Class  string      `json:"class,omitempty"`
	People []Lookalike `json:"people"`
	Answer Answer      `json:"answer,omitempty"` // New or an id; "" while the question is open
}

// Place returns the number of the line, with its sheet if the file has several.
func (q Question) Place() string { return Row{Sheet: q.Sheet, Line: q.Line}.Place() }

// Lookalike is a stored person whom the file does not list, and whom a line may be about.
type Lookalike struct {
	ID     uint64 `json:"id"`
	Name   string `json:"name"`
	Login  string `json:"login,omitempty"`
	Class  string `json:"class,omitempty"`
	Active bool   `json:"active"`
}

// Answer returns the answer that chooses this person.
func (l Lookalike) Answer() Answer { return Answer(strconv.FormatUint(l.ID, 10)) }

// match is the result of matching a line with the stored users.
type match struct {
	user attendance.User // zero for none
	err  error           // why the line is refused; contains an invalid.Field
}

// ask adds a question for each line that has no match, but lookalikes. An answer that chooses a person completes the
// line's match. An open question refuses the line.
func (p *planner) ask(entries []entry) error {
	finder := p.newLookalikeFinder()
	var asked []*entry
	found, offers := make(map[*entry][]candidate), make(map[uint64]int)
	for i := range entries {
		e := &entries[i]
		m := p.matches[e]
		if e.hasLeft || m.user.ID != 0 || cmp.Or(m.err, e.wrongClass) != nil {
			continue
		}
		if p.checkNew(e) != nil { // The line is refused, so it must be corrected first.
			continue
		}
		all, err := finder.find(e)
		if err != nil {
			return err
		}
		if len(all) > 0 {
			asked, found[e] = append(asked, e), all
		}
		for _, c := range all {
			offers[c.ID]++
		}
	}

	for _, e := range asked {
		q, first := newQuestion(e, found[e]), found[e][0]
		given := cmp.Or(p.Answers[q.ID], p.Answers[AllQuestions])
		if given == Same && len(q.People) == 1 && offers[first.ID] == 1 && first.Role != attendance.Admin {
			given = q.People[0].Answer()
		}
		q.Answer, p.matches[e] = resolve(q, given, found[e])
		p.questions = append(p.questions, q)
	}
	return nil
}

// resolve returns the answer that counts for a question about some candidates, and the resulting match.
func resolve(q Question, given Answer, candidates []candidate) (Answer, *match) {
	if given == New {
		return New, &match{}
	}
	for i, person := range q.People {
		if given == person.Answer() {
			return given, &match{user: *candidates[i].User}
		}
	}
	return "", &match{err: invalid.New(nameField, invalid.LikelyMatch, q.People[0].Name)}
}

// newQuestion returns the open question about a line. Its id depends on the line's content, so that a stored answer
// does not apply to another person in a later file.
func newQuestion(e *entry, candidates []candidate) Question {
	q := Question{
		Sheet: e.sheet, Line: e.line, Name: e.user.Name, Login: e.user.SignInName(), Role: e.role().String(),
		Class: strings.Join(e.classes, ", "),
	}
	sum := sha256.Sum256(fmt.Appendf(nil, "%d %q %q %v", q.Line, q.Name, q.Login, e.place()))
	q.ID = fmt.Sprintf("%x", sum[:6])

	for _, c := range candidates {
		q.People = append(q.People, Lookalike{
			ID: c.ID, Name: c.Name, Login: c.SignInName(), Class: c.className, Active: c.Active,
		})
	}
	return q
}

// OpenQuestions returns the number of questions without an answer.
func (r *Report) OpenQuestions() (count int) {
	for _, q := range r.Questions {
		if q.Answer == "" {
			count++
		}
	}
	return count
}
