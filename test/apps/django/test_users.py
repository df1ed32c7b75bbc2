"""For Django's test runner, which must leave the application's own database alone."""
from django.contrib.auth.models import User
from django.db import connection
from django.test import TransactionTestCase


class Users(TransactionTestCase):
    def test_are_written_to_the_test_database(self) -> None:
        User.objects.create(username="tester")
        self.assertEqual(User.objects.count(), 1)
        self.assertEqual(connection.settings_dict["NAME"], "test_billing")
