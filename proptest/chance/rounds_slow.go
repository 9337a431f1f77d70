//go:build slow && !race

package chance

// This runs after the init of rounds.go, since the files of a package are initialized in the order of their names.
func init() {
	full = true
	setFlag("rapid.checks", 600)
}
