package libraries

import "github.com/IBM/sarama"

// NewOrdersProducer confirms a record when all in-sync replicas have it.
//
// By default Sarama waits only for the leader, and is not idempotent. It also hashes
// a key to another partition than Java's client does, unless you choose murmur2.
func NewOrdersProducer(brokers []string) (sarama.SyncProducer, error) {
	config := sarama.NewConfig()
	config.Producer.RequiredAcks = sarama.WaitForAll
	config.Producer.Idempotent = true
	config.Net.MaxOpenRequests = 1 // Sarama requires this of an idempotent producer.
	config.Producer.Partitioner = sarama.NewMurmur2Partitioner
	config.Producer.Return.Successes = true
	return sarama.NewSyncProducer(brokers, config)
}
