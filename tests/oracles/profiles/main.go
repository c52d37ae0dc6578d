// Command profiles runs real libraries, and prints what an observer of them sees.
package main

import (
	"flag"
	"fmt"
	"log"
	"os"
)

var commands = map[string]func(){
	"serve":     serve,
	"call":      call,
	"hold":      hold,
	"watch":     watch,
	"reconcile": reconcile,
	"gossip":    gossip,
	"raft":      elect,
}

func main() {
	if len(os.Args) < 2 || commands[os.Args[1]] == nil {
		log.Fatal("usage: profiles serve|call|hold|watch|reconcile|gossip|raft [ARGUMENTS]")
	}
	commands[os.Args[1]]()
}

// arguments parses the command's flags, and returns the words after them.
func arguments() []string {
	check(flag.CommandLine.Parse(os.Args[2:]))
	return flag.Args()
}

// event prints a line for compare.py. Faultlab adds the time and the node.
func event(words ...any) {
	fmt.Print("event: " + fmt.Sprintln(words...))
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
