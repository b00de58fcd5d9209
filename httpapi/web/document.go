package web

import (
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/school/problem"
)

// fieldJSON describes one invalid field of a request.
type fieldJSON struct {
	Field  string       `json:"field"` // "" for the whole body or query
	Code   invalid.Code `json:"code"`
	Reason string       `json:"reason"`
}

// problemJSON is the body of every API error: a problem document (RFC 9457). The fields from Code on are hadir's
// extensions; see [problem.Problem].
type problemJSON struct {
	Type     string       `json:"type"`
	Title    string       `json:"title"`
	Status   int          `json:"status"`
	Detail   string       `json:"detail,omitempty"`
	Instance string       `json:"instance,omitempty"`
	Code     problem.Code `json:"code"`
	Errors   []fieldJSON  `json:"errors,omitempty"`
	Key      string       `json:"key,omitempty"`
	Became   string       `json:"became,omitempty"`
	Seq      uint64       `json:"seq,omitempty"`
	Lesson   uint64       `json:"lesson_id,omitempty"`
}

// document returns the problem document for the request with the given id.
func document(p *problem.Problem, request string) problemJSON {
	out := problemJSON{
		Type: "urn:hadir:problem:" + string(p.Code), Title: p.Title(), Status: p.Status(), Detail: p.Detail,
		Instance: "urn:hadir:request:" + request, Code: p.Code, Key: p.Key, Became: p.Became, Seq: p.Seq,
		Lesson: p.Lesson,
	}
	for _, f := range p.Fields {
		out.Errors = append(out.Errors, fieldJSON{f.Name, f.Code, f.Text()})
	}
	return out
}
