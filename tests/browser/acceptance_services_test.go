package browser_test

// This file has the acceptance tests of Redis and of the SQL export.

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/tests/system/harness"
)

// One node writes a large file of records. Another node must fetch that file from Redis.
func TestAcceptanceRedisCachesFilesForAllNodes(t *testing.T) {
	d := sharedDeployment(t)
	// Nodes cache only files with more than one page of records.
	for missing := store.MaxPage + 1 - len(d.allRecords(t)); missing > 0; missing-- {
		d.arrive(t, d.nginx.URL)
	}
	stored := regexp.MustCompile(`"set" ("[^"]+:result:\w+")`)
	download := func(node string) []byte {
		const path = "/api/v1/attendances?format=csv&consistency=strong"
		resp, err := d.admin.At(d.url(node)).Do(within(t, patience), http.MethodGet, path, "", nil)
		must(t, err)
		if resp.Status != http.StatusOK {
			t.Fatalf("download at %s: %s", node, resp)
		}
		return resp.Body
	}

	// A node skips a slow Redis, and any new event changes the key of the file. Each attempt therefore has a new file.
	eventually(t, func() error {
		user, _ := d.arrive(t, d.nginx.URL)
		output := d.monitorRedis(t)
		written := download("n1")
		key, err := output.Await(within(t, 5*time.Second), stored)
		if err != nil {
			return errors.New("n1 has not stored the file in Redis")
		}
		fetched := download("n2")
		if _, err := output.Await(within(t, 5*time.Second), regexp.MustCompile(`"get" `+key[1])); err != nil {
			return errors.New("n2 has not read the file from Redis")
		}

		if !bytes.Equal(written, fetched) || !strings.Contains(string(fetched), user.Name) {
			t.Errorf("the files differ, or lack %s:\n%s\n%s", user.Name, written, fetched)
		}

		page, err := d.admin.Do(within(t, patience), http.MethodGet, "/admin/queue/numbers?lang=en", "", nil)
		must(t, err)
		if !regexp.MustCompile(`>[1-9]\d* from Redis`).Match(page.Body) {
			return errors.New("the Queue page shows no hit in Redis")
		}
		return nil
	})
}

// monitorRedis returns the commands that Redis receives from now until the test ends.
func (d *deployment) monitorRedis(t *testing.T) *harness.Output {
	t.Helper()
	conn, err := new(net.Dialer).DialContext(within(t, patience), "tcp", d.redis.Addr)
	must(t, err)
	commands, ended := new(harness.Output), make(chan error, 1)
	go func() {
		_, err := io.Copy(commands, conn)
		ended <- err
	}()
	t.Cleanup(func() {
		must(t, conn.Close())
		if err := <-ended; err != nil && !errors.Is(err, net.ErrClosed) {
			t.Error(err)
		}
	})

	_, err = io.WriteString(conn, "MONITOR\r\n")
	must(t, err)
	_, err = commands.Await(within(t, patience), regexp.MustCompile(`^\+OK`))
	must(t, err)
	return commands
}

// The last node queues a check-in, and then crashes together with Redis. The other two nodes must decide the check-in
// from the copy that Redis has kept on its disk.
func TestAcceptanceRedisQueueSurvivesARestart(t *testing.T) {
	d := sharedDeployment(t)
	user := d.student(t)
	phone := d.phone(t, d.nginx.URL, user)
	p := d.adminPage(t, d.nginx.URL, "/cluster")
	p.await(shows("[data-end=Redis]", "empty"))
	d.heal(t) // n3 must know both sessions before it is alone.
	d.kill(t, "n1")
	d.kill(t, "n2")

	phone.click(checkInButton)
	phone.awaitReceipt("recorded")
	p.awaitLong(shows("[data-end=Redis]", "1 kept"))
	must(t, phone.SetOffline(true)) // The phone must not send the check-in again.
	d.kill(t, "n3")
	d.redis.Kill()
	crashed := time.Now()

	must(t, d.redis.Start(within(t, patience)))
	d.start(t, "n1", "n2")
	p = d.adminPage(t, d.url("n1"), "/records")
	p.awaitLong(shows(rowsOf(user), user.Name, "n3", "Arrived"))

	d.heal(t)
	if r := onlyRecord(t, d.demo, user); r.Timestamp.After(crashed) {
		t.Errorf("queued before %s, decided as %+v", crashed, r)
	}
}

// A check-in must not wait for the database, which receives the record after its return.
func TestAcceptanceMySQLReceivesAnAsynchronousExport(t *testing.T) {
	d := sharedDeployment(t)
	user := d.student(t)
	phone := d.phone(t, d.nginx.URL, user)
	p := d.adminPage(t, d.nginx.URL, "/cluster")
	const target = "[data-end^=mysql]"
	p.awaitLong(shows(target, "MySQL", "up to date"))

	d.mysql.Kill()
	phone.click(checkInButton)
	phone.awaitReceipt("accepted")
	p.await(shows(target, "no answer"))
	must(t, d.mysql.Start(within(t, patience)))
	p.awaitLong(shows(target, "up to date"))

	r := onlyRecord(t, d.demo, user)
	const query = `SELECT CONCAT_WS(' ', a.id, u.name, u.role, a.type, a.node_id, l.event_type), a.latitude, a.longitude
		FROM ` + databaseName + `.attendances a JOIN ` + databaseName + `.users u ON u.id = a.user_id
		JOIN ` + databaseName + `.attendance_logs l ON l.attendance_id = a.id WHERE u.id = ?`
	var row string
	var at position
	eventually(t, func() error {
		return d.mysql.DB().QueryRowContext(within(t, patience), query, user.ID).Scan(&row, &at.Latitude, &at.Longitude)
	})
	if want := fmt.Sprintf("%d %s student in %s attendance.accepted", r.ID, user.Name, r.Node); row != want {
		t.Errorf("the database has %q, want %q", row, want)
	}
	at.accuracy = 12
	checkLocation(t, r, &at)

	p.open("/admin/export")
	p.click("button[value=verify]")
	p.await(shows("main", "The same as the original data"))
}
