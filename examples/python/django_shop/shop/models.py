from django.db import models


class Order(models.Model):
    cents = models.PositiveIntegerField()


class Invoice(models.Model):
    order = models.OneToOneField(Order, on_delete=models.PROTECT)
    cents = models.PositiveIntegerField()
