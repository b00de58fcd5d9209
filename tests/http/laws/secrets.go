package laws

import (
	"archive/zip"
	"bytes"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/attendance"
)

// This file has the first half of law 2: no response shows a secret to an actor who may not read it.

// secret is a private value about a person. Its marker identifies it wherever it appears.
type secret struct {
	kind   kind
	person uint64            // 0 if the value is shared
	days   attendance.DaySet // all that it has ever concerned; none if it concerns no day
	author actor
}

// privateKinds has the rows whose typed values are private, with the kind of their secrets.
var privateKinds = map[kind]kind{
	note: note, request: note, correction: correction, photo: photo, guardian: guardian, checkIn: checkIn,
	account: account,
}

// learnSecrets notes the secrets that a press has stored, and the days to which it has extended others.
func (s *site) learnSecrets(p press) {
	owners := make(map[string][]row)
	for _, r := range p.changed {
		if privateKinds[r.kind] == "" {
			continue
		}
		markers := p.after.rows[r]
		if r.kind != photo {
			markers = markerPattern.FindAllString(strings.Join(markers, " "), -1)
		}
		for _, marker := range markers {
			owners[marker] = append(owners[marker], r)
		}
	}
	// A reason that no list has is about what the press has changed.
	for field, marker := range p.typed {
		if owners[marker] == nil && slices.Contains([]string{"reason", "text", "note"}, field) {
			for _, r := range p.changed {
				if slices.Contains([]kind{note, request, correction, checkIn}, r.kind) {
					owners[marker] = append(owners[marker], row{kind: note, person: r.person, day: r.day})
				}
			}
		}
	}

	for marker, rows := range owners {
		s.learn(marker, rows, p.who)
	}
}

func (s *site) learn(marker string, rows []row, author actor) {
	x, isKnown := s.secrets[marker]
	if !isKnown {
		x = secret{kind: privateKinds[rows[0].kind], person: rows[0].person, author: author}
	}
	x.days = slices.Clone(x.days)
	for _, r := range rows {
		if isShared(x, r) {
			x.person = 0
		}
		if r.day != 0 {
			x.days = x.days.With(r.day.Only())
		}
	}
	s.secrets[marker] = x
}

// isFor reports whether an actor may read the secret.
func (x secret) isFor(who actor, v *view) bool {
	if x.person == 0 || x.kind == account || x.author == who {
		return true
	}
	if x.days == nil {
		return v.mayRead(who, x.kind, x.person, v.today)
	}
	for _, p := range x.days {
		for day := p.Since; day < p.Until; day++ {
			if v.mayRead(who, x.kind, x.person, day) {
				return true
			}
		}
	}
	return false
}

// checkShown checks a response to an actor.
func (s *site) checkShown(who actor, line string, body []byte) {
	v := s.latest
	if v == nil {
		v = s.view()
	}
	c := s.contentOf(body)
	for marker, x := range s.secrets {
		if c.has(marker) && !x.isFor(who, v) && !x.isFor(who, s.view()) {
			s.fail(2, fmt.Sprint(who.name, " reads a ", x.kind, " in ", numbers.ReplaceAllString(line, "*")),
				"%s: %s\n  shows %.20q, from a %s of person %d", who.name, line, marker, x.kind, x.person)
		}
	}
}

// content is some bytes, and the same without the spaces and dashes that group the digits of a phone number.
type content struct{ plain, joined []byte }

func (c content) has(marker string) bool {
	return bytes.Contains(c.joined, []byte(marker)) || bytes.Contains(c.plain, []byte(marker))
}

// contentOf returns the content of a response. It unpacks a workbook.
func (s *site) contentOf(body []byte) content {
	if bytes.HasPrefix(body, []byte("PK")) {
		archive, err := zip.NewReader(bytes.NewReader(body), int64(len(body)))
		s.must(err)
		var files bytes.Buffer
		for _, f := range archive.File {
			r, err := f.Open()
			s.must(err)
			_, err = io.Copy(&files, r)
			s.must(err)
		}
		body = files.Bytes()
	}

	joined := slices.DeleteFunc(slices.Clone(body), func(b byte) bool { return b == ' ' || b == '-' })
	return content{body, joined}
}
