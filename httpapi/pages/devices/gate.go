package devices

import (
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/checkin"
)

func (s *Pages) gateRoutes() []auth.Route {
	return s.pairedRoutes[Gate](auth.GatePath, access.Gate, gateState)
}

// gateStateJSON is the state of a gate screen, which shows a changing code that phones scan to prove that they are at
// school. With Key, the screen computes the codes without a connection.
type gateStateJSON struct {
	pairedJSON
	Screen uint64 `json:"screen"`
	Key    []byte `json:"key"`
}

func gateState(r *auth.Request, tx *access.Scope, common pairedJSON) (any, error) {
	key, err := checkin.ScreenKey(tx, *r.Device)
	return gateStateJSON{common, r.Device.ID, key}, err
}
