package libraries

import (
	"context"
	"database/sql"
	"strconv"

	"github.com/IBM/sarama"
)

// NewRelayProducer waits for all in-sync replicas. By default Sarama waits only for
// the leader, so the relay could delete an event of which there is one copy.
func NewRelayProducer(brokers []string) (sarama.SyncProducer, error) {
	config := sarama.NewConfig()
	config.Producer.RequiredAcks = sarama.WaitForAll
	config.Producer.Return.Successes = true
	return sarama.NewSyncProducer(brokers, config)
}

// RelayOldest publishes one event, and deletes its row once Kafka has confirmed it.
// It returns sql.ErrNoRows if the outbox is empty.
func RelayOldest(ctx context.Context, db *sql.DB, producer sarama.SyncProducer) error {
	var id int64
	var account, event sarama.StringEncoder
	const oldest = "SELECT id, account, event FROM outbox ORDER BY id LIMIT 1"
	if err := db.QueryRowContext(ctx, oldest).Scan(&id, &account, &event); err != nil {
		return err
	}
	message := &sarama.ProducerMessage{Topic: "transfers", Key: account, Value: event}
	// A crash before the DELETE repeats the event, which the inbox knows by its id.
	message.Headers = []sarama.RecordHeader{
		{Key: []byte("id"), Value: strconv.AppendInt(nil, id, 10)},
	}
	if _, _, err := producer.SendMessage(message); err != nil {
		return err
	}
	_, err := db.ExecContext(ctx, "DELETE FROM outbox WHERE id = $1", id)
	return err
}
