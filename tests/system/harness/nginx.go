package harness

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/tests/ports"
)

// NginxOptions configure nginx.
type NginxOptions struct {
	// Dir receives the configuration and the logs. Without Demo, it must contain the files of hadir dev-cert.
	Dir   string
	Nodes [3]string // the host and port of each node
	// Demo is the host and port of a demo. It selects the configuration of the demo in containers, which has no TLS and
	// passes the demo's own routes to that address.
	Demo string
	// Prefix begins the names of the nodes in /n/{name}/. It is "node-" when empty, as in Compose.
	Prefix string
	// Source is the directory of the configuration. It is deploy/nginx when empty.
	Source string
}

// Nginx is a running nginx with the configuration of deploy/nginx. Its addresses and paths are local ones.
type Nginx struct {
	URL        string // of the site
	PlainURL   string // redirects to HTTPS
	MachineURL string // for attendance machines

	Config, AccessLog, ErrorLog string // paths

	proc *Proc
}

// StartNginx starts nginx on free loopback ports, and waits until it accepts connections.
func StartNginx(ctx context.Context, o NginxOptions) (*Nginx, error) {
	port, err := ports.Free(3)
	if err != nil {
		return nil, err
	}
	site, plain := ports.Loopback(port), ports.Loopback(port+1)
	machines := ports.Loopback(port + 2)
	n := &Nginx{
		URL: "https://" + site, PlainURL: "http://" + plain, MachineURL: "http://" + machines,
		Config:    filepath.Join(o.Dir, "nginx.conf"),
		AccessLog: filepath.Join(o.Dir, "access.log"), ErrorLog: filepath.Join(o.Dir, "error.log"),
	}
	changes := append(o.nodeChanges(),
		"listen 8090 ", "listen "+machines+" ",
		"/tmp/", o.Dir+"/", "/dev/stdout", n.AccessLog, "/dev/stderr", n.ErrorLog,
	)
	if o.Demo == "" {
		changes = append(changes,
			"listen 8443 ", "listen "+site+" ", "listen 8080 ", "listen "+plain+" ",
			"/run/secrets/tls_cert", o.Dir+"/server.crt", "/run/secrets/tls_key", o.Dir+"/server.key",
			"# absen.sekolah.example", "absen.sekolah.example", // enables the example of HSTS
		)
	} else {
		n.URL = "http://" + site
		changes = append(changes,
			"listen 8088 ", "listen "+site+" ", "listen 127.0.0.1:8080", "listen "+plain, "demo:8080", o.Demo,
		)
	}

	if err := o.writeConfig(ctx, strings.NewReplacer(changes...)); err != nil {
		return nil, fmt.Errorf("cannot write the configuration of nginx: %w", err)
	}
	if err := n.start(ctx, site); err != nil {
		return nil, err
	}
	return n, nil
}

// nodeChanges returns pairs of old and new text for the addresses and the names of the nodes.
func (o NginxOptions) nodeChanges() (changes []string) {
	for i, addr := range o.Nodes {
		name := fmt.Sprintf("node-%d", i+1)
		changes = append(changes, name+":8080", addr, name+":8090", addr)
	}
	if o.Prefix != "" {
		changes = append(changes, "upstream node-", "upstream "+o.Prefix, "node-[123]", o.Prefix+"[123]")
	}
	return changes
}

// writeConfig writes the adapted configuration files. For a demo it takes the same steps as the container of nginx.
func (o NginxOptions) writeConfig(ctx context.Context, adapt *strings.Replacer) error {
	root, err := ModuleRoot()
	if err != nil {
		return err
	}
	source := cmp.Or(o.Source, filepath.Join(root, "deploy/nginx"))
	paths, err := filepath.Glob(filepath.Join(source, "*.conf"))
	if err != nil {
		return err
	}
	if o.Demo != "" {
		for _, name := range []string{"http.conf", "routes.conf"} {
			paths = append(paths, filepath.Join(root, "deploy/demo", name))
		}
	}

	for _, path := range paths {
		var text []byte
		name := filepath.Base(path)
		if o.Demo != "" {
			script := filepath.Join(root, "deploy/demo/nginx.sed")
			text, err = exec.CommandContext(ctx, "sed", "-f", script, path).Output()
		} else {
			text, err = os.ReadFile(path)
		}
		if err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
		if err := os.WriteFile(filepath.Join(o.Dir, name), []byte(adapt.Replace(string(text))), 0o600); err != nil {
			return err
		}
	}
	return nil
}

// start starts the process, and waits until it listens at addr.
func (n *Nginx) start(ctx context.Context, addr string) (err error) {
	global := "daemon off;"
	if os.Geteuid() == 0 {
		global += " user root;" // Only root can read the directory.
	}
	args := []string{"-p", filepath.Dir(n.Config), "-c", n.Config, "-g", global}
	// SIGKILL would end the master process and leave its workers running.
	n.proc, err = startWithSignal("nginx", "nginx", args, nil, syscall.SIGTERM)
	if err != nil {
		return err
	}

	err = api.Await(ctx, func() error {
		conn, err := new(net.Dialer).DialContext(ctx, "tcp", addr)
		if err != nil {
			return err
		}
		return conn.Close()
	})
	if err != nil {
		n.Close()
		return fmt.Errorf("nginx does not listen: %w\n%s", err, n.Log())
	}
	return nil
}

// Log returns the output and the error log.
func (n *Nginx) Log() string {
	logged, err := os.ReadFile(n.ErrorLog)
	if err != nil {
		logged = []byte(err.Error())
	}
	return fmt.Sprintf("===== nginx =====\n%s%s\n", n.proc.Stderr, logged)
}

// Close stops nginx with its workers, and waits until they have ended.
func (n *Nginx) Close() {
	if err := n.proc.Signal(syscall.SIGTERM); err == nil || errors.Is(err, os.ErrProcessDone) {
		<-n.proc.gone
	}
}
