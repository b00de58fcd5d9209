package harness

import (
	"context"
	"database/sql"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"time"

	"github.com/go-sql-driver/mysql"

	"hadir/client/api"
	"hadir/tests/ports"
)

// MariaDB is a database server for one test, on loopback and with its own directory. It also stands
// in for MySQL 8.0.
type MariaDB struct {
	Port int
	dir  string
	args []string
	proc *Proc
	db   *sql.DB
}

// HasMariaDB returns an error if MariaDB is not installed.
func HasMariaDB() error {
	for _, program := range []string{"mariadb-install-db", "mariadbd"} {
		if _, err := exec.LookPath(program); err != nil {
			return fmt.Errorf("%s is not installed", program)
		}
	}
	return nil
}

// StartMariaDB creates a server in dir and starts it with additional options.
func StartMariaDB(ctx context.Context, dir string, args ...string) (*MariaDB, error) {
	port, err := ports.Free(1)
	if err != nil {
		return nil, err
	}
	data := filepath.Join(dir, "data")
	install := exec.CommandContext(ctx, "mariadb-install-db", "--no-defaults", "--datadir="+data, "--user="+user(),
		"--auth-root-authentication-method=normal", "--skip-test-db")
	if out, err := install.CombinedOutput(); err != nil {
		return nil, fmt.Errorf("mariadb-install-db: %w\n%s", err, out)
	}
	m := &MariaDB{Port: port, dir: dir}
	m.args = append([]string{
		"--no-defaults", "--user=" + user(), "--datadir=" + data, "--bind-address=127.0.0.1", fmt.Sprintf("--port=%d", port),
		"--socket=" + filepath.Join(dir, "s"), "--innodb-buffer-pool-size=64M", "--innodb-log-file-size=64M", "--performance-schema=OFF",
	}, args...)
	c := mysql.NewConfig()
	c.Net, c.Addr, c.User, c.Logger = "tcp", ports.Loopback(port), "root", &mysql.NopLogger{}
	connector, err := mysql.NewConnector(c)
	if err != nil {
		return nil, err
	}
	m.db = sql.OpenDB(connector)
	if err := m.Start(ctx); err != nil {
		m.Close()
		return nil, err
	}
	return m, nil
}

// user returns the account that the server runs as. The server refuses root unless it is named.
func user() string {
	if os.Geteuid() == 0 {
		return "root"
	}
	return os.Getenv("USER")
}

// Start starts the process of the server and waits until it accepts connections.
func (m *MariaDB) Start(ctx context.Context) error {
	var err error
	if m.proc, err = Start("mariadbd", "mariadbd", m.args, nil); err != nil {
		return err
	}
	return api.Await(ctx, func() error {
		if m.proc.Ended() {
			return fmt.Errorf("mariadbd ended: %s", lastLine(m.proc.Stderr.String()))
		}
		ping, cancel := context.WithTimeout(ctx, time.Second)
		defer cancel()
		return m.db.PingContext(ping)
	})
}

// Kill ends the server with SIGKILL, as a power failure would.
func (m *MariaDB) Kill() { m.proc.Kill() }

// Close ends the server.
func (m *MariaDB) Close() {
	if m.proc != nil {
		m.proc.Kill()
	}
	if m.db != nil {
		m.db.Close() //nolint:errcheck // the server is gone
	}
}

// DB returns a connection pool of root, without a default database.
func (m *MariaDB) DB() *sql.DB { return m.db }

// Exec runs statements as root, in order.
func (m *MariaDB) Exec(ctx context.Context, statements ...string) error {
	for _, s := range statements {
		if _, err := m.db.ExecContext(ctx, s); err != nil {
			return fmt.Errorf("%s: %w", s, err)
		}
	}
	return nil
}

// Account creates a database and an account of the same name with all privileges in it, and returns
// the URL for --export-url.
func (m *MariaDB) Account(ctx context.Context, name, password string) (string, error) {
	err := m.Exec(ctx,
		"CREATE DATABASE "+name,
		"CREATE USER '"+name+"'@'%' IDENTIFIED BY '"+password+"'",
		"GRANT ALL PRIVILEGES ON "+name+".* TO '"+name+"'@'%'",
	)
	return fmt.Sprintf("mysql://%s:%s@%s/%s", name, password, ports.Loopback(m.Port), name), err
}
