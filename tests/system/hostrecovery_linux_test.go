package system_test

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/tests/longtest"
)

// TestHostRecoversItsRemoteASchoolAndItself follows docs/operate/host-recovery.md.
func TestHostRecoversItsRemoteASchoolAndItself(t *testing.T) {
	longtest.Only(t)
	deb := isolateHosts(t)
	if deb == "" {
		return
	}
	remote, old := startRemote(t), rentServer(t, deb, "10.0.0.1")
	old.installHost()
	schools := old.openLinks(old.recipe("Set up a host", "sudo hadir") + old.run("hadir host add smp2"))
	for _, school := range schools {
		school.found(hostedPupils)
		school.checkIn(school.pupils)
	}
	school := schools[0]
	old.refuses("hadir host restore --check", "smp2\tfailed: it has no copy")

	old = old.loseTheRemote(remote, school)
	old.repairACopy(remote)
	old.restoreDamagedSchool(school)
	old.refuseBadBackups(school)
	old.restoreOlderCopy(school)
	next := rentServer(t, deb, "10.0.0.2")
	old.returnAfterReplacement(remote, next, school)

	// The disk of a host is its own newest snapshot.
	next.recipe("Start from a disk snapshot", "", "copies:hadir", "copies:other")
	next.run("hadir host copy")
	next.restoreFromSpareFolder(rentServer(t, deb, "10.0.0.3"), school)
}

// restoreFromSpareFolder replaces a host that copies to copies:other, and checks that this folder is only read.
func (s server) restoreFromSpareFolder(next server, school *hostedSchool) {
	const listRemote = "rclone lsl copies:other | sort"
	next.installHost()
	next.run("echo " + strings.TrimSpace(s.run("cat /etc/hadir/operator.key")) + " > operator.key")
	s.powerOff()
	files := next.run(listRemote)

	next.recipe("When the remote is full or read-only", "",
		"copies:hadir", "copies:other", "spare:hadir", "copies:spare")
	school.moveTo(next)
	school.wantClass("Fresh", true)
	wantText(s.t, next.run("hadir host copy"), "copies:spare has the present state of 2 schools")
	if after := next.run(listRemote); after != files {
		s.t.Errorf("the restore has changed the first folder from\n%s\nto\n%s", files, after)
	}
}

func (s *hostedSchool) checkIn(pupils []uint64) {
	s.t.Helper()
	for _, pupil := range pupils {
		key, tap := api.NewKey(), api.CheckIn{Type: "in", UserID: pupil}
		s.await(func() error { return s.gate.Call(s.t.Context(), http.MethodPost, "/api/v1/checkins", key, tap, nil) })
	}
}

func (s *hostedSchool) addClass(name string) {
	s.t.Helper()
	class := map[string]string{"name": name, "kind": "class"}
	must(s.t, s.admin.Call(s.t.Context(), http.MethodPost, "/api/v1/groups", api.NewKey(), class, nil))
}

// wantClass signs in again, and checks the records and whether a class exists.
func (s *hostedSchool) wantClass(name string, want bool) {
	s.t.Helper()
	s.admin = s.signIn()
	s.wantEachPupilOnce()
	var classes struct{ Items []struct{ Name string } }
	must(s.t, s.admin.Get(s.t.Context(), "/api/v1/groups?consistency=strong", &classes))
	if strings.Contains(fmt.Sprint(classes), name) != want {
		s.t.Fatalf("the classes are %v, want %s among them: %v", classes, name, want)
	}
}

// loseTheRemote checks that an unreachable remote raises the alarm and stops no school, even at a reboot.
func (s server) loseTheRemote(remote *copyServer, school *hostedSchool) (rebooted server) {
	s.run("systemctl start hadir-copy.service")
	remote.wantHeartbeats(1)

	remote.stop()
	s.fails("systemctl start hadir-copy.service")
	s.fails("hadir host list", "smp1    grave", "The last copy failed: cannot list the copies")
	s.powerOff()
	s = s.boot()
	school.browser.CloseIdleConnections()
	school.wantEachPupilOnce()
	s.await("test -e /run/hadir-schools/smp2/http")
	s.fails("hadir host list", "The last copy failed")
	remote.wantHeartbeats(1)

	remote.start()
	wantText(s.t, s.recipe("Watch the schools", ""), "The machine: good", "recovery sheet is not printed")
	remote.wantHeartbeats(2)
	wantText(s.t, s.run("PATH=/usr/bin:/bin hadir host list"), "The machine: good")
	return s
}

// repairACopy cuts the copies of a school that does not change afterwards.
func (s server) repairACopy(remote *copyServer) {
	copies, err := filepath.Glob(filepath.Join(remote.dir, "hadir/schools/smp2/*.backup"))
	must(s.t, err)
	for _, path := range copies {
		must(s.t, os.Truncate(path, 1000))
	}
	s.refuses("hadir host restore --school smp2", "no good copy")
	s.run("hadir host copy; hadir host restore --check")
}

