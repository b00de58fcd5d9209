package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"sync"
	"time"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/tests/largeschool"
	"github.com/hadir-school/hadir/tests/ports"
	"github.com/hadir-school/hadir/tests/system/harness"
)

const gates = 4

// site is the school on the nodes of one program.
type site struct {
	*harness.Cluster
	*largeschool.School
	options
	report func(row string, value float64)

	outside  string // address of the first node's outside listener
	gates    []api.Client
	teachers []api.Client      // of the first classes, each at one of the nodes
	cookies  map[string]string // by role

	mu       sync.Mutex
	expected []uint64 // the pupils who have yet to come
	came     int      // of expected

	saved int // lessons
}

// open starts the nodes with the school.
func (s *site) open(ctx context.Context, backup string) error {
	port, err := ports.Free(1)
	if err != nil {
		return err
	}
	s.outside = ports.Loopback(port)
	s.Nodes[0].SetArgs(append(s.Nodes[0].Args(), "--outside-addr", s.outside))

	if err := largeschool.Restore(ctx, s.Cluster, backup); err != nil {
		return err
	}
	for i := range gates {
		gate, err := s.Admin.AddDevice(ctx, fmt.Sprint("Gate ", i))
		if err != nil {
			return err
		}
		s.gates = append(s.gates, gate.At(s.Nodes[i%len(s.Nodes)].URL))
	}
	for i := range s.pages {
		node := s.Admin.At(s.Nodes[i%len(s.Nodes)].URL)
		teacher, err := node.SignIn(ctx, largeschool.TeacherEmail(i+1), harness.AdminPassword)
		if err != nil {
			return err
		}
		s.teachers = append(s.teachers, teacher)
	}
	s.cookies, s.expected = make(map[string]string), s.Expected()
	return nil
}

// nextPupil returns a pupil who has not come, and whether that is the first time. Then they leave in the same order.
func (s *site) nextPupil() (id uint64, arrives bool, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	n := s.came
	if s.came++; n >= 2*len(s.expected) {
		return 0, false, errors.New("all pupils have come and left: measure fewer rounds or shorter phases")
	}
	return s.expected[n%len(s.expected)], n < len(s.expected), nil
}

// card holds the card of the next pupil to a gate. It returns the pupil, and the raft index of the decision.
func (s *site) card(ctx context.Context) (pupil, index uint64, err error) {
	pupil, arrives, err := s.nextPupil()
	if err != nil {
		return 0, 0, err
	}
	body := map[string]string{"type": "out", "card": largeschool.Card(pupil)}
	if arrives {
		body["type"] = "in"
	}
	r, err := s.gates[pupil%gates].Do(ctx, http.MethodPost, "/api/v1/checkins", api.NewKey(), body)
	if err != nil {
		return 0, 0, err
	}
	if r.Status != http.StatusCreated {
		return 0, 0, fmt.Errorf("check-in: %s", r)
	}
	return pupil, indexOf(r.Header), nil
}

func indexOf(h http.Header) uint64 {
	index, _ := strconv.ParseUint(h.Get("X-Hadir-Index"), 10, 64) // 0 without one
	return index
}

// cpu returns the processor time that the nodes use while f runs.
func (s *site) cpu(f func() error) (time.Duration, error) {
	before, errBefore := s.cpuSoFar()
	errWork := f()
	after, err := s.cpuSoFar()
	return after - before, errors.Join(errBefore, errWork, err)
}

func (s *site) cpuSoFar() (sum time.Duration, err error) {
	for _, n := range s.Nodes {
		used, errNode := n.Proc().CPU()
		sum, err = sum+used, errors.Join(err, errNode)
	}
	return sum, err
}
