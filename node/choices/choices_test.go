package choices

import (
	"errors"
	"net"
	"os"
	"path/filepath"
	"reflect"
	"runtime"
	"strings"
	"testing"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func TestSetupIsNeededOnlyWithoutAWayToACluster(t *testing.T) {
	for name, tc := range map[string]struct {
		stored *Choices
		file   string
		want   bool
	}{
		"empty":                   {nil, "", true},
		"crash after the key":     {nil, keyFile, true},
		"data of a node":          {nil, "node.db", false},
		"rest of a node's data":   {&Choices{}, "snapshots", false},
		"crash before the school": {&Choices{Founding: &Founding{}}, "", false},
		"joining":                 {&Choices{Join: []string{"other:7946"}}, "", false},
		"founder without data":    {&Choices{}, "", true},
	} {
		dir := t.TempDir()
		if tc.stored != nil {
			must(t, Save(dir, *tc.stored))
		}
		if tc.file != "" {
			must(t, os.WriteFile(filepath.Join(dir, tc.file), nil, 0o600))
		}
		if got, err := NeedsSetup(dir); got != tc.want || err != nil {
			t.Errorf("%s: got %v, %v", name, got, err)
		}
	}
}

func TestDamagedChoicesStartNoSetup(t *testing.T) {
	dir := t.TempDir()
	must(t, os.WriteFile(filepath.Join(dir, choicesFile), []byte("{"), 0o600))
	if needed, err := NeedsSetup(dir); needed || err == nil || !strings.Contains(err.Error(), choicesFile) {
		t.Errorf("got %v, %v", needed, err)
	}
}

func TestCreateEndsTheSetupOnceAndKeepsAnEarlierKey(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "data")
	must(t, SavePass(dir, Pass{Addr: ":8080", Secret: "S"}))
	must(t, os.WriteFile(KeyPath(dir), []byte("earlier\n"), 0o600))
	want := Choices{Node: "n", HTTPAddr: ":8080", Founding: &Founding{School: "SMP Contoh"}}
	must(t, Create(dir, want, "first"))
	if err := Create(dir, Choices{}, "second"); !errors.Is(err, ErrSetUp) {
		t.Errorf("a second setup: %v", err)
	}
	if got, err := Load(dir); err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, %v", got, err)
	}
	if _, err := LoadPass(dir); !errors.Is(err, ErrNoPass) {
		t.Errorf("the link is still valid: %v", err)
	}
	files, err := os.ReadDir(dir)
	must(t, err)
	keys := ""
	for _, f := range files {
		info, err := f.Info()
		must(t, err)
		if info.Mode() != 0o600 && runtime.GOOS != "windows" {
			t.Errorf("%s has mode %s", f.Name(), info.Mode())
		}
		if strings.HasPrefix(f.Name(), keyFile) {
			key, err := os.ReadFile(filepath.Join(dir, f.Name()))
			must(t, err)
			keys += string(key)
		}
	}
	if keys != "first\nearlier\n" {
		t.Errorf("the keys are %q", keys)
	}
}

func TestTakenPortIsSkippedUnlessItWasGiven(t *testing.T) {
	taken, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.ParseIP(loopback)})
	must(t, err)
	defer taken.Close()
	addr := taken.Addr().(*net.TCPAddr)
	if got, err := givenOrFree("", loopback, addr.Port); err != nil || got == addr.String() {
		t.Errorf("got %s, %v", got, err)
	}
	_, err = Propose(t.TempDir(), Choices{HTTPAddr: "127.0.0.1:8080", PeerAddr: addr.String()})
	if port, ok := errors.AsType[*PortError](err); !ok || port.Addr != addr.String() {
		t.Errorf("got %v", err)
	}
}

func TestAdvertisedHostFollowsTheMachine(t *testing.T) {
	subnet := func(ip string) *net.IPNet { return &net.IPNet{IP: net.ParseIP(ip), Mask: net.CIDRMask(24, 32)} }
	nat, school := subnet("10.0.2.15"), subnet("192.168.1.7")
	docker := subnet("172.17.0.1")
	both, virtual := []*net.IPNet{nat, school}, []*net.IPNet{docker}
	for name, tc := range map[string]struct {
		stored         string
		usual, virtual []*net.IPNet
		want           string
	}{
		"nothing is stored":      {"", both, virtual, "10.0.2.15"},
		"stored address":         {"192.168.1.7", both, virtual, "192.168.1.7"},
		"stored virtual address": {"172.17.0.1", both, virtual, "172.17.0.1"},
		"stored second address":  {"192.168.1.8", []*net.IPNet{school, subnet("192.168.1.8")}, nil, "192.168.1.8"},
		"switch is off":          {"192.168.1.7", []*net.IPNet{nat}, virtual, "10.0.2.15"},
		"new lease":              {"192.168.1.99", both, virtual, "192.168.1.7"},
		"new router":             {"192.168.0.99", []*net.IPNet{school}, virtual, "192.168.1.7"},
		"only a virtual network": {"192.168.1.7", nil, virtual, "172.17.0.1"},
		"no network":             {"192.168.1.7", nil, nil, "192.168.1.7"},
		"no network or address":  {"", nil, nil, loopback},
	} {
		if got := chooseHost(tc.stored, tc.usual, tc.virtual); got != tc.want {
			t.Errorf("%s: got %s, want %s", name, got, tc.want)
		}
	}
}

func TestEveryHostNameGivesAValidNodeName(t *testing.T) {
	for hostname, want := range map[string]string{
		"PC-Lab.sekolah.example": "pc-lab-abcd",
		"Ruang Guru":             "ruangguru-abcd",
		"電腦":                     "server-abcd",
		strings.Repeat("x", 63):  strings.Repeat("x", 20) + "-abcd",
	} {
		if got := nodeName(hostname, "ABCDEF"); got != want {
			t.Errorf("%s: got %s, want %s", hostname, got, want)
		}
	}
}

func TestPackageDirectoryReplacesOnlyAMissingDefault(t *testing.T) {
	packaged := t.TempDir()
	t.Chdir(t.TempDir())
	got := []string{find(DefaultDir, packaged), find("other", packaged), find(DefaultDir, "missing")}
	must(t, os.Mkdir(DefaultDir, 0o700))
	got = append(got, find(DefaultDir, packaged))
	if want := []string{packaged, "other", DefaultDir, DefaultDir}; !reflect.DeepEqual(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
