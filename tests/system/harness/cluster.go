package harness

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/client/chaos/load"
	"github.com/hadir-school/hadir/school/access/password"
	"github.com/hadir-school/hadir/tests/ports"
)

// The users of a test cluster: an administrator, a teacher of all classes, and students. Teacher
// and students share one password, so that it is hashed once.
const (
	AdminEmail      = "admin@system.example"
	AdminPassword   = "correct horse battery staple"
	TeacherEmail    = "teacher@system.example"
	StudentPassword = "seventeen yellow bicycles"
	FirstStudent    = 2 // id, after the teacher's
)

// StudentEmail returns the email address of student n, counted from 0.
func StudentEmail(n int) string { return fmt.Sprintf("student%d@system.example", n) }

// Options configure a cluster.
type Options struct {
	Bin       string
	Dir       string   // contains the data directories of the nodes
	Nodes     int      // 3 when 0
	Students  int      // 40 when 0
	ClassSize int      // 500 when 0
	Args      []string // additional flags of every node
	Seeds     []string // additional gossip addresses to join
	Machines  bool     // the nodes listen for attendance machines
	Prefix    string   // of the names of the nodes; "n" when empty
	// Hosts are the addresses of the nodes, 127.0.0.1 when empty. Wrap returns a command that runs
	// another command on the host of a node.
	Hosts []string
	Wrap  func(node int) []string
}

// Cluster is a set of serve processes.
type Cluster struct {
	Nodes   []*Node
	Admin   api.Client // of the first node
	KeyFile string
	opts    Options
	pairs   *load.Pairs
}

// Node is one node of a cluster.
type Node struct {
	ID, URL, Dir, Gossip, Peer string
	MachineURL                 string // with Options.Machines

	wrap []string
	bin  string
	env  []string
	args []string
	proc *Proc
	logs []*Proc // earlier processes
}

// New prepares a cluster and starts no process.
func New(opts Options) (*Cluster, error) {
	if opts.Nodes == 0 {
		opts.Nodes = 3
	}
	if opts.Students == 0 {
		opts.Students = 40
	}
	if opts.Prefix == "" {
		opts.Prefix = "n"
	}
	c := &Cluster{opts: opts, KeyFile: filepath.Join(opts.Dir, "cluster.key")}
	people := filepath.Join(opts.Dir, peopleFile)
	secret := filepath.Join(opts.Dir, "admin.password")
	if err := errors.Join(
		os.MkdirAll(opts.Dir, 0o700), NewKey(opts.Bin, c.KeyFile), writePeople(people, opts),
		os.WriteFile(secret, []byte(AdminPassword+"\n"), 0o600),
	); err != nil {
		return nil, err
	}
	const perNode = 4
	base, err := ports.Free(perNode * opts.Nodes)
	if err != nil {
		return nil, err
	}
	addr := func(node, port int) string {
		if opts.Hosts == nil {
			return ports.Loopback(base + perNode*node + port)
		}
		return net.JoinHostPort(opts.Hosts[node], strconv.Itoa(base+perNode*node+port))
	}
	var seeds []string
	for i := range opts.Nodes {
		seeds = append(seeds, addr(i, 2))
	}
	seeds = append(seeds, opts.Seeds...)
	for i := range opts.Nodes {
		n := &Node{
			ID: fmt.Sprintf("%s%d", opts.Prefix, i+1), URL: "http://" + addr(i, 0),
			Peer: addr(i, 1), Gossip: addr(i, 2), bin: opts.Bin,
		}
		if opts.Wrap != nil {
			n.wrap = opts.Wrap(i)
		}
		n.Dir = filepath.Join(opts.Dir, n.ID)
		n.args = append([]string{
			"serve", "--node-id", n.ID, "--data-dir", n.Dir, "--http-addr", addr(i, 0), "--peer-addr", n.Peer,
			"--gossip-addr", n.Gossip, "--bootstrap-expect", fmt.Sprint(opts.Nodes), "--cluster-key-file", c.KeyFile,
			"--admin-email", AdminEmail, "--admin-password-file", secret, "--demo-people-file", people,
		}, opts.Args...)
		if opts.Machines {
			n.MachineURL = "http://" + addr(i, 3)
			n.args = append(n.args, "--machine-addr", addr(i, 3))
		}
		if len(seeds) > 1 {
			n.args = append(n.args, "--join", strings.Join(seeds, ","))
		}
		c.Nodes = append(c.Nodes, n)
	}
	c.Admin = api.Client{HTTP: api.NewHTTP(nil), Base: c.Nodes[0].URL}
	c.pairs = load.NewPairs(students(opts.Students))
	return c, nil
}

