package serve

import (
	"context"
	"errors"
	"net/http"
	"path/filepath"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/school/site/backups"
	"github.com/hadir-school/hadir/school/site/home"
	"github.com/hadir-school/hadir/store"
)

func TestNodeWithFlagsMakesNightlyBackupsOnceItHasData(t *testing.T) {
	t.Parallel()
	o := singleNode(t)
	o.BackupDir = t.TempDir()
	_, stop := start(t, o)
	if err := stop(); err != nil {
		t.Fatal(err)
	}
	err := store.InspectSnapshot(filepath.Join(o.DataDir, "state.db"), func(tx *store.ReadTx, _ *store.Snapshot) error {
		live, err := isLive(tx)
		if err != nil {
			return err
		}
		if live {
			t.Error("an empty school is live")
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}

	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	url, stop := start(t, o)
	err = api.Await(ctx, func() error {
		login := `{"email":"kepala@sekolah.example","password":"rahasia sekali"}`
		_, signedIn := request(t, http.MethodPost, url+"/api/v1/session", "", login)
		token, _ := signedIn["token"].(string)
		admin := api.Client{Base: url, HTTP: plainClient, Token: token}
		group := map[string]string{"name": "X-1", "kind": "class"}
		return admin.Call(t.Context(), http.MethodPost, "/api/v1/groups", api.NewKey(), group, nil)
	})
	if err := errors.Join(err, stop()); err != nil {
		t.Fatal(err)
	}

	_, stop = start(t, o)
	err = api.Await(ctx, func() error {
		if files, err := filepath.Glob(filepath.Join(o.BackupDir, "*.backup")); err != nil || len(files) == 0 {
			return errors.Join(errors.New("no backup in --backup-dir"), err)
		}
		return nil
	})
	if err := errors.Join(err, stop()); err != nil {
		t.Error(err)
	}
}

func TestRestoredCopyAdmitsNoTunnel(t *testing.T) {
	t.Parallel()
	state, err := store.OpenState(filepath.Join(t.TempDir(), "state.db"), store.Options{})
	if err != nil {
		t.Fatal(err)
	}
	defer state.Close()
	open, err := home.Item.Put(home.Settings{IsOpen: true})
	if err != nil {
		t.Fatal(err)
	}
	put := func(name string, value []byte) func(*store.Tx) error {
		return func(tx *store.Tx) error {
			tx.SetMeta(func(m *store.Meta) { m.Seq++ }) // An item's version is the number of an event.
			return tx.PutItem(attendance.Item{Name: name, Value: value, Version: tx.Meta().Seq})
		}
	}

	for _, step := range []struct {
		name   string
		change func(*store.Tx) error
		want   bool
	}{
		{"open school", put(open.Name, open.Value), true},
		{"copy", backups.MarkCopy, false},
		{"confirmed copy", put(backups.ConfirmedItem, []byte("true")), true},
	} {
		var got bool
		err := errors.Join(state.Update(step.change), state.View(func(tx *store.ReadTx) (err error) {
			got, err = admitsTunnel(tx)
			return err
		}))
		if err != nil || got != step.want {
			t.Errorf("%s: admitsTunnel = %v, %v, want %v", step.name, got, err, step.want)
		}
	}
}
