package pages

import (
	"net/http"

	"hadir/cluster"
	"hadir/httpapi/auth"
)

// gateStateJSON is what a gate screen needs to show codes without a connection.
type gateStateJSON struct {
	pairedJSON
	Screen uint64 `json:"screen"`
	Key    []byte `json:"key"`
}

func gateState(r *auth.Request) error {
	state := gateStateJSON{Screen: r.Device.ID}
	if _, err := r.Read(cluster.Read{}, func(tx *auth.Scope) (err error) {
		state.pairedJSON = jsonPaired(r, tx)
		state.Key, err = tx.ScreenKey(*r.Device)
		return err
	}); err != nil {
		return err
	}
	r.KeepPaired()
	return r.SendJSON(http.StatusOK, state)
}
