// Runs an answer in Go for the lab: a request on each line of standard input, and a reply behind a mark.
//
// It is compiled in one package with the answer, so all its names begin with "lab". The lab writes labFunctions and labGlobals.
package main

import (
	"bufio"
	"encoding/json"
	"fmt"
	"os"
	"reflect"
	"regexp"
	"runtime"
	"runtime/debug"
	"strconv"
	"sync/atomic"
	"time"
)

type labGlobal struct {
	name    string
	pointer any
}

type labRequest struct {
	Function  string
	Arguments []json.RawMessage
	Changes   []int
}

// A labDifference stands for a long list: so many items of the last one in its place, and then new ones.
type labDifference struct {
	Keep   int
	Append json.RawMessage
}

type labPlace struct {
	function string
	argument int
}

// The last long list in each place. The answer only gets copies.
var labLists = map[labPlace]reflect.Value{}

// Odd while the answer runs. The watchdog sees from it whether one call goes on and on.
var labProgress int64

func labSend(reply map[string]any) {
	text, _ := json.Marshal(reply)
	os.Stdout.WriteString("\x1e" + string(text) + "\n")
}

// labLine finds the innermost line of the answer in a stack trace.
func labLine(stack []byte) (line int) {
	if found := regexp.MustCompile(`answer\.go:(\d+)`).FindSubmatch(stack); found != nil {
		line, _ = strconv.Atoi(string(found[1]))
	}
	return line
}

// labWatch ends the program if a call takes two seconds or fills the memory, and says where it was.
func labWatch() {
	var seen int64
	var memory runtime.MemStats
	for ticks := 0; ticks < 20 && memory.HeapAlloc < 1<<29; {
		time.Sleep(100 * time.Millisecond)
		now := atomic.LoadInt64(&labProgress)
		if now == seen && now%2 == 1 {
			ticks++
			runtime.ReadMemStats(&memory)
		} else {
			ticks = 0
		}
		seen = now
	}
	stack := make([]byte, 1<<16)
	labSend(map[string]any{"problem": "endless", "line": labLine(stack[:runtime.Stack(stack, true)])})
	os.Exit(1)
}

// labPlain prepares a value for JSON. A nil slice is an empty list, and the empty value of an enum is none.
func labPlain(value reflect.Value) any {
	switch value.Kind() {
	case reflect.Pointer, reflect.Interface:
		if value.IsNil() {
			return nil
		}
		if failure, ok := value.Interface().(error); ok {
			return failure.Error()
		}
		return labPlain(value.Elem())
	case reflect.Slice:
		items := make([]any, value.Len())
		for place := range items {
			items[place] = labPlain(value.Index(place))
		}
		return items
	case reflect.Struct:
		fields := map[string]any{}
		for _, field := range reflect.VisibleFields(value.Type()) {
			if field.IsExported() {
				fields[field.Name] = labPlain(value.FieldByIndex(field.Index))
			}
		}
		return fields
	case reflect.Func, reflect.Chan:
		return nil
	case reflect.String:
		if value.Len() == 0 && value.Type().Name() != "string" {
			return nil
		}
	}
	return value.Interface()
}

// labReadList makes the list that a difference stands for.
func labReadList(place labPlace, text []byte, target reflect.Value) error {
	var difference labDifference
	if err := json.Unmarshal(text, &difference); err != nil {
		return err
	}
	if err := json.Unmarshal(difference.Append, target.Addr().Interface()); err != nil {
		return err
	}
	list := target.Slice(0, target.Len())
	if difference.Keep > 0 {
		list = reflect.AppendSlice(labLists[place].Slice(0, difference.Keep), list)
	}
	labLists[place] = list
	target.Set(reflect.MakeSlice(list.Type(), list.Len(), list.Len()))
	reflect.Copy(target, list)
	return nil
}

// labChanges says what the answer has made of a long list.
func labChanges(old, list reflect.Value) map[string]any {
	keep := 0
	for list.Type().Elem().Comparable() && keep < old.Len() && keep < list.Len() &&
		old.Index(keep).Interface() == list.Index(keep).Interface() {
		keep++
	}
	return map[string]any{"keep": keep, "append": labPlain(list.Slice(keep, list.Len()))}
}

func labCall(request labRequest) (reply map[string]any) {
	defer func() {
		if failure := recover(); failure != nil {
			reply = map[string]any{"problem": "throws", "text": fmt.Sprint(failure), "line": labLine(debug.Stack())}
		}
	}()
	function := reflect.ValueOf(labFunctions[request.Function])
	arguments := make([]reflect.Value, len(request.Arguments))
	isLong := make([]bool, len(request.Arguments))
	for place, text := range request.Arguments {
		target := reflect.New(function.Type().In(place))
		arguments[place] = target.Elem()
		for _, changed := range request.Changes {
			if changed == place {
				target = reflect.New(function.Type().In(place).Elem())
				arguments[place] = target
			}
		}
		var err error
		if isLong[place] = target.Elem().Kind() == reflect.Slice && text[0] == '{'; isLong[place] {
			err = labReadList(labPlace{request.Function, place}, text, target.Elem())
		} else {
			err = json.Unmarshal(text, target.Interface())
		}
		if err != nil {
			return map[string]any{"problem": "syntax", "text": "the types of the exercise have been changed: " + err.Error()}
		}
	}
	reply = map[string]any{}
	for _, result := range function.Call(arguments) {
		reply["result"] = labPlain(result)
	}
	changed := []any{}
	for _, place := range request.Changes {
		if isLong[place] {
			changed = append(changed, labChanges(labLists[labPlace{request.Function, place}], arguments[place].Elem()))
		} else {
			changed = append(changed, labPlain(arguments[place]))
		}
	}
	reply["changed"] = changed
	return reply
}

func (global labGlobal) state() string {
	return fmt.Sprintf("%+v", reflect.ValueOf(global.pointer).Elem())
}

func main() {
	debug.SetMaxStack(16 << 20)
	go labWatch()
	first := map[string]string{}
	for _, global := range labGlobals {
		first[global.name] = global.state()
	}
	lines := bufio.NewReader(os.Stdin)
	for {
		line, err := lines.ReadBytes('\n')
		var request labRequest
		if err != nil || json.Unmarshal(line, &request) != nil {
			return
		}
		atomic.AddInt64(&labProgress, 1)
		reply := labCall(request)
		for _, global := range labGlobals {
			if reply["problem"] == nil && global.state() != first[global.name] {
				reply = map[string]any{"problem": "global", "text": global.name}
			}
		}
		atomic.AddInt64(&labProgress, 1)
		labSend(reply)
	}
}