// NewKey writes a new cluster key to a file.
func NewKey(bin, path string) error {
	p, err := Start("keygen", bin, []string{"keygen"}, nil)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(context.Background(), 20*time.Second)
	defer cancel()
	if code, err := p.Wait(ctx); err != nil || code != 0 {
		return fmt.Errorf("hadir keygen: code %d, %w: %s", code, err, p.Stderr)
	}
	return os.WriteFile(path, []byte(p.Stdout.String()), 0o600)
}

const peopleFile = "people.json"

// writePeople writes the file from which a new cluster reads its users. The administrator comes
// from the flags of hadir serve, which are tested in this way.
func writePeople(path string, opts Options) error {
	hash, err := password.Hash(rand.Reader, StudentPassword)
	if err != nil {
		return err
	}
	type user struct {
		Name  string `json:"name"`
		Email string `json:"email"`
		Role  string `json:"role"`
		Hash  string `json:"password_hash"`
	}
	type group struct {
		Name     string   `json:"name"`
		Members  []uint64 `json:"members"`
		Teachers []uint64 `json:"teachers"`
	}
	users := []user{{"Teacher", TeacherEmail, "teacher", hash}}
	var classes []group
	classSize := cmp.Or(opts.ClassSize, 500)
	for i := range opts.Students {
		if i%classSize == 0 {
			classes = append(classes, group{Name: fmt.Sprintf("Class %d", i/classSize+1), Teachers: []uint64{1}})
		}
		users = append(users, user{fmt.Sprintf("Student %d", i), StudentEmail(i), "student", hash})
		class := &classes[len(classes)-1]
		class.Members = append(class.Members, uint64(FirstStudent+i))
	}
	b, err := json.Marshal(map[string]any{"users": users, "groups": classes})
	if err != nil {
		return err
	}
	return os.WriteFile(path, b, 0o600)
}

// Up starts the nodes that do not run, waits until the cluster is healthy, and signs the
// administrator in.
func (c *Cluster) Up(ctx context.Context) error {
	for _, n := range c.Nodes {
		if n.proc == nil || n.proc.Ended() {
			if err := n.Start(); err != nil {
				return err
			}
		}
	}
	return c.Healthy(ctx)
}

// Reopen stops all nodes and starts them with an empty file of people, so that nothing of their set-up is in memory.
func (c *Cluster) Reopen(ctx context.Context) error {
	for _, n := range c.Nodes {
		if _, _, err := n.Stop(ctx); err != nil {
			return err
		}
	}
	if err := os.WriteFile(filepath.Join(c.opts.Dir, peopleFile), []byte("{}"), 0o600); err != nil {
		return err
	}
	return c.Up(ctx)
}

// Healthy waits until every running node can decide check-ins, all agree on the leader, and none
// lags.
func (c *Cluster) Healthy(ctx context.Context) error { return c.healthy(ctx, 0) }

// Ready waits until a cluster under load is healthy. Its followers may lag a little.
func (c *Cluster) Ready(ctx context.Context) error { return c.healthy(ctx, maxLoadedLag) }

// maxLoadedLag is how many events a follower may lag under load. The nodes know each other's
// position as of half a second ago.
const maxLoadedLag = 500

func (c *Cluster) healthy(ctx context.Context, lag uint64) error {
	if c.Admin.Token == "" {
		if err := api.Await(ctx, func() error { return errors.Join(c.nodeError(), c.SignIn(ctx)) }); err != nil {
			return err
		}
	}
	nodes := map[string]api.Client{}
	for _, n := range c.Nodes {
		nodes[n.ID] = c.At(n)
	}
	down := func(id string) bool { return c.Node(id).Down() }
	return api.Await(ctx, func() error {
		if err := c.nodeError(); err != nil {
			return err
		}
		return api.Healthy(ctx, nodes, down, lag)
	})
}

// SignIn signs the administrator in when the first node is ready. An earlier attempt would count as
// a failed sign-in.
func (c *Cluster) SignIn(ctx context.Context) error {
	resp, err := c.Admin.Do(ctx, "GET", "/readyz", "", nil)
	if err == nil && resp.Status != 200 {
		err = fmt.Errorf("%s is not ready: %s", c.Nodes[0].ID, resp)
	}
	if err == nil {
		c.Admin, err = c.Admin.SignIn(ctx, AdminEmail, AdminPassword)
	}
	return err
}

// AddMachine adds an attendance machine, sets the PIN of each student to the id, and waits until all nodes have both.
func (c *Cluster) AddMachine(ctx context.Context, serial string) error {
	machine := map[string]string{"name": "Machine", "scope": "machine", "serial": serial}
	err := c.Admin.Call(ctx, "POST", "/api/v1/tokens", api.NewKey(), machine, nil)
	for id := FirstStudent; id < FirstStudent+c.opts.Students && err == nil; id++ {
		path := fmt.Sprintf("/api/v1/users/%d/identifiers/machine_pin", id)
		err = c.Admin.Call(ctx, "PUT", path, api.NewKey(), map[string]string{"value": strconv.Itoa(id)}, nil)
	}
	return cmp.Or(err, c.Healthy(ctx))
}

