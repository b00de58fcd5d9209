package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"strings"
	"time"

	"golang.org/x/term"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/internal/clock"
	"github.com/hadir-school/hadir/node/local"
	"github.com/hadir-school/hadir/node/serve"
	"github.com/hadir-school/hadir/node/textfile"
)

// userCmd manages people through any node of a cluster.
type userCmd struct {
	Add    userAddCmd    `cmd:"" help:"Create a user."`
	Passwd userPasswdCmd `cmd:"" help:"Set the password of a user, by default your own, and end all sessions of that user."`
	Import userImportCmd `cmd:"" help:"Create and change users from a CSV or XLSX file. Rows with errors are listed and skipped."`
}

// newPassword is the source of a password to set: a file or the terminal, but never an argument,
// which other users of the machine can see.
type newPassword struct {
	NewPasswordFile string `help:"File with the new password. Default: ask at the terminal." placeholder:"FILE"`
}

func (n *newPassword) get(ctx context.Context, proc *process) (string, error) {
	if n.NewPasswordFile != "" {
		password, err := textfile.ReadNewPassword(n.NewPasswordFile)
		if err != nil {
			return "", fmt.Errorf("--new-password-file: %w", err)
		}
		return password, nil
	}
	first, err := proc.readPassword(ctx, "New password: ")
	if err != nil {
		return "", fmt.Errorf("%w: give --new-password-file", err)
	}
	again, err := proc.readPassword(ctx, "Repeat new password: ")
	if err != nil {
		return "", err
	}
	if first != again {
		return "", errors.New("the two passwords differ: nothing was changed")
	}
	return first, nil
}

var errInterrupted = errors.New("interrupted")

// readPassword reads a password from the terminal without showing it, until ctx ends. It opens the
// terminal itself, so that standard input and output may be files.
func readPassword(ctx context.Context, prompt string) (string, error) {
	tty, screen, err := openTerminal()
	if err != nil {
		return "", fmt.Errorf("cannot ask for a password without a terminal: %w", err)
	}
	return readPasswordFrom(ctx, tty, screen, prompt)
}

func readPasswordFrom(ctx context.Context, tty, screen *os.File, prompt string) (string, error) {
	defer tty.Close()
	defer screen.Close()
	fd := int(tty.Fd())
	state, err := term.GetState(fd)
	if err != nil {
		return "", fmt.Errorf("%s: %w", tty.Name(), err)
	}
	fmt.Fprint(screen, prompt)
	defer fmt.Fprintln(screen) // the line break that ends the password is not shown
	var password []byte
	done := make(chan error, 1)
	go func() {
		var err error
		password, err = term.ReadPassword(fd)
		done <- err
	}()
	select {
	case err := <-done:
		return string(password), err
	case <-ctx.Done(): // the read goes on until the process ends
		return "", errors.Join(errInterrupted, term.Restore(fd, state))
	}
}

// connect returns a client that is signed in, and a context for all its requests.
func (t *target) connect(proc *process, timeout time.Duration) (context.Context, context.CancelFunc, api.Client, error) {
	ctx, _ := proc.untilSignal()
	ctx, cancel := context.WithTimeout(ctx, timeout)
	c, err := t.client(ctx, t.URL)
	if err != nil {
		cancel()
		return nil, nil, c, err
	}
	return ctx, cancel, c, nil
}

// promptTimeout leaves time to type a password.
const promptTimeout = 10 * time.Minute

// userAddCmd creates a user.
type userAddCmd struct {
	target
	newPassword
	Login      string `arg:"" name:"login" help:"Email address, or another identifier with its kind: nis:12345, nip:…, login:…"`
	Name       string `arg:"" name:"name" help:"Full name, in quotation marks if it has spaces."`
	Role       string `help:"Role: student, teacher or admin." enum:"student,teacher,admin" default:"student"`
	NoPassword bool   `help:"Set no password: the user cannot sign in until one is set."`
}

// Validate checks the flags. kong, the command-line parser, calls it before Run.
func (c *userAddCmd) Validate() error {
	if c.NoPassword && c.NewPasswordFile != "" {
		return fmt.Errorf("--no-password and --new-password-file cannot be used together")
	}
	return c.access.Validate()
}

