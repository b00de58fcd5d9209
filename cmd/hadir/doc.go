// Command hadir contains everything in one binary: a node, a demo of several nodes, and the tools
// to manage a cluster.
//
// Each subcommand is one struct in one file. It reads its flags, and calls the package that does the work:
// node/serve for one server, demo for the sample school, and client for the tools that use a cluster from outside.
//
// Every flag can also be set by an environment variable, HADIR_ and its name in capitals, and every
// flag that holds a secret has a variant that names a file. Exit codes: 0 success, 1 failure, 2 wrong
// usage, 3 a retired node, which must not be restarted. An error is one line on standard error that
// says what to do.
package main
