// Package cli is what every command needs to talk to its user: input, output, the values of flags, the configuration file, and
// shell completion. Start at [Term].
package cli
