package api

import (
	"context"
	"fmt"
	"time"
)

// Await calls f every 20 ms until it returns nil, for example to wait until a node has started. If ctx ends first,
// Await returns the last error of f, wrapped as a timeout.
func Await(ctx context.Context, f func() error) error {
	ticker := time.NewTicker(20 * time.Millisecond)
	defer ticker.Stop()
	for {
		err := f()
		if err == nil {
			return nil
		}
		select {
		case <-ticker.C:
		case <-ctx.Done():
			return fmt.Errorf("timed out: %w", err)
		}
	}
}
