// Package kit has what the main programs of all demos need, and no pattern: commands, flags, HTTP
// and files with JSON, and the lines by which a check tells Faultlab what must hold. The package
// that a demo offers for copying never imports it.
package kit

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"log"
	"os"
	"os/signal"
	"strings"
	"syscall"
	"time"
)

// A Command is one role of a program, such as a server or its client.
type Command struct {
	Name  string
	About string
	Run   func(ctx context.Context) error
}

// Main parses the flags, and runs the command that the first argument names, or else the first
// command. Ctrl-C and SIGTERM cancel its context. If it fails, Main says why and exits with 1.
func Main(commands ...Command) {
	// Whatever collects the log adds the time, and Faultlab does too.
	log.SetFlags(0)
	flag.Usage = func() { usage(commands) }
	command, err := parse(commands, os.Args[1:])
	if err != nil {
		fmt.Fprintln(os.Stderr, "error:", err)
		flag.Usage()
		os.Exit(2)
	}

	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	// A second signal ends the program at once.
	context.AfterFunc(ctx, stop)
	err = command.Run(ctx)
	wasStopped := ctx.Err() != nil && errors.Is(err, context.Canceled)
	if err != nil && !wasStopped {
		fmt.Fprintln(os.Stderr, "error:", err)
		os.Exit(1)
	}
}

func parse(commands []Command, args []string) (Command, error) {
	name := commands[0].Name
	if len(args) > 0 && !strings.HasPrefix(args[0], "-") {
		name = args[0]
		args = args[1:]
	}
	if err := flag.CommandLine.Parse(args); err != nil {
		return Command{}, err
	}
	if flag.NArg() > 0 {
		const cure = "the command comes first, then flags"
		return Command{}, fmt.Errorf("unexpected %q: %s", flag.Arg(0), cure)
	}
	for _, command := range commands {
		if command.Name == name {
			return command, nil
		}
	}
	return Command{}, fmt.Errorf("there is no command %q", name)
}

func usage(commands []Command) {
	out := flag.CommandLine.Output()
	fmt.Fprintln(out, "Usage: go run . [COMMAND] [FLAGS]")
	fmt.Fprintf(out, "\nCommands (default: %s):\n", commands[0].Name)
	for _, command := range commands {
		fmt.Fprintf(out, "  %-12s %s\n", command.Name, command.About)
	}
	fmt.Fprintln(out, "\nFlags:")
	flag.PrintDefaults()
}

// Sleep waits for d. It returns false if ctx has ended, so a loop can begin with it.
func Sleep(ctx context.Context, d time.Duration) bool {
	select {
	case <-ctx.Done():
		return false
	case <-time.After(d):
		return ctx.Err() == nil
	}
}
