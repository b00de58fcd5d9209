package system_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/export"
	"github.com/hadir-school/hadir/tests/ports"
	"github.com/hadir-school/hadir/tests/system/harness"
)

// tlsNode is a cluster of one node with a certificate from a private CA.
type tlsNode struct {
	*harness.Proc
	dir, url string
}

func startTLSNode(t *testing.T) *tlsNode {
	t.Helper()
	port, err := ports.Free(3)
	must(t, err)
	n := &tlsNode{dir: t.TempDir(), url: "https://" + ports.Loopback(port)}
	n.write(t, "password", harness.AdminPassword)
	n.want(t, 0, "dev-cert --dir $DIR localhost", "")
	n.Proc, err = harness.Start("n1", bin, n.args("serve --node-id n1 --data-dir $DIR/data --bootstrap-expect 1 --raft-multiplier 2"+
		" --tls-cert $DIR/server.crt --tls-key $DIR/server.key --export-url sqlite://$DIR/export.db"+
		" --admin-password-file $DIR/password --admin-email "+harness.AdminEmail+" --http-addr "+ports.Loopback(port)+
		" --peer-addr "+ports.Loopback(port+1)+" --gossip-addr "+ports.Loopback(port+2)), nil)
	must(t, err)
	t.Cleanup(func() {
		n.Kill()
		checkRaces(t, n.Stderr.String())
		if t.Failed() {
			t.Log(n.Stderr)
		}
	})
	n.want(t, 0, "cluster status --wait 40s", "leader n1")
	return n
}

func (n *tlsNode) write(t *testing.T, name, text string) {
	t.Helper()
	must(t, os.WriteFile(filepath.Join(n.dir, name), []byte(text), 0o600))
}

// args splits a command line, in which $DIR stands for the directory of the node.
func (n *tlsNode) args(line string) []string {
	return strings.Fields(strings.ReplaceAll(line, "$DIR", n.dir))
}

// want runs hadir as the administrator, and checks its exit code and a part of its output.
func (n *tlsNode) want(t *testing.T, code int, line, part string) {
	t.Helper()
	env := n.args("HADIR_CA=$DIR/ca.crt HADIR_PASSWORD_FILE=$DIR/password HADIR_EMAIL=" + harness.AdminEmail + " HADIR_URL=" + n.url)
	p, err := harness.Start(line, bin, n.args(line), env)
	must(t, err)
	defer p.Kill()
	got, err := p.Wait(within(t, time.Minute))
	out := p.Stdout.String() + p.Stderr.String()
	if err != nil || got != code || !strings.Contains(out, part) {
		t.Errorf("hadir %s: exit code %d, %v, want %d and %q:\n%s", line, got, err, code, part, out)
	}
}

func TestCommandsTrustTheGivenCA(t *testing.T) {
	t.Parallel()
	n := startTLSNode(t)
	n.want(t, 0, "backup $DIR/backup", "SHA-256")
	n.want(t, 0, "restore $DIR/backup", "restored")
	n.want(t, 0, "user add nis:12 Ani --no-password", "created")
	n.want(t, 0, "bench checkin --clients 1 --duration 100ms", "per second")
	n.want(t, 0, "bench fanout --clients 1 --duration 100ms", "broken connections 0")
	n.want(t, 1, "cluster status --wait 10m --ca=", "unknown authority")
	n.want(t, 2, "cluster status --ca $DIR/password", "contains no certificate")
}

func TestErrorsNameTheFlagOrCommandThatHelps(t *testing.T) {
	t.Parallel()
	n := startTLSNode(t)
	n.write(t, "short", "short")
	n.write(t, "people.csv", "name,nis\nBudi,13\n")
	n.want(t, 0, "user add nis:12 Ani --new-password-file $DIR/password", "created")
	n.want(t, 0, "backup $DIR/backup", "")
	target, err := export.ParseTarget("sqlite://"+n.dir+"/export.db", "n1")
	must(t, err)
	for _, tc := range []struct{ line, want string }{
		{"cluster status --ca=", "give the CA certificate with --ca"},
		{"cluster status --url " + n.url + "/wrong", "/wrong: check --url"},
		{"cluster status --password-file $DIR/short", "is wrong: check --email and --password-file"},
		{"cluster status --email= --password-file=", "hadir: no account was given"},
		{"cluster verify --email 12", "hadir: this account lacks permission: give --email"},
		{"cluster remove n9", "hadir: the cluster has no such node: hadir cluster status"},
		{"user add nis:12 Budi --no-password", "has this login: choose another one"},
		{"user passwd 12 --new-password-file $DIR/short", "hadir: the new password is shorter than 8 characters"},
		{"user import $DIR/short", "hadir: the first row of the file needs the column name"},
		{"user import $DIR/people.csv --on tomorrow", "hadir: --on is not a day"},
		{"restore $DIR/backup", "hadir: this cluster is not empty"},
		{"export verify other", "hadir: other: the export target does not exist: the page"},
		{"export reset --retire " + target.Name, "remove it from --export-url"},
	} {
		n.want(t, 1, tc.line, tc.want)
	}
	n.Kill()
	n.want(t, 1, "cluster status", "check --url, and that the node runs")
}

// awaitOutput waits until a process has written a text.
func awaitOutput(t *testing.T, out *harness.Output, text string) {
	t.Helper()
	must(t, api.Await(within(t, 30*time.Second), func() error {
		if !strings.Contains(out.String(), text) {
			return fmt.Errorf("no %q in the output:\n%s", text, out)
		}
		return nil
	}))
}

func TestHangupReloadsTheCertificateUnlessItIsInvalid(t *testing.T) {
	t.Parallel()
	n := startTLSNode(t)
	n.want(t, 0, "dev-cert --dir $DIR/next localhost", "a new certificate authority")
	for _, step := range []struct{ file, log, authority string }{
		{"server.crt", "private key does not match", "$DIR/ca.crt"},
		{"server.key", "reloaded the certificate", "$DIR/next/ca.crt"},
	} {
		must(t, os.Rename(filepath.Join(n.dir, "next", step.file), filepath.Join(n.dir, step.file)))
		must(t, n.Signal(syscall.SIGHUP))
		awaitOutput(t, n.Stderr, step.log)
		n.want(t, 0, "cluster status --ca "+step.authority, "leader n1")
	}
}
