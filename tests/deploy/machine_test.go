package deploy_test

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/client/api"
)

// uploadByMachine adds a machine and a pupil, uploads one line to the address for machines, and
// waits for its record.
func uploadByMachine(t *testing.T, admin *client, address string) {
	t.Helper()
	send := func(method, path string, body map[string]string) (id uint64) {
		var answer struct{ ID uint64 }
		status, b := admin.do(method, "/api/v1"+path, api.NewKey(), body)
		if err := json.Unmarshal(b, &answer); status >= http.StatusMultipleChoices || err != nil {
			t.Fatalf("%s %s: %d %s", method, path, status, b)
		}
		return answer.ID
	}
	send("POST", "/tokens", map[string]string{"name": "Lobby", "scope": "machine", "serial": "LOBBY1"})
	pupil := send("POST", "/users", map[string]string{"name": "Ani", "email": "ani@deploy.example", "role": "student"})
	send("PUT", fmt.Sprintf("/users/%d/identifiers/machine_pin", pupil), map[string]string{"value": "17"})

	jakarta := time.FixedZone("WIB", 7*60*60)
	line := "17\t" + time.Now().In(jakarta).Format(time.DateTime) + "\t0\t1\n"
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()

	// As a machine does, this repeats the upload: the node that gets it may not know the machine yet.
	err := api.Await(ctx, func() error {
		resp, err := http.Post(address+"/iclock/cdata?SN=LOBBY1&table=ATTLOG", "text/plain", strings.NewReader(line))
		if err != nil {
			return err
		}
		defer resp.Body.Close()

		_, records := admin.do("GET", fmt.Sprintf("/api/v1/attendances?user_id=%d", pupil), "", nil)
		if bytes.Count(records, []byte(`"first_seen_at"`)) != 1 {
			return fmt.Errorf("upload: %s, records: %s", resp.Status, records)
		}
		return nil
	})
	if err != nil {
		t.Error(err)
	}
}
