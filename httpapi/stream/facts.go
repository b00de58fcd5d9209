package stream

import (
	"encoding/json"
	"slices"
)

// A fact is a stored entity such as a schedule, a leave note or a roll call. The topic Facts tells open pages that a
// fact has changed and which groups it affects, so that they can reload. It does not reveal the fact's content.

// FactChange describes an event that changes a fact.
type FactChange struct {
	Index uint64 // Raft index of the event; 0 if the event changes no fact
	// Groups lists the groups whose attendance the fact may affect. nil means all groups.
	Groups []uint64
}

// maxFactGroups bounds the groups that a frame names. If more are affected, the frame names none, which means all
// groups.
const maxFactGroups = 32

// factsFrame is the state of the topic Facts. A slow client receives only the newest frame, so each frame includes the
// index of the previous frame in After. A client can then tell that it has missed a frame.
type factsFrame struct {
	Index  uint64   `json:"index"`
	After  uint64   `json:"after"`
	Groups []uint64 `json:"groups,omitzero"`
}

// publishFacts sends one frame about the facts that some events change. The caller holds h.reading.
func (h *Hub) publishFacts(events []Event) {
	frame, all := factsFrame{After: h.factIndex, Groups: []uint64{}}, false
	for _, e := range events {
		if e.Fact.Index != 0 {
			frame.Index, frame.Groups = e.Fact.Index, append(frame.Groups, e.Fact.Groups...)
			all = all || e.Fact.Groups == nil
		}
	}
	if frame.Index == 0 {
		return
	}
	slices.Sort(frame.Groups)
	frame.Groups = slices.Compact(frame.Groups)
	// The events of one Raft entry may span two batches. Both frames then have the same index, so a client cannot tell
	// that it has missed the first. The second frame therefore covers all groups.
	if all || len(frame.Groups) > maxFactGroups || frame.Index == frame.After {
		frame.Groups = nil
	}
	h.factIndex = frame.Index
	text, _ := json.Marshal(frame) // cannot fail: it has only numbers
	h.Publish(Facts, nil, text)
}
