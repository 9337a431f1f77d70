// This module has no code. It keeps the archived sources out of the module that importers of Usher download.
module github.com/usherhq/usher/released

go 1.27.0
