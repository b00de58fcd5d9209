package system_test

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/client/chaos/judge"
	"github.com/hadir-school/hadir/client/chaos/load"
	"github.com/hadir-school/hadir/tests/longtest"
)

// awaitPage waits until the Servers page contains a text, and returns it.
func (p *pc) awaitPage(part string) (page string) {
	p.t.Helper()
	p.await(func() error {
		if page = p.open("/cluster"); !strings.Contains(page, part) {
			return fmt.Errorf("%q is not on the page:\n%s", part, page)
		}
		return nil
	})
	return page
}

func (p *pc) createToken() string {
	p.t.Helper()
	page := p.submit("/admin/servers/add", "current_password", pcPassword)
	p.want(page, "HADIR1-")
	return regexp.MustCompile(`HADIR1-[A-Z0-9-]+`).FindString(page)
}

// watchVoters reads a node's members without a pause. stop returns each change, as voters/servers.
func watchVoters(t *testing.T, at api.Client) (stop func() []string) {
	ctx, cancel := context.WithCancel(t.Context())
	result := make(chan []string, 1)
	go func() {
		var seen []string
		_ = api.Await(ctx, func() error { // it ends with ctx
			view, err := at.Cluster(ctx)
			if err != nil {
				return err
			}
			servers := len(view.Nodes)
			voters := len(slices.DeleteFunc(view.Nodes, func(n api.Node) bool { return !n.Voter }))
			seen = slices.Compact(append(seen, fmt.Sprintf("%d/%d", voters, servers)))
			return errors.New("watching")
		})
		result <- seen
	}()
	return func() []string {
		cancel()
		return <-result
	}
}

// checkSchool fails the test if the nodes differ from each other, or from the responses that clients got.
func checkSchool(t *testing.T, ops []*load.Op, clients ...api.Client) {
	t.Helper()
	nodes := map[string]api.Client{}
	for _, c := range clients {
		view, err := c.Cluster(t.Context())
		must(t, err)
		nodes[view.NodeID] = c
	}
	verdict, err := judge.Nodes(within(t, patience), nodes, ops)
	must(t, err)
	if len(verdict.Faults) > 0 {
		t.Errorf("faults: %q", verdict)
	}
	t.Logf("%d nodes, %d faults: %s", len(nodes), len(verdict.Faults), load.Summary(ops))
}

// All computers have the same host name, and no flag names an address or a key.
func TestSchoolGrowsByTokensAndLosesItsFirstServer(t *testing.T) {
	longtest.Only(t)
	t.Parallel()
	if !isolate(t) {
		return
	}
	net := newNetwork(t, 4)
	start := func(i int) *pc { return inNamespace(t, net.names[i]).openSetup() }
	first, second, third := start(0), start(1), start(2)
	first.foundSchool()
	atFirst := first.signIn()
	pupils := addPupils(t, atFirst, 300)
	first.awaitPage("Only one server is running.")
	pairs := load.AllPairs(pupils)
	growing := load.Start(load.Config{Rate: 10, URLs: []string{first.base}, StopTimeout: patience}, atFirst, pairs)
	t.Cleanup(func() { growing.Stop() })
	stopWatching := watchVoters(t, atFirst)

	token := first.createToken()
	second.want(second.submit("/setup/join", "token", token[:40]), "This token is incomplete")
	second.want(second.submit("/setup/join", "token", token[:40]+" \r\n"+token[40:]),
		"This server is joining the school")
	atSecond := second.signIn()
	first.awaitPage("One server records, another keeps a copy.")
	third.want(third.submit("/setup/join", "token", token), "Another server has used this token.")

	// This takes longer than the promotion of a server that waits for no other.
	token = second.createToken()
	net.isolate(t, 2, false)
	third.want(third.submit("/setup/join", "token", token), "cannot be reached")
	net.heal(t, 2)
	must(t, ip("netns", "exec", net.names[2], "iptables", "-A", "INPUT", "-p", "tcp", "--dport", "7400", "-j", "DROP"))
	third.want(third.submit("/setup/join", "token", token), "cannot reach this computer at "+net.hosts[2]+":7400")
	net.heal(t, 2)
	if code, err := third.run("join", token).Wait(within(t, patience)); err != nil || code != 0 {
		t.Fatalf("hadir join: code %d, %v", code, err)
	}
	first.awaitPage("Any one server may fail.")
	atThird := third.signIn()

	seen := stopWatching()
	t.Logf("voters/servers: %v\n%s", seen,
		strings.Join(regexp.MustCompile(`.*promoted a server.*`).FindAllString(first.proc.Stderr.String(), -1), "\n"))
	if slices.Contains(seen, "2/2") || !slices.Contains(seen, "1/2") {
		t.Errorf("voters/servers went through %v", seen)
	}
	ops := growing.Stop()

	urls := []string{first.base, second.base, third.base}
	failing := load.Start(load.Config{Rate: 10, URLs: urls, StopTimeout: patience}, atFirst, pairs)
	t.Cleanup(func() { failing.Stop() })
	must(t, failing.Progress(within(t, patience), 20))
	first.proc.Kill()
	page := second.awaitPage("Check-ins work without")
	second.want(page, ">"+third.base+"<")
	must(t, failing.Progress(within(t, patience), 20))

	// The teacher replaces it.
	fourth := start(3)
	fourth.want(fourth.submit("/setup/join", "token", third.createToken()), "This server is joining the school")
	atFourth := fourth.signIn()
	second.awaitPage("It keeps a full copy.")
	dead := regexp.MustCompile(`(?s)chip bad.*?href="(/admin/servers/[^"]+/remove)"`).FindStringSubmatch(page)
	second.want(second.submit(dead[1]), "The server is removed.")
	second.awaitPage("Any one server may fail.")
	ops = append(ops, failing.Stop()...)
	checkSchool(t, ops, atSecond, atThird, atFourth)

	// All servers are lost after the night's backup of one that was added.
	key := second.sheetKey()
	second.missNight()
	file := second.nightlyFile()
	for _, p := range []*pc{second, third, fourth} {
		p.proc.Kill()
	}
	empty := onLoopback(t, bin).openSetup()
	empty.upload(key, file)
	awaitMatch(t, empty.proc.Stderr, "node is up")
	checkSchool(t, ops, empty.signIn())
}
