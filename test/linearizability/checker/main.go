// Judges a history of operations on registers: standard input holds one JSON array, standard output gets the registers whose operations no
// single order explains. With a folder as its argument, it draws the operations of each of these registers there, as a page for a browser.
package main

import (
	"encoding/json"
	"fmt"
	"os"
	"time"

	"github.com/anishathalye/porcupine"
)

// See Operation in ../history.ts.
type operation struct {
	Client   int    `json:"client"`
	Register int    `json:"register"`
	Called   int64  `json:"called"`
	Returned *int64 `json:"returned"`
	Saw      *int64 `json:"saw"`
	Put      *int64 `json:"put"`
}

// How long one register may take. Milliseconds are usual.
const patience = time.Minute

var register = porcupine.Model{
	Init: func() any { return int64(0) },
	Step: func(state, input, _ any) (bool, any) {
		op, value := input.(operation), state.(int64)
		asSeen := op.Saw == nil || *op.Saw == value
		if op.Returned == nil {
			// Nobody knows whether it took effect. A compare-and-set that finds another value changes nothing, and a write that comes after
			// all others is seen by nobody: so "it never happened" is among the orders that are tried.
			if !asSeen {
				return true, value
			}
			return true, *op.Put
		}
		if asSeen && op.Put != nil {
			value = *op.Put
		}
		return asSeen, value
	},
	DescribeOperation: func(input, _ any) string {
		op := input.(operation)
		text := ""
		if op.Saw != nil {
			text = fmt.Sprintf("saw %d ", *op.Saw)
		}
		if op.Put != nil {
			text += fmt.Sprintf("put %d", *op.Put)
		}
		if op.Returned == nil {
			text += " (unknown)"
		}
		return text
	},
}

func main() {
	var history []operation
	if err := json.NewDecoder(os.Stdin).Decode(&history); err != nil {
		fail(err)
	}
	end := int64(0)
	for _, op := range history {
		end = max(end, op.Called+1)
		if op.Returned != nil {
			end = max(end, *op.Returned+1)
		}
	}
	byRegister := map[int][]porcupine.Operation{}
	for _, op := range history {
		returned := end // it may take effect at any later time
		if op.Returned != nil {
			returned = *op.Returned
		}
		byRegister[op.Register] = append(byRegister[op.Register],
			porcupine.Operation{ClientId: op.Client, Input: op, Call: op.Called, Return: returned})
	}
	violated := []int{}
	for number, operations := range byRegister {
		switch porcupine.CheckOperationsTimeout(register, operations, patience) {
		case porcupine.Unknown:
			fail(fmt.Errorf("register %d: no verdict within %v", number, patience))
		case porcupine.Illegal:
			violated = append(violated, number)
			if len(os.Args) > 1 {
				draw(operations, os.Args[1], number)
			}
		}
	}
	if err := json.NewEncoder(os.Stdout).Encode(violated); err != nil {
		fail(err)
	}
}

func draw(operations []porcupine.Operation, folder string, number int) {
	if err := os.MkdirAll(folder, 0o755); err != nil {
		fail(err)
	}
	_, info := porcupine.CheckOperationsVerbose(register, operations, patience)
	if err := porcupine.VisualizePath(register, info, fmt.Sprintf("%s/register-%d.html", folder, number)); err != nil {
		fail(err)
	}
}

func fail(err error) {
	fmt.Fprintln(os.Stderr, err)
	os.Exit(1)
}
