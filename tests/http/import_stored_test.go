package http_test

import (
	"encoding/json"
	"testing"

	"github.com/hadir-school/hadir/jobs"
	"github.com/hadir-school/hadir/school/imports/roster"
	"github.com/hadir-school/hadir/tests/http/world"
)

// This test guards stored data: a job waits in Redis while its nodes are upgraded.
func TestImportThatAnEarlierReleaseQueuedKeepsItsOptions(t *testing.T) {
	t.Parallel()
	const (
		file   = "nama,nis,Kode\nDewi,260101,260102\n"
		common = `"On":0,"DeactivateMissing":false,"GeneratePasswords":true,"ReplacePasswords":false,` +
			`"KeepFile":false,"Secret":"c2VjcmV0","Began":1795388400000`
		mapping = `"Mapping":{"Columns":{"nis":"ignore","Kode":"nis"}}`
	)
	for name, c := range map[string]struct {
		spec, login string
		isDryRun    bool
	}{
		"0.2.0":            {spec: `{"dry_run":false,` + common + `}`, login: "260101"},
		"dry run of 0.2.0": {spec: `{"dry_run":true,` + common + `}`, login: "260101", isDryRun: true},
		"0.3.0":            {spec: `{"dry_run":false,` + common + `,"Previewed":0,` + mapping + `}`, login: "260102"},
	} {
		w := world.NewImportWorld(t)
		task := jobs.Task{Kind: "import", Owner: world.AdminID, Spec: []byte(c.spec), File: []byte(file)}
		job, err := w.Jobs.Start(t.Context(), task)
		if err != nil {
			t.Fatal(err)
		}
		w.Work()

		var r roster.Report
		if err := json.Unmarshal(w.Get(world.AdminID, "/api/v1/jobs/"+job.ID+"/result").Bytes, &r); err != nil {
			t.Fatal(err)
		}
		if r.Created != 1 || r.Slips != 1 || r.Items[0].Login != c.login {
			t.Errorf("%s: %+v", name, r)
		}
		if n := w.Node.Proposals(); (n == 0) != c.isDryRun {
			t.Errorf("%s: %d proposals", name, n)
		}
	}
}
