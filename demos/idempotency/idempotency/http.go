package idempotency

import (
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"unicode/utf8"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
)

const (
	maxKey  = 255
	maxBody = 1 << 20
)

// Work carries out a request in tx. The body of its response is JSON.
type Work func(r *http.Request, body []byte, tx pgx.Tx) (Response, error)

// Handler demands the header Idempotency-Key, and calls work once for each key of each caller.
// The function caller says who has sent a request, which you must have authenticated before.
func Handler(db *pgxpool.Pool, caller func(*http.Request) string, work Work) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		key := r.Header.Get("Idempotency-Key")
		if key == "" || len(key) > maxKey || !utf8.ValidString(key) {
			message := fmt.Sprintf("send an Idempotency-Key of 1 to %d bytes of text", maxKey)
			http.Error(w, message, http.StatusBadRequest)
			return
		}
		body, err := io.ReadAll(http.MaxBytesReader(w, r.Body, maxBody))
		if err != nil {
			http.Error(w, "the body is incomplete or too large", http.StatusBadRequest)
			return
		}
		content := fmt.Appendf(nil, "%s %s\n%s", r.Method, r.URL.RequestURI(), body)
		request := Request{Caller: caller(r), Key: key, Content: content}
		response, err := Do(r.Context(), db, request, func(tx pgx.Tx) (Response, error) {
			response, err := work(r, body, tx)
			if err == nil && (response.Status < 200 || response.Status > 599) {
				// Once that was stored, no retry could ever be answered.
				err = fmt.Errorf("%d is not a final status of HTTP", response.Status)
			}
			return response, err
		})
		switch {
		case errors.Is(err, ErrKeyReused):
			http.Error(w, ErrKeyReused.Error(), http.StatusUnprocessableEntity)
		case err != nil:
			// The commit may have happened. Only a retry with the same key can find out.
			slog.Warn("request failed", "err", err)
			http.Error(w, "try again with the same key", http.StatusServiceUnavailable)
		default:
			w.Header().Set("Content-Type", "application/json")
			w.WriteHeader(response.Status)
			// An error here means that the caller has gone.
			_, _ = w.Write(response.Body)
		}
	})
}
