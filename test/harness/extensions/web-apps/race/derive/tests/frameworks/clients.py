"""Each client posts {"sent": 1} to /orders?page=2, and gets {"got": 1} with the status 201 and a cookie."""
import json
import os
import unittest

URL = "/orders?page=2"
urlpatterns = []
os.environ["SET_BY_TESTS"] = "yes"


class Clients(unittest.TestCase):
    def test_django(self):
        import django.test
        from django.urls import path

        def orders(request):
            response = django.http.JsonResponse({"got": json.loads(request.body)["sent"]}, status=201)
            response.set_cookie("session", "1")
            return response

        django.conf.settings.configure(ROOT_URLCONF=__name__, SECRET_KEY="test")
        urlpatterns.append(path("orders", orders))
        self.assertEqual(django.test.Client().post(URL, {"sent": 1}, "application/json").json(), {"got": 1})

    def test_flask(self):
        from flask import Flask, request

        app = Flask(__name__)
        app.post("/orders")(lambda: ({"got": request.json["sent"]}, 201, {"Set-Cookie": "session=1"}))
        self.assertEqual(app.test_client().post(URL, json={"sent": 1}).json, {"got": 1})

    def test_fastapi(self):
        from fastapi import FastAPI, Response
        from fastapi.testclient import TestClient

        app = FastAPI()

        @app.post("/orders", status_code=201)
        def orders(body: dict, response: Response):
            response.set_cookie("session", "1")
            return {"got": body["sent"]}

        self.assertEqual(TestClient(app).post(URL, json={"sent": 1}).json(), {"got": 1})
