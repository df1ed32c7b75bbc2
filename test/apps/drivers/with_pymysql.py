import sys
from os import environ

import pymysql

connection = pymysql.connect(
    host=environ["DB_HOST"],
    port=int(environ["DB_PORT"]),
    user=environ["DB_USER"],
    password=environ["DB_PASSWORD"],
    database=environ["DB_NAME"],
    **{option: True for option in environ["SETTING"].split()},
)
cursor = connection.cursor()


def begin() -> None:
    if connection.get_autocommit():
        connection.begin()


def insert(name: str) -> int:
    cursor.execute("INSERT INTO item (name) VALUES (%s)", [name])
    return cursor.lastrowid


def read(key: int) -> str:
    cursor.execute("SELECT name FROM item WHERE id = %s", [key])
    return cursor.fetchone()[0]


def nested() -> None:
    cursor.execute("SAVEPOINT nested")
    insert("undone")
    cursor.execute("ROLLBACK TO nested")
    connection.commit()


first = insert("first")
connection.commit()
print(f"id={first}")
begin()
insert("undone")
connection.rollback()
begin()
insert("outer")
nested()
begin()
nested()
print(f"before={read(first)}", flush=True)
sys.stdin.read()
print(f"after={read(first)}")
