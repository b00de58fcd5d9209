package backups

import (
	"context"
	"testing"
	"testing/synctest"
)

// slowKeeper is a Keeper whose backup outlasts the request for it.
type slowKeeper struct {
	Keeper
	requests chan context.Context
}

func (k slowKeeper) BackUp(ctx context.Context) {
	k.requests <- ctx
	<-ctx.Done()
}

func TestRequestForABackupOutlivesTheWaitForItsResult(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		keeper := slowKeeper{requests: make(chan context.Context, 1)}
		page, leave := context.WithCancel(t.Context())
		(&Backups{Keeper: keeper}).backUp(page)
		leave()

		request := <-keeper.requests
		if err := request.Err(); err != nil {
			t.Errorf("the request to the nodes has ended with the page's request: %v", err)
		}
		<-request.Done()
	})
}
