// Package jsonread reads JSON documents and reports every error in them with its location.
//
// encoding/json stops at the first wrong type, accepts a key twice or in another letter case, and cannot say which of 90,000
// seats is wrong. A Reader fills structs from tables of fields, notes what does not fit, and continues, up to its limits. It
// allocates only what the structs keep.
package jsonread
