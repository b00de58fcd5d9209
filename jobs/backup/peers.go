package backup

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"sync"
	"time"

	"github.com/hadir-school/hadir/store"
)

// Each node stores its own backups, but an administrator manages all of them through any node. This file contains the
// RPCs for that: a node can list another node's backups, start a backup there, choose its folder, and download a file.

const (
	// Each node publishes its Result under topic. question is the name of the RPC, whose body is a request.
	topic    = "backups"
	question = "backups"

	// A download fetches a file from another node in parts of partSize bytes, each within partTimeout.
	partSize    = 256 << 10
	partTimeout = 20 * time.Second
)

// Report describes the backups of one node.
type Report struct {
	Node string
	Result
	Running  bool              // a backup is in progress, or has been requested
	Key      store.Fingerprint // identifies the key that will encrypt the next backup
	Dir      string            // the node's backup folder
	Default  bool              // Dir is the default folder
	Files    []File            // newest first, but files dated in the future last
	Unlisted Fault             // why the folder could not be listed; with ErrNoAnswer, only Node is set
	Disks    []Disk            // the disks that an administrator may choose
}

// Disk is a mounted disk that may take backups.
type Disk struct {
	Dir  string
	Free uint64 // bytes; 0 if unknown
}

// action is the operation that a request asks for.
type action string

const (
	report action = "report"  // return the node's Report
	backUp action = "back_up" // make a backup now
	choose action = "choose"  // change the backup folder
	read   action = "read"    // return one part of a backup file
)

// request is what a node asks of itself or of another.
type request struct {
	Action action
	Name   string // the directory to choose, or the file to read
	Offset int64
}

// response is the reply to a request. If Fault, the cause of a failure, is set, the other fields are empty.
type response struct {
	Fault  Fault
	Report Report `json:",omitzero"`
	Part   []byte
	Size   int64 // size of the whole file that Part belongs to
}

// Result returns the result of this node.
func (k *Keeper) Result() Result { return k.current().result() }

// result returns the stored Result, with Untried filled in.
func (r record) result() Result {
	r.Result.Untried = r.Result.Begun.IsZero()
	return r.Result
}

// Results returns the results of this node and of the others that answer, by name. It does not block.
func (k *Keeper) Results() map[string]Result {
	all := map[string]Result{k.cfg.Cluster.Name(): k.Result()}
	for _, p := range k.cfg.Cluster.PeerStates(topic) {
		var r Result
		if err := json.Unmarshal(p.Body, &r); err != nil {
			k.cfg.Log.Warn("cannot read the backup result of a node", "peer", p.Node, "error", err)
			continue
		}
		all[p.Node] = r
	}
	return all
}

// publish sends this node's Result to the other nodes.
func (k *Keeper) publish() {
	body, err := json.Marshal(k.Result())
	if err == nil {
		err = k.cfg.Cluster.Publish(topic, body)
	}
	if err != nil {
		k.cfg.Log.Warn("cannot publish the result of a backup", "error", err)
	}
}

// Reports returns a report of each member. It waits for them until ctx ends.
func (k *Keeper) Reports(ctx context.Context) []Report {
	return k.askAll(ctx, report)
}

// BackUp starts a backup on each member that answers. It waits for the results until ctx ends; the backups continue.
func (k *Keeper) BackUp(ctx context.Context) { k.askAll(ctx, backUp) }

// Choose makes a node keep its backups in a directory, or in the default folder for "". It then starts a backup there,
// and waits for it as BackUp does. Its error wraps a Fault. After ErrNoAnswer, the folder may have changed.
func (k *Keeper) Choose(ctx context.Context, node, dir string) error {
	if _, err := k.ask(ctx, node, request{Action: choose, Name: dir}); err != nil {
		return err
	}
	_, _ = k.ask(ctx, node, request{Action: backUp}) // the node's report has the result
	return nil
}

// Open returns a backup in the folder of a node, and its size. The reader works until ctx ends.
func (k *Keeper) Open(ctx context.Context, node, name string) (io.Reader, int64, error) {
	r := &partReader{next: func(offset int64) (response, error) {
		ctx, cancel := context.WithTimeout(ctx, partTimeout)
		defer cancel()
		return k.ask(ctx, node, request{Action: read, Name: name, Offset: offset})
	}}
	first, err := r.next(0)
	if err != nil {
		return nil, 0, err
	}
	r.part, r.size = first.Part, first.Size
	return r, r.size, nil
}

// partReader reads a file in parts.
type partReader struct {
	next         func(offset int64) (response, error)
	part         []byte
	offset, size int64
}

