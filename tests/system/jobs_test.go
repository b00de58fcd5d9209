package system_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/redis/redistest"
	"github.com/hadir-school/hadir/tests/system/harness"
)

// TestReportIsAvailableOnAllNodes requests a report from one node and downloads it from another
// one, with and without Redis. With Redis the report must survive the node that wrote it.
func TestReportIsAvailableOnAllNodes(t *testing.T) {
	t.Parallel()
	for _, withRedis := range []bool{false, true} {
		t.Run(map[bool]string{false: "memory", true: "redis"}[withRedis], func(t *testing.T) {
			t.Parallel()
			o := harness.Options{Students: 20, Prefix: "j"}
			if withRedis {
				redis := redistest.Start(t, redistest.Safe...)
				o.Args = []string{"--redis-url", "redis://" + redis.Options().Addr + "/0"}
			}
			c := newCluster(t, o)
			must(t, c.Up(within(t, 60*time.Second)))
			one, other := c.At(c.Nodes[0]), c.At(c.Nodes[1])
			for i := range 20 {
				resp := do(t, one, "POST", "/api/v1/checkins", api.NewKey(), api.CheckIn{Type: "in", UserID: uint64(harness.FirstStudent + i)})
				if resp.Status != 201 {
					t.Fatal(resp)
				}
			}
			seen := do(t, one, "GET", "/api/v1/attendances?limit=1&consistency=strong", "", nil)
			var url, state string
			must(t, api.Await(within(t, 30*time.Second), func() error {
				resp := do(t, one, "POST", "/api/v1/reports", "", map[string]any{"from": "2000-01-01", "min_index": fields(t, seen)["index"]})
				if resp.Status != 202 {
					return fmt.Errorf("%s", resp)
				}
				url = fmt.Sprint(fields(t, resp)["status_url"])
				// Jobs are kept in Redis once the node knows its cluster.
				if strings.Contains(url, "redis-") != withRedis {
					return fmt.Errorf("status URL %s", url)
				}
				return nil
			}))
			must(t, api.Await(within(t, 30*time.Second), func() error {
				if state = fmt.Sprint(fields(t, do(t, other, "GET", url, "", nil))["state"]); state != "done" {
					return fmt.Errorf("the report is %s", state)
				}
				return nil
			}))
			if withRedis {
				c.Nodes[0].Kill()
			}
			resp := do(t, other, "GET", url+"/result", "", nil)
			if lines := strings.Count(string(resp.Body), "\r\n"); resp.Status != 200 || lines != 21 || !strings.HasPrefix(string(resp.Body), "id,user_id,") {
				t.Errorf("the file has %d lines: %s", lines, resp)
			}
		})
	}
}
