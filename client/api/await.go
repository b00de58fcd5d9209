package api

import (
	"context"
	"fmt"
	"time"
)

// Await calls f until it returns nil. When ctx ends, it returns the last error.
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