func (s server) restoreDamagedSchool(school *hostedSchool) {
	const neighbour = "systemctl show -p MainPID hadir@smp2"
	before := s.run(neighbour)
	s.run(`systemctl stop hadir@smp1; find /var/lib/hadir-schools/smp1/raft.wal -type f -exec truncate -s 0 {} +
		systemctl start hadir@smp1`)
	s.await("journalctl -u hadir@smp1 | grep 'hadir host restore --school smp1'")
	s.fails("hadir host list", "hadir host restore --school smp1")
	s.fails("hadir host restore", "hadir host restore --school smp1")

	wantText(s.t, s.recipe("Restore one school", ""), "The former data of smp1 is in", "smp1\tis restored")
	s.run("test -s /var/lib/private/hadir-schools/.removed/smp1-*/state.db")
	school.admin = school.signIn()
	school.wantEachPupilOnce()
	wantText(s.t, s.run(neighbour), before)
}

// refuseBadBackups checks that a change without a copy survives each failed restore.
func (s server) refuseBadBackups(school *hostedSchool) {
	const restore = "hadir host restore --school smp1"
	school.addClass("Uncopied")
	s.run(`cp "$(ls /var/lib/hadir-schools/smp2/backups/*.backup | tail -1)" foreign.backup
		head -c -100 "$(ls /var/lib/hadir-schools/smp1/backups/*.backup | tail -1)" > cut.backup`)
	s.refuses(restore+" --backup foreign.backup", "not encrypted with this school's key")
	s.refuses(restore+" --backup cut.backup", "damaged")
	s.refuses(restore+" --backup missing.backup", "its copies are: hadir-")
	s.refuses("hadir host restore --school smp3", "no school smp3")
	s.refuses("hadir host restore --backup cut.backup", "needs --school")

	// The school does not start with any restored data.
	s.run(`dir=/run/systemd/system/hadir@smp1.service.d; mkdir -p $dir
		printf '[Service]\nExecStartPre=test ! -e /var/lib/hadir-schools/smp1/restore.backup\n' > $dir/a.conf
		systemctl daemon-reload`)
	s.fails(restore, "smp1 has its former data again")
	s.run("rm -r /run/systemd/system/hadir@smp1.service.d; systemctl daemon-reload")
	school.wantClass("Uncopied", true)
}

func (s server) restoreOlderCopy(school *hostedSchool) {
	copies := strings.Fields(s.recipe("Restore an older copy", "sudo rclone"))
	school.addClass("Mistake")
	s.run("hadir host copy")

	out := s.recipe("Restore an older copy", "sudo hadir", "FILE", copies[len(copies)-1])
	school.wantClass("Mistake", false)
	undo := regexp.MustCompile(`To undo this, run: (.*)`).FindStringSubmatch(out)
	if undo == nil {
		s.t.Fatalf("no command that undoes the restore in:\n%s", out)
	}
	s.run(undo[1] + "; hadir host confirm-restore smp1")
	school.wantClass("Mistake", true)
}

// returnAfterReplacement replaces a host, boots it again, and finally moves the schools back to it.
func (s server) returnAfterReplacement(remote *copyServer, next server, school *hostedSchool) {
	t := s.t
	s.run("systemctl set-property hadir@smp1 MemoryMax=1G; hadir host copy")
	saveKey := "echo " + strings.TrimSpace(s.run("cat /etc/hadir/operator.key")) + " > operator.key"
	next.installHost()
	next.run(saveKey + "; hadir host restore copies:hadir --key-file operator.key --check")
	s.run("hadir host copy")
	school.addClass("Stale")
	s.powerOff()

	next.recipe("After the loss of a host", "")
	wantText(t, next.run("systemctl show -p MemoryMax hadir@smp1"), fmt.Sprint(1<<30))
	school.moveTo(next)
	school.wantClass("Stale", false)
	school.addClass("Fresh")
	heartbeats := remote.heartbeats.Load() + 1
	next.run("systemctl start hadir-copy.service")
	const listRemote = "rclone lsl copies:hadir | sort"
	files := next.run(listRemote)

	s = s.boot()
	s.await("systemctl is-active hadir-guard")
	s.run(`test "$(systemctl show --value -p ExecMainPID hadir@smp1)" = 0`)
	for _, command := range []string{"list", "copy", "add smp3", "remove smp1", "restore", "restore --school smp1"} {
		s.refuses("hadir host "+command, "this host was replaced")
	}
	s.fails("systemctl start hadir@smp1")
	s.run(`test -s /var/lib/private/hadir-schools/smp1/state.db; test -z "$(pgrep -x hadir)"`)
	if after := next.run(listRemote); after != files {
		t.Errorf("the old host has changed the remote from\n%s\nto\n%s", files, after)
	}
	remote.wantHeartbeats(heartbeats)

	s.run(saveKey)
	wantText(t, s.recipe("After the loss of a host", ""), "The former data of smp1 is in")
	school.moveTo(s)
	school.wantClass("Fresh", true)
	next.fails("hadir host copy", "this host was replaced")
	next.run(`test -z "$(pgrep -x hadir)"`)

	// With a folder of its own, a replaced host continues with its own data.
	s.powerOff()
	next.recipe("Set up a host", "sudo hadir", "copies:hadir", "copies:other")
	wantText(t, next.recipe("Watch the schools", ""), "copies:other has the present state of 2 schools")
}
