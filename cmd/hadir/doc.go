// Command hadir is an attendance system for schools. The single binary contains the server, a multi-node demo, and
// the tools that manage a cluster.
//
// Each subcommand is a struct that holds its flags and calls the package that does the work: node/serve for a server,
// demo for the sample school, and the packages under client for tools that access a cluster from outside.
//
// Every flag can also be set by an environment variable, named HADIR_ followed by the flag's name in upper case.
// Every flag that takes a secret has a variant that reads the secret from a file.
//
// An error is printed as one line on standard error, and includes a remedy. The exit codes are:
//
//	0  success
//	1  failure
//	2  invalid usage
//	3  the node is retired, and must not be restarted
package main
