package stream

import (
	"encoding/json"
	"slices"
)

// FactChange describes an event that changes a fact.
type FactChange struct {
	Index uint64 // of raft; 0 for any other event
	// Groups are the only ones whose day the fact may change; nil if it may change that of all.
	Groups []uint64
}

// maxFactGroups bounds the groups that a frame names. A frame about more is about all.
const maxFactGroups = 32

// factsFrame is the state of the topic Facts. A slow client receives only the newest frame, so each frame includes the
// index of the previous frame.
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
	// An entry may have more events than one batch: its second frame cannot name the first.
	if all || len(frame.Groups) > maxFactGroups || frame.Index == frame.After {
		frame.Groups = nil
	}
	h.factIndex = frame.Index
	text, _ := json.Marshal(frame) // cannot fail: it has only numbers
	h.Publish(Facts, nil, text)
}
