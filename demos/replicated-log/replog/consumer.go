package replog

import (
	"errors"
	"slices"
)

// Poll returns a group's next values, or none if it has had them all. Process them, and then append
// a Record with the group and next. Do that only if there were any, or an idle group fills the log.
func (b *Broker) Poll(group string) (values []string, next int, err error) {
	if next, err = b.Offset(group); err != nil {
		return nil, 0, err
	}
	// A whole batch may have nothing but the offsets of groups.
	for len(values) == 0 {
		records, err := b.Read(next)
		if len(records) == 0 {
			return nil, next, err
		}
		next += len(records)
		for _, record := range records {
			if record.Group == "" {
				values = append(values, record.Value)
			}
		}
	}
	return values, next, nil
}

// Read returns some committed records from an offset on, or none if there are none yet.
func (b *Broker) Read(from int) ([]Record, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if !b.isLeader() {
		return nil, ErrNotLeader
	}
	if from < 0 {
		return nil, errors.New("an offset cannot be negative")
	}
	return firstBatch(b.log[min(from, b.watermark):b.watermark]), nil
}

// Offset returns where a group continues: the Next of its last record, or else 0. A consumer
// appends such a record after it has processed everything before Next.
func (b *Broker) Offset(group string) (int, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if !b.isLeader() {
		return 0, ErrNotLeader
	}
	for _, record := range slices.Backward(b.log) {
		if record.Group == group {
			return record.Next, nil
		}
	}
	return 0, nil
}
