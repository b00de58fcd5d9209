package laws

import (
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"regexp"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/tests/http/world"
)

// call is the action of a request to the JSON API.
type call struct {
	line, body string
	query      string // with which a read addresses what the body does
	dice       dice
}

// newCall fills in a template such as `POST /notes {"user_id":$pupil}`.
func (s *site) newCall(template string, d dice) call {
	method, rest, _ := strings.Cut(s.expand(template, d), " ")
	path, body, _ := strings.Cut(rest, " ")
	return call{line: method + " " + path, body: body, dice: d}
}

var (
	numbers     = regexp.MustCompile(`\d+|\?.*`)
	typedFields = regexp.MustCompile(`"(\w+)":"?0?(` + markerPattern.String() + `)`)
)

func (c call) send(s *site, who actor) reply {
	response := s.request(who, c.line, c.body)
	isStarted := response.Code == http.StatusAccepted && strings.Contains(locationOf(response), "/jobs/")
	if isStarted {
		response = s.request(who, "GET "+locationOf(response)+"/result", "")
	}

	r := reply{
		sent: c.line + " " + c.body, route: numbers.ReplaceAllString(c.line, "*"), status: response.Code,
		isRefused: response.Code >= http.StatusBadRequest, isUndo: strings.Contains(c.line, "/undo"),
		typed: make(map[string]string),
	}
	path, _, _ := strings.Cut(c.line, "?")
	r.paths, r.ids = []string{strings.Replace(path, " ", " "+apiPrefix, 1)}, numbers.FindAllString(path, -1)
	if strings.HasPrefix(mediaTypeOf(c.body), "image/") {
		r.sent = fmt.Sprint(c.line, " ", len(c.body), " bytes")
	}
	for _, m := range typedFields.FindAllStringSubmatch(c.body, -1) {
		r.typed[m[1]] = m[2]
	}

	answer := objectOf(response.Body.String())
	r.read = append(s.view().sentencesOf(answer), answer.text("code")+" "+answer.text("detail"))
	r.reference = s.reference[world.FullTable().KeyOf(r.paths[0])]
	if !r.isRefused && !isStarted {
		r.untrue = c.contradicted(s, who, response, answer)
	}
	return r
}

// readReference returns the sentences that describe each operation of the API, by method and path.
func (s *site) readReference() map[string][]string {
	var reference struct {
		Paths map[string]map[string]json.RawMessage `json:"paths"`
	}
	s.must(json.Unmarshal(s.send(s.api, s.adminToken(), "GET /openapi.json", "").Body.Bytes(), &reference))

	all := make(map[string][]string)
	for path, operations := range reference.Paths {
		for method, text := range operations {
			x := objectOf(string(text))
			all[strings.ToUpper(method)+" "+path] = strings.Split(x.text("summary")+". "+x.text("description"), ". ")
		}
	}
	return all
}

func locationOf(response *httptest.ResponseRecorder) string {
	return strings.TrimPrefix(response.Header().Get("Location"), apiPrefix)
}

// objectOf returns a JSON object; nil for any other text.
func objectOf(text string) (x item) {
	if json.Unmarshal([]byte(text), &x) != nil {
		return nil
	}
	return x
}

// sentencesOf spells out the elements of a response's lists as a page would: with names, and with their true flags.
func (v *view) sentencesOf(answer item) (all []string) {
	for name, value := range answer {
		elements, _ := value.([]any)
		for _, element := range elements {
			fields, _ := element.(map[string]any)
			x := item(fields)
			words := []string{name, v.users[x.number("user_id")].Name, v.groups[x.number("group_id")].Name}
			for field, value := range x {
				if value == true {
					words = append(words, field)
				}
				words = append(words, x.text(field))
			}
			all = append(all, strings.Join(words, " "))
		}
	}
	return all
}

// contradicted reads what a successful request has written. It returns the fields that have another value there than
// in the request or in its response.
func (c call) contradicted(s *site, who actor, response *httptest.ResponseRecorder, answer item) (fields []string) {
	_, path, _ := strings.Cut(c.line, " ")
	if location := locationOf(response); location != "" {
		path = location
	}
	read := s.request(who, "GET "+path+c.query, "")
	if read.Code != http.StatusOK {
		return nil
	}

	stored := objectOf(read.Body.String())
	for _, claims := range []item{objectOf(c.body), answer} {
		for _, name := range slices.Sorted(maps.Keys(claims)) {
			got, want := stored[name], claims[name]
			if isScalar(got) && isScalar(want) && !isSameValue(name, got, want) {
				fields = append(fields, fmt.Sprintf("%s: %v, but a read returns %v", name, want, got))
			}
		}
	}
	return fields
}

func isScalar(value any) bool {
	switch value.(type) {
	case string, float64, bool:
		return true
	}
	return false
}

// undos returns the undo of the first event of the press that the API offers to undo.
func (c call) undos(_ past, after *site, p press) []action {
	for _, e := range p.events {
		if u, ok := after.undoOf(p.who, e.Seq, c.dice.next()); ok {
			return []action{u.call}
		}
	}
	return nil
}

// offeredUndo is the undo of an act, with what its preview says.
type offeredUndo struct {
	call
	act      uint64
	hasStays bool
}

// undoOf returns the undo of the one press that has stored an event, if the API offers it to an actor.
func (s *site) undoOf(who actor, seq uint64, d dice) (_ offeredUndo, ok bool) {
	path := fmt.Sprintf("/events/%d/undo", seq)
	c := call{line: "POST " + path, body: `{"one_save":true}`, query: "?one_save=true", dice: d}
	response := s.request(who, "GET "+path+c.query, "")
	preview := objectOf(response.Body.String())
	if response.Code != http.StatusOK || preview["undone"] == true {
		return offeredUndo{}, false
	}

	if closed, _ := preview["closed_months"].([]any); len(closed) > 0 {
		c.body = fmt.Sprintf(`{"one_save":true,"reason":%q}`, d.marker("reason"))
	}
	return offeredUndo{c, preview.number("act"), strings.Contains(response.Body.String(), `"stays":true`)}, true
}
