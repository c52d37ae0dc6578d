package replicas

import (
	"context"
	"fmt"
	"strconv"
	"strings"

	"github.com/jackc/pgx/v5/pgxpool"
)

// A Position is a place in PostgreSQL's log, an LSN. Every server has reached the position 0.
type Position uint64

// String has PostgreSQL's form, such as 16/B374D848, which fits into a cookie.
func (p Position) String() string {
	return fmt.Sprintf("%X/%X", uint32(p>>32), uint32(p))
}

// ParsePosition is the reverse of String.
func ParsePosition(text string) (Position, error) {
	highText, lowText, _ := strings.Cut(text, "/")
	high, highErr := strconv.ParseUint(highText, 16, 32)
	low, lowErr := strconv.ParseUint(lowText, 16, 32)
	if highErr != nil || lowErr != nil {
		return 0, fmt.Errorf("%q is not a position such as 16/B374D848", text)
	}
	return Position(high<<32 | low), nil
}

// position asks how far the server has come. A replica may have received more than it has
// replayed, but queries see only what is replayed.
func position(ctx context.Context, conn *pgxpool.Conn) (Position, error) {
	const query = `SELECT CASE WHEN pg_is_in_recovery()
		THEN pg_last_wal_replay_lsn() ELSE pg_current_wal_lsn() END::text`
	var text string
	if err := conn.QueryRow(ctx, query).Scan(&text); err != nil {
		return 0, fmt.Errorf("ask for the log position: %w", err)
	}
	return ParsePosition(text)
}
