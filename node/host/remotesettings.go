package host

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
)

// A host, a machine that runs many schools, stores its Settings on the remote, the off-site folder with the schools'
// backups ("copies"). A restore on a new machine then needs only that folder and the operator's key.

// storedSettings is the content of hostFile.
//
// A restore takes the remote over with a claim, a file that makes the former host stop writing. hadir 0.5.0 ignores
// claims, but it writes nothing to a remote whose settings it cannot decode. So a restored host stores its settings
// inside a JSON array, which locks out a replaced host of that version.
type storedSettings struct {
	settings   Settings
	isRestored bool // the host took the remote over by a restore
}

// MarshalJSON implements json.Marshaler.
func (s *storedSettings) MarshalJSON() ([]byte, error) {
	if s.isRestored {
		return json.Marshal([]Settings{s.settings})
	}
	return json.Marshal(s.settings)
}

// UnmarshalJSON implements json.Unmarshaler.
func (s *storedSettings) UnmarshalJSON(text []byte) error {
	s.isRestored = bytes.HasPrefix(text, []byte("["))
	if s.isRestored {
		return json.Unmarshal(text, &[1]*Settings{&s.settings})
	}
	return json.Unmarshal(text, &s.settings)
}

func (r *remote) readSettings(ctx context.Context) (Settings, error) {
	var s storedSettings
	err := r.readSealed(ctx, hostFile, &s)
	if errors.Is(err, errMissing) {
		return Settings{}, fmt.Errorf("%s has no copies of a host: give the folder of hadir host init", r.place)
	}
	return s.settings, err
}

// storeSettings stores the settings unless the remote has them. It refuses a remote with another operator's copies.
func (r *remote) storeSettings(ctx context.Context, s Settings) error {
	next := storedSettings{settings: s, isRestored: r.claim.term > firstTerm}
	var stored storedSettings
	err := r.readSealed(ctx, hostFile, &stored)
	if err == nil && stored == next {
		return nil
	}
	// The stored settings are missing or unreadable. Overwrite them only if the copies belong to this operator.
	if isUnusable(err) {
		err = r.checkKey(ctx)
	}
	if err != nil {
		return err
	}
	return r.writeSealed(ctx, hostFile, &next)
}

// checkKey returns an error if the remote's copies belong to another operator. It tries the operator's key on each
// school's last complete copy, and one success is enough. A remote without complete copies passes.
func (r *remote) checkKey(ctx context.Context) error {
	copies, err := r.list(ctx)
	if err != nil {
		return err
	}

	var refusal error
	for school, names := range copies {
		completed := complete(names)
		if len(completed) == 0 {
			continue
		}
		err := r.readSealed(ctx, schoolFile(school, slices.Max(completed)+sealedSuffix), new(secrets))
		if !errors.Is(err, errSealed) {
			return err
		}
		refusal = r.refuseAsForeign()
	}
	return refusal
}

// refuseAsForeign returns the error for a remote that another host uses.
func (r *remote) refuseAsForeign() error {
	return fmt.Errorf("%s has the schools of another host: run hadir host restore, or give another folder", r.place)
}
