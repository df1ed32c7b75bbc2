"""A project of Django's own applications, in a time zone other than the database's."""
import json
import os

import pymysql

pymysql.install_as_MySQLdb()
given: dict[str, str | int] = json.loads(os.environ["DATABASE"])

DATABASES = {
    "default": {
        "ENGINE": "django.db.backends.mysql",
        "NAME": given["database"],
        "HOST": given["host"],
        "PORT": given["port"],
        "USER": given["user"],
        "PASSWORD": given["password"],
    }
}
INSTALLED_APPS = [f"django.contrib.{name}" for name in ("auth", "contenttypes", "sessions", "sites", "flatpages")]
SECRET_KEY = "only for tests"
TIME_ZONE = "Europe/Lisbon"
