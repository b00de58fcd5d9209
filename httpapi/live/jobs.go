package live

import (
	"encoding/json"
	"maps"
	"sync"
	"time"

	"github.com/hadir-school/hadir/httpapi/stream"
	"github.com/hadir-school/hadir/internal/clock"
)

// This file reports the progress of background jobs, such as "120 of 800 rows imported", to the user who started the
// job (its owner). The job may run on another node than the one to which the owner is connected, so the nodes share
// their progress.

// endedFor is how long a job is still reported after it has ended. That leaves time for the report to reach the node to
// which the job's owner is connected.
const endedFor = 5 * time.Second

// jobStep is the progress of a job. Nodes publish it to each other.
type jobStep struct {
	Owner uint64 // id of the user
	Done  int    // units of work that are finished
	Of    int    // total units of work; 0 if unknown
	Ended bool

	endedAt time.Time // on the node that ran it
}

// steps stores the progress of the jobs that this node runs.
type steps struct {
	clock clock.Clock

	mu   sync.Mutex
	byID map[string]jobStep
}

// RunningJob reports the progress of one run of a job.
type RunningJob struct {
	steps *steps
	id    string
}

// StartJob reports a job as running until End.
func (l *Live) StartJob(id string, owner uint64) *RunningJob {
	s := l.steps
	s.mu.Lock()
	defer s.mu.Unlock()
	s.byID[id] = jobStep{Owner: owner}
	return &RunningJob{s, id}
}

// At records that done units of work are finished, out of a total that is 0 if unknown. It may be called concurrently;
// the progress never decreases.
func (r *RunningJob) At(done, of int) {
	r.update(func(step *jobStep) { step.Done, step.Of = max(step.Done, done), of })
}

// End reports that the run has ended.
func (r *RunningJob) End() {
	r.update(func(step *jobStep) { step.Ended, step.endedAt = true, r.steps.clock.Now() })
}

func (r *RunningJob) update(f func(*jobStep)) {
	r.steps.mu.Lock()
	defer r.steps.mu.Unlock()
	step := r.steps.byID[r.id]
	f(&step)
	r.steps.byID[r.id] = step
}

// now returns the progress of this node's jobs by id.
func (s *steps) now() map[string]jobStep {
	s.mu.Lock()
	defer s.mu.Unlock()
	maps.DeleteFunc(s.byID, func(_ string, step jobStep) bool {
		return step.Ended && s.clock.Now().Sub(step.endedAt) > endedFor
	})
	return maps.Clone(s.byID)
}

// jobSteps returns the progress of the jobs of all nodes, as far as this one knows.
func (l *Live) jobSteps() map[string]jobStep {
	all := make(map[string]jobStep)
	for _, peer := range l.Watcher.PeerStates(jobsTopic) {
		var theirs map[string]jobStep
		if json.Unmarshal(peer.Body, &theirs) == nil {
			maps.Copy(all, theirs)
		}
	}
	maps.Copy(all, l.steps.now())
	return all
}

// JobProgress returns the progress of a job on any node; of is 0 if it is not known.
func (l *Live) JobProgress(id string) (done, of int) {
	step := l.jobSteps()[id]
	return step.Done, step.Of
}

// jobFrame reports the progress of a job. It shares the topic "progress" with the frames about check-ins, whose Seq is
// an event's sequence number. A job's Seq is always 0.
type jobFrame struct {
	Seq   uint64 `json:"seq"`
	Job   string `json:"job"`
	State string `json:"state"` // running, or ended: then GET /jobs/{id} has the result
	Done  int    `json:"done"`
	Of    int    `json:"of"`
}

// sendJobs sends the progress of this node's jobs to the other nodes, and that of all jobs
// to the owners who are connected here.
func (l *Live) sendJobs() {
	var body []byte
	if own := l.steps.now(); len(own) > 0 {
		body = l.encode("jobs", own)
	}
	if err := l.Watcher.Publish(jobsTopic, body); err != nil {
		l.Log.Debug("cannot publish state to other nodes", "topic", jobsTopic, "error", err)
	}
	all := l.jobSteps()
	for id, step := range all {
		if l.jobs[id] == step {
			continue
		}
		state := "running"
		if step.Ended {
			state = "ended"
		}
		if data := l.encode("progress", jobFrame{Job: id, State: state, Done: step.Done, Of: step.Of}); data != nil {
			l.hub.Publish(stream.Progress, []uint64{step.Owner}, data)
		}
	}
	l.jobs = all
}
