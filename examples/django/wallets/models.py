from django.db import models


class Wallet(models.Model):
    deposit = models.IntegerField()
    balance = models.IntegerField()


class Payment(models.Model):
    wallet = models.ForeignKey(Wallet, on_delete=models.PROTECT)
    amount = models.IntegerField()
