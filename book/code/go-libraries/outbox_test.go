package libraries

import (
	"database/sql"
	"fmt"
	"testing"

	"github.com/IBM/sarama"
	"github.com/IBM/sarama/mocks"
)

func TestAnEventStaysUntilKafkaConfirmsIt(t *testing.T) {
	t.Parallel()
	_, db := newSchema(t)
	must(db.Exec("CREATE TABLE outbox AS SELECT 1 AS id, 'a1' AS account, '$30' AS event"))
	relay := func(broker *sarama.MockBroker) error {
		producer := must(NewRelayProducer([]string{broker.Addr()}))
		defer producer.Close()
		return RelayOldest(t.Context(), db, producer)
	}
	equal(t, "default acks", sarama.NewConfig().Producer.RequiredAcks, sarama.WaitForLocal)

	degraded := newBroker(t, "transfers", sarama.ErrNotEnoughReplicas)
	failsWith(t, "with too few replicas", relay(degraded), sarama.ErrNotEnoughReplicas)
	equal(t, "events after that", count(db, "outbox"), 1)

	healthy := newBroker(t, "transfers", sarama.ErrNoError)
	check(t, relay(healthy))
	equal(t, "acks", lastRequest[sarama.ProduceRequest](healthy).RequiredAcks, sarama.WaitForAll)
	failsWith(t, "the next round", relay(healthy), sql.ErrNoRows)
}

func TestARepeatedEventHasTheSameID(t *testing.T) {
	t.Parallel()
	_, db := newSchema(t)
	must(db.Exec("CREATE TABLE outbox AS SELECT 41 AS id, 'a1' AS account, '$30' AS event"))
	var headers []string
	record := func(message *sarama.ProducerMessage) error {
		headers = append(headers, fmt.Sprintf("%s", message.Headers))
		return nil
	}
	producer := mocks.NewSyncProducer(t, nil)
	producer.ExpectSendMessageWithMessageCheckerFunctionAndFail(record, sarama.ErrRequestTimedOut)
	producer.ExpectSendMessageWithMessageCheckerFunctionAndSucceed(record)

	err := RelayOldest(t.Context(), db, producer)
	failsWith(t, "without a confirmation", err, sarama.ErrRequestTimedOut)
	check(t, RelayOldest(t.Context(), db, producer))
	equal(t, "the headers", fmt.Sprint(headers), "[[{id 41}] [{id 41}]]")
}
