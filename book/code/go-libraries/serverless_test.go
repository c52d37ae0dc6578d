package libraries

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"
	"time"

	"github.com/aws/aws-lambda-go/lambda"
)

type reportFunc = func(ctx context.Context, month string) (string, error)

// marginOf invokes a function once, and returns how long before Lambda's deadline its own is.
func marginOf(t *testing.T, start func(reportFunc)) time.Duration {
	limit := time.Now().Add(time.Hour).Truncate(time.Second)
	var invoked atomic.Bool
	// This fake of Lambda's API is never closed, because lambda.Start would end the process.
	api := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch {
		case r.Method == http.MethodPost:
			w.WriteHeader(http.StatusAccepted)
		case invoked.Swap(true):
			<-r.Context().Done()
		default:
			w.Header().Set("Lambda-Runtime-Aws-Request-Id", "1")
			w.Header().Set("Lambda-Runtime-Deadline-Ms", fmt.Sprint(limit.UnixMilli()))
			io.WriteString(w, `"May"`)
		}
	}))
	t.Setenv("AWS_LAMBDA_RUNTIME_API", api.Listener.Addr().String())
	margins := make(chan time.Duration, 1)
	go start(func(ctx context.Context, _ string) (string, error) {
		deadline, _ := ctx.Deadline()
		margins <- limit.Sub(deadline)
		return "report", nil
	})
	return receive(t, margins)
}

func TestAReportEndsBeforeItsInvocation(t *testing.T) {
	equal(t, "by default", marginOf(t, func(report reportFunc) { lambda.Start(report) }), 0)
	equal(t, "ours", marginOf(t, ServeReports), 500*time.Millisecond)
}
