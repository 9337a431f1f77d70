package s3store

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"net/http"
	"net/url"
	"os"
	"strings"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/aws/ratelimit"
	"github.com/aws/aws-sdk-go-v2/aws/retry"
	v4 "github.com/aws/aws-sdk-go-v2/aws/signer/v4"
	awshttp "github.com/aws/aws-sdk-go-v2/aws/transport/http"
	"github.com/aws/aws-sdk-go-v2/config"
	"github.com/aws/aws-sdk-go-v2/credentials"
	"github.com/aws/aws-sdk-go-v2/credentials/ec2rolecreds"
	"github.com/aws/aws-sdk-go-v2/feature/ec2/imds"
	"github.com/aws/aws-sdk-go-v2/service/s3"
	"github.com/aws/smithy-go/logging"
)

// Config says where a store is.
type Config struct {
	Bucket string // it must exist
	Prefix string // the directory in the bucket, such as "usher/2027"; empty: the whole bucket
	// Endpoint is the service's URL. Empty means $AWS_ENDPOINT_URL_S3, $AWS_ENDPOINT_URL, or else Amazon S3.
	Endpoint string
	// Region is the bucket's. Empty means $AWS_REGION, the region of the AWS profile, or else us-east-1.
	Region string
	// PathStyle puts the bucket into the path of requests instead of the host name. nil means true, except for Amazon S3.
	PathStyle *bool
	// AccessKeyID and SecretAccessKey are static credentials. Without them the SDK looks in $AWS_ACCESS_KEY_ID and
	// $AWS_SECRET_ACCESS_KEY, in the AWS profile, and for a role. It asks for an EC2 instance's role only if the store is at
	// Amazon.
	AccessKeyID, SecretAccessKey string
	// Timeout bounds one call with its retries; 0 means a minute. A request whose response has not begun after a sixth of
	// it is retried.
	Timeout time.Duration
}

// ErrNoCredentials is returned by [New] for a store outside Amazon if no credentials are configured.
var ErrNoCredentials = errors.New("no credentials for the store: set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY")

// New returns a store. It sends no request, so it succeeds while the service is down.
func New(ctx context.Context, c Config) (*Store, error) {
	c.Endpoint = cmp.Or(c.Endpoint, os.Getenv("AWS_ENDPOINT_URL_S3"), os.Getenv("AWS_ENDPOINT_URL"))
	c.Timeout = cmp.Or(c.Timeout, time.Minute)
	if err := c.validate(); err != nil {
		return nil, err
	}
	loaded, err := config.LoadDefaultConfig(ctx, c.loadOptions()...)
	if err != nil {
		return nil, fmt.Errorf("the AWS configuration: %w", err)
	}
	if !c.atAmazon() && aws.IsCredentialsProvider(loaded.Credentials, (*ec2rolecreds.Provider)(nil)) { // the SDK's last resort
		return nil, ErrNoCredentials
	}
	s := &Store{bucket: c.Bucket, timeout: c.Timeout, client: s3.NewFromConfig(loaded, c.clientOptions)}
	if prefix := strings.Trim(c.Prefix, "/"); prefix != "" {
		s.prefix = prefix + "/"
	}
	return s, nil
}

func (c *Config) validate() error {
	switch {
	case c.Bucket == "" || strings.ContainsAny(c.Bucket, "/: "):
		return fmt.Errorf("%q is not the name of a bucket", c.Bucket)
	case strings.HasSuffix(c.Bucket, "--x-s3"):
		return errors.New("a directory bucket does not list its objects in order: use a general purpose bucket")
	case !isValidPrefix(c.Prefix):
		return fmt.Errorf("the prefix %q has a part that is empty or only dots", c.Prefix)
	case c.Endpoint != "" && !isPlainURL(c.Endpoint):
		return errors.New("the endpoint must be a URL without credentials, such as https://s3.example.com")
	case (c.AccessKeyID == "") != (c.SecretAccessKey == ""):
		return errors.New("an access key needs both its id and its secret")
	case c.Timeout < 0:
		return fmt.Errorf("the timeout %v is negative", c.Timeout)
	}
	return nil
}

