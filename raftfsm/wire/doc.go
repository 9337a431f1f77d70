// Package wire writes and reads the messages between nodes, and the prefixes of commands. Integers are little-endian. A list or
// a string is preceded by its length. The functions Put… append a field, and the methods of Reader read it.
package wire
