package kit

import (
	"context"
	"errors"
	"math"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

func TestATakenPortIsNamed(t *testing.T) {
	taken, err := Listen("127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer taken.Close()
	address := taken.Addr().String()
	err = Serve(t.Context(), address, nil)
	if err == nil || !strings.Contains(err.Error(), "cannot listen on "+address) {
		t.Fatalf("got %v", err)
	}
}

func TestARequestInFlightOutlivesTheOrderToStop(t *testing.T) {
	listener, err := Listen("127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	served := make(chan error)
	go func() {
		served <- ServeOn(ctx, listener, Handler(func(r *http.Request) (any, error) {
			stop()
			return "done", r.Context().Err()
		}))
	}()
	var answer string
	err = Client{}.Call(t.Context(), "GET", "http://"+listener.Addr().String(), nil, &answer)
	if err := errors.Join(err, <-served); err != nil || answer != "done" {
		t.Fatalf("got %q and %v", answer, err)
	}
}

func TestAStatusReachesTheCaller(t *testing.T) {
	server := httptest.NewServer(Handler(func(r *http.Request) (any, error) {
		number, err := Body[int](r)
		if err == nil && number == 0 {
			return nil, errors.New("a secret of the server")
		}
		return number, err
	}))
	defer server.Close()
	for body, want := range map[any]int{1: 0, "one": 400, 0: 503} {
		err := Client{}.Call(t.Context(), "POST", server.URL, body, nil)
		if Code(err) != want || (err == nil) != (want == 0) {
			t.Errorf("%v: got %v, want the status %d", body, err, want)
		}
	}
}

func TestAnUnknownCommandIsRefused(t *testing.T) {
	commands := []Command{{Name: "tour"}, {Name: "shop"}}
	wants := map[string]string{"": "tour", "shop": "shop", "shob": "", "shop x": ""}
	for args, want := range wants {
		command, err := parse(commands, strings.Fields(args))
		if command.Name != want || (err == nil) != (want != "") {
			t.Errorf("%q: got %q and %v", args, command.Name, err)
		}
	}
}

func TestHandleTakesOneWholeValue(t *testing.T) {
	echo := Handle(func(_ context.Context, text string) (string, error) { return text, nil })
	for body, want := range map[string]int{
		`"a"`: 200, ``: 400, `1`: 400, `"a" "b"`: 400, "\"\xff\"": 400,
		`"a"` + strings.Repeat(" ", maxBody): 400,
	} {
		answer := httptest.NewRecorder()
		echo.ServeHTTP(answer, httptest.NewRequest("POST", "/", strings.NewReader(body)))
		if answer.Code != want || (want == 200 && answer.Body.String() != body+"\n") {
			t.Errorf("%.10q: got %d %q, want %d", body, answer.Code, answer.Body, want)
		}
	}
}

func TestAnAnswerThatCannotBeEncodedIsNoSuccess(t *testing.T) {
	answer := httptest.NewRecorder()
	handler := Handler(func(*http.Request) (any, error) { return math.NaN(), nil })
	handler.ServeHTTP(answer, httptest.NewRequest("GET", "/", nil))
	if answer.Code != http.StatusInternalServerError {
		t.Errorf("got %d", answer.Code)
	}
}

func ExampleAlways() {
	Always("it-works", false, "%v", errors.Join(errors.New("one"), errors.New("two")))
	// Output: faultlab: always it-works false one; two
}
