import json
import os

from django.http import JsonResponse
from django.shortcuts import get_object_or_404
from django.urls import path
from django.views.decorators.http import require_POST

from .models import Payment, Wallet


@require_POST
def open_wallet(request):
    deposit = json.loads(request.body)["deposit"]
    wallet = Wallet.objects.create(deposit=deposit, balance=deposit)
    return JsonResponse({"id": wallet.id}, status=201)


@require_POST
def pay(request, wallet_id):
    amount = json.loads(request.body)["amount"]
    # Without the lock, two requests can read the same balance, and the second save overwrites the first.
    wallets = Wallet.objects if os.environ.get("BUG") == "lost-update" else Wallet.objects.select_for_update()
    wallet = get_object_or_404(wallets, id=wallet_id)
    if wallet.balance < amount:
        return JsonResponse({"error": "insufficient funds"}, status=409)
    wallet.balance -= amount
    wallet.save()
    payment = Payment.objects.create(wallet=wallet, amount=amount)
    return JsonResponse({"id": payment.id, "wallet": wallet.id, "balance": wallet.balance}, status=201)


urlpatterns = [path("wallets", open_wallet), path("wallets/<int:wallet_id>/payments", pay)]
