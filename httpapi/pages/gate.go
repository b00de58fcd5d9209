package pages

import "hadir/httpapi/auth"

// gateStateJSON is what a gate screen needs to show codes without a connection.
type gateStateJSON struct {
	pairedJSON
	Screen uint64 `json:"screen"`
	Key    []byte `json:"key"`
}

func gateState(r *auth.Request, tx *auth.Scope, common pairedJSON) (any, error) {
	key, err := tx.ScreenKey(*r.Device)
	return gateStateJSON{common, r.Device.ID, key}, err
}
