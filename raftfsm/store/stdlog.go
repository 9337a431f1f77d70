package store

import (
	"log"
	"os"
	"reflect"
)

// raft-wal imports capnslog, which redirects the standard logger of the whole process, and with it slog.Default, to a format of its
// own. This gives an embedding application its logger back.
func init() {
	if t := reflect.TypeOf(log.Writer()); t != nil && t.PkgPath() == "github.com/coreos/pkg/capnslog" {
		log.SetOutput(os.Stderr)
		log.SetFlags(log.LstdFlags)
	}
}
