// The simulator adds this file to internal/runtime/maps, so that the order of a map does not depend on addresses.

package maps

import (
	"internal/abi"
	"unsafe"
)

// SimNumber numbers objects in the order in which they became keys. It returns 0 for what is not on the heap.
var SimNumber func(unsafe.Pointer) uint64

// simHash hashes a pointer, or an interface with one, by its number instead of its address.
func simHash(typ *abi.MapType, key unsafe.Pointer, seed uintptr) uintptr {
	t := typ.Key
	words := (*[2]unsafe.Pointer)(key)
	p := &words[0]
	if t.Kind() == abi.Interface && words[0] != nil {
		t = (*abi.Type)(words[0])
		p = &words[1]
		if typ.Key.InterfaceType().NumMethod() > 0 {
			t = (*abi.ITab)(words[0]).Type
		}
	}
	if SimNumber != nil && (t.Kind() == abi.Pointer || t.Kind() == abi.Chan) {
		if n := SimNumber(*p); n != 0 {
			n = (n ^ uint64(seed)) * 0x9e3779b97f4a7c15
			return uintptr(n ^ n>>32)
		}
	}
	return typ.Hasher(key, seed)
}
