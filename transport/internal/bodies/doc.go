// Package bodies decodes the large request bodies, those of reservations and of events, into the engine's types. It checks
// their form. The engine checks what depends on the event.
package bodies
