package console

import (
	"embed"
	"io/fs"
)

//go:embed dist
var dist embed.FS

func built() fs.FS {
	tree, _ := fs.Sub(dist, "dist") // the name is valid
	return tree
}
