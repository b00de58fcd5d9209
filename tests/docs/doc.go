// Package docs has no code. Its tests compare the manual with the program and with the files of the repository.
package docs
