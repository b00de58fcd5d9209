package journal

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"

	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/store"
)

// Peers calls the other nodes; *cluster.Node implements it and documents the methods.
type Peers interface {
	Name() string
	Ask(ctx context.Context, member, question string, body []byte) ([]byte, error)
	Answer(question string, f cluster.Answerer)
}

const questionPage = "journal.page" // the name of the RPC

// ErrSilent means that a node has not returned its journal.
var ErrSilent = errors.New("node has not returned its journal")

// Reader reads the journal of any node, because a browser behind a load balancer cannot choose its node.
type Reader struct {
	own   *Journal
	peers Peers
}

type pageRequest struct {
	Below uint64
	Limit int
}

type pageResponse struct {
	Rows []store.JournalRow
	Next uint64
}

// NewReader returns a reader, and offers this node's journal to the other nodes.
func NewReader(own *Journal, peers Peers) *Reader {
	r := &Reader{own: own, peers: peers}
	peers.Answer(questionPage, r.answerPage)
	return r
}

// Page calls [Journal.Page] on a node. It returns [ErrSilent] if that is another node, and the call fails.
func (r *Reader) Page(
	ctx context.Context, node string, below uint64, limit int,
) (rows []store.JournalRow, next uint64, err error) {
	if node == r.peers.Name() {
		return r.own.Page(below, limit)
	}

	body, err := json.Marshal(pageRequest{Below: below, Limit: limit})
	if err != nil {
		return nil, 0, err
	}
	raw, err := r.peers.Ask(ctx, node, questionPage, body)
	if err != nil {
		return nil, 0, fmt.Errorf("%w: %s: %w", ErrSilent, node, err)
	}
	var page pageResponse
	if err := json.Unmarshal(raw, &page); err != nil {
		return nil, 0, fmt.Errorf("read the journal of %s: %w", node, err)
	}
	return page.Rows, page.Next, nil
}

func (r *Reader) answerPage(_ context.Context, body []byte) ([]byte, error) {
	var request pageRequest
	if err := json.Unmarshal(body, &request); err != nil {
		return nil, err
	}
	rows, next, err := r.own.Page(request.Below, request.Limit)
	if err != nil {
		return nil, err
	}
	return json.Marshal(pageResponse{Rows: rows, Next: next})
}
