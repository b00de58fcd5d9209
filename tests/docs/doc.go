// Package docs checks that the manual is consistent with the binary and the repository. It contains only tests.
package docs
