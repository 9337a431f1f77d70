package console

import (
	"embed"
	"io/fs"
)

//go:embed dist
var dist embed.FS

// built returns the files that app/build.js has made.
func built() fs.FS {
	tree, _ := fs.Sub(dist, "dist") // the name is valid
	return tree
}
