// Package peertls secures the one port between nodes: TLS 1.3 in both directions, each side with a
// certificate that the cluster's CA signed and that names its node. The files may be replaced while
// connections go on. The package also has the small CA behind usher cert.
//
// Nodes check only the node id in a certificate, not the address. Addresses may change, and any address that leads to a
// node may be used.
package peertls
