package harness

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/client/chaos/load"
	"github.com/hadir-school/hadir/tests/ports"
)

// Demo is a running hadir demo.
type Demo struct {
	Proc   *Proc
	Client api.Client // of the load balancer, signed out
	file   string
	pairs  *load.Pairs
}

// Info is the file in which the demo describes itself to scripts.
type Info struct {
	URL   string `json:"url"`
	Nodes []struct {
		ID      string `json:"id"`
		URL     string `json:"url"`
		PID     int    `json:"pid"`
		DataDir string `json:"data_dir"`
		Faults  string `json:"faults"`
	} `json:"nodes"`
	Accounts []struct {
		Email    string `json:"email"`
		Password string `json:"password"`
		Role     string `json:"role"`
	} `json:"accounts"`
	Audience string `json:"audience"` // the link at which a phone joins
}

// DemoOptions configure a demo.
type DemoOptions struct {
	Bin   string
	Nodes int
	Port  int    // the first of DemoPorts; free ones when 0
	Dir   string // a temporary directory when empty
	Info  string // path of the Info file
	Env   []string
	Serve []string // flags for each node
	// History is in days. With 0 no person has a check-in.
	History int
	Full    bool   // with SQLite, and with Redis if that is installed
	MySQL   string // URL of an empty database for the export; optional
	// BuildUI lets a binary without JavaScript build it, which downloads packages.
	BuildUI bool
}

// DemoPorts returns how many consecutive ports a demo uses: one for the load balancer, three for each node, and one for
// the Redis of a full demo. A test that opens the demo to a tunnel must also reserve a port for --outside-addr.
func DemoPorts(nodes int) int { return 1 + 3*nodes + 1 }

// StartDemo starts a demo and waits until all nodes are ready.
func StartDemo(ctx context.Context, o DemoOptions) (*Demo, error) {
	if o.Port == 0 {
		var err error
		if o.Port, err = ports.Free(DemoPorts(o.Nodes)); err != nil {
			return nil, err
		}
	}
	if err := os.Remove(o.Info); err != nil && !errors.Is(err, os.ErrNotExist) {
		return nil, err
	}
	args := []string{"demo", "--nodes", fmt.Sprint(o.Nodes), "--port", fmt.Sprint(o.Port), "--info", o.Info, "--history", fmt.Sprint(o.History)}
	if o.Dir != "" {
		args = append(args, "--dir", o.Dir)
	}
	if o.Full {
		args = append(args, "--full")
	}
	if o.MySQL != "" {
		args = append(args, "--mysql-url", o.MySQL)
	}
	if len(o.Serve) > 0 {
		args = append(append(args, "--"), o.Serve...)
	}
	// Earlier releases ignore the variable, but would refuse the flag.
	env := append([]string{fmt.Sprint("HADIR_NO_BUILD_UI=", !o.BuildUI)}, o.Env...)
	p, err := Start("demo", o.Bin, args, env)
	if err != nil {
		return nil, err
	}
	d := &Demo{Proc: p, file: o.Info, Client: api.Client{HTTP: api.NewHTTP(nil), Base: "http://" + ports.Loopback(o.Port)}, pairs: load.AllPairs(students(36))}
	return d, api.Await(ctx, func() error {
		if p.Ended() {
			return fmt.Errorf("hadir demo has ended: %s%s", p.Stdout, p.Stderr)
		}
		_, err := d.Info()
		return err
	})
}

// InfoFile returns the path of the Info file.
func (d *Demo) InfoFile() string { return d.file }

// Info reads the Info file, which changes when a node is restarted.
func (d *Demo) Info() (Info, error) {
	var info Info
	b, err := os.ReadFile(d.file)
	if err != nil {
		return info, err
	}
	return info, json.Unmarshal(b, &info)
}

// Children returns the processes of the nodes by node name.
func (d *Demo) Children() (map[string]*Child, error) {
	info, err := d.Info()
	if err != nil {
		return nil, err
	}
	out := map[string]*Child{}
	for _, n := range info.Nodes {
		if out[n.ID], err = FindChild(n.PID, filepath.Base(n.DataDir)); err != nil {
			return nil, err
		}
	}
	return out, nil
}

// SignIn signs in with the first account of a role, at the load balancer.
func (d *Demo) SignIn(ctx context.Context, role string) (api.Client, error) {
	info, err := d.Info()
	if err != nil {
		return api.Client{}, err
	}
	for _, a := range info.Accounts {
		if a.Role == role {
			return d.Client.SignIn(ctx, a.Email, a.Password)
		}
	}
	return api.Client{}, fmt.Errorf("the demo has no account of role %q", role)
}

// Load starts a load of check-ins through the load balancer, sent by an administrator.
func (d *Demo) Load(admin api.Client, cfg load.Config) *load.Load {
	cfg.URLs = []string{d.Client.Base}
	return load.Start(cfg, admin, d.pairs)
}

// Control kills, freezes, thaws or starts a node through the API of the demo.
func (d *Demo) Control(ctx context.Context, admin api.Client, node, action string) error {
	resp, err := admin.Do(ctx, "POST", "/api/v1/demo/"+node+"/"+action, "", nil)
	if err != nil {
		return err
	}
	if resp.Status < 200 || resp.Status > 299 {
		return fmt.Errorf("%s of %s: %s", action, node, resp)
	}
	return nil
}

// AwaitServing waits until the demo consists of exactly the given nodes, and the load balancer includes them all.
func (d *Demo) AwaitServing(ctx context.Context, admin api.Client, nodes ...string) error {
	return api.Await(ctx, func() error {
		var list struct{ Servers []struct{ ID, State string } }
		if err := admin.Get(ctx, "/demo/servers", &list); err != nil {
			return err
		}
		var serving []string
		for _, s := range list.Servers {
			if s.State == "serving" {
				serving = append(serving, s.ID)
			}
		}
		if len(serving) != len(list.Servers) || !slices.Equal(serving, nodes) {
			return fmt.Errorf("the servers are %v, want %v", list.Servers, nodes)
		}
		return nil
	})
}

// Log returns the output of the demo and its nodes.
func (d *Demo) Log() string {
	var b strings.Builder
	fmt.Fprintf(&b, "===== demo =====\n%s%s\n", d.Proc.Stdout, d.Proc.Stderr)
	info, err := d.Info()
	if err != nil {
		return b.String()
	}
	for _, n := range info.Nodes {
		if text, err := os.ReadFile(n.DataDir + ".log"); err == nil {
			fmt.Fprintf(&b, "===== %s =====\n%s\n", n.ID, text)
		}
	}
	return b.String()
}

// Close kills the demo. The nodes end with it, even frozen ones.
func (d *Demo) Close() {
	d.Proc.Kill()
	d.Client.HTTP.CloseIdleConnections()
}
