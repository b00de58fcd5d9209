package harness

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"time"

	"github.com/go-sql-driver/mysql"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/tests/ports"
)

// MySQL is a database server for one test, on loopback and with its own directory. It is MariaDB, unless HADIR_MYSQLD
// has the path of a MySQL server's binary.
type MySQL struct {
	Port    int
	program string
	args    []string
	proc    *Proc
	db      *sql.DB
}

// serverKind is what differs between the two servers.
type serverKind struct {
	installer, program   string
	installArgs, runArgs []string
}

func chosenKind() serverKind {
	if path := os.Getenv("HADIR_MYSQLD"); path != "" {
		return serverKind{
			installer: path, installArgs: []string{"--initialize-insecure"},
			program: path, runArgs: []string{"--mysqlx=OFF"},
		}
	}
	return serverKind{
		installer:   "mariadb-install-db",
		installArgs: []string{"--auth-root-authentication-method=normal", "--skip-test-db"},
		program:     "mariadbd", runArgs: []string{"--innodb-log-file-size=64M"},
	}
}

// HasMySQL returns an error if the server is not installed.
func HasMySQL() error {
	kind := chosenKind()
	for _, program := range []string{kind.installer, kind.program} {
		if _, err := exec.LookPath(program); err != nil {
			return fmt.Errorf("%s is not installed", program)
		}
	}
	return nil
}

// StartMySQL creates a server in dir and starts it.
func StartMySQL(ctx context.Context, dir string) (*MySQL, error) {
	port, err := ports.Free(1)
	if err != nil {
		return nil, err
	}

	kind := chosenKind()
	common := []string{"--no-defaults", "--datadir=" + filepath.Join(dir, "data"), "--user=" + user()}
	install := exec.CommandContext(ctx, kind.installer, slices.Concat(common, kind.installArgs)...)
	if out, err := install.CombinedOutput(); err != nil {
		return nil, fmt.Errorf("%s: %w\n%s", kind.installer, err, out)
	}

	m := &MySQL{Port: port, program: kind.program}
	m.args = slices.Concat(common, kind.runArgs, []string{
		"--bind-address=127.0.0.1", fmt.Sprintf("--port=%d", port), "--socket=" + filepath.Join(dir, "s"),
		"--innodb-buffer-pool-size=64M", "--performance-schema=OFF",
	})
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
func (m *MySQL) Start(ctx context.Context) error {
	var err error
	if m.proc, err = Start("database", m.program, m.args, nil); err != nil {
		return err
	}
	return api.Await(ctx, func() error {
		if m.proc.Ended() {
			return fmt.Errorf("%s ended: %s", m.program, lastLine(m.proc.Stderr.String()))
		}
		ping, cancel := context.WithTimeout(ctx, time.Second)
		defer cancel()
		return m.db.PingContext(ping)
	})
}

// Proc returns the latest process of the server.
func (m *MySQL) Proc() *Proc { return m.proc }

// Kill ends the server with SIGKILL, as a power failure would.
func (m *MySQL) Kill() { m.proc.Kill() }

// Close ends the server.
func (m *MySQL) Close() {
	if m.proc != nil {
		m.proc.Kill()
	}
	if m.db != nil {
		m.db.Close() //nolint:errcheck // the server is gone
	}
}

// DB returns a connection pool of root, without a default database.
func (m *MySQL) DB() *sql.DB { return m.db }

// Exec runs statements as root, in order.
func (m *MySQL) Exec(ctx context.Context, statements ...string) error {
	for _, s := range statements {
		if _, err := m.db.ExecContext(ctx, s); err != nil {
			return fmt.Errorf("%s: %w", s, err)
		}
	}
	return nil
}

// Sessions returns the state of each session of an account, by the session's id.
//
// It does not read information_schema.processlist, which fails on MySQL 9 while any statement contains an emoji.
func (m *MySQL) Sessions(ctx context.Context, account string) (map[string]string, error) {
	rows, err := m.db.QueryContext(ctx, "SHOW PROCESSLIST")
	if err != nil {
		return nil, err
	}
	defer rows.Close()
	columns, err := rows.Columns() // MariaDB has more columns than MySQL.
	if err != nil {
		return nil, err
	}

	row := make(map[string]*sql.NullString)
	var cells []any
	for _, name := range columns {
		row[name] = new(sql.NullString)
		cells = append(cells, row[name])
	}
	states := make(map[string]string)
	for rows.Next() {
		if err := rows.Scan(cells...); err != nil {
			return nil, err
		}
		if row["User"].String == account {
			states[row["Id"].String] = row["State"].String
		}
	}
	return states, rows.Err()
}

// EndSessions ends the sessions of an account.
func (m *MySQL) EndSessions(ctx context.Context, account string) error {
	sessions, err := m.Sessions(ctx, account)
	if err != nil {
		return err
	}
	for id := range sessions {
		const endedAlready = 1094
		if err := m.Exec(ctx, "KILL "+id); err != nil && !errors.Is(err, &mysql.MySQLError{Number: endedAlready}) {
			return err
		}
	}
	return nil
}

// Account creates a database and an account of the same name with all privileges in it, and returns
// the URL for --export-url.
func (m *MySQL) Account(ctx context.Context, name, password string) (string, error) {
	err := m.Exec(ctx,
		"CREATE DATABASE "+name,
		"CREATE USER '"+name+"'@'%' IDENTIFIED BY '"+password+"'",
		"GRANT ALL PRIVILEGES ON "+name+".* TO '"+name+"'@'%'",
	)
	return fmt.Sprintf("mysql://%s:%s@%s/%s", name, password, ports.Loopback(m.Port), name), err
}
