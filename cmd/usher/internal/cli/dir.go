package cli

import "os"

// DirOrTemporary returns dir, or a new temporary directory if dir is empty. remove deletes only a temporary one.
func DirOrTemporary(dir, prefix string) (_ string, remove func(), err error) {
	if dir != "" {
		return dir, func() {}, nil
	}
	dir, err = os.MkdirTemp("", prefix)
	return dir, func() { _ = os.RemoveAll(dir) }, err
}
