package localtime

// Windows has no tz database. Without this, an application that embeds the engine would know time zones only where Go is installed.
import _ "time/tzdata"
