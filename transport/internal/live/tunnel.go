package live

// Tunnels carries subscriptions that this server cannot serve to an upstream.
type Tunnels interface{}

// tunnel is the part of a subscription that an upstream serves.
type tunnel struct{}
