// Package configtest builds the controller's configuration for tests.
package configtest

import (
	"github.com/spf13/pflag"

	"millrace/internal/controller/config"
)

// FromFlags returns the configuration of a controller that starts with these arguments and an empty environment.
func FromFlags(args []string) (config.Config, error) {
	flags := pflag.NewFlagSet("millrace", pflag.ContinueOnError)
	config.AddFlags(flags)
	if err := flags.Parse(args); err != nil {
		return config.Config{}, err
	}
	cfg, _, err := config.Read(flags, func(string) string { return "" })
	return cfg, err
}
