// Package future ends the wait for a Raft future that will never be completed.
//
// When hashicorp/raft shuts down, it drops the futures of entries that are committed but not applied yet, and of leadership
// transfers that have not begun. Their Error method then blocks forever.
package future

import (
	"reflect"
	"sync"

	"github.com/hashicorp/raft"
)

// Until returns f, whose Error method now returns raft.ErrRaftShutdown at the latest when abandon is closed. It must be called
// before Error.
//
// Raft has a field for this purpose, ShutdownCh, but sets it only for some kinds of futures. The field is exported and its struct
// is not, so Until needs reflection. A future without the field is complete from the start.
func Until[F raft.Future](f F, abandon chan struct{}) F {
	pointer := reflect.ValueOf(f)
	if pointer.Kind() != reflect.Pointer {
		return f
	}
	if index := shutdownField(pointer.Type().Elem()); index != nil {
		pointer.Elem().FieldByIndex(index).Set(reflect.ValueOf(abandon))
	}
	return f
}

// fieldIndexes is a cache, since the search allocates and each log entry has a future.
var fieldIndexes sync.Map // reflect.Type → []int

// shutdownField returns nil if the future has no ShutdownCh.
func shutdownField(future reflect.Type) []int {
	if index, ok := fieldIndexes.Load(future); ok {
		return index.([]int)
	}
	field, _ := future.FieldByName("ShutdownCh")
	fieldIndexes.Store(future, field.Index)
	return field.Index
}
