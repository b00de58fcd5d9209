package demo

import (
	"os/exec"
	"testing"
	"testing/fstest"
)

func TestOnlyWSLWithNATIsOutOfReachOfPhones(t *testing.T) {
	const wsl = "5.15.146.1-microsoft-standard-WSL2\n"
	for _, tc := range []struct {
		kernel, mode string
		err          error
		want         bool
	}{
		{wsl, "nat\n", nil, true},
		{wsl, "", exec.ErrNotFound, true},
		{wsl, "mirrored\n", nil, false},
		{"6.1.0-18-amd64\n", "", exec.ErrNotFound, false},
	} {
		root := fstest.MapFS{"proc/sys/kernel/osrelease": {Data: []byte(tc.kernel)}}
		if got := isBehindWSL(root, func() ([]byte, error) { return []byte(tc.mode), tc.err }); got != tc.want {
			t.Errorf("%+v: got %t", tc, got)
		}
	}
}
