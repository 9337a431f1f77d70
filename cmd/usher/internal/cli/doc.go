// Package cli is what every command needs to talk to its user: input, output, and the values of flags.
//
//   - term.go has [Term], with a command's input, its report and its messages. Start there.
//   - table.go, grid.go, text.go and times.go format text for a screen. controls.go removes control characters from it.
//   - flag_*.go parse the values of flags: prices, times, lists in one variable, and files to read.
//   - config*.go read flags from the YAML file of --config.
//   - completion.go completes command lines in shells, and version.go identifies the build.
package cli
