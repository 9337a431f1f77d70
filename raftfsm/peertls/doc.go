// Package peertls secures the port between nodes with mutual TLS 1.3. Each certificate is signed by the cluster's CA and names
// its node. The files may be replaced at any time. The package also has the small CA behind usher cert.
//
// Nodes check only the node id in a certificate, not the address, which may change.
package peertls
