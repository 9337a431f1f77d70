package commands

type guaranteeFlag struct {
	Override bool `env:"-" help:"Take places even if the waiting room has promised them to admitted buyers. For a hold, it implies --counter."`
}
