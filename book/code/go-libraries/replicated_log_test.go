package libraries

import (
	"fmt"
	"testing"

	"github.com/IBM/sarama"
)

func TestTheProducerBehavesLikeJavas(t *testing.T) {
	t.Parallel()
	// murmur2 of the key "foobar" is -790332482, and Java's client drops the sign bit.
	const javas = (-790332482 & 0x7fffffff) % 12
	send := func(connect func([]string) (sarama.SyncProducer, error)) string {
		broker := newBroker(t, "orders", sarama.ErrNoError)
		producer := must(connect([]string{broker.Addr()}))
		defer producer.Close()
		record := &sarama.ProducerMessage{Topic: "orders", Key: sarama.StringEncoder("foobar")}
		partition, _, err := producer.SendMessage(record)
		check(t, err)
		return fmt.Sprintf("acks %d, idempotent %t, Java's partition %t",
			lastRequest[sarama.ProduceRequest](broker).RequiredAcks,
			lastRequest[sarama.InitProducerIDRequest](broker) != nil,
			partition == javas)
	}
	plain := func(brokers []string) (sarama.SyncProducer, error) {
		return sarama.NewSyncProducer(brokers, nil)
	}
	equal(t, "by default", send(plain), "acks 1, idempotent false, Java's partition false")
	equal(t, "ours", send(NewOrdersProducer), "acks -1, idempotent true, Java's partition true")
}
