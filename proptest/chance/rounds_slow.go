//go:build slow && !race

package chance

func init() {
	full = true
	setFlag("rapid.checks", 600)
}
