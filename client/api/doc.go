// Package api is a client of hadir's HTTP API for the commands, the load generators and the tests.
//
// It uses the documented API and none of the server's packages. Do returns every response,
// whatever its status, and net/http repeats no request.
package api