func (r *partReader) Read(p []byte) (int, error) {
	if r.offset == r.size {
		return 0, io.EOF
	}
	if len(r.part) == 0 {
		got, err := r.next(r.offset)
		if err != nil {
			return 0, err
		}
		if got.Size != r.size || len(got.Part) == 0 {
			return 0, io.ErrUnexpectedEOF
		}
		r.part = got.Part
	}
	n := copy(p, r.part)
	r.part = r.part[n:]
	r.offset += int64(n)
	return n, nil
}

// askAll sends an action to all reachable members in parallel. It returns one Report for each member, with ErrNoAnswer
// if that member's request failed.
func (k *Keeper) askAll(ctx context.Context, a action) []Report {
	nodes := k.cfg.Cluster.Status().Nodes
	reports := make([]Report, len(nodes))
	var wg sync.WaitGroup
	for i, n := range nodes {
		reports[i] = Report{Node: n.Name, Unlisted: ErrNoAnswer}
		if !n.Reachable && n.Name != k.cfg.Cluster.Name() {
			continue
		}
		wg.Go(func() {
			if got, err := k.ask(ctx, n.Name, request{Action: a}); err == nil {
				reports[i] = got.Report
			}
		})
	}
	wg.Wait()
	return reports
}

// ask sends a request to a node, which may be this one. Its error wraps a Fault.
func (k *Keeper) ask(ctx context.Context, node string, q request) (got response, err error) {
	body, err := json.Marshal(q)
	if err != nil {
		return got, err
	}
	if node == k.cfg.Cluster.Name() {
		body, err = k.answer(ctx, body)
	} else {
		body, err = k.cfg.Cluster.Ask(ctx, node, question, body)
	}
	if err == nil {
		err = json.Unmarshal(body, &got)
	}
	switch {
	case err != nil:
		return got, fmt.Errorf("%w: %w", ErrNoAnswer, err)
	case got.Fault != "":
		return got, got.Fault
	}
	return got, nil
}

// answer implements cluster.Answerer. It returns when ctx ends, even if a disk hangs.
func (k *Keeper) answer(ctx context.Context, body []byte) ([]byte, error) {
	var q request
	if err := json.Unmarshal(body, &q); err != nil {
		return nil, err
	}
	done := make(chan response, 1)
	go func() {
		got, err := k.perform(ctx, q)
		if err != nil {
			got = response{Fault: FaultOf(err)}
		}
		if got.Fault == ErrOther {
			k.cfg.Log.Warn("cannot use the backup folder", "action", q.Action, "error", err)
		}
		done <- got
	}()
	select {
	case got := <-done:
		return json.Marshal(got)
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

// perform executes a request on this node.
func (k *Keeper) perform(ctx context.Context, q request) (response, error) {
	switch q.Action {
	case report:
		return response{Report: k.report(ctx)}, nil
	case choose:
		return response{}, k.choose(q.Name)
	case read:
		return k.readPart(ctx, q.Name, q.Offset)
	case backUp:
		select {
		case <-k.want():
		case <-ctx.Done():
		}
		return response{}, nil
	}
	return response{}, fmt.Errorf("unknown action %q", q.Action)
}

func (k *Keeper) report(ctx context.Context) Report {
	k.mu.Lock()
	r := Report{Result: k.record.result(), Dir: k.record.Place.Dir, Running: k.running || k.wanted != nil}
	k.mu.Unlock()
	r.Node, r.Key = k.cfg.Cluster.Name(), store.FingerprintOf(k.cfg.Key)

	f, err := k.folder(ctx)
	if err == nil {
		r.Files, err = f.list()
	}
	r.Unlisted = FaultOf(err)
	if r.Dir == "" {
		r.Dir, r.Default = f.dir, true
	}
	now := k.cfg.Clock.Now()
	for i, file := range r.Files {
		r.Files[i].Future = file.At.After(now.Add(clockSlack))
	}
	slices.SortStableFunc(r.Files, byTrust)

	r.Disks = k.disksWithRoom(mountedDisks())
	return r
}

// disksWithRoom returns the disks at some directories, except those that choose would refuse as full.
func (k *Keeper) disksWithRoom(dirs []string) (disks []Disk) {
	for _, dir := range dirs {
		if errors.Is(k.checkRoom(dir), ErrFull) {
			continue
		}
		free, _ := k.cfg.Free(dir) // An unreadable disk is listed too: choosing it shows the error.
		disks = append(disks, Disk{Dir: dir, Free: free})
	}
	return disks
}

func (k *Keeper) readPart(ctx context.Context, name string, offset int64) (response, error) {
	f, err := k.folder(ctx)
	if err != nil {
		return response{}, err
	}
	in, size, err := f.open(name)
	if err != nil {
		return response{}, err
	}
	defer in.Close()

	part := make([]byte, partSize)
	n, err := in.ReadAt(part, offset)
	if errors.Is(err, io.EOF) {
		err = nil
	}
	return response{Part: part[:n], Size: size}, err
}
