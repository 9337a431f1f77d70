// Package commands holds the commands that call a running server. A command is a struct of flags with a method Run, in a file
// that is named after it: usher event create is in event_create.go. resale.go is a short example, and package client makes the
// calls. The commands that run a server or work on its files are in package main.
package commands
