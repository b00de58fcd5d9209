package demo

import (
	"encoding/json"
	"os"
	"slices"

	"github.com/hadir-school/hadir/internal/fsync"
)

// Info describes a running demo, for scripts.
type Info struct {
	URL      string        `json:"url"`
	Nodes    []InfoNode    `json:"nodes"`
	Accounts []InfoAccount `json:"accounts"`
	Control  *InfoControl  `json:"control,omitempty"`
	Audience string        `json:"audience,omitempty"` // the link at which a phone joins
}

// InfoControl is the URL at which scripts can kill, freeze, thaw and start nodes, even when no node
// runs: POST {url}/{node}/{action} with the token as bearer token, GET {url}/ for the states, and
// GET {url}/fell for the nodes that ended by themselves.
type InfoControl struct {
	URL   string `json:"url"`
	Token string `json:"token"`
}

// InfoNode is a node process.
type InfoNode struct {
	ID      string      `json:"id"`
	State   ServerState `json:"state"`
	URL     string      `json:"url"`
	PID     int         `json:"pid"`
	DataDir string      `json:"data_dir"`
	Faults  string      `json:"faults"` // file with the faults.State of the node
}

// ServerState describes whether the load balancer includes a node. It is independent of the node's faults.
type ServerState string

// The load balancer includes only the nodes that are serving. The others can be reached by name.
const (
	Joining ServerState = "joining"
	Serving ServerState = "serving"
	Leaving ServerState = "leaving"
)

// serving returns the nodes that the load balancer includes.
func serving(nodes []InfoNode) []InfoNode {
	return slices.DeleteFunc(slices.Clone(nodes), func(n InfoNode) bool { return n.State != Serving })
}

// InfoAccount is an account to sign in with.
type InfoAccount struct {
	Email    string `json:"email"`
	Password string `json:"password"`
	Role     string `json:"role"`
}

// ReadInfo reads the info file of a demo.
func ReadInfo(path string) (Info, error) {
	var info Info
	b, err := os.ReadFile(path)
	if err != nil {
		return info, err
	}
	return info, json.Unmarshal(b, &info)
}

// writeFile replaces a file with v as JSON, in one step. Only its owner can read it.
func writeFile(path string, v any) error {
	b, err := json.MarshalIndent(v, "", "  ")
	if err != nil {
		return err
	}
	return fsync.WriteFile(path, append(b, '\n'))
}
