package activity

import (
	"context"
	"encoding/json"
	"errors"
	"log/slog"
	"maps"
	"strings"
	"sync"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
)

// A card reader that has lost its connection stores check-ins, and sends them later. Until it has done so, pupils who
// came on time look absent. This file records each device's contacts with this node, from which other packages conclude
// whether the device is silent, still catching up, or up to date.

const (
	questionDevices = "activity.devices"
	// devicesTimeout bounds how long a node that hangs can delay a page.
	devicesTimeout = 500 * time.Millisecond
	// MaxGap is the longest normal pause between a device's requests. After a longer one, the device may have a
	// backlog: check-ins that it has stored but not sent yet.
	MaxGap = 2 * minute
	// MaxDelay is the longest normal delay of a device's check-in. An older check-in is part of a backlog.
	MaxDelay attendance.Millis = 30_000
	// UploadPause is how long an attendance machine or a card reader must show no backlog before its next request
	// proves that it has none. Machines upload once a minute.
	UploadPause attendance.Millis = 75_000
)

// Heard contains the time of each device's last request, by the id of its token.
type Heard map[uint64]attendance.Millis

// Heartbeats contains the time of each device's last contact, for each kind of contact.
type Heartbeats struct {
	Heard   Heard // any request
	Resumed Heard // the first request after a pause of more than MaxGap
	Backlog Heard // a late check-in, or a report of unsent ones
	Fresh   Heard // a check-in without delay

	Runs map[uint64]Runs // when each device has worked
}

// Merge adds the heartbeats from another node, whose clock is behind this node's by lag.
func (s Heartbeats) Merge(other Heartbeats, lag attendance.Millis) {
	for _, pair := range [][2]Heard{
		{s.Heard, other.Heard}, {s.Resumed, other.Resumed}, {s.Backlog, other.Backlog}, {s.Fresh, other.Fresh},
	} {
		for token, at := range pair[1] {
			pair[0][token] = max(pair[0][token], at+lag)
		}
	}
	for token, runs := range other.Runs {
		for _, r := range runs {
			s.Runs[token] = s.Runs[token].With(Run{r.From + lag, r.Until + lag, r.Cause})
		}
	}
}

// Delivery is a time at which an attendance machine had no backlog.
type Delivery struct {
	At      attendance.Millis
	Request uint64 // the number of the last request for its whole log
}

// Devices records when each device last reached this node, its runs, and its last delivery. Files preserve them across
// a restart, to within a minute. Its methods may be called concurrently.
type Devices struct {
	Backlogs *Backlogs

	peers Peers
	log   *slog.Logger
	path  string
	began attendance.Millis // when this node started
	saver sync.WaitGroup

	mu         sync.Mutex
	heard      Heard // this field and the next three are described at Heartbeats
	resumed    Heard
	backlog    Heard
	fresh      Heard
	runs       map[uint64]Runs // A change replaces the slice, so that a copy of the map stays valid.
	saved      Heard           // the times that last caused a write of the file
	deliveries map[uint64]Delivery
	isDirty    bool // the file must be written again
	isSaving   bool
	isClosed   bool
}

// OpenDevices reads the file at path and the files beside it, and answers the other nodes from now on. With an
// empty path the times are only in memory. An unreadable file is logged and replaced. End it with Close.
func OpenDevices(peers Peers, log *slog.Logger, path string, now attendance.Millis) *Devices {
	d := &Devices{
		Backlogs: newBacklogs(peers, log), peers: peers, log: log, path: path, began: now,
		heard: Heard{}, resumed: Heard{}, backlog: Heard{}, fresh: Heard{}, saved: Heard{}, runs: map[uint64]Runs{},
		deliveries: map[uint64]Delivery{},
	}
	err := errors.Join(
		loadMap(path, d.heard), loadMap(d.pathOf("runs"), d.runs), loadMap(d.pathOf("deliveries"), d.deliveries),
	)
	if err != nil {
		log.Warn("cannot read the last contact times of devices", "file", path, "error", err)
	}
	maps.Copy(d.resumed, d.heard) // Each device may still have had a backlog when this node stopped.
	maps.Copy(d.saved, d.heard)
	peers.Answer(questionDevices, func(context.Context, []byte) ([]byte, error) { return json.Marshal(d.own()) })
	return d
}

// pathOf returns the path of the file that stores a further part of the record, or "".
func (d *Devices) pathOf(part string) string {
	if d.path == "" {
		return ""
	}
	return strings.TrimSuffix(d.path, ".json") + "-" + part + ".json"
}

