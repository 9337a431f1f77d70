module github.com/usherhq/usher/deploy/package/licenses

go 1.27.0

require (
	github.com/CycloneDX/cyclonedx-go v0.12.0
	github.com/google/licensecheck v0.3.1
)
