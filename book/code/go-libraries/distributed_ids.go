package libraries

import (
	"fmt"

	"github.com/google/uuid"
)

// NewOrderID returns an ID that sorts by time, and needs no worker number.
//
// uuid.New makes version 4, which is random, so new orders land all over an index.
// Version 7 ascends within one process, also after the clock has stepped back.
func NewOrderID() (string, error) {
	id, err := uuid.NewV7()
	if err != nil {
		return "", fmt.Errorf("making an order's ID: %w", err)
	}
	return id.String(), nil
}