func isValidPrefix(prefix string) bool {
	prefix = strings.Trim(prefix, "/")
	if prefix == "" {
		return true
	}
	return prefix != "." && fs.ValidPath(prefix)
}

func isPlainURL(text string) bool {
	u, err := url.Parse(text)
	if err != nil {
		return false
	}
	isHTTP := u.Scheme == "http" || u.Scheme == "https"
	return isHTTP && u.Host != "" && u.User == nil
}

// atAmazon includes Amazon's regions in China.
func (c *Config) atAmazon() bool {
	if c.Endpoint == "" {
		return true
	}
	u, err := url.Parse(c.Endpoint)
	if err != nil {
		return false
	}
	host := strings.TrimSuffix(strings.ToLower(u.Hostname()), ".cn")
	return strings.HasSuffix(host, ".amazonaws.com")
}

// loadOptions gives connecting and waiting for a response each a fraction of Timeout, so that several attempts fit into one call.
func (c *Config) loadOptions() []func(*config.LoadOptions) error {
	client := awshttp.NewBuildableClient().
		WithDialerOptions(func(d *net.Dialer) { d.Timeout = c.Timeout / 12 }).
		WithTransportOptions(func(t *http.Transport) { t.ResponseHeaderTimeout = c.Timeout / 6 })
	options := []func(*config.LoadOptions) error{
		config.WithHTTPClient(client), config.WithRegion(c.Region), config.WithDefaultRegion("us-east-1"), config.WithLogger(logging.Nop{}),
	}
	if c.AccessKeyID != "" {
		options = append(options, config.WithCredentialsProvider(credentials.NewStaticCredentialsProvider(c.AccessKeyID, c.SecretAccessKey, "")))
	}
	if !c.atAmazon() {
		options = append(options, config.WithEC2IMDSClientEnableState(imds.ClientDisabled))
	}
	return options
}

func (c *Config) clientOptions(o *s3.Options) {
	if c.Endpoint != "" {
		o.BaseEndpoint = &c.Endpoint
	}
	o.UsePathStyle = !c.atAmazon()
	if c.PathStyle != nil {
		o.UsePathStyle = *c.PathStyle
	}
	if !c.atAmazon() {
		o.HTTPSignerV4 = portableSigner{o.HTTPSignerV4}
	}
	// Many compatible services reject the trailing checksums that the SDK sends by default, or ignore Expect: 100-continue.
	o.RequestChecksumCalculation = aws.RequestChecksumCalculationWhenRequired
	o.ResponseChecksumValidation = aws.ResponseChecksumValidationWhenRequired
	o.ContinueHeaderThresholdBytes = -1
	// The SDK's own backoff takes seconds, by which the backup would fall behind. The engine handles longer outages.
	o.Retryer = retry.NewStandard(func(r *retry.StandardOptions) {
		r.MaxBackoff = 100 * time.Millisecond
		r.RateLimiter = ratelimit.None
		r.Backoff = retry.NewExponentialJitterBackoff(r.MaxBackoff)
	})
}

// portableSigner leaves out two additions of the SDK that no service needs, and with which Google Cloud Storage rejects requests: the
// parameter x-id, and the signature of Accept-Encoding, a header that Google and proxies rewrite (aws/aws-sdk-go-v2#1816).
type portableSigner struct{ s3.HTTPSignerV4 }

func (s portableSigner) SignHTTP(ctx context.Context, key aws.Credentials, r *http.Request, payloadHash, service, region string, at time.Time, options ...func(*v4.SignerOptions)) error {
	query := r.URL.Query()
	query.Del("x-id")
	r.URL.RawQuery = query.Encode()
	r.Header.Del("Accept-Encoding")
	defer r.Header.Set("Accept-Encoding", "identity") // else net/http would ask for gzip
	return s.HTTPSignerV4.SignHTTP(ctx, key, r, payloadHash, service, region, at, options...)
}
