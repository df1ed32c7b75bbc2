import sys
from os import environ

import django
import pymysql
from django.conf import settings
from django.db import connection, models, transaction

pymysql.install_as_MySQLdb()
login = {key: environ[f"DB_{key}"] for key in ("HOST", "PORT", "USER", "PASSWORD", "NAME")}
settings.configure(DATABASES={"default": {"ENGINE": "django.db.backends.mysql", **login}})
django.setup()
# Connect now. Otherwise Django opens and closes an extra connection to read the server's version, and the
# test takes a closed connection for a failure of the pooler.
connection.ensure_connection()


class Item(models.Model):
    name = models.TextField()

    class Meta:
        app_label = "drivers"
        db_table = "item"


@transaction.atomic
def roll_back() -> None:
    Item.objects.create(name="undone")
    transaction.set_rollback(True)


first = Item.objects.create(name="first").id
print(f"id={first}")
roll_back()
with transaction.atomic():
    Item.objects.create(name="outer")
    roll_back()
with transaction.atomic():
    roll_back()
    Item.objects.count()
print(f"before={Item.objects.get(id=first).name}", flush=True)
sys.stdin.read()
print(f"after={Item.objects.get(id=first).name}")
