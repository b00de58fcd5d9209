package promises_test

import (
	"errors"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/hadir-school/hadir/client/api"
)

// operate does what an operator and a monitor do.
func (s *school) operate() {
	s.look("POST /cluster/transfer", nil)
	s.check(s.Healthy(within(s.t)))
	s.await("the comparison of the nodes", func() error {
		if r := s.call(newRequest("POST /cluster/verify", nil)); !r.ok() {
			return errors.New(r.String())
		}
		return nil
	})
	s.look("POST /cluster/verify", nil)
	s.try("remove an unknown node", "POST /cluster/remove", object{"id": "n9"})
	for _, n := range s.Nodes {
		s.try("restore into a used cluster at "+n.ID, "POST /restore", "no backup", atNode(n),
			withHeader(map[string]string{"Content-Type": "application/octet-stream"}))
	}
	s.try("confirm a school that is no copy", "POST /restore/confirm", nil)
	s.try("skip an event of an unknown webhook", "POST /webhooks/skip", object{"name": "unknown", "seq": 1})
	s.do("backup", "GET /backup", nil)

	s.awaitExports()
	target := object{"target": text(list(s.look("GET /export", nil).body, "items")[0], "target")}
	s.look("POST /export/verify", target)
	s.look("POST /export/retry", target)
	s.try("reset an unknown export", "POST /export/reset", object{"target": "sqlite:///unknown.db"})
	s.look("POST /queue/retry", object{"all": true})
	s.look("POST /queue/dismiss", object{"all": true, "note": "nothing"})
	s.look("POST /queue/import", object{"entries": []string{"no entry"}})
	s.look("POST /stream-ticket", nil)
	for _, path := range []string{
		"/cluster", "/cluster/health", "/healthz", "/readyz", "/readyz?decide",
		"/queue", "/webhooks", "/journal", "/jobs", "/presence",
	} {
		s.look("GET "+path, nil)
	}
	for _, path := range []string{"/healthz", "/readyz", "/metrics"} {
		s.observe("GET "+path+" at the root", float64(s.call(newRequest("GET "+path, nil, atPage(""))).status))
	}
	s.try("metrics through a proxy", "GET /metrics", nil, as(guest),
		withHeader(map[string]string{"X-Forwarded-For": "192.0.2.1"}))
	s.scrape()

	s.viewCommand("cluster status")
	s.viewCommand("export verify")
	file := writeFile(s.t, "people.csv", "name,email,role\nDry,dry@school.example,student\n")
	s.viewCommand("user import", "--dry-run", file)
}

var (
	sampleLine = regexp.MustCompile(`(?m)^(hadir_\w+)(\{.*\})? `)
	labelName  = regexp.MustCompile(`(\w+)="(?:[^"\\]|\\.)*"`)
)

// scrape keeps the names and labels of the metrics of all running nodes.
func (s *school) scrape() {
	for _, n := range s.Nodes {
		if n.Down() {
			continue
		}
		r := s.call(request{method: http.MethodGet, path: "/metrics", node: n})
		for _, sample := range sampleLine.FindAllStringSubmatch(string(r.raw), -1) {
			labels := s.metrics[sample[1]]
			for _, label := range labelName.FindAllStringSubmatch(sample[2], -1) {
				if !slices.Contains(labels, any(label[1])) {
					labels = append(labels, label[1])
				}
			}
			s.metrics[sample[1]] = labels
		}
	}
}

// queuedCheckIn is a check-in that a node has stored without a decision, at a time between from and until.
type queuedCheckIn struct {
	body        object
	from, until time.Time
}

// loseQuorum kills two nodes, has the third one queue check-ins on its disk and in Redis, and stops it.
func (s *school) loseQuorum(stream *listener) {
	leaving := text(s.signInWith("one more session", aniEmail, password).body, "token")
	for _, n := range s.Nodes[1:] {
		n.Kill()
	}
	s.await("the loss of the quorum", func() error {
		r, err := s.send(newRequest("GET /readyz?decide", nil))
		if err == nil && r.status != http.StatusServiceUnavailable {
			err = errors.New(r.String())
		}
		return err
	})

	for n := firstQueued; n < students; n++ {
		s.stored.queued = append(s.stored.queued, s.queue(atSchool(object{"type": "in", "user_id": pupil(n)})))
	}
	s.queue(object{"type": "out"}) // the stream reports only the caller's own
	var err error
	s.responses["sign out without a quorum"], err = s.send(newRequest("DELETE /session", nil, as(leaving)))
	s.check(err)
	s.look("GET /queue", nil)
	s.scrape()
	stream.close()
	s.stop()

	s.viewCommand("inspect", s.Nodes[0].Dir, "--events=1000") // The last events of the two stories differ.
	outbox, err := s.command(s.program, "outbox", "export", s.Nodes[0].Dir, "--cluster-key-file", s.KeyFile)
	s.check(err)
	s.stored.outbox = writeFile(s.t, "outbox", outbox)
}

func (s *school) queue(body object) queuedCheckIn {
	q := newRequest("POST /checkins", body, withKey(api.NewKey()))
	from := s.now()
	s.await("a copy of a queued check-in in Redis", func() error {
		r, err := s.send(q)
		if err != nil {
			return err
		}
		if !strings.Contains(fmt.Sprint(field(r.body, "copies")), "redis") {
			return errors.New(r.String())
		}
		s.view("queued check-in", object{fmt.Sprint(r.status): r.body})
		return nil
	})
	return queuedCheckIn{body, from, s.now()}
}
