package main

import (
	"database/sql"
	"fmt"
	"io"
	"os"

	_ "github.com/go-sql-driver/mysql"
)

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

func insert(exec func(string, ...any) (sql.Result, error), name string) int64 {
	result := must(exec("INSERT INTO item (name) VALUES (?)", name))
	return must(result.LastInsertId())
}

func nested(tx *sql.Tx) {
	must(tx.Exec("SAVEPOINT nested"))
	insert(tx.Exec, "undone")
	must(tx.Exec("ROLLBACK TO nested"))
	check(tx.Commit())
}

func main() {
	db := must(sql.Open("mysql", os.ExpandEnv("$DB_USER:$DB_PASSWORD@tcp($DB_HOST:$DB_PORT)/$DB_NAME?$SETTING")))
	defer db.Close()
	id := insert(db.Exec, "first")
	fmt.Printf("id=%d\n", id)

	tx := must(db.Begin())
	insert(tx.Exec, "undone")
	check(tx.Rollback())
	tx = must(db.Begin())
	insert(tx.Exec, "outer")
	nested(tx)
	nested(must(db.Begin()))

	byID := must(db.Prepare("SELECT name FROM item WHERE id = ?"))
	read := func() (name string) {
		check(byID.QueryRow(id).Scan(&name))
		return name
	}
	fmt.Println("before=" + read())
	must(io.ReadAll(os.Stdin))
	fmt.Println("after=" + read())
}
