package objectstore

import (
	"io/fs"
	"strings"
)

// ValidName reports whether a [Store] must accept a name.
func ValidName(name string) bool {
	const allowed = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-./"
	return name != "." && fs.ValidPath(name) && strings.Trim(name, allowed) == ""
}
