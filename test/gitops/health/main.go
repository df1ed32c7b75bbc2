// Reads objects as JSON from standard input, and prints for each what kstatus says, which Flux uses, and what the Lua script in the first
// argument says, on the interpreter that Argo CD uses.
package main

import (
	"encoding/json"
	"fmt"
	"log"
	"os"

	lua "github.com/yuin/gopher-lua"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	luajson "layeh.com/gopher-json"
	"sigs.k8s.io/cli-utils/pkg/kstatus/status"
)

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func argo(script string, object []byte) string {
	// Argo CD opens few libraries
	state := lua.NewState(lua.Options{SkipOpenLibs: true})
	defer state.Close()
	lua.OpenBase(state)
	value, err := luajson.Decode(state, object)
	must(err)
	state.SetGlobal("obj", value)
	must(state.DoString(script))
	return state.GetField(state.Get(-1), "status").String()
}

func main() {
	for decoder := json.NewDecoder(os.Stdin); decoder.More(); {
		var raw json.RawMessage
		must(decoder.Decode(&raw))
		object := &unstructured.Unstructured{}
		must(object.UnmarshalJSON(raw))
		result, err := status.Compute(object)
		must(err)
		fmt.Println(result.Status, argo(os.Args[1], raw))
	}
}
