package server

import (
	"errors"
	"fmt"
	"net"
	"reflect"
	"strings"
	"time"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/engine"
)

// ClusterFlags make the node part of a cluster. --join and --bootstrap-expect may be the same on all nodes, and at
// every start.
type ClusterFlags struct {
	NodeID          string        `name:"node-id" placeholder:"ID" help:"The node's id in the cluster, which never changes. Default: a random one. A node that lost its data directory needs a new id: see --replace-lost."`
	RaftListen      string        `placeholder:"ADDR" help:"Address for the other nodes of the cluster. It makes this node part of a cluster; all other cluster flags need it."`
	RaftAdvertise   string        `placeholder:"HOST:PORT" help:"Address at which other nodes reach this one. Default: --raft-listen. A name is resolved again for every connection."`
	BootstrapExpect int           `placeholder:"N" help:"How many nodes bootstrap a new cluster: the first N addresses of --join in alphabetical order, once all N nodes are up."`
	Join            []string      `placeholder:"ADDR,…" help:"The --raft-listen addresses of the cluster's nodes, this one included. Give the same list on every node."`
	Zone            string        `placeholder:"NAME" help:"The node's failure domain, e.g. a rack. The voters of a group are placed in different zones if possible."`
	ReadReplica     bool          `help:"Serve seat maps, websockets and other reads, but never vote or lead."`
	Voters          int           `placeholder:"N" help:"How many nodes vote in a group: 1, 3 or 5 (3). Fixed when the cluster is bootstrapped."`
	ReplaceAfter    time.Duration `placeholder:"D" help:"How long a voter may be unreachable before another node replaces it (10m)."`
	ReplaceLost     bool          `help:"Replace a node that lost its data. If the data directory is empty and the cluster knows the --node-id, the node joins under a new id, e.g. n1.2 for n1, and the old one is removed permanently. Refused while the old node is still reachable."`
	PeerCert        string        `placeholder:"FILE" help:"This node's certificate for connections between nodes. It names the node id. The file is read again when it changes. See usher cert."`
	PeerKey         string        `placeholder:"FILE" help:"The private key of --peer-cert."`
	PeerCA          string        `name:"peer-ca" placeholder:"FILE" help:"The CA that signed the certificates of all nodes."`
	InsecurePeers   bool          `help:"No TLS between nodes. Only allowed on loopback."`
}

// Config returns nil for a single node.
func (f *ClusterFlags) Config() (*engine.Cluster, error) {
	if f.RaftListen == "" {
		if !reflect.ValueOf(*f).IsZero() {
			return nil, errors.New("--raft-listen is missing: the other cluster flags need it")
		}
		return nil, nil
	}
	var join []string
	for _, addr := range f.Join {
		addr = strings.TrimSpace(addr)
		if addr != "" {
			join = append(join, addr)
		}
	}
	if err := f.checkTLS(); err != nil {
		return nil, err
	}
	if f.BootstrapExpect > 1 && len(join) < f.BootstrapExpect {
		return nil, fmt.Errorf("--bootstrap-expect %d: --join lists %s", f.BootstrapExpect, cli.Counted(len(join), "address"))
	}
	return &engine.Cluster{
		NodeID: f.NodeID, Listen: f.RaftListen, Advertise: f.RaftAdvertise, Join: join,
		BootstrapExpect: f.BootstrapExpect, Zone: f.Zone, ReadReplica: f.ReadReplica, Voters: f.Voters, ReplaceAfter: f.ReplaceAfter, ReplaceLost: f.ReplaceLost,
		TLS: engine.PeerTLS{CertFile: f.PeerCert, KeyFile: f.PeerKey, CAFile: f.PeerCA}, Insecure: f.InsecurePeers,
	}, nil
}

func (f *ClusterFlags) checkTLS() error {
	given := 0
	for _, file := range []string{f.PeerCert, f.PeerKey, f.PeerCA} {
		if file != "" {
			given++
		}
	}
	switch {
	case f.InsecurePeers && given > 0:
		return errors.New("--insecure-peers turns off TLS: give it, or the certificates, but not both")
	case f.InsecurePeers:
		local, err := IsLoopback(f.RaftListen)
		if err != nil {
			return fmt.Errorf("--raft-listen: %w", err)
		}
		if !local {
			return fmt.Errorf("--insecure-peers is for loopback only: whoever reaches --raft-listen %s could sell or release every seat", f.RaftListen)
		}
	case given < 3:
		return errors.New("--peer-cert, --peer-key and --peer-ca are needed between nodes (see usher cert), or --insecure-peers on loopback")
	}
	if _, _, err := net.SplitHostPort(f.RaftListen); err != nil {
		return fmt.Errorf("--raft-listen: address %q: want HOST:PORT", f.RaftListen)
	}
	return nil
}
