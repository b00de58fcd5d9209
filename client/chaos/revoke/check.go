package revoke

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/client/api"
)

// This file verifies that revoked administrators have lost their permissions, and that the data of erased people is
// gone, on every node. A round is one revocation and one erasure. In this package, a fault is a violation.

const (
	// strong requests a linearizable read.
	strong = "?consistency=strong"
	// returnedName is the name that a revoked administrator tries to give their own account. If a node stores this
	// name, it has accepted the change, even if the response was lost.
	returnedName = "Chaos returned"
)

// Check runs the remaining rounds, and examines every person on every node. It returns the violations found since its
// last call. The nodes must be healthy, and Stop must have been called.
func (p *People) Check(ctx context.Context, admin api.Client, nodes map[string]api.Client) (Faults, error) {
	defer func() { p.faults = Faults{} }()
	for p.done < len(p.all) {
		if err := p.revokeNext(ctx, admin); err != nil {
			return p.faults, err
		}
	}
	for name, at := range nodes {
		if err := api.Await(ctx, func() error { return p.checkNode(ctx, name, at) }); err != nil {
			return p.faults, fmt.Errorf("%s: %w", name, err)
		}
	}
	return p.faults, nil
}

// checkNode probes every person on one node. It also checks that the node's log lacks the erased data, and that no
// revoked administrator has managed to change their name.
func (p *People) checkNode(ctx context.Context, node string, at api.Client) error {
	log, err := p.readLog(ctx, at)
	if err != nil {
		return err
	}
	for _, who := range p.all {
		if err := p.probe(ctx, node, at, who); err != nil {
			return err
		}
		if who.isErased() {
			if who.isIn(log) {
				p.fault(who, "the log of %s has the data of user %d", node, who.ID)
			}
			continue
		}
		var now api.User
		if err := at.Get(ctx, who.path()+strong, &now); err != nil {
			return err
		}
		if now.Name == returnedName {
			p.fault(who, "%s has a change by user %d", node, who.ID)
		}
	}
	return nil
}

// readLog returns the events that created and deactivated the people to erase.
func (p *People) readLog(ctx context.Context, at api.Client) (page json.RawMessage, err error) {
	err = at.Get(ctx, fmt.Sprintf("/api/v1/logs%s&after=%d&limit=100", strong, p.after), &page)
	return page, err
}

// checkVisible returns an error unless the log shows the data of the people who will be erased. Otherwise the absence
// of that data after the erasure would prove nothing.
func (p *People) checkVisible(ctx context.Context, at api.Client) error {
	log, err := p.readLog(ctx, at)
	if err == nil && slices.ContainsFunc(p.all, func(who person) bool { return who.isErased() && !who.isIn(log) }) {
		return errors.New("the log lacks the people to erase")
	}
	return err
}

// isIn reports whether a response contains the random text that is part of the person's name and email address.
func (p person) isIn(response []byte) bool {
	tag, _, _ := strings.Cut(p.Email, "@")
	return strings.Contains(strings.ToLower(string(response)), strings.ToLower(tag))
}

// probe checks on one node that a revocation or an erasure is in effect. It reads an erased person, or tries a change
// with the session of a revoked administrator. It records a violation in p.faults, and returns an error only if the
// node gave no definite response.
func (p *People) probe(ctx context.Context, node string, at api.Client, who person) error {
	ctx, cancel := context.WithTimeout(ctx, probeTimeout)
	defer cancel()
	if who.isErased() {
		var user json.RawMessage
		err := at.Get(ctx, who.path()+strong, &user)
		switch {
		case err != nil:
			return err
		case who.isIn(user):
			p.fault(who, "%s shows the data of user %d", node, who.ID)
		default:
			p.count(&p.counts.Absent)
		}
		return nil
	}

	at.Token = who.token
	back := map[string]any{"name": returnedName, "role": "admin", "active": true}
	r, err := at.Do(ctx, http.MethodPatch, who.path(), "", back)
	switch {
	case err != nil:
		return err
	case r.Status == http.StatusOK:
		p.fault(who, "%s accepted a change by user %d", node, who.ID)
	case r.Status == http.StatusUnauthorized, r.Status == http.StatusForbidden:
		p.count(&p.counts.Refused)
	default:
		return r.Problem()
	}
	return nil
}

func (p *People) count(n *int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	*n++
}

// fault records a fault once.
func (p *People) fault(who person, format string, args ...any) {
	p.mu.Lock()
	defer p.mu.Unlock()
	list := &p.faults.Rights
	if who.isErased() {
		list = &p.faults.Erasures
	}
	if text := fmt.Sprintf(format, args...) + " after the " + who.way.name; !slices.Contains(*list, text) {
		*list = append(*list, text)
	}
}
