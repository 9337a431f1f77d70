//go:build slow && !race

package property

// With the build tag slow, property tests play their full number of rounds, except under the race detector.
func init() {
	full = true
	setFlag("rapid.checks", 600)
}
