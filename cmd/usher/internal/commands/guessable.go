package commands

type guessableFlag struct {
	AllowGuessable bool `env:"-" help:"Accept codes and keys that are easy to guess, such as short or consecutive ones."`
}
