// The simulator adds this file to its program world: see enginetest.go.

package main

import "github.com/usherhq/usher/engine/enginetest"

func init() { tune = enginetest.Tune }
