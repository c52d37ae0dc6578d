package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"demos/kit"
	"demos/kit/postgres"
	"demos/read-replicas/replicas"
)

const (
	tables = `CREATE TABLE addresses (
		customer text PRIMARY KEY, city text NOT NULL, version int NOT NULL
	);`

	// The position travels in a cookie, so it covers one browser and all instances of the shop.
	cookieName = "position"
)

// An address has the version 0 if the customer has saved none.
type address struct {
	City    string `json:"city"`
	Version int    `json:"version"`
	Server  string `json:"server"` // "primary" or "replica"
}

type shop struct {
	router *replicas.Router
}

func runShop(ctx context.Context) error {
	primary, err := postgres.Open(ctx, postgres.URL(), "read_replicas", tables)
	if err != nil {
		return err
	}
	defer postgres.Close(primary)
	replica, err := openReplica(ctx, primary)
	if err != nil {
		return err
	}
	defer postgres.Close(replica)
	router, err := replicas.New(primary, []*pgxpool.Pool{replica}, 200*time.Millisecond)
	if err != nil {
		return err
	}
	return kit.Serve(ctx, *listen, shop{router}.routes())
}

// openReplica does not wait for the server: the shop must also start while its replica is down.
func openReplica(ctx context.Context, primary *pgxpool.Pool) (*pgxpool.Pool, error) {
	url := os.Getenv("REPLICA_URL")
	if url == "" {
		return nil, errors.New("set REPLICA_URL to a standby, or use `../with postgres,replica`")
	}
	config, err := pgxpool.ParseConfig(url)
	if err != nil {
		return nil, fmt.Errorf("REPLICA_URL is not valid: %w", err)
	}
	like := primary.Config().ConnConfig
	config.ConnConfig.RuntimeParams["search_path"] = like.RuntimeParams["search_path"]
	config.ConnConfig.ConnectTimeout = like.ConnectTimeout
	return pgxpool.NewWithConfig(ctx, config)
}

func (s shop) routes() http.Handler {
	mux := http.NewServeMux()
	mux.Handle("PUT /addresses/{customer}", withSession(s.save))
	mux.Handle("GET /addresses/{customer}", withSession(s.show))
	return mux
}

// withSession takes the position from the cookie, and puts the new one there.
func withSession(handle func(*http.Request, *replicas.Position) (address, error)) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		kit.Handler(func(r *http.Request) (any, error) {
			var session replicas.Position
			if cookie, err := r.Cookie(cookieName); err == nil {
				if session, err = replicas.ParsePosition(cookie.Value); err != nil {
					return nil, kit.Status(http.StatusBadRequest, "the cookie: %v", err)
				}
			}
			answer, err := handle(r, &session)
			if err != nil {
				return nil, err
			}
			http.SetCookie(w, &http.Cookie{Name: cookieName, Value: session.String(), Path: "/"})
			return answer, nil
		}).ServeHTTP(w, r)
	})
}

func (s shop) save(r *http.Request, session *replicas.Position) (a address, err error) {
	const upsert = `INSERT INTO addresses VALUES ($1, $2, 1) ON CONFLICT (customer)
		DO UPDATE SET city = $2, version = addresses.version + 1 RETURNING version`
	ctx := r.Context()
	a = address{City: r.FormValue("city"), Server: "primary"}
	*session, err = s.router.Write(ctx, func(tx pgx.Tx) error {
		return tx.QueryRow(ctx, upsert, r.PathValue("customer"), a.City).Scan(&a.Version)
	})
	return a, err
}

func (s shop) show(r *http.Request, session *replicas.Position) (a address, err error) {
	const query = `SELECT coalesce(city, ''), coalesce(version, 0),
			CASE WHEN pg_is_in_recovery() THEN 'replica' ELSE 'primary' END
		FROM (VALUES ($1)) AS wanted (customer) LEFT JOIN addresses USING (customer)`
	needs := *session
	if *anyReplica {
		// This is the mistake, and what plain read/write splitting does. It works as long as the
		// replica is quicker than the customer's next request.
		needs = 0
	}
	read := func(ctx context.Context, conn *pgx.Conn) error {
		row := conn.QueryRow(ctx, query, r.PathValue("customer"))
		return row.Scan(&a.City, &a.Version, &a.Server)
	}
	*session, err = s.router.Read(r.Context(), needs, read)
	return a, err
}