// Run implements the command.
func (c *userAddCmd) Run(proc *process) error {
	ctx, cancel, client, err := c.connect(proc, promptTimeout)
	if err != nil {
		return err
	}
	defer cancel()
	n := api.NewUser{Name: c.Name, Role: c.Role}
	if kind, value, hasKind := strings.Cut(c.Login, ":"); hasKind {
		n.Identifiers = []api.Identifier{{Kind: kind, Value: value}}
	} else {
		n.Email = c.Login
	}
	if !c.NoPassword {
		if n.Password, err = c.get(ctx, proc); err != nil {
			return err
		}
	}
	var u api.User
	key := api.NewKey()
	if err := retry(ctx, func() (err error) {
		u, err = client.AddUser(ctx, key, n)
		return err
	}); err != nil {
		return err
	}
	return c.print(proc, u, "created %d: %s <%s>, %s\n", u.ID, u.Name, c.Login, u.Role)
}

const (
	maxTries   = 5
	retryPause = time.Second
)

// retry calls f again while the cluster cannot decide, up to maxTries times. f must use
// the same idempotency key each time.
func retry(ctx context.Context, f func() error) error {
	for tries := 1; ; tries++ {
		err := f()
		if !undecided(err) || tries == maxTries || clock.Sleep(ctx, clock.System{}, retryPause, nil) != nil {
			return err
		}
	}
}

// undecided reports whether err means that the cluster cannot decide at the moment.
func undecided(err error) bool {
	p, ok := errors.AsType[*api.Problem](err)
	return ok && p.Status == http.StatusServiceUnavailable
}

// userPasswdCmd sets a password.
type userPasswdCmd struct {
	target
	newPassword
	User string `arg:"" optional:"" name:"login" help:"Email address, NIS, NISN, NIP or login of the user. Default: your own account."`

	Local   bool   `help:"Use the node on this machine without signing in, for a forgotten password. Needs access to --data-dir."`
	DataDir string `help:"Data directory of the node, for --local." default:"./data"`
}

// Run implements the command.
func (c *userPasswdCmd) Run(proc *process) error {
	if c.Local {
		return c.runLocal(proc)
	}
	ctx, cancel, client, err := c.connect(proc, promptTimeout)
	if err != nil {
		return err
	}
	defer cancel()
	user, err := client.Me(ctx)
	if err != nil {
		return err
	}
	current := ""
	if c.User == "" || user.SignsInAs(c.User) {
		if current, err = c.currentPassword(ctx, proc); err != nil {
			return err
		}
	} else {
		found := false
		if user, found, err = client.UserByLogin(ctx, c.User); err != nil {
			return err
		}
		if !found {
			return fmt.Errorf("no user signs in as %s: check the list of people", c.User)
		}
	}
	password, err := c.get(ctx, proc)
	if err != nil {
		return err
	}
	key := api.NewKey()
	if err := retry(ctx, func() error { return client.SetPassword(ctx, key, user.ID, password, current) }); err != nil {
		return err
	}
	return reportPassword(proc, cmp.Or(user.Email, user.Name))
}

func (c *userPasswdCmd) runLocal(proc *process) error {
	ctx, _ := proc.untilSignal()
	if c.User == "" {
		admins, err := local.Admins(ctx, c.DataDir)
		if err != nil {
			return &serve.UsageError{Text: "--local needs a login: " + err.Error()}
		}
		return &serve.UsageError{Text: "--local needs a login: the administrators are " + admins}
	}

	password, err := c.get(ctx, proc)
	if err != nil {
		return err
	}
	if err := local.SetPassword(ctx, c.DataDir, c.User, password); err != nil {
		return err
	}
	return reportPassword(proc, c.User)
}

func reportPassword(proc *process, user string) error {
	_, err := fmt.Fprintf(proc.stdout, "the password of %s is set; all sessions of this user have ended\n", user)
	return err
}

// currentPassword returns the password that was used to sign in, or else reads it from the
// terminal.
func (c *userPasswdCmd) currentPassword(ctx context.Context, proc *process) (string, error) {
	if c.accepted != "" {
		return c.accepted, nil
	}
	password, err := proc.readPassword(ctx, "Current password: ")
	if err != nil {
		return "", fmt.Errorf("%w: sign in with --email and --password-file", err)
	}
	return password, nil
}
