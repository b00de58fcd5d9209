// Package slow delays the disk syncs and the packets of unmodified programs. It requires Linux 5.19 or later.
package slow
