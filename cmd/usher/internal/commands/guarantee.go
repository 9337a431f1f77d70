package commands

// guaranteeFlag is the flag --override of commands that take places off general sale. A waiting room can guarantee places to the
// buyers whom it has admitted, and the server then refuses to take those places unless this flag is set.
type guaranteeFlag struct {
	Override bool `env:"-" help:"Take places even if the waiting room has promised them to admitted buyers. For a hold, it implies --counter."`
}
