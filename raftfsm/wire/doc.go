// Package wire writes and reads the messages between nodes, and the prefixes of commands. Integers are little-endian. A list or a
// string is preceded by its length.
package wire
