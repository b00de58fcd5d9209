// Package harness runs hadir as real processes for the system tests, browser tests and benchmarks. It starts the
// processes on free loopback ports, calls them over HTTP, and kills, freezes and restarts them.
//
// It relies on the documented API, and uses server code only to hash the password in the file of sample users.
//
// # Invariants
//
//   - Each child runs in its own process group and, on Linux, exits with the test process.
//   - Pids can be reused, so a process is signaled only if it has not been reaped, or if its start time has been
//     verified.
//   - Calls wait for a condition with a deadline, and never sleep for a fixed time.
package harness
