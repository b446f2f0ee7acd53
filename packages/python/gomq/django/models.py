"""The outbox as a model."""

from typing import Any, ClassVar

from django.db import models

from .._outbox import TABLE_NAME


class OutboxRow(models.Model):
    """A job whose transaction has committed, and that the broker may not have yet. See `gomq._outbox.Row`."""

    position = models.BigAutoField(primary_key=True)
    id = models.CharField(max_length=24, unique=True)
    queue = models.CharField(max_length=255)
    request = models.TextField()
    due_at = models.FloatField()
    refusal = models.TextField(blank=True)
    duplicate_of = models.CharField(max_length=24, blank=True)
    names = models.TextField(blank=True)

    class Meta:
        db_table = TABLE_NAME
        indexes: ClassVar[list[Any]] = [models.Index(fields=['due_at'], name='gomq_outbox_due')]
