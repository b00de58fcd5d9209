package logs

import (
	"regexp"
	"sync"
)

// maxCauses bounds the memory of an Outage.
const maxCauses = 32

// varyingParts matches port numbers and quoted text. Each attempt uses another local port, and an error may quote the
// random bytes of a greeting in another protocol.
var varyingParts = regexp.MustCompile(`:[0-9]+|"(\\.|[^"\\])*"`)

// Outage remembers why a target has failed since it last worked, so that the caller logs each cause once. The zero
// value is ready for use, and is safe for concurrent use.
type Outage struct {
	mu     sync.Mutex
	causes map[string]bool
}

// IsNew records a cause, and reports whether it is new in this outage. It ignores port numbers and quoted text.
func (o *Outage) IsNew(cause string) bool {
	cause = varyingParts.ReplaceAllString(cause, "")
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.causes[cause] {
		return false
	}
	if o.causes == nil || len(o.causes) == maxCauses {
		o.causes = make(map[string]bool)
	}
	o.causes[cause] = true
	return true
}

// End forgets all causes, and reports whether there was an outage.
func (o *Outage) End() bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	hadFailed := len(o.causes) > 0
	o.causes = nil
	return hadFailed
}