// Note records a request of a device. It does not wait for the disk.
func (d *Devices) Note(token uint64, now attendance.Millis) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.followClock(token, now)
	if now-d.heard[token] > MaxGap {
		d.resumed[token] = now
	}
	d.heard[token] = now

	cause := UnknownCause
	if now-d.began <= MaxGap {
		cause = NodeWasOff
	}
	d.noteRun(token, Run{now, now, cause})

	// Write the file only if the device's time has moved by at least a minute, in either direction.
	if saved := d.saved[token]; d.path == "" || d.isClosed || saved-minute < now && now < saved+minute {
		return
	}
	d.saved[token], d.isDirty = now, true
	if !d.isSaving {
		d.isSaving = true
		d.saver.Go(d.save)
	}
}

// NoteStart records a device's report that it was switched on, or woke up, at a time, and has worked until now.
func (d *Devices) NoteStart(token uint64, started, now attendance.Millis) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.noteRun(token, Run{started, now, DeviceWasOff})
}

// noteRun adds a run. The caller holds d.mu.
func (d *Devices) noteRun(token uint64, r Run) { d.runs[token] = d.runs[token].With(r) }

// followClock repairs the times of a device that lie in the future, because this node's clock was set back. Their real
// age is unknown, so the device counts as just reconnected. The caller holds d.mu.
func (d *Devices) followClock(token uint64, now attendance.Millis) {
	if d.heard[token] <= now+MaxDelay {
		return
	}
	d.heard[token], d.resumed[token] = now, now
	d.runs[token] = d.runs[token].until(now)
	for _, times := range []Heard{d.backlog, d.fresh} {
		if times[token] > now {
			times[token] = now
		}
	}
}

// NoteBacklog records that a device has reported unsent check-ins, or has delivered one late.
func (d *Devices) NoteBacklog(token uint64, now attendance.Millis) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.backlog[token] = now
}

// NoteFresh records that a device has delivered a check-in without delay.
func (d *Devices) NoteFresh(token uint64, now attendance.Millis) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.fresh[token] = now
}

// NoteDelivery records a machine's latest delivery. It is written to disk together with a later request.
func (d *Devices) NoteDelivery(token uint64, delivery Delivery) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.deliveries[token] = delivery
}

// Deliveries returns the latest delivery of each machine at this node, by the id of its token.
func (d *Devices) Deliveries() map[uint64]Delivery {
	d.mu.Lock()
	defer d.mu.Unlock()
	return maps.Clone(d.deliveries)
}

// Own returns the heartbeats at this node at a time.
func (d *Devices) Own(now attendance.Millis) Heartbeats {
	d.mu.Lock()
	defer d.mu.Unlock()
	for token := range d.heard {
		d.followClock(token, now)
	}
	return d.heartbeats()
}

// heartbeats returns a copy of the times. The caller holds d.mu.
func (d *Devices) heartbeats() Heartbeats {
	return Heartbeats{
		maps.Clone(d.heard), maps.Clone(d.resumed), maps.Clone(d.backlog), maps.Clone(d.fresh), maps.Clone(d.runs),
	}
}

// save writes the files until they are up to date.
func (d *Devices) save() {
	for times := d.unsaved(); times != nil; times = d.unsaved() {
		err := errors.Join(
			saveMap(d.path, times.Heard), saveMap(d.pathOf("runs"), times.Runs),
			saveMap(d.pathOf("deliveries"), d.Deliveries()),
		)
		if err != nil {
			d.log.Warn("cannot write the last contact times of devices", "error", err)
		}
	}
}

// unsaved returns the times that save must write, or nil to end it.
func (d *Devices) unsaved() *Heartbeats {
	d.mu.Lock()
	defer d.mu.Unlock()
	if !d.isDirty {
		d.isSaving = false
		return nil
	}
	d.isDirty = false
	return new(d.heartbeats())
}

func (d *Devices) own() Heard {
	d.mu.Lock()
	defer d.mu.Unlock()
	return maps.Clone(d.heard)
}

// Last returns the latest times of all nodes. complete reports whether each node has answered in time.
func (d *Devices) Last(ctx context.Context) (last Heard, complete bool) {
	ctx, cancel := context.WithTimeout(ctx, devicesTimeout)
	defer cancel()
	status := d.peers.Status()
	others, err := cluster.Gather[Heard](ctx, status, d.peers.Ask, questionDevices, nil)
	if err != nil {
		d.log.Debug("cannot ask a node for devices", "error", err)
	}
	last = d.own()
	for _, heard := range others {
		for token, at := range heard {
			last[token] = max(last[token], at)
		}
	}
	return last, len(others) >= len(status.Nodes)-1
}

// Close waits until the file is written. Later requests are recorded only in memory. Close may be called again.
func (d *Devices) Close() {
	d.mu.Lock()
	d.isClosed = true
	d.mu.Unlock()
	d.saver.Wait()
}
