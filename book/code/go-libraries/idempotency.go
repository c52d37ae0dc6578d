package libraries

import (
	"context"
	"fmt"
	"net/http"
	"strings"
)

// Pay sends a payment. Make key once for each payment, and pass it to every attempt.
//
// With this header, net/http itself sends the POST again if a reused connection
// breaks before the reply. So set it only for a server that recognises repeats.
func Pay(ctx context.Context, client *http.Client, url, key, payment string) error {
	body := strings.NewReader(payment)
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, url, body)
	if err != nil {
		return err
	}
	request.Header.Set("Idempotency-Key", key)
	// By default a 302 is followed with a GET, whose 200 would pass for a payment.
	direct := *client
	direct.CheckRedirect = func(*http.Request, []*http.Request) error {
		return http.ErrUseLastResponse
	}
	reply, err := direct.Do(request)
	if err != nil {
		return fmt.Errorf("the outcome is unknown, retry with the same key: %w", err)
	}
	defer reply.Body.Close()
	if reply.StatusCode/100 != 2 {
		return fmt.Errorf("the payment was answered with %s", reply.Status)
	}
	return nil
}
