package kit

import (
	"encoding/json"
	"fmt"
	"log/slog"
	"strings"
)

// Always tells Faultlab whether the property holds. If the detail names a key or an order, the
// story of a failure shows the requests that mention it.
func Always(property string, holds bool, detail string, values ...any) {
	// Faultlab reads one line, and a joined error has several.
	line := strings.ReplaceAll(fmt.Sprintf(detail, values...), "\n", "; ")
	fmt.Println("faultlab: always", property, holds, line)
}

// Sometimes tells Faultlab of an event that some run of a sweep must have. A sweep in which it
// never happens has not tested what the demo is about, so it does not pass.
func Sometimes(event string, happened bool) {
	fmt.Println("faultlab: sometimes", event, happened)
}

// An Operation is a line of a history, which Faultlab judges against the model of the scenario.
type Operation struct {
	Process string `json:"process"` // has one operation at a time, and none after an "info"
	Type    string `json:"type"`    // "invoke", then "ok", "fail" (no effect) or "info" (unknown)
	F       string `json:"f"`       // such as "read", "write" or "cas"
	Key     string `json:"key,omitempty"`
	Value   any    `json:"value"`
}

// Record prints the operation with this type.
func (o Operation) Record(kind string) {
	o.Type = kind
	line, err := json.Marshal(o)
	if err != nil {
		slog.Error("cannot record an operation", "err", err)
		return
	}
	fmt.Println(string(line))
}
