//go:build slow

package chart

import "testing"

func TestArrangeAgainChangesNoneOfManyRows(t *testing.T) { arrangeTwice(t, 3000) }
