package libraries

import (
	"testing"

	"github.com/IBM/sarama"
)

// newBroker is Sarama's fake of a broker that leads twelve partitions of the topic.
func newBroker(t *testing.T, topic string, answer sarama.KError) *sarama.MockBroker {
	broker := sarama.NewMockBrokerAddr(t, 1, "127.0.0.1:0")
	t.Cleanup(broker.Close)
	metadata := sarama.NewMockMetadataResponse(t).SetBroker(broker.Addr(), 1)
	produce := sarama.NewMockProduceResponse(t)
	for partition := range int32(12) {
		metadata.SetLeader(topic, partition, 1)
		produce.SetError(topic, partition, answer)
	}
	// An empty list of versions lets the client use its own.
	broker.SetHandlerByMap(map[string]sarama.MockResponse{
		"ApiVersionsRequest":    sarama.NewMockApiVersionsResponse(t).SetApiKeys(nil),
		"InitProducerIDRequest": sarama.NewMockInitProducerIDResponse(t),
		"MetadataRequest":       metadata,
		"ProduceRequest":        produce,
	})
	return broker
}

// lastRequest returns the broker's latest request of a type, or nil.
func lastRequest[T any](broker *sarama.MockBroker) (last *T) {
	for _, exchange := range broker.History() {
		if request, ok := any(exchange.Request).(*T); ok {
			last = request
		}
	}
	return last
}
