package system_test

import (
	"fmt"
	"testing"
	"time"

	"hadir/internal/api"
)

func TestSignOutReachesEveryNode(t *testing.T) {
	t.Parallel()
	c := cluster(t)
	user, _ := c.Fresh()
	phone, laptop := signInStudent(t, c, user, c.Nodes[0]), signInStudent(t, c, user, c.Nodes[1])
	sessions := fmt.Sprintf("/api/v1/users/%d/sessions", user)
	for _, n := range c.Nodes {
		must(t, api.Await(within(t, 20*time.Second), func() error {
			var list struct{ Items []any }
			if err := phone.At(n.URL).Get(t.Context(), sessions, &list); err != nil || len(list.Items) >= 2 {
				return err
			}
			return fmt.Errorf("%s lists %v", n.ID, list.Items)
		}))
	}
	resp := do(t, phone, "DELETE", "/api/v1/session", "", nil)
	if resp.Status != 204 {
		t.Fatalf("sign-out: %s", resp)
	}
	for _, n := range c.Nodes {
		kept := do(t, laptop.At(n.URL), "GET", sessions+"?min_index="+resp.Header.Get("X-Hadir-Index"), "", nil)
		ended := do(t, phone.At(n.URL), "GET", sessions, "", nil)
		if kept.Status != 200 || ended.Status != 401 {
			t.Errorf("%s: the other session gets %s, the ended one %s", n.ID, kept, ended)
		}
	}
	check(t, c, nil)
}
