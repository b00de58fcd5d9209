// Package api implements a client of hadir's HTTP API for the command-line tools, the load generators and the tests.
//
// It relies only on the documented API, and imports no server packages. [Client.Do] returns every response,
// regardless of its status. The automatic retries of net/http are disabled.
package api
