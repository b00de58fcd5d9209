package serve

import (
	"io"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/redis/redistest"
)

func TestShutdownDoesNotWaitForAHangingRedis(t *testing.T) {
	r, o := redistest.Start(t), singleNode(t)
	o.RedisURL = "redis://" + r.Options().Addr + "/0"
	o.MetricsAllow = []string{"127.0.0.1"}
	url, stop := start(t, o)
	redistest.Await(t, "redis takes copies", func() bool {
		resp, err := plainClient.Get(url + "/metrics")
		if err != nil {
			return false
		}
		defer resp.Body.Close()
		text, err := io.ReadAll(resp.Body)
		return err == nil && strings.Contains(string(text), "hadir_mirror_up 1") && strings.Contains(string(text), `hadir_jobs{state="failed"} 0`)
	})
	r.Pause()
	defer r.Resume()
	if err := stop(); err != nil {
		t.Error(err)
	}
}
