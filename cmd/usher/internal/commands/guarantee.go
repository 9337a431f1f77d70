package commands

// guaranteeFlag is for commands that take places off general sale.
type guaranteeFlag struct {
	Override bool `env:"-" help:"Take places even if the waiting room has promised them to admitted buyers. For a hold, it implies --counter."`
}
