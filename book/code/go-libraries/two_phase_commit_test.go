package libraries

import (
	"testing"

	"github.com/jackc/pgx/v5"
)

func TestAFailedTransactionVotesNo(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	address, db := newSchema(t)
	must(db.Exec("CREATE TABLE accounts (balance int CHECK (balance >= 0))"))
	must(db.Exec("INSERT INTO accounts VALUES (100)"))
	const offByDefault = "pg_settings WHERE name = 'max_prepared_transactions' AND boot_val = '0'"
	equal(t, "off by default", count(db, offByDefault), 1)
	conn := must(pgx.Connect(ctx, address))
	defer conn.Close(ctx)
	withdraw := func(amount int) error {
		must(conn.Exec(ctx, "BEGIN"))
		return errorOf(conn.Exec(ctx, "UPDATE accounts SET balance = balance - $1", amount))
	}

	equal(t, "an overdraft fails", withdraw(300) != nil, true)
	check(t, errorOf(conn.Exec(ctx, "PREPARE TRANSACTION 'plain'")))
	equal(t, "prepared, despite no error", count(db, "pg_prepared_xacts"), 0)

	withdraw(300)
	equal(t, "our vote is no", Prepare(ctx, conn, 1, 1) != nil, true)

	check(t, withdraw(30))
	check(t, Prepare(ctx, conn, 2, 1))
	must(db.Exec("COMMIT PREPARED 'transfer-2-1'"))
	equal(t, "committed", count(db, "accounts WHERE balance = 70"), 1)
}
