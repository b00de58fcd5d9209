package system_test

import (
	"cmp"
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/client/api"
)

func TestThreeNodesReturnTheSameDays(t *testing.T) {
	t.Parallel()
	c := cluster(t)
	user, _ := c.Fresh()
	now := time.Now().UTC()
	first, last := now.AddDate(0, 0, 1).Format(time.DateOnly), now.AddDate(0, 0, 14).Format(time.DateOnly)
	do(t, c.Admin, "POST", "/api/v1/groups", api.NewKey(), map[string]any{"name": "Days", "kind": "class", "members": []uint64{user}})
	note := do(t, c.Admin, "POST", "/api/v1/notes", api.NewKey(), map[string]any{"user_id": user, "first": first, "last": last, "code": "sick"})
	path := fmt.Sprintf("/api/v1/days?user_id=%d&from=%s&to=%s&as_of=%[2]sT00:00:00Z&min_index=%[4]s",
		user, first, last, note.Header.Get("X-Hadir-Index"))
	var want string
	for _, n := range c.Nodes {
		var page struct{ Items json.RawMessage }
		must(t, c.Admin.At(n.URL).Get(within(t, 20*time.Second), path, &page))
		got := string(page.Items)
		want = cmp.Or(want, got)
		if got != want || !strings.Contains(got, "sick") { // which needs the hours of a new cluster
			t.Errorf("%s: %s\nfirst node: %s", n.ID, got, want)
		}
	}
}