// nodeError returns an error if a node has ended with an error.
func (c *Cluster) nodeError() error {
	for _, n := range c.Nodes {
		if n.proc != nil && n.proc.Ended() && n.proc.code > 0 {
			return fmt.Errorf("%s ended with code %d: %s", n.ID, n.proc.code, lastLine(n.proc.Stderr.String()))
		}
	}
	return nil
}

func lastLine(s string) string {
	s = strings.TrimRight(s, "\n")
	return s[strings.LastIndexByte(s, '\n')+1:]
}

// At returns the administrator's client of a node.
func (c *Cluster) At(n *Node) api.Client { return c.Admin.At(n.URL) }

// Node returns the node with a name, or nil.
func (c *Cluster) Node(id string) *Node {
	for _, n := range c.Nodes {
		if n.ID == id {
			return n
		}
	}
	return nil
}

// URLs returns the addresses of the HTTP API of all nodes.
func (c *Cluster) URLs() []string {
	var out []string
	for _, n := range c.Nodes {
		out = append(out, n.URL)
	}
	return out
}

// Leader waits until a node reports that it leads, ignoring the node named except, and returns the
// leader and the other nodes.
func (c *Cluster) Leader(ctx context.Context, except string) (leader *Node, others []*Node, err error) {
	err = api.Await(ctx, func() error {
		for _, n := range c.Nodes {
			if n.ID == except || n.Down() {
				continue
			}
			short, cancel := context.WithTimeout(ctx, time.Second)
			v, err := c.At(n).Cluster(short)
			cancel()
			if err == nil && v.LeaderID == n.ID {
				leader = n
				return nil
			}
		}
		return fmt.Errorf("no leader other than %q", except)
	})
	for _, n := range c.Nodes {
		if n != leader {
			others = append(others, n)
		}
	}
	return leader, others, err
}

// Close kills all nodes.
func (c *Cluster) Close() {
	var wg sync.WaitGroup
	for _, n := range c.Nodes {
		wg.Go(n.Kill)
	}
	wg.Wait()
	c.Admin.HTTP.CloseIdleConnections()
}

// Log returns the output of all nodes.
func (c *Cluster) Log() string {
	var b strings.Builder
	for _, n := range c.Nodes {
		fmt.Fprintf(&b, "===== %s (%s) =====\n%s\n", n.ID, n.URL, n.Log())
	}
	return b.String()
}

// Start starts a process of the node.
func (n *Node) Start() error {
	if n.proc != nil {
		n.logs = append(n.logs, n.proc)
	}
	line := slices.Concat(n.wrap, []string{n.bin}, n.args)
	var err error
	n.proc, err = Start(n.ID, line[0], line[1:], n.env)
	return err
}

// Proc returns the latest process of the node.
func (n *Node) Proc() *Proc { return n.proc }

// Args returns a copy of the command line.
func (n *Node) Args() []string { return slices.Clone(n.args) }

// SetArgs sets the command line for the next start.
func (n *Node) SetArgs(args []string) { n.args = slices.Clone(args) }

// SetProgram sets the binary, and variables for its environment, for the next start.
func (n *Node) SetProgram(path string, env ...string) { n.bin, n.env = path, env }

// Down reports whether the node has no running process.
func (n *Node) Down() bool { return n.proc == nil || n.proc.Ended() }

// Kill ends the node with SIGKILL, as a power failure would.
func (n *Node) Kill() {
	if n.proc != nil {
		n.proc.Kill()
	}
}

// Freeze stops the node with SIGSTOP and waits until it has stopped.
func (n *Node) Freeze(ctx context.Context) error {
	if err := n.proc.Signal(syscall.SIGSTOP); err != nil {
		return err
	}
	return awaitStopped(ctx, n.proc.PID())
}

// Thaw continues a frozen node.
func (n *Node) Thaw() error { return n.proc.Signal(syscall.SIGCONT) }

// Stop sends SIGTERM and waits until the node has ended.
func (n *Node) Stop(ctx context.Context) (code int, took time.Duration, err error) {
	start := time.Now()
	if err := n.proc.Signal(syscall.SIGTERM); err != nil {
		return 0, 0, err
	}
	code, err = n.proc.Wait(ctx)
	return code, time.Since(start), err
}

// Log returns the output of all processes of the node.
func (n *Node) Log() string {
	var b strings.Builder
	for _, p := range append(n.logs, n.proc) {
		if p != nil {
			fmt.Fprintf(&b, "--- pid %d\n%s%s", p.PID(), p.Stdout, p.Stderr)
			if p.Ended() {
				fmt.Fprintf(&b, "--- ended, code %d\n", p.code)
			}
		}
	}
	return b.String()
}
