// Package getter stands in for github.com/hashicorp/go-getter, which would add the clients of AWS and Google Cloud to the build.
// x/upgrade calls it only from a command that checks the download links of a proposal, and simd does not have that command.
package getter

import (
	"context"
	"errors"
	"net/http"
)

type Getter any

type HttpGetter struct {
	Client                *http.Client
	XTerraformGetDisabled bool
}

type ChecksumError struct{ error }

type Client struct {
	Ctx             context.Context
	DisableSymlinks bool
	Src, Dst, Pwd   string
	Getters         map[string]Getter
}

var Getters = map[string]Getter{}

func Get(string, string) error { return errors.ErrUnsupported }

func (*Client) Get() error { return errors.ErrUnsupported }
