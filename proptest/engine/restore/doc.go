// Package restore tests continuous backups on real engines, with a store in memory. It restores to random moments and compares
// with a model, also with stores that are down, slow, corrupt or shared, and with nodes that fail over.
package restore
