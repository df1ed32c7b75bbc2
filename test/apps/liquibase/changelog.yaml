databaseChangeLog:
  - changeSet:
      id: books
      author: shop
      changes:
        - createTable:
            tableName: book
            columns:
              - column: { name: id, type: int, constraints: { nullable: false } }
              - column: { name: title, type: varchar(80) }
        # generated changelogs add keys afterwards
        - addPrimaryKey: { tableName: book, columnNames: id }
  - changeSet:
      id: first-book
      author: shop
      changes:
        - insert:
            tableName: book
            columns:
              - column: { name: id, valueNumeric: 1 }
              - column: { name: title, value: Os Lusíadas }
  - changeSet:
      id: stock
      author: shop
      changes:
        - addColumn:
            tableName: book
            columns:
              - column: { name: stock, type: int, valueNumeric: 5 }
