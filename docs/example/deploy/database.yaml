apiVersion: example.com/v1alpha1
kind: MysqlDatabase
metadata:
  name: notes
spec:
  mysql:
    name: shop
  name: notes
  users:
    - name: migrator # gets the Secret notes-migrator
      access: owner
    - name: web # gets the Secret notes-web
      access: readWrite
