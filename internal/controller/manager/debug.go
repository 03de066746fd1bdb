package manager

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"time"

	authentication "k8s.io/client-go/kubernetes/typed/authentication/v1"
	authorization "k8s.io/client-go/kubernetes/typed/authorization/v1"
	"k8s.io/client-go/rest"
	"k8s.io/klog/v2"

	"millrace/internal/controller/config"
	"millrace/internal/controller/guard"
)

// serveDebug serves /debug until ctx is cancelled. The pages are optional, so it only logs errors.
func serveDebug(ctx context.Context, cfg config.Config, restConfig *rest.Config, host Host, pages http.Handler) error {
	if cfg.DebugBind == "" {
		return nil
	}
	err := func() error {
		listener, err := host.Listen(ctx, "tcp", cfg.DebugBind)
		if err != nil {
			return err
		}
		defer listener.Close() // in case Serve is never reached
		debugGuard, err := newDebugGuard(restConfig, cfg.Version)
		if err != nil {
			return err
		}
		// There is no WriteTimeout, because the live page streams and sets its own deadlines.
		server := &http.Server{
			Handler:           debugGuard.Wrap(pages),
			ReadHeaderTimeout: 5 * time.Second,
			IdleTimeout:       2 * time.Minute,
			MaxHeaderBytes:    32 << 10, // also limits the size of a bearer token
			BaseContext:       func(net.Listener) context.Context { return ctx },
		}
		defer context.AfterFunc(ctx, func() { server.Close() })()
		if err := server.Serve(listener); !errors.Is(err, http.ErrServerClosed) {
			return err
		}
		return nil
	}()
	if err != nil {
		klog.FromContext(ctx).Error(fmt.Errorf("--debug-bind-address=%s: %w", cfg.DebugBind, err), "Cannot start the debug server; continuing without /debug")
	}
	return nil
}

// Limit the rate of TokenReviews, so that invalid tokens cannot use up the controller's API quota.
const tokenReviewQPS, tokenReviewBurst = 5, 20

// newDebugGuard builds the authorization middleware for /debug. It has its own rate-limited
// clients, so that its requests never delay reconciles.
func newDebugGuard(restConfig *rest.Config, version string) (*guard.Guard, error) {
	restConfig = rest.CopyConfig(restConfig)
	restConfig.UserAgent, restConfig.QPS, restConfig.Burst, restConfig.RateLimiter = "millrace/"+version, tokenReviewQPS, tokenReviewBurst, nil
	tokens, err := authentication.NewForConfig(restConfig)
	if err != nil {
		return nil, fmt.Errorf("create a client for authentication.k8s.io/v1: %w", err)
	}
	access, err := authorization.NewForConfig(restConfig)
	if err != nil {
		return nil, fmt.Errorf("create a client for authorization.k8s.io/v1: %w", err)
	}
	return guard.New(tokens.TokenReviews(), access.SubjectAccessReviews()), nil
}
