package system_test

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/tests/needs"
	"github.com/hadir-school/hadir/tests/system/harness"
)

func TestSignOutReachesEveryNode(t *testing.T) {
	t.Parallel()
	c := cluster(t)
	user, _ := c.Fresh()
	phone, laptop := signInStudent(t, c, user, c.Nodes[0]), signInStudent(t, c, user, c.Nodes[1])
	signIns := fmt.Sprintf("/api/v1/users/%d/sessions", user)
	for _, n := range c.Nodes {
		must(t, api.Await(within(t, 20*time.Second), func() error {
			var list struct{ Items []any }
			if err := phone.At(n.URL).Get(t.Context(), signIns, &list); err != nil || len(list.Items) >= 2 {
				return err
			}
			return fmt.Errorf("%s lists %v", n.ID, list.Items)
		}))
	}
	resp := do(t, phone, "DELETE", "/api/v1/session", "", nil)
	if resp.Status != 204 {
		t.Fatalf("sign-out: %s", resp)
	}
	for _, n := range c.Nodes {
		kept := do(t, laptop.At(n.URL), "GET", signIns+"?min_index="+resp.Header.Get("X-Hadir-Index"), "", nil)
		ended := do(t, phone.At(n.URL), "GET", signIns, "", nil)
		if kept.Status != 200 || ended.Status != 401 {
			t.Errorf("%s: the other session gets %s, the ended one %s", n.ID, kept, ended)
		}
	}
	check(t, c, nil)
}

func TestForgottenPasswordIsSetOnTheMachineOfANode(t *testing.T) {
	needs.Programs(t, "shell", "sh")
	t.Parallel()
	c := startCluster(t, harness.Options{Prefix: "p", Students: 1})
	const login, secret = "head@school.example", "kopi susu dingin"
	_, err := c.Admin.AddUser(within(t, 20*time.Second), api.NewKey(), api.NewUser{Name: "Head", Email: login, Role: "admin"})
	must(t, err)
	_, followers, err := c.Leader(within(t, 10*time.Second), "")
	must(t, err)
	node, dir := followers[0], t.TempDir()
	file := filepath.Join(dir, "new.password")
	must(t, errors.Join(os.Symlink(node.Dir, filepath.Join(dir, "data")), os.WriteFile(file, []byte(secret), 0o600)))

	token, err := os.ReadFile(filepath.Join(node.Dir, "local.token"))
	must(t, err)
	must(t, os.WriteFile(filepath.Join(dir, "local.token"), token[:len(token)-1], 0o600))
	for want, args := range map[string][]string{
		"wrong token":                {login, "--data-dir", dir},
		"cannot find a running node": {login, "--data-dir", t.TempDir()},
		"are " + harness.AdminEmail:  {"--data-dir", node.Dir},
		"no active user":             {"other@school.example", "--data-dir", node.Dir},
	} {
		out, err := command(t, append([]string{"user", "passwd", "--local", "--new-password-file", file}, args...)...)
		if err == nil || !strings.Contains(out, want) {
			t.Errorf("want %q: %v\n%s", want, err, out)
		}
	}

	_, err = runSection(t, "Replace a forgotten password", "", dir, "", api.Client{})
	must(t, err)
	must(t, c.At(node).Get(within(t, 20*time.Second), "/api/v1/users/1?consistency=strong", new(any)))
	_, err = c.At(node).SignIn(within(t, 20*time.Second), login, secret)
	must(t, err)
}
