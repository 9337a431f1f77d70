//go:build slow && !race

package property

func init() {
	full = true
	setFlag("rapid.checks", 600)
}
