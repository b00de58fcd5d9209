package main

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"

	"github.com/hadir-school/hadir/client/chaos/load"
)

// verify returns an error unless every node has each check-in once, and the log has each roll call once.
func (s *site) verify(ctx context.Context, checkIns []*load.Op, rollCalls int) error {
	if err := s.Healthy(ctx); err != nil {
		return err
	}
	verdict, err := s.Judge(ctx, checkIns)
	if err != nil {
		return err
	}
	if len(verdict.Faults) > 0 {
		return fmt.Errorf("check-ins are lost or doubled: %s", verdict)
	}

	stored, err := s.rollCallsByClass(ctx)
	if err != nil {
		return err
	}
	for class := 1; class <= rollCalls; class++ {
		if stored[class] != 1 {
			return fmt.Errorf("the roll call of class %d is stored %d times", class, stored[class])
		}
	}
	return nil
}

// rollCallsByClass counts the events that store a roll call.
func (s *site) rollCallsByClass(ctx context.Context) (map[int]int, error) {
	events, err := s.Admin.Events(ctx, 0)
	if err != nil {
		return nil, err
	}
	counts := make(map[int]int)
	for _, e := range events {
		if !strings.HasPrefix(e.Type, "fact.") {
			continue
		}
		var data struct {
			Kind string `json:"kind"`
			Fact struct {
				Group int `json:"group_id"`
			} `json:"fact"`
		}
		if err := json.Unmarshal(e.Data, &data); err != nil {
			return nil, fmt.Errorf("event %d: %w", e.Seq, err)
		}
		if data.Kind == "roll_call" {
			counts[data.Fact.Group]++
		}
	}
	return counts, nil
}
