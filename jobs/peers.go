package jobs

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"sync"
	"time"
)

// An in-memory job exists only on the node that created it, but a client may ask any node about it. These are the RPCs
// with which a node reaches the jobs of the other nodes.
const (
	questionFind   = "jobs.find"
	questionResult = "jobs.result"
	questionAct    = "jobs.act"
	questionList   = "jobs.list"

	askTimeout  = 500 * time.Millisecond
	partBytes   = 64 << 10 // bytes of a result per response, before base64 encoding
	partTimeout = 2 * time.Second
)

// jobQuestion is the request of all these RPCs.
type jobQuestion struct {
	ID      string
	Dismiss bool // for questionAct: delete the failed job instead of retrying it
	From    int  // offset in the result, in bytes
}

// jobAnswer is the answer to all questions, including errors about the job.
type jobAnswer struct {
	Job     Job    // for questionFind
	Jobs    []Job  // for questionList
	Part    []byte // for questionResult: the requested part of the result
	Total   int    // for questionResult: the size of the whole result
	Found   bool   // for questionAct: the failed job exists
	Unknown bool   // stands for ErrUnknown
	NotDone bool   // stands for ErrNotDone
}

// answerPeers answers the questions of other nodes from now on.
func (j *Jobs) answerPeers() {
	for _, question := range []string{questionFind, questionResult, questionAct, questionList} {
		j.cfg.Peers.Answer(question, func(ctx context.Context, raw []byte) ([]byte, error) {
			var q jobQuestion
			if err := json.Unmarshal(raw, &q); err != nil {
				return nil, err
			}
			a, err := j.memory.answer(ctx, question, q)
			if err != nil {
				a = jobAnswer{Unknown: errors.Is(err, ErrUnknown), NotDone: errors.Is(err, ErrNotDone)}
			}
			return json.Marshal(a)
		})
	}
}

// answer answers a question. The error is ErrUnknown or ErrNotDone.
func (m *memory) answer(ctx context.Context, question string, q jobQuestion) (a jobAnswer, err error) {
	switch question {
	case questionFind:
		a.Job, err = m.find(ctx, q.ID)
	case questionResult:
		body, err := m.result(ctx, q.ID)
		if err != nil {
			return jobAnswer{}, err
		}
		from := min(max(0, q.From), len(body))
		a.Total, a.Part = len(body), body[from:min(len(body), from+partBytes)]
	case questionAct:
		a.Found, err = m.act(ctx, q.ID, q.Dismiss)
	case questionList:
		a.Jobs = m.list()
	}
	return a, err
}

// peer is the memory of another node.
type peer struct {
	peers Peers
	name  string
}

func (p peer) ask(ctx context.Context, timeout time.Duration, question string, q jobQuestion) (a jobAnswer, err error) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	raw, err := json.Marshal(q)
	if err != nil {
		return a, err
	}
	raw, err = p.peers.Ask(ctx, p.name, question, raw)
	if err == nil {
		err = json.Unmarshal(raw, &a)
	}
	switch {
	case err != nil:
		return a, fmt.Errorf("%w: %s: %w", ErrAway, p.name, err)
	case a.Unknown:
		return a, ErrUnknown
	case a.NotDone:
		return a, ErrNotDone
	}
	return a, nil
}

func (p peer) find(ctx context.Context, id string) (Job, error) {
	a, err := p.ask(ctx, askTimeout, questionFind, jobQuestion{ID: id})
	if err != nil {
		return Job{}, err
	}
	return a.Job, nil
}

func (p peer) act(ctx context.Context, id string, dismiss bool) (found bool, err error) {
	a, err := p.ask(ctx, askTimeout, questionAct, jobQuestion{ID: id, Dismiss: dismiss})
	if err != nil {
		return false, err
	}
	return a.Found, nil
}

// result fetches a result in parts.
func (p peer) result(ctx context.Context, id string) (body []byte, err error) {
	for {
		a, err := p.ask(ctx, partTimeout, questionResult, jobQuestion{ID: id, From: len(body)})
		if err != nil {
			return nil, err
		}
		body = append(body, a.Part...)
		switch {
		case len(body) == a.Total:
			return body, nil
		case len(a.Part) == 0 || a.Total > MaxBytes:
			return nil, fmt.Errorf("%w: %s: result is incomplete", ErrAway, p.name)
		}
	}
}

// listAll returns the jobs in the memory of all other nodes, and the names of the nodes that did not respond.
func (j *Jobs) listAll(ctx context.Context) (all []Job, away []string) {
	var mu sync.Mutex
	var wg sync.WaitGroup
	for _, n := range j.cfg.Peers.Status().Nodes {
		if n.Name == j.cfg.Peers.Name() {
			continue
		}
		wg.Go(func() {
			a, err := peer{j.cfg.Peers, n.Name}.ask(ctx, askTimeout, questionList, jobQuestion{})
			mu.Lock()
			defer mu.Unlock()
			if err != nil {
				away = append(away, n.Name)
				return
			}
			all = append(all, a.Jobs...)
		})
	}
	wg.Wait()
	return all, away
}
