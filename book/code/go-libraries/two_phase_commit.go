package libraries

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"
)

// Prepare asks a bank for its vote on the transaction that is open on conn.
// The server needs max_prepared_transactions, which is 0 by default.
//
// If a statement of the transaction has failed, PostgreSQL rolls back and returns
// no error. Only the command's tag tells that no from a yes.
func Prepare(ctx context.Context, conn *pgx.Conn, transfer uint64, bank uint8) error {
	// This statement takes no parameters, so the name is made of numbers only.
	prepare := fmt.Sprintf("PREPARE TRANSACTION 'transfer-%d-%d'", transfer, bank)
	tag, err := conn.Exec(ctx, prepare)
	if err != nil {
		return err
	}
	if tag.String() != "PREPARE TRANSACTION" {
		return fmt.Errorf("bank%d votes no: %s", bank, tag)
	}
	return nil
}
