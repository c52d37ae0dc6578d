package libraries

import (
	"context"
	"time"

	"github.com/aws/aws-lambda-go/lambda"
)

// ServeReports never returns. Open connections before you call it, so that only a
// cold start pays for them.
//
// The context's deadline is the very moment at which Lambda ends the invocation.
// Work that runs until then has no time left to clean up or to report its error.
func ServeReports(report func(ctx context.Context, month string) (string, error)) {
	lambda.Start(func(ctx context.Context, month string) (string, error) {
		if deadline, ok := ctx.Deadline(); ok {
			var cancel context.CancelFunc
			ctx, cancel = context.WithDeadline(ctx, deadline.Add(-500*time.Millisecond))
			defer cancel()
		}
		return report(ctx, month)
	})
}
