package storetest

import (
	"errors"
	"os"
	"strings"
)

// The credentials that [IsolateAWS] sets.
const (
	AccessKeyID     = "key"
	SecretAccessKey = "secret"
)

// IsolateAWS replaces the AWS settings of this process and its children, so that a test never uses the developer's account,
// Amazon's endpoints or an instance metadata service. Call it in TestMain. Each store still needs its own endpoint.
func IsolateAWS() (err error) {
	for _, v := range os.Environ() {
		if name, _, _ := strings.Cut(v, "="); strings.HasPrefix(name, "AWS_") {
			err = errors.Join(err, os.Unsetenv(name))
		}
	}
	for name, value := range map[string]string{
		"AWS_ACCESS_KEY_ID": AccessKeyID, "AWS_SECRET_ACCESS_KEY": SecretAccessKey, "AWS_ENDPOINT_URL": "http://127.0.0.1:1",
		"AWS_EC2_METADATA_DISABLED": "true", "AWS_CONFIG_FILE": os.DevNull, "AWS_SHARED_CREDENTIALS_FILE": os.DevNull,
	} {
		err = errors.Join(err, os.Setenv(name, value))
	}
	return err
}
